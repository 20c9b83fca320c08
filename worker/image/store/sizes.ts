// Computes the sizes of images that share blobs and layers.
import { usedParts } from './catalog.ts';
import type { ContentStore } from './content.ts';
import type { ImageRecord } from './index_file.ts';
import type { LayerSizes } from '../layers/layer_sizes.ts';

/** Blobs whose size is read at the same time. All file calls of this process share a few threads. */
const BATCH = 16;

export interface SizeSources {
  readonly content: Pick<ContentStore, 'size'>;
  readonly layerSizes: Pick<LayerSizes, 'of'>;
}

/** What an image takes on this disk: its blobs as they were pulled, and its unpacked layers. */
export interface ImageUsage {
  readonly sizeBytes: number;
  /** The part of it that other images have too. */
  readonly sharedBytes: number;
  /** The unpacked layers alone: what a container of this image sees. */
  readonly unpackedBytes: number;
}

export interface DiskUsage {
  /** Of all images. Shared parts count once. */
  readonly totalBytes: number;
  /** By image id. */
  readonly images: ReadonlyMap<string, ImageUsage>;
  /** By image id: the bytes that each cached step of a build takes besides. Steps are not among the images. */
  readonly steps: ReadonlyMap<string, number>;
}

/** @param cached has the ids of cached steps */
export async function diskUsage(
  all: readonly ImageRecord[],
  sources: SizeSources,
  cached: ReadonlyMap<string, unknown>,
): Promise<DiskUsage> {
  const records = all.filter(({ id }) => !cached.has(id));
  const { blobs, layers } = usedParts(records);
  const blobSizes = await sizesOf([...blobs], sources.content);
  const layerSizes = await sources.layerSizes.of(layers);
  const parts = records.map((record) => {
    const own = usedParts([record]);
    return { id: record.id, blobs: [...own.blobs], layers: [...own.layers] };
  });
  const users = countUsers(parts.flatMap((part) => [...part.blobs, ...part.layers.map(layerKey)]));
  const sum = (sizes: ReadonlyMap<string, number>, keys: readonly string[]): number =>
    keys.reduce((bytes, key) => bytes + (sizes.get(key) ?? 0), 0);
  const images = parts.map((part) => {
    const unpackedBytes = sum(layerSizes, part.layers);
    const usage: ImageUsage = {
      unpackedBytes,
      sizeBytes: sum(blobSizes, part.blobs) + unpackedBytes,
      sharedBytes:
        sum(
          blobSizes,
          part.blobs.filter((blob) => (users.get(blob) ?? 0) > 1),
        ) +
        sum(
          layerSizes,
          part.layers.filter((layer) => (users.get(layerKey(layer)) ?? 0) > 1),
        ),
    };
    return [part.id, usage] as const;
  });
  return {
    totalBytes: sum(blobSizes, [...blobs]) + sum(layerSizes, [...layers]),
    images: new Map(images),
    steps: await addedSizes(
      all.filter(({ id }) => cached.has(id)),
      records,
      sources,
    ),
  };
}

/** For each record, the size of the parts that neither the counted ones nor an earlier record has. */
async function addedSizes(
  records: readonly ImageRecord[],
  counted: readonly ImageRecord[],
  sources: SizeSources,
): Promise<ReadonlyMap<string, number>> {
  const [all, old] = [usedParts(records), usedParts(counted)];
  const blobs = new Map(
    await sizesOf(
      [...all.blobs].filter((blob) => !old.blobs.has(blob)),
      sources.content,
    ),
  );
  const layers = new Map(
    await sources.layerSizes.of([...all.layers].filter((layer) => !old.layers.has(layer))),
  );
  const take = (sizes: Map<string, number>, keys: ReadonlySet<string>): number => {
    let bytes = 0;
    for (const key of keys) {
      bytes += sizes.get(key) ?? 0;
      sizes.delete(key);
    }
    return bytes;
  };
  return new Map(
    records.map((record) => {
      const own = usedParts([record]);
      return [record.id, take(blobs, own.blobs) + take(layers, own.layers)];
    }),
  );
}

/** What the disk gets back when these images go: the blobs and layers that only they have. */
export async function ownSize(
  going: readonly ImageRecord[],
  staying: readonly ImageRecord[],
  { content, layerSizes }: SizeSources,
): Promise<number> {
  const [leaving, kept] = [usedParts(going), usedParts(staying)];
  const blobs = await sizesOf(
    [...leaving.blobs].filter((blob) => !kept.blobs.has(blob)),
    content,
  );
  const layers = await layerSizes.of([...leaving.layers].filter((layer) => !kept.layers.has(layer)));
  return [...blobs.values(), ...layers.values()].reduce((sum, bytes) => sum + bytes, 0);
}

async function sizesOf(
  blobs: readonly string[],
  content: Pick<ContentStore, 'size'>,
): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for (let at = 0; at < blobs.length; at += BATCH) {
    const batch = blobs.slice(at, at + BATCH);
    const found = await Promise.all(batch.map((blob) => content.size(blob)));
    for (const [index, blob] of batch.entries()) {
      sizes.set(blob, found[index] ?? 0);
    }
  }
  return sizes;
}

/** An uncompressed layer has the same digest as its blob, and both take room. */
function layerKey(diffId: string): string {
  return `layer ${diffId}`;
}

function countUsers(parts: readonly string[]): ReadonlyMap<string, number> {
  const users = new Map<string, number>();
  for (const part of parts) {
    users.set(part, (users.get(part) ?? 0) + 1);
  }
  return users;
}
