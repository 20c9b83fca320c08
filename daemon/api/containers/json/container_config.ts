// Reads the body of POST /containers/create: Docker's Config, HostConfig and NetworkingConfig. A field that skein
// does not support is refused by name if it would change the container.
import { healthcheckProblem } from '../../../../shared/container/healthcheck.ts';
import { labelSetsOf, limitedLabels } from '../../../../shared/container/labels.ts';
import { mountProblem, subpathProblem } from '../../../../shared/container/mounts.ts';
import { valueProblems } from '../../../../shared/container/values.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import { logDriverMistake, parseLogFlag, withNodeDefault } from '../../../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../../../shared/model/cluster.ts';
import type { ContainerSpec, Mount, Privileges } from '../../../../shared/model/container.ts';
import type { ResourceRequirements } from '../../../../shared/model/placement/resources.ts';
import { pluginOf, volumeProblem } from '../../../../shared/model/volumes/volume_options.ts';
import { cleanTarget, mountTargetProblem } from '../../../../shared/mount_target.ts';
import type {
  ContainerConfig,
  ContainerNetworking,
  ContainerRestartPolicy,
} from '../../../../worker/plain_container/api.ts';
import { readHealthcheck, readMount } from '../../swarm/json/container.ts';
import { readAsSent } from './as_sent.ts';
import { bindMount, tmpfsMount } from './container_binds.ts';
import { isImageMount, readImageMount } from './container_mounts.ts';
import { readExposedPorts, readNetworking, readPorts } from './container_network.ts';
import { ignoredLogOptions, refuseUnservedConfig } from './container_unserved.ts';
import { type Fields, textOrNothing } from '../../fields.ts';
import { readHostLimits } from './host_limits.ts';
import { readHostOptions, refuseConflicts, WRITABLE_CGROUPS } from './host_options.ts';

/** The kernel keeps a terminal's size in 16 bits. */
const MAX_CHARACTERS = 0xffff;
const RESTART_POLICIES = ['no', 'on-failure', 'always', 'unless-stopped'] as const;

export function readContainerConfig(json: Fields, defaultLogDriver?: LogDriver): ContainerConfig {
  const host = json.section('HostConfig');
  refuseUnservedConfig(host);
  const networking: ContainerNetworking = json.boolean('NetworkDisabled')
    ? { kind: 'none' }
    : readNetworking(json, host);
  const restart = readRestart(host.section('RestartPolicy'));
  const autoRemove = host.boolean('AutoRemove');
  if (autoRemove && restart.name !== 'no') {
    throw badConfig("can't create 'AutoRemove' container with restart policy");
  }
  const spec = readSpec(json, host);
  labelSetsOf(spec).forEach(limitedLabels);
  refuseBadValues(spec, networking.kind !== 'host' && networking.kind !== 'container');
  const exposedPorts = readExposedPorts(json.section('ExposedPorts'));
  const shell = json.stringOrStrings('Shell');
  const tmpfs = host.stringMap('Tmpfs');
  const appArmorProfile = namedProfile(host.strings('SecurityOpt'));
  const memorySwappiness = readSwappiness(host);
  const options = readHostOptions(json, host);
  const limits = readHostLimits(host);
  const volumesFrom = host.strings('VolumesFrom');
  const imageMounts = host.objects('Mounts').filter(isImageMount).map(readImageMount);
  const volumeDriver = host.string('VolumeDriver');
  const idFile = host.string('ContainerIDFile');
  const config: ContainerConfig = {
    spec,
    resources: readResources(host),
    stdinOnce: json.boolean('StdinOnce'),
    ...readConsoleSize(host.anything('ConsoleSize')),
    attach: {
      stdin: json.boolean('AttachStdin'),
      stdout: json.boolean('AttachStdout'),
      stderr: json.boolean('AttachStderr'),
    },
    networking,
    ports: networking.kind === 'host' ? [] : readPorts(host.section('PortBindings')),
    publishAll: host.boolean('PublishAllPorts') && networking.kind !== 'host',
    restart,
    autoRemove,
    logDriver: readLogDriver(host.section('LogConfig'), defaultLogDriver),
    binds: host.strings('Binds'),
    ...(exposedPorts.length > 0 && { exposedPorts }),
    ...(shell.length > 0 && { shell }),
    ...(Object.keys(tmpfs).length > 0 && { tmpfs }),
    ...(appArmorProfile !== undefined && { appArmorProfile }),
    ...(memorySwappiness !== undefined && { memorySwappiness }),
    ...(options !== undefined && { host: options }),
    ...(limits !== undefined && { limits }),
    ...(volumesFrom.length > 0 && { volumesFrom }),
    ...(imageMounts.length > 0 && { imageMounts }),
    ...(volumeDriver !== '' && { volumeDriver }),
    ...(idFile !== '' && { idFile }),
    ...(clearsEntrypoint(json) && { hasNoEntrypoint: true }),
  };
  refuseConflicts(config, options);
  return { ...config, asSent: readAsSent(json, config) };
}

