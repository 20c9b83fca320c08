// What images, containers and volumes take on the disk, in the Engine API's JSON: GET /system/df.
import type { CacheUsage } from '../../../../worker/build/api.ts';
import type { LocalImage } from '../../../../worker/image/api.ts';
import type { DiskUsage } from '../../../../worker/image/store/sizes.ts';
import type { LocalVolume } from '../../../../worker/volume/api.ts';
import { timestamp } from '../../fields.ts';
import { writeImageSummary } from '../../images/json/image.ts';
import { writeVolume } from '../../volumes/json/volume.ts';

/** @param imageIds of all containers */
export function writeImageUsage(
  images: readonly LocalImage[],
  usage: DiskUsage,
  imageIds: readonly string[],
): Record<string, unknown> {
  return {
    LayersSize: usage.totalBytes,
    Images: images.map((image) => {
      const { sizeBytes = 0, sharedBytes = 0 } = usage.images.get(image.id) ?? {};
      return {
        ...writeImageSummary({ ...image, sizeBytes }, sharedBytes),
        Containers: imageIds.filter((id) => id === image.id).length,
      };
    }),
  };
}

/** @param sizeBytes undefined for a volume with a file system of its own, which may be another machine's */
export function writeVolumeUsage(
  volume: LocalVolume,
  containers: number,
  sizeBytes: number | undefined,
): Record<string, unknown> {
  return { ...writeVolume(volume), UsageData: { RefCount: containers, Size: sizeBytes ?? -1 } };
}

export function writeCacheUsage({
  kind,
  id,
  sizeBytes,
  createdAt,
  usedAt,
  isInUse,
}: CacheUsage): Record<string, unknown> {
  return {
    ID: id.replace('sha256:', ''),
    Type: CACHE_TYPES[kind],
    Size: sizeBytes,
    InUse: isInUse,
    Shared: false,
    CreatedAt: timestamp(createdAt),
    LastUsedAt: timestamp(usedAt),
  };
}

/** BuildKit's names. */
export const CACHE_TYPES: Readonly<Record<CacheUsage['kind'], string>> = {
  step: 'regular',
  mount: 'exec.cachemount',
  folder: 'source.local',
};
