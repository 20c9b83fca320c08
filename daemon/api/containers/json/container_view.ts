// A plain container in the Engine API's JSON: GET /containers/{id}/json.
import { posix } from 'node:path';
import type { Healthcheck } from '../../../../shared/model/container.ts';
import { type ContainerConfig, type ContainerView, isUp } from '../../../../worker/plain_container/api.ts';
import { exposedPorts, portKey } from '../../../../worker/plain_container/exposed_ports.ts';
import type { ImageConfig } from '../../../../worker/image/api.ts';
import { DEFAULT_PROFILE, UNCONFINED } from '../../../../worker/runtime/host/apparmor_profile.ts';
import { defaultLinks } from '../../../../worker/plain_container/links.ts';
import { commandOf, environmentOf } from '../../../../worker/runtime/spec/config_json.ts';
import { shortId } from '../../../../worker/runtime/desired_container.ts';
import type { HealthReport } from '../../../../worker/runtime/health/health_check.ts';
import { networkMode } from '../../../../worker/plain_container/network_change.ts';
import { writeHealthcheck } from '../../swarm/json/container.ts';
import { writeImageMount, writeMountPoints } from './container_mounts.ts';
import { type SubnetsOf, askedPort, portBindings, writeNetworkSettings } from './container_endpoints.ts';
import { compact, listOrNothing, timestamp } from '../../fields.ts';
import { writeHostLimits } from './host_limits.ts';
import { writeHostOptions, writeMountWithOptions } from './host_options.ts';

/** What Go prints for no time at all. */
const NEVER = '0001-01-01T00:00:00Z';

export interface ConfinementOfHost {
  readonly appArmor: boolean;
  /** Containers see their own cgroups alone, unless they ask for the host's. */
  readonly ownCgroups: boolean;
  /** The OCI runtime of containers that ask for none. */
  readonly runtime?: string;
}

/** What the record does not say. */
export interface ContainerSurroundings extends ConfinementOfHost {
  readonly subnetsOf: SubnetsOf;
}

export function writeContainer(
  view: ContainerView,
  image: ImageConfig | undefined,
  { subnetsOf, ...confinement }: ContainerSurroundings = {
    appArmor: false,
    ownCgroups: false,
    subnetsOf: () => [],
  },
): Record<string, unknown> {
  const { record } = view;
  const { config } = record;
  const [path = '', ...args] =
    image === undefined ? [] : safely(() => commandOf({ spec: config.spec, image }));
  return {
    Id: record.id,
    Created: timestamp(record.createdAt),
    Path: path,
    Args: args,
    State: writeState(view),
    Image: record.imageId,
    ResolvConfPath: view.files?.resolvConf ?? '',
    HostnamePath: view.files?.hostname ?? '',
    HostsPath: view.files?.hosts ?? '',
    LogPath: view.logPath ?? '',
    Name: `/${record.name}`,
    RestartCount: record.restartCount,
    Driver: 'overlay2',
    Platform: 'linux',
    MountLabel: '',
    ProcessLabel: '',
    AppArmorProfile: confinement.appArmor ? profileOf(config) : '',
    ExecIDs: null,
    HostConfig: {
      ...writeHostConfig(config, confinement),
      ...config.asSent?.host,
      Links: writeLinks(record) ?? null,
    },
    GraphDriver: { Name: 'overlay2', Data: {} },
    Mounts: writeMountPoints(view),
    Config: { ...writeConfig(view, image), ...writeSentConfig(config, image) },
    NetworkSettings: writeNetworkSettings(view, image, subnetsOf),
  };
}

function writeState({ record, status, pid, health }: ContainerView): Record<string, unknown> {
  return {
    Status: status,
    Running: isUp(status) || status === 'restarting',
    Paused: status === 'paused',
    Restarting: status === 'restarting',
    OOMKilled: record.oomKilled,
    Dead: status === 'dead',
    Pid: pid,
    ExitCode: record.exitCode,
    Error: record.error,
    StartedAt: record.startedAt === 0 ? NEVER : timestamp(record.startedAt),
    FinishedAt: record.finishedAt === 0 ? NEVER : timestamp(record.finishedAt),
    ...(health !== undefined && {
      Health: writeHealth(isUp(status) ? health : { ...health, status: 'unhealthy' }),
    }),
  };
}

