// The body of POST /containers/create, from the flags of docker run. Pure: files have been read before.
import { resolve } from 'node:path';
import { UsageError } from '../../errors.ts';
import { parseBytes } from '../../flags/bytes.ts';
import type { Values } from '../../flags/flag.ts';
import { resolveEnvironment, toMap } from '../../opts/pairs.ts';
import type { CREATE_FLAGS } from './create_flags.ts';
import { deviceLimit, isCdiName, parseDevice, parseGpus } from './device_options.ts';
import { networkOptions } from './network_options.ts';
import { exposedPorts, portBindings } from './port_options.ts';
import { parseRestartPolicy } from './restart_policy.ts';

type Flags = Values<typeof CREATE_FLAGS>;
type Json = Record<string, unknown>;

export interface BodyParts {
  readonly image: string;
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Lines of the files of --env-file and --label-file. */
  readonly envLines: readonly string[];
  readonly labelLines: readonly string[];
  /** With seccomp profiles in place of the names of their files. */
  readonly securityOptions: readonly string[];
  /** What the client attaches to. */
  readonly streams: Streams;
  /** Of the terminal: height and width. */
  readonly consoleSize: readonly [number, number] | undefined;
  readonly changed: (name: keyof typeof CREATE_FLAGS) => boolean;
}

export interface Streams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
}

/** @throws UsageError for flags that are wrong, or exclude each other */
export function createBody(flags: Flags, parts: BodyParts): Json {
  const { mode, endpoints } = networkOptions(flags);
  const volumes = flags.volume.filter((volume) => !volume.includes(':'));
  const ports = portBindings(flags.publish);
  const exposed = [...exposedPorts(flags.expose), ...Object.keys(ports)];
  const { stdin, stdout, stderr } = parts.streams;
  return given({
    Hostname: flags.hostname,
    Domainname: flags.domainname,
    User: flags.user,
    AttachStdin: stdin,
    AttachStdout: stdout,
    AttachStderr: stderr,
    ExposedPorts: Object.fromEntries(exposed.map((port) => [port, {}])),
    Tty: flags.tty,
    OpenStdin: flags.interactive,
    StdinOnce: flags.interactive && stdin,
    Env: resolveEnvironment([...parts.envLines, ...flags.env], parts.env),
    Cmd: parts.command,
    Healthcheck: healthcheck(flags),
    Image: parts.image,
    Volumes: Object.fromEntries(volumes.map((volume) => [volume, {}])),
    WorkingDir: flags.workdir,
    Entrypoint: flags.entrypoint === undefined ? undefined : [flags.entrypoint],
    Labels: toMap([...parts.labelLines, ...flags.label]),
    StopSignal: flags['stop-signal'],
    StopTimeout: flags['stop-timeout'],
    HostConfig: given({
      ...hostFiles(flags),
      ...hostLimits(flags),
      ...hostConfinement(flags, parts),
      NetworkMode: mode,
      PortBindings: ports,
      PublishAllPorts: flags['publish-all'],
      Dns: flags.dns,
      DnsOptions: flags['dns-option'],
      DnsSearch: flags['dns-search'],
      ExtraHosts: flags['add-host'],
      Links: flags.link,
      RestartPolicy: restartPolicy(flags),
      AutoRemove: flags.rm,
      LogConfig: given({ Type: flags['log-driver'], Config: toMap(flags['log-opt']) }),
      ConsoleSize: parts.consoleSize,
      Annotations: toMap(flags.annotation),
    }),
    NetworkingConfig: given({ EndpointsConfig: endpoints }),
  });
}

function hostFiles(flags: Flags): Json {
  const tmpfs = flags.tmpfs.map((value) => {
    const cut = value.indexOf(':');
    return cut === -1 ? [value, ''] : [value.slice(0, cut), value.slice(cut + 1)];
  });
  return {
    Binds: flags.volume
      .filter((volume) => volume.includes(':'))
      // The daemon does not know the working directory.
      .map((volume) => volume.replace(/^\.\.?(?=[/:])[^:]*/, (path) => resolve(path))),
    Mounts: flags.mount,
    Tmpfs: Object.fromEntries(tmpfs),
    VolumeDriver: flags['volume-driver'],
    VolumesFrom: flags['volumes-from'],
    ReadonlyRootfs: flags['read-only'],
    StorageOpt: toMap(flags['storage-opt']),
  };
}

