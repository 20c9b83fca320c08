// Compresses the layers of an image that was made or loaded on this node, before its first push. The node then keeps them as the
// registry has them. So the next push finds them there, and the digest of the image stays.
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { eachOf } from '../../../shared/async/each_of.ts';
import type { StoredLayer } from '../store/assemble.ts';
import type { ContentStore } from '../store/content.ts';
import { MEDIA } from '../documents.ts';
import type { LayerRecord } from '../store/index_file.ts';

/** zlib works in the threads that all file calls share. */
const PARALLEL_LAYERS = 2;
/** Output of one call. With zlib's default of 16 KiB, the thread pool would cost more. */
const OUTPUT_BYTES = 256 * 1024;

/** The blob of an uncompressed layer has the digest of its tar. */
export function isCompressed({ diffId, blob }: LayerRecord): boolean {
  return diffId !== blob;
}

/** @param known layers of all images. A layer that one of them has compressed is taken as it is there. */
export async function compressLayers(
  layers: readonly LayerRecord[],
  known: readonly LayerRecord[],
  content: ContentStore,
  signal: AbortSignal,
): Promise<readonly StoredLayer[]> {
  const compressed = new Map(
    known.filter(isCompressed).map(({ diffId, blob, mediaType }) => [
      diffId,
      // One manifest does not mix Docker's types with those of OCI.
      { blob, mediaType: mediaType.endsWith('zstd') ? MEDIA.ociLayerZstd : MEDIA.ociLayerGzip },
    ]),
  );
  const plain = new Set(layers.map(({ diffId }) => diffId).filter((diffId) => !compressed.has(diffId)));
  await eachOf(plain, PARALLEL_LAYERS, signal, async (diffId, each) => {
    const zipped = createGzip({ chunkSize: OUTPUT_BYTES });
    const [{ digest }] = await Promise.all([
      content.write(zipped, undefined, `layer ${diffId}`),
      pipeline(content.read(diffId), zipped, { signal: each }),
    ]);
    compressed.set(diffId, { blob: digest, mediaType: MEDIA.ociLayerGzip });
  });
  return Promise.all(
    layers.map(async (layer) => {
      const { blob, mediaType } = compressed.get(layer.diffId) ?? layer;
      return { blob, mediaType, sizeBytes: await content.mustSize(blob) };
    }),
  );
}
