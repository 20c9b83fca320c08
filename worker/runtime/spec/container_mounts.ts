// The mounts of a container, in the order in which the OCI runtime makes them: parents before children. Pure.
import { isAtLeast } from '../../../shared/container/seccomp_profile.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import type { DesiredContainer, FilePayload, HostMount } from '../api.ts';
import { badSpec } from '../errors.ts';
import type { HostFacts } from '../host/host_facts.ts';
import type { RuntimeAbilities } from '../host/program_abilities.ts';
import type { HostOptions } from '../host_options.ts';
import type { OciMount } from './oci_spec.ts';

/** Docker's size of /dev/shm. */
export const SHM_BYTES = 64 * 1024 * 1024;
const SHM_TARGET = '/dev/shm';
/** Docker's default mode of a tmpfs mount, that of /tmp. */
const TMPFS_MODE = 0o1777;
/** The first kernel with mount_setattr(2). */
const RECURSIVE_READ_ONLY = { major: 5, minor: 12 };
const INIT_TARGET = '/sbin/docker-init';
const SECRETS_DIRECTORY = '/run/secrets';

const KERNEL_MOUNTS: readonly OciMount[] = [
  { destination: '/proc', type: 'proc', source: 'proc', options: ['nosuid', 'noexec', 'nodev'] },
  {
    destination: '/dev',
    type: 'tmpfs',
    source: 'tmpfs',
    options: ['nosuid', 'strictatime', 'mode=755', 'size=65536k'],
  },
  {
    destination: '/dev/pts',
    type: 'devpts',
    source: 'devpts',
    options: ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620', 'gid=5'],
  },
  { destination: '/sys', type: 'sysfs', source: 'sysfs', options: ['nosuid', 'noexec', 'nodev', 'ro'] },
  {
    destination: '/sys/fs/cgroup',
    type: 'cgroup',
    source: 'cgroup',
    options: ['ro', 'nosuid', 'noexec', 'nodev'],
  },
  { destination: '/dev/mqueue', type: 'mqueue', source: 'mqueue', options: ['nosuid', 'noexec', 'nodev'] },
  {
    destination: '/dev/shm',
    type: 'tmpfs',
    source: 'shm',
    options: ['nosuid', 'noexec', 'nodev', 'mode=1777', `size=${SHM_BYTES}`],
  },
];

/** Files that this host makes for a container, and mounts into it. */
export interface ContainerFiles {
  readonly resolvConf: string;
  readonly hosts: string;
  readonly hostname: string;
  /** A tmpfs for /dev/shm, if other containers may share it. */
  readonly shm: string;
  /** A tmpfs with the secrets and configs, as `secret-0`, `config-0` … */
  readonly payloads: string;
}

export function buildMounts(
  desired: Pick<DesiredContainer, 'spec' | 'mounts' | 'secrets' | 'configs' | 'host' | 'joined'>,
  files: ContainerFiles,
  host: Pick<HostFacts, 'kernelRelease'> &
    Pick<RuntimeAbilities, 'recursiveReadOnly'> & { readonly initPath: string | undefined },
): readonly OciMount[] {
  const { readOnly } = desired.spec;
  const { initPath } = host;
  const ours: OciMount[] = [
    bindFile(files.resolvConf, '/etc/resolv.conf', readOnly),
    bindFile(files.hostname, '/etc/hostname', readOnly),
    bindFile(files.hosts, '/etc/hosts', readOnly),
    ...desired.secrets.map((payload, index) =>
      bindFile(payloadPath(files, 'secret', index), secretTarget(payload), true),
    ),
    ...desired.configs.map((payload, index) =>
      bindFile(payloadPath(files, 'config', index), configTarget(payload), true),
    ),
    ...(initPath === undefined ? [] : [bindFile(initPath, INIT_TARGET, true)]),
  ];
  const canRecurse = host.recursiveReadOnly && isAtLeast(host.kernelRelease, RECURSIVE_READ_ONLY);
  const wanted = [
    ...desired.mounts.map((mount) => bindDirectory(mount, canRecurse)),
    ...tmpfsMounts(desired.spec, desired.host?.tmpfsOptions),
  ];
  const replaced = new Set(wanted.map((mount) => mount.destination));
  const kept = [...kernelMounts(desired, files), ...ours].filter((mount) => !replaced.has(mount.destination));
  // What is mounted on /a must be there before what is mounted on /a/b.
  return [...kept, ...wanted].sort((a, b) => depth(a.destination) - depth(b.destination));
}

