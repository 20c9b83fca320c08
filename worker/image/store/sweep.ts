// Deletes all layers and blobs that no image needs. The caller makes sure that no image is being added meanwhile.
import { usedParts } from './catalog.ts';
import type { ContentStore } from './content.ts';
import type { ImageIndex } from './index_file.ts';
import type { LayerSizes } from '../layers/layer_sizes.ts';
import type { LayerStore } from '../layers/layers.ts';

export async function sweepParts(
  index: ImageIndex,
  stores: { readonly content: ContentStore; readonly layers: LayerStore; readonly layerSizes: LayerSizes },
): Promise<void> {
  const { content, layers, layerSizes } = stores;
  const used = usedParts(Object.values(index.images));
  await layers.retain(used.layers);
  layerSizes.retain(used.layers);
  for (const blob of await content.list()) {
    if (!used.blobs.has(blob)) {
      await content.remove(blob);
    }
  }
}