/** `[height, width]`. Zeros, and anything else that clients send, mean no size. */
function readConsoleSize(value: unknown): Pick<ContainerConfig, 'consoleSize'> {
  const [height, width]: readonly unknown[] = Array.isArray(value) ? value : [];
  return isCharacters(height) && isCharacters(width) ? { consoleSize: { height, width } } : {};
}

function isCharacters(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= MAX_CHARACTERS;
}

function readLogDriver(json: Fields, ofNode: LogDriver | undefined): LogDriver {
  const driver = withNodeDefault({ name: json.string('Type'), options: json.stringMap('Config') }, ofNode);
  const ignored = ignoredLogOptions(driver);
  const options = Object.fromEntries(
    Object.entries(driver.options).filter(([name]) => !ignored.includes(name)),
  );
  const mistake = logDriverMistake({ ...driver, options });
  if (mistake !== undefined) {
    throw badConfig(mistake);
  }
  return { ...driver, options };
}

/** Refuses values that no host could run. The worker checks what depends on this host. */
function refuseBadValues(spec: ContainerSpec, ownNetwork: boolean): void {
  const problem =
    valueProblems(spec, { templates: false, ownNetwork })[0] ??
    healthcheckProblem(spec.healthcheck) ??
    spec.mounts.map(problemOfMount).find((one) => one !== undefined);
  if (problem !== undefined) {
    throw badConfig(problem);
  }
}

function problemOfMount(mount: Mount): string | undefined {
  const { type, target, volume } = mount;
  const problem =
    mountTargetProblem(target, mount.source) ??
    subpathProblem(volume?.subpath) ??
    (volume?.driver && volumeProblem(volume.driver.name, volume.driver.options));
  return mountProblem(mount) ?? (problem && `invalid mount config for type "${type}": ${problem}`);
}

/** -1 means no value. docker always sends it. */
function readSwappiness(host: Fields): number | undefined {
  const value = host.optionalNumber('MemorySwappiness') ?? -1;
  if (value < -1 || value > 100) {
    throw badConfig(`Invalid value: ${value}, valid memory swappiness range is 0-100`);
  }
  return value === -1 ? undefined : value;
}

function badConfig(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-container-config', message);
}

function readSpec(json: Fields, host: Fields): ContainerSpec {
  const healthcheck = json.object('Healthcheck');
  const hostname = textOrNothing(json.string('Hostname'));
  const dir = textOrNothing(json.string('WorkingDir'));
  const user = textOrNothing(json.string('User'));
  const stopSignal = textOrNothing(json.string('StopSignal'));
  const stopTimeout = json.optionalNumber('StopTimeout');
  const init = host.optionalBoolean('Init');
  const oomScoreAdj = host.number('OomScoreAdj');
  const dns = {
    nameservers: host.strings('Dns'),
    search: host.strings('DnsSearch'),
    options: host.strings('DnsOptions'),
  };
  const hasDns = dns.nameservers.length + dns.search.length + dns.options.length > 0;
  const privileges = readPrivileges(host.strings('SecurityOpt'));
  return {
    image: requiredImage(json),
    labels: json.stringMap('Labels'),
    ...readCommand(json),
    env: json.strings('Env'),
    groups: host.strings('GroupAdd'),
    tty: json.boolean('Tty'),
    openStdin: json.boolean('OpenStdin'),
    readOnly: host.boolean('ReadonlyRootfs'),
    mounts: readMounts(json, host),
    hosts: host.strings('ExtraHosts').map(hostLine),
    secrets: [],
    configs: [],
    sysctls: host.stringMap('Sysctls'),
    capabilityAdd: host.stringOrStrings('CapAdd'),
    capabilityDrop: host.stringOrStrings('CapDrop'),
    ulimits: host
      .objects('Ulimits')
      .map((item) => ({ name: item.string('Name'), soft: item.number('Soft'), hard: item.number('Hard') })),
    ...(hostname !== undefined && { hostname }),
    ...(dir !== undefined && { dir }),
    ...(user !== undefined && { user }),
    ...(stopSignal !== undefined && { stopSignal }),
    ...(stopTimeout !== undefined && { stopGracePeriodMs: stopTimeout * 1000 }),
    ...(init !== undefined && { init }),
    ...(oomScoreAdj !== 0 && { oomScoreAdj }),
    ...(healthcheck !== undefined && { healthcheck: readHealthcheck(healthcheck) }),
    ...(hasDns && { dnsConfig: dns }),
    ...(privileges !== undefined && { privileges }),
  };
}

function requiredImage(json: Fields): string {
  const image = json.string('Image');
  if (image === '') {
    throw badConfig('no image given: name one in the field Image');
  }
  return image;
}

/** By `--entrypoint ""`, or by Compose's `entrypoint: []`. */
function clearsEntrypoint(json: Fields): boolean {
  const [first = '', ...more] = json.stringOrStrings('Entrypoint');
  return (json.anything('Entrypoint') ?? null) !== null && first === '' && more.length === 0;
}

