// Makes an image from its parts: stores the blobs, unpacks the layers, checks them against the config, and writes a manifest if
// there is none. The result is complete on the disk, but has no name yet.
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { eachOf } from '../../../shared/async/each_of.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { ArchivedImage, ArchivedLayer } from '../archive/archive.ts';
import { applyChanges } from './changes.ts';
import { type Compression, decompressed, fileCompression } from '../layers/compression.ts';
import { type ContentStore, MAX_DOCUMENT_BYTES } from './content.ts';
import { MEDIA, type ParsedConfig, parseImageConfig } from '../documents.ts';
import { damaged } from '../errors.ts';
import type { ImageRecord, LayerRecord } from './index_file.ts';
import type { LayerStore } from '../layers/layers.ts';
import { checkSystem, newPlatform } from '../platform.ts';

export interface ArchivedParts {
  readonly record: ImageRecord;
  readonly config: ParsedConfig;
}

export interface AssemblerDependencies {
  readonly content: ContentStore;
  readonly layers: LayerStore;
}

/** A layer whose blob is in the content store. */
export interface StoredLayer {
  /** Its name in messages. Absent: its digest. */
  readonly name?: string;
  readonly blob: string;
  readonly mediaType: string;
  readonly sizeBytes: number;
  /** An image of this node has it already. */
  readonly isUnpacked?: boolean;
}

/** Layers unpacked at a time. Two keep the processors busy while the disk writes a third one. */
const PARALLEL_LAYERS = 3;
/** Media types that other programs accept, by compression. */
export const LAYER_TYPES: ReadonlyMap<Compression | undefined, string> = new Map([
  [undefined, MEDIA.ociLayer],
  ['gzip', MEDIA.ociLayerGzip],
  ['zstd', MEDIA.ociLayerZstd],
]);

export interface ImportOptions {
  readonly changes: readonly string[];
  readonly message: string;
  readonly platform?: string;
  readonly createdAt: number;
  readonly signal: AbortSignal;
}

export class Assembler {
  private readonly dependencies: AssemblerDependencies;

  constructor(dependencies: AssemblerDependencies) {
    this.dependencies = dependencies;
  }

  /**
   * @param known this node's layers by their diff id. The archive may leave them out.
   * @throws SkeinError `image-damaged` when a part has another digest than expected, `wrong-platform`
   */
  async fromArchive(
    image: ArchivedImage,
    known: ReadonlyMap<string, LayerRecord>,
    signal: AbortSignal,
  ): Promise<ArchivedParts> {
    const { content } = this.dependencies;
    const { name, path, digest: id, sizeBytes } = image.config;
    await content.adopt(path, id);
    const config = parseImageConfig(await content.document(id), name);
    checkSystem(config, image.names[0] ?? id);
    const stored: StoredLayer[] = [];
    for (const [index, layer] of image.layers.entries()) {
      if ('absence' in layer) {
        const own = known.get(config.diffIds[index] ?? '');
        if (own === undefined) {
          throw layer.absence;
        }
        stored.push({
          blob: own.blob,
          mediaType: own.mediaType,
          sizeBytes: await content.mustSize(own.blob),
        });
        continue;
      }
      const one = await this.storeLayer(layer);
      // An existing layer is not unpacked again, so its blob is checked here. A later save needs the right one.
      if (one.mediaType === MEDIA.ociLayer && one.blob !== config.diffIds[index]) {
        throw damaged(layer.member.name, `its digest is ${one.blob}, not the one in the image's config`);
      }
      stored.push(one);
    }
    // The manifest does not fit if a layer was stored with another compression.
    const isAsPacked = image.layers.every(
      (layer, index) => 'member' in layer && layer.member.digest === stored[index]?.blob,
    );
    if (image.manifest !== undefined && isAsPacked) {
      await content.adopt(image.manifest.path, image.manifest.digest);
      return this.finish(id, sizeBytes, config, stored, image.manifest.digest, signal);
    }
    return this.finish(id, sizeBytes, config, stored, undefined, signal);
  }

  private async storeLayer({ member, mediaType }: ArchivedLayer): Promise<StoredLayer> {
    const { content } = this.dependencies;
    const { name, path, digest, sizeBytes } = member;
    const source = (await content.has(digest)) ? content.path(digest) : path;
    const compression = await fileCompression(source);
    const type = LAYER_TYPES.get(compression);
    if (type === undefined) {
      // Registries and other programs do not accept layers in xz or bzip2.
      const plain = await content.write(decompressed(createReadStream(source), name), undefined, name);
      return { name, blob: plain.digest, mediaType: MEDIA.ociLayer, sizeBytes: plain.sizeBytes };
    }
    await content.adopt(path, digest);
    return { name, blob: digest, mediaType: mediaType || type, sizeBytes };
  }

