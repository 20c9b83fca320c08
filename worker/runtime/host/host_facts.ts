// What this host can do for containers: its cgroups, programs, capabilities and sizes. skeind reads them once, when it
// starts.
import { access, constants, readFile, readdir, stat, statfs } from 'node:fs/promises';
import { arch, cpus, hostname, release, totalmem } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { CAPABILITIES } from '../../../shared/container/capabilities.ts';
import { LOG_DRIVERS } from '../../../shared/logging/log_driver.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { EnginePlugin, NodeDescription } from '../../../shared/model/node.ts';
import type { GenericResource } from '../../../shared/model/placement/resources.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { MOUNT_TABLE } from '../../kernel/mounts/mount_table.ts';
import { capabilityNames } from '../spec/capabilities.ts';
import { badSpec, runtimeMissing } from '../errors.ts';
import { CDI_FOLDERS } from './cdi.ts';
import { hardLimits } from './daemon_limits.ts';
import { type LimitSupport, readLimitSupport } from './limit_support.ts';
import { type HideUnified, hideUnifiedWith } from './hide_unified.ts';
import { askRuntime, checkMonitor, type RuntimeAbilities } from './program_abilities.ts';

const CGROUP_ROOT = '/sys/fs/cgroup';
/** linux/magic.h */
const CGROUP2_MAGIC = 0x63677270;
/** Searched too, because a service may have a short PATH. */
const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** Init programs for containers, the static ones first, because an image may lack libraries. */
const INIT_PROGRAMS = ['tini-static', 'docker-init', 'catatonit', 'tini'] as const;

export type CgroupMode = 'v1' | 'hybrid' | 'v2';
export type OciRuntimeName = 'runc' | 'crun';

export interface HostFacts {
  /** As `uname -m` says. */
  readonly architecture: string;
  /** As `uname -r` says. */
  readonly kernelRelease: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  /** The highest limit of open files that a process can have. */
  readonly openFilesMax: number;
  readonly cgroupMode: CgroupMode;
  /** Controllers that can be used (`cpu`, `memory`, `pids`, `cpuset`, …). */
  readonly controllers: ReadonlySet<string>;
  /** Where the hierarchy of each controller is mounted. Empty with cgroups v2. */
  readonly controllerPaths: ReadonlyMap<string, string>;
  readonly memorySwapLimit: boolean;
  readonly limitSupport: LimitSupport;
  readonly capabilities: ReadonlySet<string>;
  /** skeind's own. Without CAP_SYS_RESOURCE a container cannot have a lower one. */
  readonly oomScoreAdj: number;
  readonly canLowerOomScore: boolean;
  /** Hard limits that skeind cannot raise, by the name of their ulimit. Empty with CAP_SYS_RESOURCE. */
  readonly limitCeilings: ReadonlyMap<string, number>;
  readonly seccomp: boolean;
  readonly initPath: string | undefined;
  /** Where the host describes its devices (CDI). */
  readonly cdiFolders: readonly string[];
}

export interface RuntimePrograms {
  readonly name: OciRuntimeName;
  readonly path: string;
  readonly abilities: RuntimeAbilities;
  readonly conmon: string;
  /** Undefined: not needed. */
  readonly hideUnified: HideUnified | undefined;
  /** The other one of the two, if it works here. A container may ask for it. */
  readonly other?: RuntimePrograms | undefined;
}

export async function readHostFacts(): Promise<HostFacts> {
  const mode = await cgroupMode();
  const { controllers, paths } = mode === 'v2' ? await unifiedControllers() : await legacyControllers();
  const status = await readFile('/proc/self/status', 'utf8');
  const canRaiseLimits = statusCapabilities(status).has('CAP_SYS_RESOURCE');
  const isUnified = mode === 'v2';
  const swapFile = mode === 'v2' ? undefined : join(paths.get('memory') ?? '', 'memory.memsw.limit_in_bytes');
  return {
    architecture: machine(),
    kernelRelease: release(),
    cpus: cpus().length,
    memoryBytes: totalmem(),
    openFilesMax: Number((await readFile('/proc/sys/fs/nr_open', 'utf8')).trim()),
    cgroupMode: mode,
    controllers,
    controllerPaths: paths,
    memorySwapLimit: swapFile === undefined ? controllers.has('memory') : await exists(swapFile),
    limitSupport: await readLimitSupport(isUnified ? [CGROUP_ROOT] : new Set(paths.values()), isUnified),
    capabilities: statusCapabilities(status),
    oomScoreAdj: Number((await readFile('/proc/self/oom_score_adj', 'utf8')).trim()),
    canLowerOomScore: canRaiseLimits,
    limitCeilings: canRaiseLimits ? new Map() : hardLimits(await readFile('/proc/self/limits', 'utf8')),
    seccomp: /^Seccomp:/m.test(status),
    initPath: await firstProgram(INIT_PROGRAMS),
    cdiFolders: CDI_FOLDERS,
  };
}