function writeHealth({ status, failingStreak, probes }: HealthReport): Record<string, unknown> {
  return {
    Status: status,
    FailingStreak: failingStreak,
    Log: probes.map(({ startedAt, endedAt, exitCode, output }) => ({
      Start: timestamp(startedAt),
      End: timestamp(endedAt),
      ExitCode: exitCode,
      Output: output,
    })),
  };
}

/** As in dockerd, the image adds the variables and volumes that the client has not named. */
function writeSentConfig({ spec, asSent }: ContainerConfig, image: ImageConfig | undefined): object {
  const nameOf = (line: string) => line.split('=', 1)[0];
  const named = new Set(spec.env.map(nameOf));
  return {
    Env: [...spec.env, ...(image?.env ?? []).filter((line) => !named.has(nameOf(line)))],
    ...(asSent && {
      ...asSent.config,
      Volumes: writeVolumes([...asSent.volumes, ...(image?.volumes ?? [])]),
    }),
  };
}

function writeVolumes(targets: readonly string[]): object | null {
  return targets.length === 0 ? null : Object.fromEntries(targets.map((target) => [target, {}]));
}

/** What the container runs with, which an image of it inherits. */
export function writeConfig(
  { record }: ContainerView,
  image: ImageConfig | undefined,
): Record<string, unknown> {
  const { id, config } = record;
  const { spec, attach } = config;
  const hostname = spec.hostname ?? shortId(id);
  const env = image === undefined ? spec.env : environmentOf({ spec, image, hostname }, '');
  const anonymous = spec.mounts.filter(({ type, source }) => type === 'volume' && source === '');
  const volumes = [...(image?.volumes ?? []), ...anonymous.map(({ target }) => target)];
  const given = [...(image?.env ?? []), ...spec.env];
  return compact({
    Hostname: hostname,
    Domainname: config.host?.domainname ?? '',
    User: spec.user ?? image?.user ?? '',
    AttachStdin: attach.stdin,
    AttachStdout: attach.stdout,
    AttachStderr: attach.stderr,
    ExposedPorts: writeExposedPorts(config, image),
    Tty: spec.tty,
    OpenStdin: spec.openStdin,
    StdinOnce: config.stdinOnce,
    Env: env.filter((line) => !/^(?:HOSTNAME|HOME|TERM)=/.test(line) || given.includes(line)),
    ...writeCommand(config, image),
    Healthcheck: writeCheck(spec.healthcheck, image?.healthcheck),
    Image: spec.image,
    Volumes: writeVolumes(volumes),
    WorkingDir: spec.dir === undefined ? (image?.workingDir ?? '') : posix.resolve('/', spec.dir),
    OnBuild: null,
    Labels: { ...image?.labels, ...spec.labels },
    StopSignal: spec.stopSignal ?? (image?.stopSignal || undefined),
    NetworkDisabled: config.host?.isNetworkDisabled,
    StopTimeout: spec.stopGracePeriodMs === undefined ? undefined : Math.ceil(spec.stopGracePeriodMs / 1000),
    Shell: config.shell,
  });
}

function writeCommand({ spec, hasNoEntrypoint }: ContainerConfig, image: ImageConfig | undefined) {
  if (hasNoEntrypoint === true) {
    return { Entrypoint: [], Cmd: spec.command };
  }
  return {
    Entrypoint: listOrNothing(spec.command) ?? listOrNothing(image?.entrypoint ?? []) ?? null,
    Cmd:
      listOrNothing(spec.args) ??
      (spec.command.length > 0 ? null : (listOrNothing(image?.cmd ?? []) ?? null)),
  };
}

/** The image's check fills what the container's own leaves out. */
function writeCheck(own: Healthcheck | undefined, ofImage: ImageConfig['healthcheck']) {
  const inherited = ofImage && writeHealthcheck({ startIntervalMs: 0, ...ofImage });
  return own === undefined ? inherited : { ...inherited, ...writeHealthcheck(own) };
}

function writeExposedPorts(config: ContainerConfig, image: ImageConfig | undefined) {
  const all = [...exposedPorts(config, image), ...config.ports].map(portKey);
  return all.length === 0 ? undefined : Object.fromEntries(all.map((port) => [port, {}]));
}

function profileOf({ spec, appArmorProfile, host }: ContainerConfig): string {
  const isUnconfined = spec.privileges?.appArmor?.mode === 'disabled';
  const fallback = host?.privileged === true ? UNCONFINED : DEFAULT_PROFILE;
  return isUnconfined ? UNCONFINED : (appArmorProfile ?? fallback);
}