function hostLimits(flags: Flags): Json {
  const swap = flags['memory-swap'];
  return {
    BlkioWeight: flags['blkio-weight'],
    BlkioWeightDevice: flags['blkio-weight-device'].map((value) => deviceLimit(value, 'Weight')),
    BlkioDeviceReadBps: flags['device-read-bps'].map((value) => deviceLimit(value, 'Rate', true)),
    BlkioDeviceWriteBps: flags['device-write-bps'].map((value) => deviceLimit(value, 'Rate', true)),
    BlkioDeviceReadIOps: flags['device-read-iops'].map((value) => deviceLimit(value, 'Rate')),
    BlkioDeviceWriteIOps: flags['device-write-iops'].map((value) => deviceLimit(value, 'Rate')),
    CgroupParent: flags['cgroup-parent'],
    CpuPeriod: flags['cpu-period'],
    CpuQuota: flags['cpu-quota'],
    CpuShares: flags['cpu-shares'],
    CpuRealtimePeriod: flags['cpu-rt-period'],
    CpuRealtimeRuntime: flags['cpu-rt-runtime'],
    NanoCpus: flags.cpus,
    CpusetCpus: flags['cpuset-cpus'],
    CpusetMems: flags['cpuset-mems'],
    Memory: flags.memory,
    MemoryReservation: flags['memory-reservation'],
    MemorySwap: swap === undefined ? undefined : swap === '-1' ? -1 : parseBytes(swap),
    MemorySwappiness: flags['memory-swappiness'],
    KernelMemory: flags['kernel-memory'],
    OomKillDisable: flags['oom-kill-disable'],
    OomScoreAdj: flags['oom-score-adj'],
    PidsLimit: flags['pids-limit'],
    ShmSize: flags['shm-size'],
    Sysctls: toMap(flags.sysctl),
    Ulimits: flags.ulimit,
  };
}

function hostConfinement(flags: Flags, { securityOptions, changed }: BodyParts): Json {
  const named = flags.device.filter(isCdiName);
  const isOpen = securityOptions.includes('systempaths=unconfined');
  return {
    CapAdd: flags['cap-add'],
    CapDrop: flags['cap-drop'],
    Privileged: flags.privileged,
    Devices: flags.device.filter((value) => !isCdiName(value)).map(parseDevice),
    DeviceCgroupRules: flags['device-cgroup-rule'],
    DeviceRequests: [
      ...(named.length > 0 ? [{ Driver: 'cdi', DeviceIDs: named }] : []),
      ...(flags.gpus === undefined ? [] : [parseGpus(flags.gpus)]),
    ],
    SecurityOpt: securityOptions.filter((option) => option !== 'systempaths=unconfined'),
    ...(isOpen && { MaskedPaths: KEEP_EMPTY, ReadonlyPaths: KEEP_EMPTY }),
    CgroupnsMode: flags.cgroupns,
    IpcMode: flags.ipc,
    PidMode: flags.pid,
    UTSMode: flags.uts,
    UsernsMode: flags.userns,
    Isolation: flags.isolation,
    Runtime: flags.runtime,
    GroupAdd: flags['group-add'],
    Init: changed('init') ? flags.init : undefined,
  };
}

/** An empty list that means something: nothing is hidden. */
const KEEP_EMPTY: readonly string[] = Object.freeze([]);

/** Without the fields that nobody asked for. */
function given(fields: Json): Json {
  return Object.fromEntries(
    Object.entries(fields).filter(
      ([, value]) =>
        value === KEEP_EMPTY ||
        (value !== undefined &&
          value !== false &&
          (typeof value !== 'object' || value === null || Object.keys(value).length > 0)),
    ),
  );
}

function restartPolicy({ restart = '', rm }: Flags): Json {
  if (restart === '') {
    return {};
  }
  const policy = parseRestartPolicy(restart);
  if (rm && policy.Name !== 'no') {
    throw new UsageError('conflicting options: cannot specify both --restart and --rm');
  }
  return { ...policy };
}

function healthcheck(flags: Flags): Json {
  const check = given({
    Test: flags['health-cmd'] === undefined ? undefined : ['CMD-SHELL', flags['health-cmd']],
    Interval: flags['health-interval'],
    Timeout: flags['health-timeout'],
    StartPeriod: flags['health-start-period'],
    StartInterval: flags['health-start-interval'],
    Retries: flags['health-retries'],
  });
  if (!flags['no-healthcheck']) {
    return check;
  }
  if (Object.keys(check).length > 0) {
    throw new UsageError('--no-healthcheck conflicts with --health-* options');
  }
  return { Test: ['NONE'] };
}
