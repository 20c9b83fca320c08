// For tests: a registry on this machine with small images of one layer.
import { digestOf } from '../../../worker/image/store/content.ts';
import { localPlatform } from '../../../worker/image/platform.ts';
import { serve } from '../../../worker/image/registry/test/scripted_server.ts';
import { tarOfFiles } from './tar.ts';

export interface PublishedImage {
  /** `library/web` */
  readonly repository: string;
  readonly tag: string;
  /** In its only file, so that images differ. */
  readonly text: string;
  /** This node's, unless it is told. */
  readonly os?: string;
}

export interface ImageRegistry {
  /** `127.0.0.1:PORT` */
  readonly address: string;
  close(): Promise<void>;
}

export async function imageRegistry(images: readonly PublishedImage[]): Promise<ImageRegistry> {
  const documents = new Map<string, Buffer>();
  for (const image of images) {
    await publish(documents, image);
  }
  for (const repository of new Set(images.map((image) => image.repository))) {
    const tags = images.filter((image) => image.repository === repository).map(({ tag }) => tag);
    documents.set(`/v2/${repository}/tags/list`, json({ name: repository, tags }));
  }
  const server = await serve(({ path }) => {
    const body = documents.get(path.replace(/\?.*$/, ''));
    return body && { body };
  });
  return { address: `127.0.0.1:${server.port}`, close: () => server.close() };
}

async function publish(
  documents: Map<string, Buffer>,
  { repository, tag, text, os }: PublishedImage,
): Promise<void> {
  const layer = tarOfFiles({ text });
  const config = json({
    ...localPlatform(),
    ...(os !== undefined && { os }),
    rootfs: { type: 'layers', diff_ids: [digestOf(layer)] },
  });
  const described = (blob: Buffer, mediaType: string) => ({
    mediaType,
    digest: digestOf(blob),
    size: blob.length,
  });
  const manifest = json({
    schemaVersion: 2,
    config: described(config, 'application/vnd.oci.image.config.v1+json'),
    layers: [described(layer, 'application/vnd.oci.image.layer.v1.tar')],
  });
  for (const blob of [layer, config]) {
    documents.set(`/v2/${repository}/blobs/${digestOf(blob)}`, blob);
  }
  documents.set(`/v2/${repository}/manifests/${tag}`, manifest);
  documents.set(`/v2/${repository}/manifests/${digestOf(manifest)}`, manifest);
}

function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}