  /** Makes an image of one layer from a root file system. */
  async fromRootfs(rootfs: Readable, options: ImportOptions): Promise<ArchivedParts> {
    const run = applyChanges(options.changes);
    const platform = newPlatform(options.platform ?? '');
    const { layer, diffId } = await this.newLayer(rootfs, 'the root file system', options.signal);
    const created = new Date(options.createdAt).toISOString();
    const document = {
      ...platform,
      created,
      ...(options.message !== '' && { comment: options.message }),
      config: run,
      rootfs: { type: 'layers', diff_ids: [diffId] },
      history: [{ created, comment: options.message === '' ? 'Imported from -' : options.message }],
    };
    return await this.fromConfig(document, [layer], options.signal);
  }

  /** Stores and unpacks a layer whose digest is not known yet. @param what its name in messages */
  async newLayer(
    archive: AsyncIterable<Buffer>,
    what: string,
    signal: AbortSignal,
  ): Promise<{ readonly layer: StoredLayer; readonly diffId: string }> {
    const { content, layers } = this.dependencies;
    const scratch = await content.scratch();
    try {
      const path = join(scratch, 'layer');
      const member = { name: what, path, ...(await content.writeFile(path, archive)) };
      const layer = await this.storeLayer({ member, mediaType: '' });
      return { layer, diffId: await naming(what, layers.add(content.path(layer.blob), signal, layer.blob)) };
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  }

  /** Makes an image of a new config and stored layers. */
  async fromConfig(
    document: Readonly<Record<string, unknown>>,
    stored: readonly StoredLayer[],
    signal: AbortSignal,
  ): Promise<ArchivedParts> {
    const bytes = Buffer.from(JSON.stringify(document));
    if (bytes.length > MAX_DOCUMENT_BYTES) {
      throw damaged(
        'the image config',
        `its labels, variables and history take more than ${MAX_DOCUMENT_BYTES} bytes`,
      );
    }
    const config = parseImageConfig(bytes, 'the image config');
    const { digest, sizeBytes } = await this.dependencies.content.put(bytes);
    return await this.finish(digest, sizeBytes, config, stored, undefined, signal);
  }

  /** Unpacks one layer before `finish`, while the others are still being pulled. */
  unpack(diffId: string, blob: string, signal: AbortSignal): Promise<void> {
    const { content, layers } = this.dependencies;
    return layers.ensure(diffId, content.path(blob), signal);
  }

  /** Unpacks the remaining layers, and returns the record of the image. */
  async finish(
    id: string,
    configBytes: number,
    config: ParsedConfig,
    stored: readonly StoredLayer[],
    manifest: string | undefined,
    signal: AbortSignal,
  ): Promise<ArchivedParts> {
    const { content, layers } = this.dependencies;
    if (stored.length !== config.diffIds.length) {
      throw damaged(
        `image ${id}`,
        `it has ${stored.length} layers, its config names ${config.diffIds.length}`,
      );
    }
    const records = stored.map(({ blob, mediaType }, index) => ({
      diffId: config.diffIds[index] ?? '',
      blob,
      mediaType,
    }));
    const packed = [...records.entries()].filter(([index]) => stored[index]?.isUnpacked !== true);
    await eachOf(packed, PARALLEL_LAYERS, signal, ([index, { diffId, blob }], ending) =>
      naming(stored[index]?.name ?? blob, layers.ensure(diffId, content.path(blob), ending)),
    );
    const sizeBytes = stored.reduce((sum, layer) => sum + layer.sizeBytes, configBytes);
    const digest = manifest ?? (await this.writeManifest(id, configBytes, stored));
    return { config, record: { id, layers: records, manifest: digest, sizeBytes } };
  }

  private async writeManifest(
    id: string,
    configBytes: number,
    stored: readonly StoredLayer[],
  ): Promise<string> {
    const manifest = {
      schemaVersion: 2,
      mediaType: MEDIA.ociManifest,
      config: { mediaType: MEDIA.ociConfig, digest: id, size: configBytes },
      layers: stored.map((layer) => ({
        mediaType: layer.mediaType,
        digest: layer.blob,
        size: layer.sizeBytes,
      })),
    };
    return (await this.dependencies.content.put(Buffer.from(JSON.stringify(manifest)))).digest;
  }
}

/** Adds the name of the damaged part to an error. */
async function naming<T>(what: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof SkeinError && ['image-damaged', 'unsafe-entry'].includes(error.code)) {
      throw new SkeinError(error.kind, error.code, `${what}: ${error.message}`, { cause: error });
    }
    throw error;
  }
}
