// `--mount type=image`. The host has such an overlay only while the container is being created, which then keeps it alive.
import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { SkeinError } from '../../../shared/errors.ts';
import type { ImageStore } from '../../image/api.ts';
import { removeTree } from '../../kernel/files/remove_tree.ts';
import type { HostMount } from '../../runtime/api.ts';
import { mountRoot, resolveInRoot, unmountIfMounted } from '../../runtime/bundle/rootfs.ts';
import type { ContainerRecord } from '../api.ts';

type Holding = Pick<ContainerRecord, 'id' | 'mountedImageIds'>;

/** A holder has one image, so each mount has a holder of its own: `CONTAINER/POSITION`. */
export function mountHolds({
  id,
  mountedImageIds = [],
}: Holding): readonly (readonly [imageId: string, holder: string])[] {
  return mountedImageIds.map((imageId, at) => [imageId, `${id}/${at}`]);
}

/** With that of the container's own image. */
export function holdsOf(record: ContainerRecord): ReturnType<typeof mountHolds> {
  return [[record.imageId, record.id], ...mountHolds(record)];
}

/** Call `unmountImages` afterwards, also after a failure. @throws SkeinError `bad-mount` */
export async function mountImages(
  images: Pick<ImageStore, 'hold'>,
  record: ContainerRecord,
  writable: string,
): Promise<readonly HostMount[]> {
  const holds = mountHolds(record);
  const mounts: HostMount[] = [];
  for (const [at, { image, target, subpath }] of (record.config.imageMounts ?? []).entries()) {
    const [imageId = '', holder = ''] = holds[at] ?? [];
    const { lowerDirs } = await images.hold(imageId, holder);
    await removeTree(folderOf(writable, at));
    const source = await resolveInRoot(await mountRoot(folderOf(writable, at), lowerDirs), subpath);
    await access(source).catch(() => {
      throw new SkeinError(
        'invalid',
        'bad-mount',
        `cannot mount ${subpath}: image ${image} has no such path`,
      );
    });
    mounts.push({ source, target, readOnly: true, propagation: 'rprivate', recursive: false });
  }
  return mounts;
}

export async function unmountImages({ mountedImageIds = [] }: Holding, writable: string): Promise<void> {
  for (const at of mountedImageIds.keys()) {
    await unmountIfMounted(join(folderOf(writable, at), 'merged'));
  }
}

function folderOf(writable: string, at: number): string {
  return join(writable, `image-${at}`);
}