/** Chooses crun if it works on this host, otherwise runc. @param forced names one of them */
export async function findPrograms(
  facts: HostFacts,
  forced: OciRuntimeName | 'auto',
): Promise<RuntimePrograms> {
  const conmon = await findProgram('conmon');
  if (conmon === undefined) {
    throw runtimeMissing('conmon', 'conmon');
  }
  await checkMonitor(conmon);
  const names = ['crun', 'runc', 'busybox', 'unshare', 'sh'];
  const [crun, runc, busybox, unshare, shell] = await Promise.all(names.map(findProgram));
  const mustHide = facts.cgroupMode === 'hybrid' && crun !== undefined;
  const hide = mustHide ? await hideUnifiedWith({ busybox, unshare, shell }) : undefined;
  const crunWorks = crun !== undefined && (facts.cgroupMode !== 'hybrid' || hide !== undefined);
  const found = [
    ...(crunWorks ? [{ name: 'crun', path: crun, conmon, hideUnified: hide } as const] : []),
    ...(runc === undefined ? [] : [{ name: 'runc', path: runc, conmon, hideUnified: undefined } as const]),
  ];
  const working = await Promise.all(
    found.map(async (one) => ({ ...one, abilities: await askRuntime(one.path) })),
  );
  const chosen = working.find(({ name }) => forced === 'auto' || name === forced);
  if (chosen !== undefined) {
    return { ...chosen, other: working.find((one) => one !== chosen) };
  }
  throw runtimeMissing(forced === 'auto' ? 'runc or crun' : forced, forced === 'auto' ? 'runc' : forced);
}

/** The runtime that a container asks for, or the daemon's own. @throws SkeinError `bad-container-spec` if this host lacks it */
export function runtimeFor(programs: RuntimePrograms, asked: string = programs.name): OciRuntimeName {
  const name = asked === 'crun' ? 'crun' : 'runc';
  if (name !== programs.name && programs.other === undefined) {
    throw badSpec(`unknown or invalid runtime name: ${asked}: install ${name} and restart skeind`);
  }
  return name;
}

/** What a node tells the leader about itself when it registers. */
export function describeHost(
  facts: HostFacts,
  options: {
    readonly version: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly generic: readonly GenericResource[];
    readonly trustRootPem: string;
    readonly networks: readonly string[];
    readonly volumePlugins: readonly string[];
    readonly mirrorPlugins?: readonly EnginePlugin[];
  },
): NodeDescription {
  return {
    hostname: hostname(),
    platform: { architecture: facts.architecture, os: 'linux' },
    resources: { nanoCpus: facts.cpus * 1e9, memoryBytes: facts.memoryBytes, generic: options.generic },
    engine: {
      version: options.version,
      labels: options.labels,
      plugins: [
        ...LOG_DRIVERS.map((name) => ({ type: 'Log', name })),
        ...['bridge', 'host', 'ipvlan', 'macvlan', 'overlay'].map((name) => ({ type: 'Network', name })),
        ...['local', ...options.volumePlugins].map((name) => ({ type: 'Volume', name })),
        ...(options.mirrorPlugins ?? []),
        ...FEATURE_PLUGINS,
      ],
    },
    trustRootPem: options.trustRootPem,
    networks: options.networks,
  };
}

async function cgroupMode(): Promise<CgroupMode> {
  if ((await statfs(CGROUP_ROOT)).type === CGROUP2_MAGIC) {
    return 'v2';
  }
  const unified = join(CGROUP_ROOT, 'unified');
  return (await exists(unified)) && (await statfs(unified)).type === CGROUP2_MAGIC ? 'hybrid' : 'v1';
}

async function unifiedControllers() {
  const text = await readFile(join(CGROUP_ROOT, 'cgroup.controllers'), 'utf8');
  return { controllers: new Set(text.trim().split(/\s+/)), paths: new Map<string, string>() };
}

async function legacyControllers() {
  const paths = new Map<string, string>();
  for (const line of (await readFile(MOUNT_TABLE, 'utf8')).split('\n')) {
    const [before = '', after = ''] = line.split(' - ', 2);
    const [type, , superOptions = ''] = after.split(' ');
    const target = before.split(' ')[4];
    if (type === 'cgroup' && target !== undefined) {
      for (const option of superOptions.split(',')) {
        paths.set(option, target);
      }
    }
  }
  const known = (await readFile('/proc/cgroups', 'utf8'))
    .split('\n')
    .map((line) => line.split('\t')[0] ?? '');
  return { controllers: new Set(known.filter((name) => paths.has(name))), paths };
}

function statusCapabilities(status: string): ReadonlySet<string> {
  const bounding = /^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  return bounding === undefined ? new Set(CAPABILITIES) : capabilityNames(BigInt(`0x${bounding}`));
}

const MACHINES: Readonly<Record<string, string>> = {
  x64: 'x86_64',
  arm64: 'aarch64',
  arm: 'armv7l',
  ppc64: 'ppc64le',
};

function machine(): string {
  return MACHINES[arch()] ?? arch();
}

async function firstProgram(names: readonly string[]): Promise<string | undefined> {
  for (const name of names) {
    const path = await findProgram(name);
    if (path !== undefined) {
      return path;
    }
  }
  return undefined;
}

/** Finds a program on PATH or in the usual system directories. Returns its absolute path. */
export async function findProgram(name: string): Promise<string | undefined> {
  const path = `${process.env['PATH'] ?? ''}${delimiter}${DEFAULT_PATH}`;
  for (const directory of path.split(delimiter)) {
    const candidate = resolve(directory, name);
    if (directory !== '' && (await executable(candidate))) {
      return candidate;
    }
  }
  return undefined;
}

/** Execute bits alone do not tell: folders have them, and on some machines so has a /dev/null that masks a program. */
async function executable(path: string): Promise<boolean> {
  try {
    await access(path, constants.X_OK);
    const found = await stat(path);
    return found.isFile() && found.size > 0;
  } catch {
    return false;
  }
}

async function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

/** The names in a directory. None if it is missing. */
export async function entriesOf(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return [];
    }
    throw error;
  }
}
