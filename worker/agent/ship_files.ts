// Gives the volumes of a task the files that its stack ships, from a config or from an image.
import {
  archiveTarget,
  dataPathsIn,
  FILES_LABEL,
  FILES_ONCE_LABEL,
  FILES_REMOVE_LABEL,
  PROJECT_PATH_LABEL,
} from '../../shared/api/shipped_files.ts';
import type { Clock } from '../../shared/clock.ts';
import { shippedImageOf } from '../../shared/container/shipped_images.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Mount } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AgentImages } from '../image/api.ts';
import type { FilePayload } from '../runtime/api.ts';
import { makeVolume } from '../runtime/spec_mounts.ts';
import { copyTree } from '../volume/copy_tree.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import { makeSubpath } from '../volume/shipped/receive.ts';
import { unpackArchive } from '../volume/shipped/unpack.ts';

interface ShipDependencies {
  readonly clock: Clock;
  readonly images: AgentImages;
  readonly volumes: LocalVolumes;
}

interface Receiver {
  readonly taskId: Id;
  readonly mounts: readonly Mount[];
  readonly configs: readonly FilePayload[];
  readonly signal: AbortSignal;
  readonly onProgress: (message: string) => void;
}

/**
 * Call it before the task holds its own image, because a task holds only one.
 * @returns the configs that are meant for the container
 */
export async function shipFiles(
  dependencies: ShipDependencies,
  receiver: Receiver,
): Promise<readonly FilePayload[]> {
  const { volumes } = dependencies;
  const { taskId, mounts, configs, signal } = receiver;
  const archives = new Set<string>();
  for (const mount of mounts) {
    if (mount.type !== 'volume' || mount.volume?.labels[PROJECT_PATH_LABEL] === undefined) {
      continue;
    }
    const { labels, subpath } = mount.volume;
    const volume = await makeVolume(volumes, taskId, mount);
    const name = labels[FILES_LABEL];
    if (name !== undefined) {
      const manner = mount.source === '' ? 'copy' : labels[FILES_ONCE_LABEL] === 'true' ? 'once' : 'merge';
      const unpack = (folder: string) => unpackInto(folder, { name, mount }, dependencies, receiver);
      const mayRemoveMany = labels[FILES_REMOVE_LABEL] === 'true';
      await volumes.contents.receive(
        volume,
        { name, manner, unpack, dataPaths: dataPathsIn(labels), mayRemoveMany },
        signal,
      );
      archives.add(archiveTarget(name));
    }
    if (subpath !== undefined) {
      await makeSubpath(volume.mountpoint, subpath);
    }
  }
  return configs.filter(({ target }) => !archives.has(target.name));
}

async function unpackInto(
  folder: string,
  { name, mount }: { readonly name: string; readonly mount: Mount },
  { clock, images }: ShipDependencies,
  { taskId, configs, signal, onProgress }: Receiver,
): Promise<void> {
  const config = configs.find(({ target }) => target.name === archiveTarget(name));
  if (config !== undefined) {
    return unpackArchive(config.data, folder, signal);
  }
  const carrier = shippedImageOf(mount);
  if (carrier === undefined) {
    const message = `the service has lost the files for ${mount.target}: deploy the stack again`;
    throw new SkeinError('unavailable', 'payload-missing', message);
  }
  const { id } = await images.ensure(carrier.image, { signal, onProgress, pin: carrier.imagePin });
  const { lowerDirs } = await images.hold(id, taskId);
  for (const layer of lowerDirs.slice(0, 1)) {
    await copyTree(clock, layer, folder, signal);
  }
  return images.release(taskId);
}
