// Copies an image from another node into the store. Only the id is trusted: it is the digest of the config, and the config has
// the digest of every layer. Knows nothing of how the parts travel.
import { eachOf } from '../../../shared/async/each_of.ts';
import { SharedWork } from '../../../shared/async/shared_work.ts';
import { CONTENTS } from '../../../shared/protocol/images.ts';
import type { EmitEvent } from '../../events/api.ts';
import type { LocalImage } from '../api.ts';
import { type Assembler, LAYER_TYPES, type StoredLayer } from '../store/assemble.ts';
import { fileCompression } from '../layers/compression.ts';
import { type ContentStore, MAX_DOCUMENT_BYTES } from '../store/content.ts';
import {
  type Descriptor,
  type Manifest,
  MEDIA,
  parseImageConfig,
  parseJson,
  parseManifest,
} from '../documents.ts';
import { damaged } from '../errors.ts';
import { imageEvent } from '../store/image_events.ts';
import type { ImageRecords } from '../store/image_records.ts';
import type { LayerStore } from '../layers/layers.ts';
import { checkSystem } from '../platform.ts';

/** As for pulls. */
const PARALLEL_LAYERS = 3;
/** The list of an image with the most layers has 25 kB. */
const CONTENTS_MAX_BYTES = 256 * 1024;

export type ReadPart = (part: string, signal: AbortSignal) => AsyncIterable<Buffer>;

export interface CopyOptions {
  readonly read: ReadPart;
  readonly signal: AbortSignal;
  /** Counts only the layers that this node lacks. */
  readonly onProgress: (currentBytes: number, totalBytes: number) => void;
}

export interface CopierDependencies {
  readonly assembler: Assembler;
  readonly content: ContentStore;
  readonly layers: LayerStore;
  readonly records: ImageRecords;
  readonly emit: EmitEvent;
}

export class Copier {
  private readonly dependencies: CopierDependencies;
  /** Images that come at the same time fetch their common layers once. */
  private readonly fetches = new SharedWork<string>();

  constructor(dependencies: CopierDependencies) {
    this.dependencies = dependencies;
  }

  /** Runs attempts to copy. The layers that one attempt got stay for the next. */
  attempts<T>(
    work: (copy: (id: string, options: CopyOptions) => Promise<LocalImage>) => Promise<T>,
  ): Promise<T> {
    return this.dependencies.records.addition(() => work((id, options) => this.copy(id, options)));
  }

  /** Gives a copy its tag, unless an image that was made or pulled here has it. */
  tag(id: string, tag: string): Promise<void> {
    return this.dependencies.records.tag(id, tag, true);
  }

  private async copy(id: string, options: CopyOptions): Promise<LocalImage> {
    const { assembler, content, records, emit } = this.dependencies;
    const { read, signal } = options;
    const { layers } = await contentsOf(options);
    const { sizeBytes } = await content.write(
      limited(read(id, signal), MAX_DOCUMENT_BYTES),
      id,
      'the image config',
    );
    const config = parseImageConfig(await content.document(id), 'the image config');
    checkSystem(config, id);
    if (layers.length !== config.diffIds.length) {
      throw damaged(
        `image ${id}`,
        `it has ${layers.length} layers, its config names ${config.diffIds.length}`,
      );
    }
    // A layer that is here in another compression is the same layer.
    const blobs = new Map(records.layerRecords().map(({ diffId, blob }) => [diffId, blob]));
    const offered = new Map(layers.map((layer, at) => [config.diffIds[at] ?? '', layer]));
    const missing = [...offered].filter(([diffId]) => !blobs.has(diffId));
    const totalBytes = missing.reduce((sum, [, { size }]) => sum + size, 0);
    let currentBytes = 0;
    const onBytes = (bytes: number): void => {
      currentBytes += bytes;
      options.onProgress(currentBytes, totalBytes);
    };
    await eachOf(missing, PARALLEL_LAYERS, signal, async ([diffId, layer], each) => {
      const fetch = (shared: AbortSignal) => this.fetchLayer(diffId, layer, { read, onBytes }, shared);
      blobs.set(diffId, await this.fetches.run(diffId, fetch, each));
    });
    const stored = await Promise.all(
      config.diffIds.map((diffId) => this.stored(blobs.get(diffId) ?? diffId)),
    );
    const parts = await assembler.finish(id, sizeBytes, config, stored, undefined, signal);
    const image = records.find(id) ?? (await records.add(parts, [], true));
    emit(imageEvent('load', image));
    return image;
  }

  /** @returns the digest of its blob */
  private async fetchLayer(
    diffId: string,
    { digest, size }: Descriptor,
    { read, onBytes }: { readonly read: ReadPart; readonly onBytes: (bytes: number) => void },
    signal: AbortSignal,
  ): Promise<string> {
    const { content, layers } = this.dependencies;
    const isHere = await content.has(digest);
    if (isHere) {
      onBytes(size);
    } else {
      await content.write(limited(read(digest, signal), size, onBytes), digest, `layer ${diffId}`);
    }
    if (digest === diffId) {
      await layers.ensure(diffId, content.path(digest), signal, isHere ? undefined : digest);
    } else if ((await layers.add(content.path(digest), signal)) !== diffId) {
      // Only the other node says that this blob is the layer. `ensure` would not read it if the layer were here already.
      throw damaged(`layer ${diffId}`, 'the node sent another one');
    }
    return digest;
  }

  private async stored(blob: string): Promise<StoredLayer> {
    const { content } = this.dependencies;
    const mediaType = LAYER_TYPES.get(await fileCompression(content.path(blob))) ?? MEDIA.ociLayer;
    return { blob, mediaType, sizeBytes: await content.mustSize(blob) };
  }
}

async function contentsOf({ read, signal }: CopyOptions): Promise<Manifest> {
  const chunks: Buffer[] = [];
  for await (const chunk of limited(read(CONTENTS, signal), CONTENTS_MAX_BYTES)) {
    chunks.push(chunk);
  }
  return parseManifest(parseJson(Buffer.concat(chunks), 'the list of layers'), 'the list of layers');
}

async function* limited(
  chunks: AsyncIterable<Buffer>,
  limitBytes: number,
  onBytes?: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > limitBytes) {
      throw damaged('a part of the image', `it has more than ${limitBytes} bytes`);
    }
    onBytes?.(chunk.length);
    yield chunk;
  }
}
