// Builds the config.json of a container, which tells the OCI runtime what to do. Pure.
import {
  parseSeccompProfile,
  type RuntimeSeccomp,
  seccompFor,
} from '../../../shared/container/seccomp_profile.ts';
import { sysctlProblem } from '../../../shared/container/sysctls.ts';
import { memoOfText } from '../../../shared/memo.ts';
import type { DesiredContainer } from '../api.ts';
import type { RuntimeAbilities } from '../host/program_abilities.ts';
import type { ResolvedUser } from './accounts.ts';
import { resolveCapabilities } from './capabilities.ts';
import { type ContainerFiles, buildMounts, initTarget } from './container_mounts.ts';
import { DEFAULT_SECCOMP } from './default_seccomp.ts';
import { type FoundDevices, NO_DEVICES } from '../host/device_nodes.ts';
import { badSpec, initMissing } from '../errors.ts';
import type { HostFacts } from '../host/host_facts.ts';
import { buildResources, buildRlimits } from './resource_limits.ts';
import { namespacesOf, sharedSysctlProblem } from './namespaces.ts';
import type { OciSpec } from './oci_spec.ts';
import { supportedLimits } from './supported_limits.ts';

const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Paths in /proc and /sys that show the host, or reach it (Docker's lists). */
export const MASKED_PATHS: readonly string[] = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
export const READONLY_PATHS: readonly string[] = [
  '/proc/bus',
  '/proc/fs',
  '/proc/irq',
  '/proc/sys',
  '/proc/sysrq-trigger',
];

/** A node's containers have a handful of different sets of capabilities, of about 300 letters each. */
const MAX_REMEMBERED_LENGTH = 10_000;
const defaultRules = memoOfText(MAX_REMEMBERED_LENGTH, (subject) =>
  seccompFor(DEFAULT_SECCOMP, JSON.parse(subject)),
);

export interface ConfigInput {
  readonly desired: DesiredContainer;
  readonly user: ResolvedUser;
  readonly files: ContainerFiles;
  readonly rootPath: string;
  readonly cgroupsPath: string;
  readonly host: HostFacts;
  /** Undefined: the config is only checked, and no runtime is chosen. */
  readonly abilities: RuntimeAbilities | undefined;
  /** Undefined: AppArmor does not confine the container. */
  readonly appArmorProfile: string | undefined;
  readonly devices?: FoundDevices;
}

export interface BuiltConfig {
  readonly spec: OciSpec;
  readonly warnings: readonly string[];
}

/** @throws SkeinError `bad-container-spec`, `limit-unsupported`, `init-missing` */
export function buildConfig(input: ConfigInput): BuiltConfig {
  const { desired, user, host, devices = NO_DEVICES } = input;
  const { spec, host: options = {} } = desired;
  const { privileged = false } = options;
  const { edits } = devices;
  const limited = supportedLimits(desired, host);
  const warnings = [...limited.warnings];
  const capabilities = privileged
    ? [...host.capabilities].sort()
    : resolveCapabilities(spec.capabilityAdd, spec.capabilityDrop, host.capabilities);
  const isRoot = user.uid === 0;
  const initPath = spec.init === true ? requireInit(host) : undefined;
  const seccomp = host.seccomp ? seccompOf(desired, host, capabilities) : undefined;
  const oomScoreAdj = oomScore(spec.oomScoreAdj ?? 0, host, warnings);
  const recursiveReadOnly = input.abilities?.recursiveReadOnly ?? true;
  const sysctl = checkedSysctls(desired);
  const result: OciSpec = {
    ociVersion: '1.0.2',
    process: {
      terminal: spec.tty,
      ...(spec.tty && desired.consoleSize !== undefined && { consoleSize: desired.consoleSize }),
      user: { uid: user.uid, gid: user.gid, additionalGids: [...user.additionalGids, ...edits.groups] },
      args: [...(initPath === undefined ? [] : [initTarget(), '--']), ...commandOf(desired)],
      env: [...environmentOf(desired, user.home), ...edits.env],
      cwd: workingDirectory(desired),
      capabilities: {
        bounding: capabilities,
        effective: isRoot ? capabilities : [],
        permitted: isRoot ? capabilities : [],
      },
      ...(spec.ulimits.length === 0
        ? {}
        : { rlimits: buildRlimits(spec.ulimits, host.limitCeilings, warnings) }),
      noNewPrivileges: spec.privileges?.noNewPrivileges ?? false,
      ...(input.appArmorProfile === undefined ? {} : { apparmorProfile: input.appArmorProfile }),
      ...(oomScoreAdj === undefined ? {} : { oomScoreAdj }),
    },
    root: { path: input.rootPath, readonly: spec.readOnly },
    ...(options.utsMode !== 'host' && { hostname: desired.hostname }),
    mounts: [...buildMounts(desired, input.files, { ...host, initPath, recursiveReadOnly }), ...edits.mounts],
    annotations: options.annotations ?? {},
    ...(Object.keys(edits.hooks).length > 0 && { hooks: edits.hooks }),
    linux: {
      namespaces: namespacesOf(desired, host),
      resources: buildResources(limited.kept, host, devices),
      ...(devices.nodes.length > 0 && { devices: devices.nodes }),
      cgroupsPath: input.cgroupsPath,
      maskedPaths: privileged ? [] : (options.maskedPaths ?? MASKED_PATHS),
      readonlyPaths: privileged ? [] : (options.readonlyPaths ?? READONLY_PATHS),
      ...(seccomp === undefined ? {} : { seccomp }),
      ...(Object.keys(sysctl).length === 0 ? {} : { sysctl }),
      rootfsPropagation: rootPropagation(desired),
    },
  };
  return { spec: result, warnings };
}

/** Combines the commands of spec and image as Docker does. A command in the spec replaces the image's arguments too. */
export function commandOf(desired: Pick<DesiredContainer, 'spec' | 'image'>): readonly string[] {
  const { spec, image } = desired;
  // `ENTRYPOINT [""]` is how Dockerfiles drop the entrypoint of their base.
  const ofImage = image.entrypoint.join(' ') === '' ? [] : image.entrypoint;
  const entrypoint = spec.command.length > 0 ? spec.command : ofImage;
  const args = spec.args.length > 0 ? spec.args : spec.command.length > 0 ? [] : image.cmd;
  const command = [...entrypoint, ...args];
  if (command.length === 0) {
    throw badSpec('no command specified: neither the service nor its image names one');
  }
  return command;
}

/** The defaults, then the image's variables, then those of the spec. The last one of a name wins. */
export function environmentOf(
  desired: Pick<DesiredContainer, 'spec' | 'image' | 'hostname'>,
  home: string,
): readonly string[] {
  const variables = new Map<string, string>([
    ['PATH', DEFAULT_PATH],
    ['HOSTNAME', desired.hostname],
    ...(desired.spec.tty ? ([['TERM', 'xterm']] as const) : []),
  ]);
  for (const line of [...desired.image.env, ...desired.spec.env]) {
    const [name = ''] = line.split('=', 1);
    if (name === '') {
      continue;
    }
    if (line.includes('=')) {
      variables.set(name, line.slice(name.length + 1));
    } else {
      // `--env NAME` without a value removes the variable, as in Docker.
      variables.delete(name);
    }
  }
  if (!variables.has('HOME')) {
    variables.set('HOME', home);
  }
  return [...variables].map(([name, value]) => `${name}=${value}`);
}

export function workingDirectory(desired: Pick<DesiredContainer, 'spec' | 'image'>): string {
  const directory = (desired.spec.dir ?? '') || desired.image.workingDir || '/';
  if (!directory.startsWith('/')) {
    throw badSpec(`the working directory "${directory}" is invalid: it needs to be an absolute path`);
  }
  return directory;
}

function seccompOf(
  desired: DesiredContainer,
  host: HostFacts,
  capabilities: readonly string[],
): RuntimeSeccomp | undefined {
  const { mode = 'default', profileJson = '' } = desired.spec.privileges?.seccomp ?? {};
  if (mode === 'unconfined' || (desired.host?.privileged === true && mode !== 'custom')) {
    return undefined;
  }
  const subject = { machine: host.architecture, kernelRelease: host.kernelRelease, capabilities };
  if (mode === 'custom') {
    return seccompFor(parseSeccompProfile(profileJson), subject);
  }
  return defaultRules(JSON.stringify(subject));
}

function requireInit(host: HostFacts): string {
  if (host.initPath === undefined) {
    throw initMissing();
  }
  return host.initPath;
}

/** Set for every container. Otherwise it would inherit the score of skeind, which the OOM killer shall spare. */
function oomScore(wanted: number, host: HostFacts, warnings: string[]): number | undefined {
  if (wanted < host.oomScoreAdj && !host.canLowerOomScore) {
    if (wanted !== 0) {
      warnings.push(
        `oom_score_adj is ${host.oomScoreAdj}, as for skeind itself: without CAP_SYS_RESOURCE it cannot be lowered to ${wanted}`,
      );
    }
    return undefined;
  }
  return wanted;
}

/** @throws SkeinError `bad-container-spec` for a sysctl that belongs to the host */
function checkedSysctls({ spec, netnsPath, host = {} }: DesiredContainer): Readonly<Record<string, string>> {
  const { domainname = '' } = host;
  const all = { ...(domainname !== '' && { 'kernel.domainname': domainname }), ...spec.sysctls };
  for (const name of Object.keys(all)) {
    const problem = sysctlProblem(name, netnsPath !== '') ?? sharedSysctlProblem(name, host);
    if (problem !== undefined) {
      throw badSpec(problem);
    }
  }
  return all;
}

function rootPropagation(desired: DesiredContainer): string {
  const shares = desired.mounts.some((mount) => /shared/.test(mount.propagation));
  const slaves = desired.mounts.some((mount) => /slave/.test(mount.propagation));
  return shares ? 'rshared' : slaves ? 'rslave' : 'rprivate';
}