function kernelMounts(
  { spec, host = {}, joined }: Pick<DesiredContainer, 'spec' | 'host' | 'joined'>,
  files: Pick<ContainerFiles, 'shm'>,
): readonly OciMount[] {
  const { privileged = false, ipcMode = 'private', shmBytes = SHM_BYTES } = host;
  const writable = new Set([
    ...(privileged || host.hasWritableCgroups === true ? ['/sys/fs/cgroup'] : []),
    ...(privileged && !spec.readOnly ? ['/sys'] : []),
  ]);
  const sharedShm = ipcMode === 'host' ? SHM_TARGET : ipcMode === 'shareable' ? files.shm : joined?.shm;
  return KERNEL_MOUNTS.flatMap((mount): readonly OciMount[] => {
    const { destination, options = [] } = mount;
    if (destination !== SHM_TARGET) {
      return [
        writable.has(destination) ? { ...mount, options: options.filter((one) => one !== 'ro') } : mount,
      ];
    }
    if (ipcMode === 'none') {
      return [];
    }
    return sharedShm === undefined
      ? [{ ...mount, options: [...options.slice(0, -1), `size=${shmBytes}`] }]
      : [{ destination, type: 'bind', source: sharedShm, options: ['rbind', 'rprivate', 'rw'] }];
  });
}

/** The path of the init program in the container. */
export function initTarget(): string {
  return INIT_TARGET;
}

export function payloadPath(
  files: Pick<ContainerFiles, 'payloads'>,
  kind: 'secret' | 'config',
  index: number,
): string {
  return `${files.payloads}/${kind}-${index}`;
}

function secretTarget(payload: FilePayload): string {
  const { name } = payload.target;
  return name.startsWith('/') ? name : `${SECRETS_DIRECTORY}/${name}`;
}

function configTarget(payload: FilePayload): string {
  const { name } = payload.target;
  return name.startsWith('/') ? name : `/${name}`;
}

function bindFile(source: string, destination: string, readOnly: boolean): OciMount {
  return {
    destination: checkedTarget(destination),
    type: 'bind',
    source,
    options: ['rbind', 'rprivate', readOnly ? 'ro' : 'rw', ...(readOnly ? ['nosuid', 'nodev'] : [])],
  };
}

function bindDirectory(mount: HostMount, canRecurse: boolean): OciMount {
  const { recursive, propagation } = mount;
  return {
    destination: checkedTarget(mount.target),
    type: 'bind',
    source: mount.source,
    options: [
      recursive ? 'rbind' : 'bind',
      // With any recursive option, crun also mounts what is below the source.
      recursive ? propagation : propagation.replace(/^r/, ''),
      accessOf(mount, canRecurse),
    ],
  };
}

/** `ro` makes the mount read-only. `rro` also makes everything below it read-only. */
function accessOf(
  { readOnly, recursive, below, target }: HostMount,
  canRecurse: boolean,
): 'rw' | 'ro' | 'rro' {
  if (!readOnly) {
    return 'rw';
  }
  if (below === 'read-only' && !canRecurse) {
    throw badSpec(
      `the mount ${target} cannot be made read-only recursively: that needs Linux 5.12 or later, and runc 1.1 or crun 1.4 (drop ReadOnlyForceRecursive)`,
    );
  }
  return canRecurse && recursive && below !== 'writable' ? 'rro' : 'ro';
}

function tmpfsMounts(
  spec: ContainerSpec,
  more: NonNullable<HostOptions['tmpfsOptions']> = {},
): readonly OciMount[] {
  return spec.mounts
    .filter((mount) => mount.type === 'tmpfs')
    .map((mount) => ({
      destination: checkedTarget(mount.target),
      type: 'tmpfs',
      source: 'tmpfs',
      options: [
        ...['suid', 'dev', 'exec'].map((flag) => (more[mount.target]?.includes(flag) ? flag : `no${flag}`)),
        mount.readOnly ? 'ro' : 'rw',
        `mode=${((mount.tmpfs?.mode ?? 0) || TMPFS_MODE).toString(8)}`,
        ...((mount.tmpfs?.sizeBytes ?? 0) > 0 ? [`size=${mount.tmpfs?.sizeBytes}`] : []),
        ...(more[mount.target] ?? []).filter((option) => !['suid', 'dev', 'exec'].includes(option)),
      ],
    }));
}

function checkedTarget(target: string): string {
  if (!target.startsWith('/') || target.includes('\0')) {
    throw badSpec(`invalid mount target "${target}": it must be an absolute path`);
  }
  const clean = cleanTarget(target);
  if (clean === '/') {
    throw badSpec('invalid mount target: the root of the container cannot be mounted over');
  }
  return clean;
}

function depth(path: string): number {
  return path.split('/').length;
}
