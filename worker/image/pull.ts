// Pulls one image: the manifest for the platform, the config, and a few layers at a time. Checks each blob while it arrives, and
// unpacks a layer while the next ones arrive.
import { eachOf } from '../../shared/async/each_of.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Platform, PullProgress } from './api.ts';
import type { ArchivedParts, Assembler, StoredLayer } from './store/assemble.ts';
import { type ContentStore, digestOf, MAX_DOCUMENT_BYTES } from './store/content.ts';
import {
  type Descriptor,
  isIndex,
  parseImageConfig,
  parseIndex,
  parseJson,
  parseManifest,
  isArtifactType,
} from './documents.ts';
import { damaged, unsupported } from './errors.ts';
import { findManifest, imageEntries } from './index_walk.ts';
import { checkSystem } from './platform.ts';
import type { Reference } from '../../shared/image_reference.ts';
import type { FetchedManifest, RegistryClient } from './registry/client.ts';
import type { Transfer } from './registry/transfer.ts';

export interface PullerDependencies {
  readonly client: RegistryClient;
  readonly assembler: Assembler;
  readonly content: ContentStore;
  /** This node has an image of that name, which may be up to date. */
  readonly isKnown: boolean;
}

export interface PullOptions {
  readonly signal: AbortSignal;
  /** `os/arch`. Empty for this node's platform. */
  readonly platform: string;
  readonly onProgress: (progress: PullProgress) => void;
}

type Tell = (status: string, currentBytes?: number) => void;

/** Docker's default of concurrent downloads. */
const PARALLEL_LAYERS = 3;
/** Progress is reported at most once in this many bytes of a layer. */
const PROGRESS_STEP_BYTES = 512 * 1024;

export class Puller {
  private readonly dependencies: PullerDependencies;

  constructor(dependencies: PullerDependencies) {
    this.dependencies = dependencies;
  }

  async resolve(reference: Reference, signal: AbortSignal) {
    const top = await this.topManifest(reference, signal);
    const json = parseJson(top.bytes, 'the manifest');
    const platforms = isIndex(top.mediaType, json)
      ? namedPlatforms(imageEntries(parseIndex(json, 'the index')))
      : [await this.platformOf(parseManifest(json, 'the manifest').config, signal)];
    return {
      digest: top.digest,
      mediaType: top.mediaType,
      sizeBytes: top.bytes.length,
      platforms: platforms.filter((platform) => platform.os !== 'unknown'),
    };
  }

  /** The paths that the image declares as volumes. It fetches no layer, and stores nothing. */
  async volumes(reference: Reference, signal: AbortSignal): Promise<readonly string[]> {
    const top = await this.topManifest(reference, signal);
    let json = parseJson(top.bytes, 'the manifest');
    if (isIndex(top.mediaType, json)) {
      const document = (entry: Descriptor) => this.document(entry, signal);
      const entry = await findManifest(parseIndex(json, 'the index'), '', reference.path, {
        platformOf: (config) => this.platformOf(config, signal),
        document,
      });
      json = parseJson(await document(entry), 'the manifest');
    }
    return (await this.configOf(parseManifest(json, 'the manifest').config, signal)).config.volumes;
  }

  /** @returns the image, and the digest of the reference: that of the index, if there is one */
  async pull(
    reference: Reference,
    options: PullOptions,
  ): Promise<{ readonly parts: ArchivedParts; readonly digest: string }> {
    const { content, assembler } = this.dependencies;
    const name = reference.path;
    const top = await this.topManifest(reference, options.signal);
    const digest = (await content.put(top.bytes)).digest;
    const json = parseJson(top.bytes, 'the manifest');
    const { chosen, others } = isIndex(top.mediaType, json)
      ? await this.choose(parseIndex(json, 'the index'), options, name)
      : { chosen: digest, others: [] };
    const manifest = parseManifest(parseJson(await content.document(chosen), 'the manifest'), 'the manifest');
    if (!(await content.has(manifest.config.digest))) {
      await this.fetchBlob(manifest.config, () => undefined, options.signal);
    }
    const config = parseImageConfig(await content.document(manifest.config.digest), 'the image config');
    if (config.diffIds.length === 0 && isArtifactType(manifest.config.mediaType)) {
      throw unsupported(`artifacts of type ${manifest.config.mediaType.slice(0, 100)}: ${name} is no image`);
    }
    checkSystem(config, name);
    const layers = await this.fetchLayers(manifest.layers, config.diffIds, options);
    const { record } = await assembler.finish(
      manifest.config.digest,
      manifest.config.size,
      config,
      layers,
      chosen,
      options.signal,
    );
    return {
      parts: {
        config,
        record: {
          ...record,
          ...(chosen !== digest && { index: digest }),
          ...(others.length > 0 && { indexBlobs: others }),
        },
      },
      digest,
    };
  }

  private topManifest({ digest, tag }: Reference, signal: AbortSignal): Promise<FetchedManifest> {
    const { client, isKnown } = this.dependencies;
    return client.manifest(digest || tag, signal, isKnown ? (known) => this.stored(known) : undefined);
  }

  /** Undefined if the document is missing or damaged. The registry has it then. */
  private stored(digest: string): Promise<Buffer | undefined> {
    return this.dependencies.content.document(digest).catch(() => undefined);
  }