function readCommand(json: Fields): Pick<ContainerSpec, 'command' | 'args'> {
  const cmd = json.stringOrStrings('Cmd');
  return clearsEntrypoint(json)
    ? { command: cmd, args: [] }
    : { command: json.stringOrStrings('Entrypoint'), args: cmd };
}

function readMounts(json: Fields, host: Fields): readonly Mount[] {
  const asked = host
    .objects('Mounts')
    .filter((mount) => !isImageMount(mount))
    .map((mount) => readMount(mount, true));
  const images = host.objects('Mounts').filter(isImageMount).map(readImageMount);
  const plugin = pluginOf(host.string('VolumeDriver'));
  const binds = host.strings('Binds').map((text) => withPlugin(bindMount(text), plugin));
  const tmpfs = Object.entries(host.stringMap('Tmpfs')).map(([target, options]) =>
    tmpfsMount(target, options),
  );
  const all = [...asked, ...binds, ...tmpfs];
  const taken = new Set<string>();
  for (const target of [...all, ...images].map((mount) => cleanTarget(mount.target))) {
    if (taken.has(target)) {
      throw badConfig(`Duplicate mount point: ${target}`);
    }
    taken.add(target);
  }
  const anonymous = json
    .section('Volumes')
    .names()
    .filter((target) => !taken.has(cleanTarget(target)));
  return [
    ...all,
    ...anonymous.map((target) => withPlugin({ type: 'volume', source: '', target, readOnly: false }, plugin)),
  ];
}

function withPlugin(mount: Mount, name: string | undefined): Mount {
  return name === undefined || mount.type !== 'volume'
    ? mount
    : { ...mount, volume: { noCopy: false, labels: {}, ...mount.volume, driver: { name, options: {} } } };
}

/** Docker's `name:address`, as /etc/hosts has it. */
function hostLine(text: string): string {
  const at = text.search(/[:=]/);
  const [name, address] = [text.slice(0, Math.max(at, 0)), text.slice(at + 1).replace(/^\[(.*)\]$/, '$1')];
  if (name === '' || address === '') {
    throw badConfig(`bad format for add-host: "${text}"`);
  }
  return `${address} ${name}`;
}

/** 0 is no limit. */
function readResources(host: Fields): ResourceRequirements | undefined {
  const memoryBytes = host.unsigned('Memory');
  const limits = {
    nanoCpus: host.unsigned('NanoCpus'),
    memoryBytes,
    pids: Math.max(host.number('PidsLimit'), 0),
  };
  return limits.nanoCpus + limits.memoryBytes + limits.pids === 0
    ? undefined
    : { limits, reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] } };
}

export function readRestart(policy: Fields): ContainerRestartPolicy {
  const name = policy.word('Name', RESTART_POLICIES, 'no');
  const maximumRetryCount = policy.number('MaximumRetryCount');
  if (maximumRetryCount < 0 || (maximumRetryCount > 0 && name !== 'on-failure')) {
    throw badConfig(
      `invalid restart policy: maximum retry count ${maximumRetryCount} goes with on-failure only, and is not negative`,
    );
  }
  return { name, maximumRetryCount };
}

/** `NAME=VALUE`, or `NAME:VALUE` of old clients. */
const SECURITY_OPTION = /^([a-z-]+)[=:](.*)$/s;

function readPrivileges(options: readonly string[]): Privileges | undefined {
  let privileges: Privileges | undefined;
  for (const option of options) {
    const [, key = option, value = ''] = SECURITY_OPTION.exec(option) ?? [];
    if (key === 'no-new-privileges' && parseLogFlag(value || 'true') !== undefined) {
      privileges = { ...privileges, noNewPrivileges: parseLogFlag(value) !== false };
    } else if (key === 'seccomp') {
      privileges = {
        ...privileges,
        seccomp:
          value === 'unconfined' || value === 'builtin'
            ? { mode: value === 'builtin' ? 'default' : 'unconfined' }
            : { mode: 'custom', profileJson: value },
      };
    } else if (key === 'apparmor' && value !== '') {
      privileges = { ...privileges, appArmor: { mode: value === 'unconfined' ? 'disabled' : 'default' } };
    } else if (key !== 'label' && option !== 'disable' && !WRITABLE_CGROUPS.test(option)) {
      throw badConfig(`invalid --security-opt ${/[=:]/.test(option) ? 2 : 1}: ${JSON.stringify(option)}`);
    }
  }
  return privileges;
}

/** The last one counts, as for the others. */
function namedProfile(options: readonly string[]): string | undefined {
  const profile = options.flatMap((option) => {
    const [, key, value = ''] = SECURITY_OPTION.exec(option) ?? [];
    return key === 'apparmor' ? [value] : [];
  });
  const name = profile.at(-1);
  return name === 'unconfined' ? undefined : name;
}
