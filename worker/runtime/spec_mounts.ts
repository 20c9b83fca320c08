// Turns the mounts of a container's spec into directories of this host. Creates the volumes among them, also those that the
// image declares. Skips tmpfs mounts, which need no directory.
import { createHash } from 'node:crypto';
import { access } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { SkeinError } from '../../shared/errors.ts';
import type { ContainerSpec, Mount } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import { pluginOf } from '../../shared/model/volumes/volume_options.ts';
import { ANONYMOUS_LABEL, type LocalVolume } from '../volume/api.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import type { HostMount } from './api.ts';
import { resolveInRoot } from './bundle/rootfs.ts';
import { subpathMissing } from './errors.ts';

/**
 * Creates and mounts the volumes of a container that is about to start.
 * @param imageVolumes targets that the image declares as volumes
 * @param signal also ends the filling of new volumes later, when the container's root is mounted
 */
export async function resolveMounts(
  volumes: LocalVolumes,
  containerId: Id,
  spec: ContainerSpec,
  imageVolumes: readonly string[],
  signal: AbortSignal,
): Promise<readonly HostMount[]> {
  const resolved: HostMount[] = [];
  for (const mount of declaredMounts(spec, imageVolumes)) {
    if (mount.type === 'bind') {
      resolved.push(bindOnNode(volumes, mount));
    } else if (mount.type === 'volume') {
      resolved.push(await volumeMount(volumes, containerId, mount, signal));
    }
  }
  return resolved;
}

/**
 * Creates the volumes of a container that was created but not started.
 * @returns its mounts, as far as they are known before the start
 */
export async function foreseeMounts(
  volumes: LocalVolumes,
  containerId: Id,
  spec: ContainerSpec,
  imageVolumes: readonly string[],
): Promise<readonly HostMount[]> {
  const foreseen: HostMount[] = [];
  for (const mount of declaredMounts(spec, imageVolumes)) {
    if (mount.type === 'bind') {
      foreseen.push(bindOnNode(volumes, mount));
    } else if (mount.type === 'volume') {
      const volume = await makeVolume(volumes, containerId, mount);
      foreseen.push(volumeAt(volume, join(volume.mountpoint, mount.volume?.subpath ?? ''), mount));
    }
  }
  return foreseen;
}

/** Removes the anonymous volumes of a container that was removed. */
export async function removeAnonymousVolumes(volumes: LocalVolumes, containerId: Id): Promise<void> {
  for (const volume of await volumes.list()) {
    // Another container may have them too (`--volumes-from`). Then they stay.
    if (volume.labels[ANONYMOUS_LABEL] === containerId && volumes.holdersOf(volume.name).length === 0) {
      // A plugin that is away must not keep the container from ending. Its volume then stays listed.
      await volumes
        .remove(volume.name)
        .catch((error: unknown) => pluginOf(volume.driver) ?? Promise.reject(error));
    }
  }
}

/** Marks the volumes of these containers as used, after a restart of skeind. */
export async function holdVolumes(
  volumes: LocalVolumes,
  containers: readonly { readonly id: Id; readonly mounts: readonly Mount[] }[],
): Promise<void> {
  const ids = new Set(containers.map(({ id }) => id));
  for (const { id, mounts } of containers) {
    for (const mount of mounts) {
      if (mount.type === 'volume' && mount.source !== '') {
        volumes.hold(mount.source, id);
      }
    }
  }
  for (const volume of await volumes.list()) {
    const owner = volume.labels[ANONYMOUS_LABEL];
    if (owner !== undefined && ids.has(owner)) {
      volumes.hold(volume.name, owner);
    }
  }
}

/** The mounts of the spec, and the volumes that only the image declares. */
export function declaredMounts(
  spec: Pick<ContainerSpec, 'mounts'>,
  imageVolumes: readonly string[],
): readonly Mount[] {
  const covered = new Set(spec.mounts.map(({ target }) => posix.resolve('/', target)));
  const undeclared = imageVolumes.filter((target) => !covered.has(posix.resolve('/', target)));
  return [
    ...spec.mounts,
    ...undeclared.map((target) => ({ type: 'volume' as const, source: '', target, readOnly: false })),
  ];
}

/** As under Docker, a bind of a folder above the daemon's own follows the host. Otherwise it would keep what skeind unmounts. */
function bindOnNode({ directory }: LocalVolumes, mount: Mount): HostMount {
  const hasVolumes = join(directory, '/').startsWith(join(mount.source, '/'));
  const follows = hasVolumes && mount.bind?.propagation === undefined;
  return { ...bindMount(mount), ...(follows && { propagation: 'rslave' }) };
}

export function bindMount(mount: Mount): HostMount {
  if (!mount.source.startsWith('/')) {
    throw new SkeinError(
      'invalid',
      'bad-mount',
      `invalid bind mount source, must be an absolute path: ${mount.source}`,
    );
  }
  return {
    source: mount.source,
    target: mount.target,
    readOnly: mount.readOnly,
    propagation: mount.bind?.propagation ?? 'rprivate',
    recursive: !(mount.bind?.nonRecursive ?? false),
    ...(mount.bind?.readOnlyNonRecursive === true && { below: 'writable' as const }),
    ...(mount.bind?.readOnlyForceRecursive === true && { below: 'read-only' as const }),
    ...(mount.bind?.createMountpoint === true && { createSource: true }),
  };
}

async function volumeMount(
  volumes: LocalVolumes,
  containerId: Id,
  mount: Mount,
  signal: AbortSignal,
): Promise<HostMount> {
  const volume = await makeVolume(volumes, containerId, mount);
  const { name } = volume;
  await volumes.mount(volume, containerId, signal, {
    destination: mount.target,
    'read/write': String(!mount.readOnly),
    propagation: '',
  });
  const subpath = mount.volume?.subpath ?? '';
  const source =
    subpath === '' ? volume.mountpoint : await resolveInRoot(volume.mountpoint, join('/', subpath));
  if (subpath !== '') {
    await access(source).catch(() => Promise.reject(subpathMissing(name, subpath)));
  }
  return {
    ...volumeAt(volume, source, mount),
    ...(source !== volume.mountpoint && { volumeRoot: volume.mountpoint }),
    ...(!(mount.volume?.noCopy ?? false) && {
      fill: (directory: string) => volumes.contents.copyUp(name, source, directory, signal),
    }),
  };
}

export function anonymousVolumeName(containerId: Id, target: string): string {
  return createHash('sha256').update(`${containerId} ${target}`).digest('hex');
}

export async function makeVolume(volumes: LocalVolumes, containerId: Id, mount: Mount): Promise<LocalVolume> {
  const anonymous = mount.source === '';
  const volume = await volumes.create({
    name: anonymous ? anonymousVolumeName(containerId, mount.target) : mount.source,
    driver: mount.volume?.driver?.name ?? '',
    labels: { ...mount.volume?.labels, ...(anonymous ? { [ANONYMOUS_LABEL]: containerId } : {}) },
    options: mount.volume?.driver?.options ?? {},
  });
  volumes.hold(volume.name, containerId);
  return volume;
}

function volumeAt({ driver }: LocalVolume, source: string, { target, readOnly }: Mount): HostMount {
  const plugin = pluginOf(driver);
  return { source, target, readOnly, propagation: 'rprivate', recursive: true, ...(plugin && { plugin }) };
}
