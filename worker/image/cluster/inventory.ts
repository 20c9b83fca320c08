// The images of this node as the cluster sees them: where they came from, and their parts for other nodes. It only reads.
import { tagOf } from '../../../shared/image_reference.ts';
import type { ImageName, KeptImage } from '../../../shared/model/image.ts';
import { CONTENTS, MAX_KEPT_NAME } from '../../../shared/protocol/images.ts';
import { compressZstd } from '../../kernel/compressor.ts';
import { findImage } from '../store/catalog.ts';
import type { ContentStore } from '../store/content.ts';
import { MEDIA } from '../documents.ts';
import { imageNotFound } from '../errors.ts';
import type { ImageRecords } from '../store/image_records.ts';
import { namesToRemove, type RemovalOptions, sparedImages } from '../store/removal.ts';

/** Names of one image that the cluster knows. One image must fit into a message. */
const NAMES_MAX = 1_000;

export interface InventoryDependencies {
  readonly content: ContentStore;
  readonly records: ImageRecords;
}

export class Inventory {
  private readonly dependencies: InventoryDependencies;
  private readonly listeners = new Set<() => void>();

  constructor(dependencies: InventoryDependencies) {
    this.dependencies = dependencies;
  }

  /** All images, the one that was used last first. */
  list(): readonly KeptImage[] {
    return Object.keys(this.dependencies.records.current.images)
      .sort((one, other) => this.usedAt(other) - this.usedAt(one))
      .flatMap((id) => this.kept(id) ?? []);
  }

  /** The images that no container, task or build holds. */
  unused(): readonly KeptImage[] {
    const held = sparedImages(this.dependencies.records.current);
    return this.list().filter(({ id }) => !held.has(id));
  }

  /** When the image came, got a name or lost its last holder, epoch ms. */
  usedAt(id: string): number {
    return this.dependencies.records.current.imageNotes[id]?.at ?? 0;
  }

  /** The image that has this tag. */
  tagged(text: string): (ImageName & { readonly image: KeptImage }) | undefined {
    const { records } = this.dependencies;
    const tag = tagOf(text);
    const image = records.kept(records.current.tags[tag ?? ''] ?? '');
    const named = image?.names.find(({ name }) => name === tag);
    return image && named && { ...named, image };
  }

  /** The image that `docker rmi` would delete. Undefined if it keeps a name. @throws SkeinError `image-in-use` */
  lostBy(text: string, options: RemovalOptions): KeptImage | undefined {
    const index = this.dependencies.records.current;
    const found = findImage(index, text);
    const going = found === undefined ? [] : namesToRemove(index, found, options);
    const image = found && this.kept(found.id);
    return image?.names.every(({ name }) => going.includes(name)) === true ? image : undefined;
  }

  /** The list of the image's blobs in the form of a manifest, or one of them, in zstd. @throws SkeinError `image-not-found` */
  async part(id: string, part: string): Promise<AsyncIterable<Buffer>> {
    const { content, records } = this.dependencies;
    const record = records.recordFor(id);
    const describe = async (digest: string, mediaType: string) => ({
      mediaType,
      digest,
      size: await content.mustSize(digest),
    });
    if (part === CONTENTS) {
      const config = await describe(record.id, MEDIA.ociConfig);
      const layers = await Promise.all(record.layers.map(({ blob, mediaType }) => describe(blob, mediaType)));
      return compressZstd([Buffer.from(JSON.stringify({ schemaVersion: 2, config, layers }))]);
    }
    if (part !== record.id && !record.layers.some(({ blob }) => blob === part)) {
      throw imageNotFound(part);
    }
    return compressZstd(content.chunks(part));
  }

  /** Calls the listener when images or names have changed. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  changed(): void {
    for (const listener of this.listeners) {
      listener();
    }
  }

  private kept(id: string): KeptImage | undefined {
    const image = this.dependencies.records.kept(id);
    const names = image?.names.filter(({ name }) => name.length <= MAX_KEPT_NAME) ?? [];
    return image && { ...image, names: names.slice(0, NAMES_MAX) };
  }
}
