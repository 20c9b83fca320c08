// How much disk a container takes: for `docker ps --size`, `docker inspect --size` and `docker system df`.
import type { ContainerView } from '../../../worker/plain_container/api.ts';
import type { DiskUsage } from '../../../worker/image/store/sizes.ts';
import type { ContainerSource } from './find_container.ts';

export interface ImageUsageSource {
  /** What the images of this node take on the disk. */
  imageUsage(): Promise<DiskUsage>;
}

export async function containerSize(
  { containers, taskContainers }: ContainerSource,
  { record, taskId }: ContainerView,
  { images }: DiskUsage,
): Promise<{ readonly SizeRw: number; readonly SizeRootFs: number }> {
  const written = await (taskId === undefined
    ? containers.writtenBytes(record)
    : taskContainers.writtenBytes(taskId));
  return { SizeRw: written, SizeRootFs: written + (images.get(record.imageId)?.unpackedBytes ?? 0) };
}
