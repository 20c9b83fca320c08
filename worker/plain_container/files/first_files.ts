// What a container has from its creation on, as in Docker: its working directory, and the image's files in its empty volumes.
// Volumes that must be mounted first, and parts of volumes, are filled by the first start.
import { lstat, mkdir } from 'node:fs/promises';
import { join, normalize } from 'node:path';
import { planOf } from '../../../shared/model/volumes/volume_options.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { ImageConfig } from '../../image/api.ts';
import { removeTree } from '../../kernel/files/remove_tree.ts';
import { ensureDirectory, mountRoot, resolveInRoot, unmountIfMounted } from '../../runtime/bundle/rootfs.ts';
import { badSpec } from '../../runtime/errors.ts';
import { workingDirectory } from '../../runtime/spec/config_json.ts';
import { anonymousVolumeName, declaredMounts } from '../../runtime/spec_mounts.ts';
import { isEmpty } from '../../volume/fill.ts';
import type { ContainerRecord } from '../api.ts';
import { imageVolumes, type LaunchDependencies } from '../launch.ts';

type Dependencies = Pick<LaunchDependencies, 'images' | 'volumes' | 'runtime'>;

/** Its volumes must exist. @throws SkeinError `bad-container-spec`, `volume-not-filled` */
export async function makeFirstFiles(
  on: Dependencies,
  record: ContainerRecord,
  {
    image,
    writable,
    signal,
  }: { readonly image: ImageConfig; readonly writable: string; readonly signal: AbortSignal },
): Promise<void> {
  const { id, imageId, config } = record;
  const directory = workingDirectory({ spec: config.spec, image });
  const volumes = await emptyVolumes(on, record, image);
  const { lowerDirs } = await on.images.hold(imageId, id);
  if (volumes.length === 0 && (directory === '/' || (await isInLayers(directory, lowerDirs)))) {
    return;
  }
  // If skeind dies here, the next one removes this as a half-created container.
  const bundle = on.runtime.bundleDirectory(id);
  await Promise.all([
    mkdir(bundle, { recursive: true, mode: 0o700 }),
    mkdir(writable, { recursive: true, mode: 0o710 }),
  ]);
  try {
    const root = await mountRoot(bundle, lowerDirs, writable, true);
    await ensureDirectory(root, directory).catch((error: unknown) => {
      throw hasErrno(error, 'EEXIST', 'ENOTDIR')
        ? badSpec(`the working directory ${directory} is not a directory`)
        : error;
    });
    for (const { name, mountpoint, target } of volumes) {
      await on.volumes.contents.copyUp(name, mountpoint, await resolveInRoot(root, target), signal);
    }
  } finally {
    await unmountIfMounted(join(bundle, 'merged'));
    await removeTree(bundle);
  }
}

async function emptyVolumes(on: Dependencies, { id, config }: ContainerRecord, image: ImageConfig) {
  const found = [];
  for (const { type, source, target, volume } of declaredMounts(config.spec, imageVolumes(config, image))) {
    if (type === 'volume' && volume?.noCopy !== true && volume?.subpath === undefined) {
      const { name, mountpoint, driver, options } = await on.volumes.inspect(
        source || anonymousVolumeName(id, target),
      );
      if (planOf({ driver, options }).fileSystem === undefined && (await isEmpty(mountpoint))) {
        found.push({ name, mountpoint, target });
      }
    }
  }
  return found;
}

/** A guess that saves most containers the mount. If it is wrong, the start makes the directory. */
async function isInLayers(directory: string, lowerDirs: readonly string[]): Promise<boolean> {
  const found = await Promise.all(
    lowerDirs.map((layer) => lstat(join(layer, normalize(directory))).catch(() => undefined)),
  );
  return found.find((one) => one !== undefined)?.isDirectory() === true;
}
