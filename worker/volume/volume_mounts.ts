// Mounts a volume's file system for its first container, and unmounts it after the last one. Mounts outlive skeind, which
// adopts them when it starts.
import { join, sep } from 'node:path';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { readVolumeOptions, type VolumeFileSystem } from '../../shared/model/volumes/volume_options.ts';
import { Turns } from '../../shared/async/turns.ts';
import { mountedOf } from '../kernel/mounts/mount_table.ts';
import type { LocalVolume, VolumeUser } from './api.ts';
import type { Mounter } from './mounter.ts';

interface MountedVolume {
  readonly target: string;
  readonly fileSystem: VolumeFileSystem;
  readonly users: Set<string>;
}

export class VolumeMounts {
  private readonly log: Logger;
  private readonly mounter: Pick<Mounter, 'mount' | 'unmount'>;
  /** By the name of the volume. Includes those that could not be unmounted. */
  private readonly mounted = new Map<string, MountedVolume>();
  private readonly turns = new Turns();

  constructor(dependencies: {
    readonly log: Logger;
    readonly mounter: Pick<Mounter, 'mount' | 'unmount'>;
  }) {
    this.log = dependencies.log;
    this.mounter = dependencies.mounter;
  }

  /** Resolves when the volume is mounted and answers. @throws SkeinError `mount-failed`, `mount-timeout` */
  async join(volume: LocalVolume, fileSystem: VolumeFileSystem, user: string): Promise<void> {
    const { name, mountpoint: target } = volume;
    const entry = this.mounted.get(name) ?? { target, fileSystem, users: new Set() };
    this.mounted.set(name, entry);
    entry.users.add(user);
    try {
      await this.settle(name);
    } catch (error) {
      // The mount may have worked although there was no answer.
      await this.leave(user);
      throw error;
    }
  }

  /** Ends all use by this container. Never throws: a failed unmount is logged, and repeated after the next use. */
  async leave(user: string): Promise<void> {
    const left = [...this.mounted].filter(([, { users }]) => users.delete(user) && users.size === 0);
    await Promise.all(left.map(([name]) => this.settleUnused(name)));
  }

  /** Resolves when no mount or unmount of the volume is running. */
  idle(name: string): Promise<void> {
    return this.turns.run(name, async () => undefined);
  }

  /** Adopts the mounts of an earlier skeind. Unmounts those without a running container. */
  async takeUp(volumes: readonly LocalVolume[], living: readonly VolumeUser[]): Promise<void> {
    const mountable = volumes.flatMap(({ name, mountpoint: target, options }) => {
      const { fileSystem } = readVolumeOptions(options);
      return fileSystem === undefined ? [] : [{ name, target, fileSystem }];
    });
    const mounted = await mountedOf(mountable.map(({ target }) => target));
    for (const { name, target, fileSystem } of mountable) {
      if (mounted.has(target)) {
        const users = living.filter(({ sources }) => sources.some((source) => isWithin(source, target)));
        this.mounted.set(name, { target, fileSystem, users: new Set(users.map(({ id }) => id)) });
        if (users.length === 0) {
          await this.settleUnused(name);
        }
      }
    }
  }

  /** Mounts or unmounts the volume, depending on whether it has users when its turn comes. */
  private settle(name: string): Promise<void> {
    return this.turns.run(name, async () => {
      const entry = this.mounted.get(name);
      if (entry === undefined) {
        return;
      }
      const { target, fileSystem, users } = entry;
      if (users.size > 0) {
        await this.mounter.mount(fileSystem, target);
        return;
      }
      await this.mounter.unmount(fileSystem, target);
      if (users.size === 0) {
        this.mounted.delete(name);
      }
    });
  }

  private async settleUnused(name: string): Promise<void> {
    await this.settle(name).catch((error: unknown) =>
      this.log.warn({ volume: name, error: errorMessage(error) }, 'a volume that nobody uses stays mounted'),
    );
  }
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(join(directory, sep));
}
