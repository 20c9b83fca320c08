// Pushes one image: the layers that the registry lacks, a few at a time, then the config, and the manifest last. So a reader of the
// registry never sees an image without its parts.
import { eachOf } from '../../shared/async/each_of.ts';
import type { Published, PullProgress, PushedImage } from './api.ts';
import { parseManifest, parseJson } from './documents.ts';
import type { ImageRecord } from './store/index_file.ts';
import { type IndexParts, type IndexSources, indexParts, mediaTypeOf } from './push_index.ts';
import type { PushClient } from './registry/push_client.ts';

export interface PusherDependencies extends IndexSources {
  readonly client: PushClient;
  /** A repository of the same registry that may have the blob. */
  readonly repositoryWith: (blob: string) => string | undefined;
}

export interface PusherOptions {
  readonly signal: AbortSignal;
  readonly isOnePlatform: boolean;
  readonly onProgress: (progress: PullProgress) => void;
}

interface SentLayer {
  /** For the progress, as in dockerd: 12 digits of the uncompressed layer's digest. */
  readonly id: string;
  readonly blob: string;
}

/** Docker's default of concurrent uploads. */
const PARALLEL_LAYERS = 5;
/** Progress is reported at most once in this many bytes of a layer. */
const PROGRESS_STEP_BYTES = 512 * 1024;
const FOREIGN = /^application\/vnd\.(?:docker\.image\.rootfs\.foreign|oci\.image\.layer\.nondistributable)/;

export class Pusher {
  private readonly dependencies: PusherDependencies;
  private readonly options: PusherOptions;

  constructor(dependencies: PusherDependencies, options: PusherOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** @param tag the name that the image gets in the repository */
  async push(record: ImageRecord, tag: string): Promise<PushedImage> {
    const { content } = this.dependencies;
    const { signal, isOnePlatform } = this.options;
    const layers = record.layers.filter(({ mediaType }) => !FOREIGN.test(mediaType));
    // From the top to the base, as dockerd lists them.
    await this.sendLayers(layers.map(({ diffId, blob }) => ({ id: shortId(diffId), blob })).reverse());
    await this.sendBlob(record.id);
    const index =
      record.index === undefined || isOnePlatform || !(await content.has(record.index))
        ? undefined
        : await indexParts(record.index, record.manifest, this.dependencies, signal);
    if (index === undefined) {
      return this.putDocument(record.manifest, tag);
    }
    if (!index.isWhole) {
      return { ...(await this.putDocument(record.manifest, tag)), insteadOf: index.described };
    }
    await this.sendOthers(index);
    await this.putDocument(record.manifest, record.manifest);
    return this.putDocument(index.described.digest, tag);
  }

  /** Sends the images for other platforms. */
  private async sendOthers({ toSend }: IndexParts): Promise<void> {
    for (const digest of toSend) {
      const bytes = await this.dependencies.content.document(digest);
      const { config, layers } = parseManifest(parseJson(bytes, 'the manifest'), 'the manifest');
      await this.sendLayers(layers.map((layer) => ({ id: shortId(layer.digest), blob: layer.digest })));
      await this.sendBlob(config.digest);
      await this.putDocument(digest, digest);
    }
  }

  /** Sends each blob once, even if the image has it twice. */
  private async sendLayers(layers: readonly SentLayer[]): Promise<void> {
    const { signal, onProgress } = this.options;
    const blobs = new Map(layers.map((layer) => [layer.blob, layer]));
    for (const { id } of blobs.values()) {
      onProgress({ id, status: 'Preparing' });
    }
    await eachOf(blobs.values(), PARALLEL_LAYERS, signal, ({ id, blob }, each) =>
      this.sendLayer(id, blob, each),
    );
  }

  private async sendLayer(id: string, blob: string, signal: AbortSignal): Promise<void> {
    const { client, repositoryWith } = this.dependencies;
    const { onProgress } = this.options;
    if (await client.hasBlob(blob, signal)) {
      onProgress({ id, status: 'Layer already exists' });
      return;
    }
    const local = await this.localBlob(blob);
    const mountFrom = repositoryWith(blob);
    let told = 0;
    const events = {
      onProgress: (sentBytes: number) => {
        // Fewer bytes than before are told too: the upload had to go back.
        if (sentBytes < told || sentBytes - told >= PROGRESS_STEP_BYTES) {
          told = sentBytes;
          onProgress({ id, status: 'Pushing', currentBytes: sentBytes, totalBytes: local.size });
        }
      },
      onWait: (delayMs: number) =>
        onProgress({ id, status: `Retrying in ${Math.ceil(delayMs / 1000)} seconds` }),
    };
    const isMounted = await client.upload(local, mountFrom, events, signal);
    onProgress({ id, status: isMounted ? `Mounted from ${mountFrom}` : 'Pushed' });
  }

  /** Sends a config, of which dockerd says nothing. */
  private async sendBlob(blob: string): Promise<void> {
    const { client } = this.dependencies;
    const { signal } = this.options;
    if (!(await client.hasBlob(blob, signal))) {
      const silent = { onProgress: () => undefined, onWait: () => undefined };
      await client.upload(await this.localBlob(blob), undefined, silent, signal);
    }
  }

  private async localBlob(digest: string) {
    const { content } = this.dependencies;
    return {
      digest,
      size: await content.mustSize(digest),
      read: (from: number, to: number) => content.readPart(digest, from, to),
    };
  }

  private async putDocument(digest: string, target: string): Promise<Published> {
    const { client, content } = this.dependencies;
    const bytes = await content.document(digest);
    const mediaType = mediaTypeOf(parseJson(bytes, `blob ${digest}`));
    await client.putManifest({ target, mediaType, bytes }, this.options.signal);
    return { mediaType, digest, sizeBytes: bytes.length };
  }
}

function shortId(digest: string): string {
  return digest.slice('sha256:'.length, 'sha256:'.length + 12);
}
