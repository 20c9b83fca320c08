// Pushes an image of this node under one of its names, and remembers the digest that it has at the registry.
import { familiarName, fullName, parseReference, type Reference } from '../../shared/image_reference.ts';
import type { LocalImage, PushedImage, PushOptions } from './api.ts';
import type { Assembler } from './store/assemble.ts';
import { isPublished, repositoryWith } from './store/catalog.ts';
import { compressLayers, isCompressed } from './layers/compress_layers.ts';
import type { ContentStore } from './store/content.ts';
import { parseImageConfig } from './documents.ts';
import { imageNotFound } from './errors.ts';
import type { ImageRecords } from './store/image_records.ts';
import type { ImageRecord } from './store/index_file.ts';
import { Pusher } from './push.ts';
import type { Registries } from './registry/registries.ts';

export interface ImagePushDependencies {
  readonly assembler: Assembler;
  readonly content: ContentStore;
  readonly records: ImageRecords;
  readonly registries: Registries;
}

/** @throws SkeinError `image-not-found`, and those of the registry */
export function pushImage(
  reference: Reference,
  options: PushOptions,
  dependencies: ImagePushDependencies,
): Promise<{ readonly pushed: PushedImage; readonly image: LocalImage }> {
  const { content, records, registries } = dependencies;
  // Until the work has ended, nothing deletes the parts of the image.
  return records.addition(async () => {
    const image = records.find(fullName(reference));
    if (image === undefined) {
      throw imageNotFound(familiarName(reference));
    }
    const found = records.recordFor(image.id);
    const record = await withCompressedLayers(found, dependencies, options.signal);
    const client = await registries.pushClient(reference, options.auth);
    const known = image.repoDigests
      .map(parseReference)
      .find(
        ({ registry, path, digest }) =>
          registry === reference.registry && path !== reference.path && digest === record.index,
      );
    const origin = known && { path: known.path, client: await registries.client(known, options.auth) };
    const pusher = new Pusher(
      { client, content, origin, repositoryWith: (blob) => repositoryWith(records.current, reference, blob) },
      options,
    );
    const pushed = await pusher.push(record, reference.tag);
    await records.addDigest(record.id, { ...reference, tag: '', digest: pushed.digest });
    return { pushed, image };
  });
}

/** An image that a registry has, or an index lists, keeps its layers, and so its digest. */
async function withCompressedLayers(
  record: ImageRecord,
  { assembler, content, records }: ImagePushDependencies,
  signal: AbortSignal,
): Promise<ImageRecord> {
  if (
    record.index !== undefined ||
    record.layers.every(isCompressed) ||
    isPublished(records.current, record)
  ) {
    return record;
  }
  const stored = await compressLayers(record.layers, records.layerRecords(), content, signal);
  const bytes = await content.document(record.id);
  const config = parseImageConfig(bytes, `image ${record.id}`);
  const parts = await assembler.finish(record.id, bytes.length, config, stored, undefined, signal);
  if (records.find(record.id) !== undefined) {
    await records.add(parts, []);
  }
  return parts.record;
}
