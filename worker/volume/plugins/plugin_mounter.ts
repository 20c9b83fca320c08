// Mounts the volumes of one plugin: the plugin mounts the files at a path of its own, and that is bound onto the volume's
// folder. The id of the mount is on disk before the plugin hears of it, so that a later skeind can end the mount.
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeDurably } from '../../../shared/durable_file.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { VolumeFileSystem } from '../../../shared/model/volumes/volume_options.ts';
import type { Random } from '../../../shared/random.ts';
import { mountedOf } from '../../kernel/mounts/mount_table.ts';
import type { LocalVolume } from '../api.ts';
import { isPluginError, pluginRefused } from '../errors.ts';
import type { Mounter } from '../mounter.ts';
import { readIfThere } from '../volume_records.ts';
import type { PluginWatch } from './plugin_watch.ts';

const ID_FILE = 'mount-id';
/** As Docker's. */
const ID_BYTES = 32;
/** A plugin refuses an unmount while its disk is busy, and also an id that it has forgotten. The protocol does not say which. */
const UNMOUNT_TRIES = 3;

export interface PluginMounterDependencies {
  readonly random: Random;
  readonly plugins: Pick<PluginWatch, 'get'>;
  readonly mounter: Pick<Mounter, 'mount' | 'unmount'>;
}

export class PluginMounter {
  private readonly dependencies: PluginMounterDependencies;
  /** Refused unmounts, by the name of the volume. */
  private readonly refusals = new Map<string, number>();

  constructor(dependencies: PluginMounterDependencies) {
    this.dependencies = dependencies;
  }

  /** True if the plugin may still count a mount of this node. */
  async hasMountId(volume: LocalVolume): Promise<boolean> {
    return (await readIfThere(idPath(volume))) !== undefined;
  }

  /** Calls for one volume must take turns. @throws the errors of the plugin and of `Mounter` */
  async mount(volume: LocalVolume, fileSystem: VolumeFileSystem): Promise<void> {
    const { plugins, mounter } = this.dependencies;
    const { name, driver, options, mountpoint } = volume;
    if (await this.isServed(volume, fileSystem)) {
      return;
    }
    const plugin = await plugins.get(driver);
    await this.unmount(volume, fileSystem).catch((error: unknown) =>
      isPluginError(error, 'refused') ? undefined : Promise.reject(error),
    );
    const id = Buffer.from(this.dependencies.random.bytes(ID_BYTES)).toString('hex');
    await writeDurably(idPath(volume), id);
    const method = 'VolumeDriver.Mount';
    const answer = await plugin
      .call({ method, body: { Name: name, ID: id }, options })
      .catch(async (error: unknown) => {
        await (isPluginError(error, 'refused') && this.forget(volume));
        throw error;
      });
    const device = answer.string('Mountpoint');
    if (!device.startsWith('/')) {
      throw pluginRefused(driver, method, 'its answer has no absolute path as Mountpoint');
    }
    await mounter.mount({ ...fileSystem, device }, mountpoint);
  }

  /** If it throws, the mount's id stays for a later call. */
  async unmount(volume: LocalVolume, fileSystem: VolumeFileSystem): Promise<void> {
    const { plugins, mounter } = this.dependencies;
    const { name, driver, options, mountpoint } = volume;
    if (await isBound(volume)) {
      await mounter.unmount(fileSystem, mountpoint);
    }
    const id = await readIfThere(idPath(volume));
    if (id === undefined) {
      return;
    }
    const plugin = await plugins.get(driver);
    try {
      await plugin.call({ method: 'VolumeDriver.Unmount', body: { Name: name, ID: id }, options });
    } catch (error) {
      const refusals = (this.refusals.get(name) ?? 0) + (isPluginError(error, 'refused') ? 1 : 0);
      this.refusals.set(name, refusals);
      if (refusals < UNMOUNT_TRIES) {
        throw error;
      }
    }
    await this.forget(volume);
  }

  /** False also for a bind that has died with an earlier process of the plugin. */
  private async isServed(volume: LocalVolume, fileSystem: VolumeFileSystem): Promise<boolean> {
    if (!(await isBound(volume))) {
      return false;
    }
    return this.dependencies.mounter.mount(fileSystem, volume.mountpoint).then(
      () => true,
      (error: unknown) =>
        error instanceof SkeinError && error.data['errno'] === 'ENOTCONN' ? false : Promise.reject(error),
    );
  }

  private async forget(volume: LocalVolume): Promise<void> {
    this.refusals.delete(volume.name);
    await rm(idPath(volume), { force: true });
  }
}

function idPath({ mountpoint }: LocalVolume): string {
  return join(dirname(mountpoint), ID_FILE);
}

async function isBound({ mountpoint }: LocalVolume): Promise<boolean> {
  return (await mountedOf([mountpoint])).has(mountpoint);
}