function writeHostConfig(
  config: ContainerConfig,
  { ownCgroups, runtime = 'runc' }: ConfinementOfHost,
): Record<string, unknown> {
  const { spec, resources, restart, networking, tmpfs } = config;
  const limits = resources?.limits;
  const short = new Set([
    ...config.binds.map((text) => text.split(':')[1]),
    ...Object.keys(tmpfs ?? {}),
    ...(config.inheritedTargets ?? []),
  ]);
  return compact({
    Binds: config.binds.length === 0 ? null : config.binds,
    ContainerIDFile: config.idFile ?? '',
    LogConfig: { Type: config.logDriver?.name ?? 'json-file', Config: config.logDriver?.options ?? {} },
    NetworkMode: networkMode(networking),
    PortBindings: portBindings(config.ports, askedPort, ''),
    RestartPolicy: { Name: restart.name, MaximumRetryCount: restart.maximumRetryCount },
    AutoRemove: config.autoRemove,
    VolumeDriver: config.volumeDriver ?? '',
    ConsoleSize: [config.consoleSize?.height ?? 0, config.consoleSize?.width ?? 0],
    CapAdd: listOrNothing(spec.capabilityAdd) ?? null,
    CapDrop: listOrNothing(spec.capabilityDrop) ?? null,
    Dns: spec.dnsConfig?.nameservers ?? [],
    DnsOptions: spec.dnsConfig?.options ?? [],
    DnsSearch: spec.dnsConfig?.search ?? [],
    ExtraHosts: listOrNothing(spec.hosts.map((line) => line.split(' ').reverse().join(':'))) ?? null,
    GroupAdd: listOrNothing(spec.groups) ?? null,
    OomScoreAdj: spec.oomScoreAdj ?? 0,
    PublishAllPorts: config.publishAll,
    ReadonlyRootfs: spec.readOnly,
    SecurityOpt: securityOptions(config) ?? null,
    Tmpfs: tmpfs,
    Isolation: '',
    CpuCount: 0,
    CpuPercent: 0,
    IOMaximumIOps: 0,
    IOMaximumBandwidth: 0,
    ...writeHostOptions(config, ownCgroups),
    Runtime: config.host?.runtime ?? runtime,
    ...writeHostLimits(config),
    Memory: limits?.memoryBytes ?? 0,
    MemorySwappiness: config.memorySwappiness ?? null,
    NanoCpus: limits?.nanoCpus ?? 0,
    PidsLimit: (limits?.pids ?? 0) === 0 ? null : limits?.pids,
    Ulimits: spec.ulimits.map(({ name, soft, hard }) => ({ Name: name, Soft: soft, Hard: hard })),
    Mounts: spec.mounts
      .filter(({ type, source, target }) => !short.has(target) && !(type === 'volume' && source === ''))
      .map((mount) => writeMountWithOptions(mount, config))
      .concat((config.imageMounts ?? []).map(writeImageMount)),
    VolumesFrom: config.volumesFrom ?? [],
    Sysctls: spec.sysctls,
    ...(spec.init !== undefined && { Init: spec.init }),
  });
}

function writeLinks({ name, config }: ContainerView['record']): readonly string[] | undefined {
  const links = defaultLinks(config.networking).map(
    ({ container, alias }) => `/${container}:/${name}/${alias}`,
  );
  return listOrNothing(links);
}

function securityOptions({ spec, appArmorProfile, host }: ContainerConfig): readonly string[] | undefined {
  const { noNewPrivileges, seccomp, appArmor } = spec.privileges ?? {};
  return listOrNothing([
    ...(host?.selinuxLabels ?? []),
    ...(host?.hasWritableCgroups === true ? ['writable-cgroups=true'] : []),
    ...(noNewPrivileges === undefined ? [] : [`no-new-privileges:${noNewPrivileges}`]),
    ...(seccomp === undefined || seccomp.mode === 'default'
      ? []
      : [`seccomp=${seccomp.profileJson ?? seccomp.mode}`]),
    ...(appArmor?.mode === 'disabled' ? [`apparmor=${UNCONFINED}`] : []),
    ...(appArmorProfile === undefined ? [] : [`apparmor=${appArmorProfile}`]),
  ]);
}

/** A container without any command can be made and inspected; it fails when it is started. */
function safely(command: () => readonly string[]): readonly string[] {
  try {
    return command();
  } catch {
    return [];
  }
}