  /** Stores each document on the way, so that the next pull need not fetch it. @returns their digests */
  private async choose(index: readonly Descriptor[], { platform, signal }: PullOptions, name: string) {
    const { content } = this.dependencies;
    const read = new Set<string>();
    const { digest } = await findManifest(index, platform, name, {
      platformOf: (config) => this.platformOf(config, signal),
      document: async (entry) => {
        const bytes = await this.document(entry, signal);
        read.add((await content.put(bytes)).digest);
        return bytes;
      },
    });
    return { chosen: digest, others: [...read].filter((other) => other !== digest) };
  }

  private async document(entry: Descriptor, signal: AbortSignal): Promise<Buffer> {
    const known = (await this.stored(entry.digest)) ?? embedded(entry);
    return known ?? (await this.dependencies.client.manifest(entry.digest, signal)).bytes;
  }

  private async configOf(config: Descriptor, signal: AbortSignal) {
    const bytes =
      (await this.stored(config.digest)) ?? embedded(config) ?? (await this.fetchConfig(config, signal));
    return parseImageConfig(bytes, 'the image config');
  }

  private async platformOf(config: Descriptor, signal: AbortSignal): Promise<Platform> {
    const { os, architecture, variant } = await this.configOf(config, signal);
    return { os, architecture, ...(variant !== undefined && { variant }) };
  }

  private async fetchConfig(config: Descriptor, signal: AbortSignal): Promise<Buffer> {
    const { client } = this.dependencies;
    if (config.size > MAX_DOCUMENT_BYTES) {
      throw damaged(`blob ${config.digest}`, 'it is too large for a document');
    }
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of client.blob(config, signal)) {
      size += chunk.length;
      if (size > config.size) {
        throw damaged(`blob ${config.digest}`, 'it is larger than its manifest says');
      }
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  }

  private async fetchLayers(
    layers: readonly Descriptor[],
    diffIds: readonly string[],
    options: PullOptions,
  ): Promise<StoredLayer[]> {
    await eachOf(layers.entries(), PARALLEL_LAYERS, options.signal, ([index, layer], signal) =>
      this.fetchLayer(layer, diffIds[index], { ...options, signal }),
    );
    return layers.map((layer) => ({ blob: layer.digest, mediaType: layer.mediaType, sizeBytes: layer.size }));
  }

  /** @param diffId undefined if the config has fewer layers than the manifest. `Assembler.finish` refuses such an image. */
  private async fetchLayer(
    layer: Descriptor,
    diffId: string | undefined,
    options: PullOptions,
  ): Promise<void> {
    const { content, assembler } = this.dependencies;
    const id = layer.digest.slice('sha256:'.length, 'sha256:'.length + 12);
    const tell = (status: string, currentBytes?: number) =>
      options.onProgress({
        id,
        status,
        ...(currentBytes !== undefined && { currentBytes, totalBytes: layer.size }),
      });
    const isHere = await content.has(layer.digest);
    tell(isHere ? 'Already exists' : 'Pulling fs layer');
    if (!isHere) {
      await this.fetchBlob(layer, tell, options.signal);
      tell('Download complete');
    }
    if (diffId !== undefined) {
      await assembler.unpack(diffId, layer.digest, options.signal);
    }
    if (!isHere) {
      tell('Pull complete');
    }
  }

  /** A transfer in several pieces may mix two versions of a file. If its digest is wrong, the blob is fetched again in one. */
  private async fetchBlob(blob: Descriptor, tell: Tell, signal: AbortSignal): Promise<void> {
    const { client, content } = this.dependencies;
    const bytes = embedded(blob);
    if (bytes !== undefined) {
      await content.put(bytes);
      return;
    }
    const what = `blob ${blob.digest}`;
    const onWait = (delayMs: number) => tell(`Retrying in ${Math.ceil(delayMs / 1000)} seconds`);
    const transfer = client.blob(blob, signal, onWait);
    try {
      await content.write(measured(transfer, blob, tell), blob.digest, what);
    } catch (error) {
      if (transfer.pieces < 2 || !(error instanceof SkeinError && error.code === 'image-damaged')) {
        throw error;
      }
      await content.write(measured(client.blob(blob, signal, onWait), blob, tell), blob.digest, what);
    }
  }
}

/** None, which means any, if an entry does not name its platform. */
function namedPlatforms(entries: readonly Descriptor[]): readonly Platform[] {
  const platforms = entries.flatMap(({ platform }) => platform ?? []);
  return platforms.length === entries.length ? platforms : [];
}

/** The content that a descriptor carries itself, if it has the right digest. */
function embedded({ data, digest }: Descriptor): Buffer | undefined {
  const bytes = data === undefined ? undefined : Buffer.from(data, 'base64');
  return bytes !== undefined && digestOf(bytes) === digest ? bytes : undefined;
}

/** Reports the progress. @throws SkeinError `image-damaged` when the blob is larger than the manifest says */
async function* measured(
  transfer: Transfer,
  { digest, size }: Descriptor,
  tell: Tell,
): AsyncGenerator<Buffer> {
  let received = 0;
  let told = 0;
  for await (const chunk of transfer) {
    received += chunk.length;
    if (received > size) {
      throw damaged(`blob ${digest}`, `it is larger than the ${size} bytes of its manifest`);
    }
    if (received - told >= PROGRESS_STEP_BYTES) {
      told = received;
      tell('Downloading', received);
    }
    yield chunk;
  }
}
