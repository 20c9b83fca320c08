// Mounts a volume's file system for its first container, and unmounts it after the last one. Mounts outlive skeind, which
// adopts them when it starts.
import { join, sep } from 'node:path';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { planOf, type VolumeFileSystem } from '../../shared/model/volumes/volume_options.ts';
import { Turns } from '../../shared/async/turns.ts';
import { mountedOf } from '../kernel/mounts/mount_table.ts';
import type { LocalVolume, VolumeUser } from './api.ts';
import type { Mounter } from './mounter.ts';
import type { PluginMounter } from './plugins/plugin_mounter.ts';

interface MountedVolume {
  readonly volume: LocalVolume;
  readonly fileSystem: VolumeFileSystem;
  readonly users: Set<string>;
}

export interface VolumeMountsDependencies {
  readonly log: Logger;
  readonly mounter: Pick<Mounter, 'mount' | 'unmount'>;
  readonly pluginMounter: (plugin: string) => Promise<PluginMounter>;
}

export class VolumeMounts {
  private readonly dependencies: VolumeMountsDependencies;
  /** By the name of the volume. Includes those that could not be unmounted. */
  private readonly mounted = new Map<string, MountedVolume>();
  private readonly turns = new Turns();

  constructor(dependencies: VolumeMountsDependencies) {
    this.dependencies = dependencies;
  }

  /** Resolves when the volume is mounted and answers. @throws SkeinError `mount-failed`, `mount-timeout` */
  async join(volume: LocalVolume, fileSystem: VolumeFileSystem, user: string): Promise<void> {
    const { name } = volume;
    const entry = { volume, fileSystem, users: this.mounted.get(name)?.users ?? new Set<string>() };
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

  /** Repeats the unmounts that this plugin has not confirmed. */
  async retry(plugin: string): Promise<void> {
    const left = [...this.mounted].filter(
      ([, one]) => one.fileSystem.plugin === plugin && one.users.size === 0,
    );
    await Promise.all(left.map(([name]) => this.settleUnused(name)));
  }

  /** Resolves when no mount or unmount of the volume is running. */
  idle(name: string): Promise<void> {
    return this.turns.run(name, async () => undefined);
  }

  /** Adopts the mounts of an earlier skeind. Unmounts those without a running container, but waits for no plugin. */
  async takeUp(volumes: readonly LocalVolume[], living: readonly VolumeUser[]): Promise<void> {
    const mountable = volumes.flatMap((volume) => {
      const { fileSystem } = planOf(volume);
      return fileSystem === undefined ? [] : [{ volume, fileSystem }];
    });
    const mounted = await mountedOf(mountable.map(({ volume }) => volume.mountpoint));
    for (const { volume, fileSystem } of mountable) {
      const { name, mountpoint: target } = volume;
      const { plugin } = fileSystem;
      const byPlugin = plugin === undefined ? undefined : await this.dependencies.pluginMounter(plugin);
      if (mounted.has(target) || (await byPlugin?.hasMountId(volume))) {
        const users = living.filter(({ sources }) => sources.some((source) => isWithin(source, target)));
        this.mounted.set(name, { volume, fileSystem, users: new Set(users.map(({ id }) => id)) });
        if (users.length === 0 && byPlugin === undefined) {
          await this.settleUnused(name);
        } else if (users.length === 0) {
          void this.settleUnused(name);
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
      const { volume, fileSystem, users } = entry;
      const { mounter, pluginMounter } = this.dependencies;
      const byPlugin = fileSystem.plugin === undefined ? undefined : await pluginMounter(fileSystem.plugin);
      const action = users.size > 0 ? 'mount' : 'unmount';
      await (byPlugin?.[action](volume, fileSystem) ?? mounter[action](fileSystem, volume.mountpoint));
      if (action === 'unmount' && users.size === 0) {
        this.mounted.delete(name);
      }
    });
  }

  private async settleUnused(name: string): Promise<void> {
    await this.settle(name).catch((error: unknown) =>
      this.dependencies.log.warn(
        { volume: name, error: errorMessage(error) },
        'a volume that nobody uses stays mounted',
      ),
    );
  }
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(join(directory, sep));
}
