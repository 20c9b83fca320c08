// Writes images into one archive, in the format of Docker 25 and later: an OCI layout with a manifest.json. All versions of
// Docker can load it, and so can podman, skopeo and containerd.
import { Readable } from 'node:stream';
import { fullName, parseReference } from '../../../shared/image_reference.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import type { ContentStore } from '../store/content.ts';
import { MEDIA, parseImageConfig, parseJson } from '../documents.ts';
import type { ImageRecord } from '../store/index_file.ts';

export interface SavedImage {
  readonly record: ImageRecord;
  /** Familiar names. */
  readonly names: readonly string[];
}

type Member = { readonly name: string } & (
  | { readonly bytes: Buffer }
  | { readonly digest: string; readonly size: number }
);

export function saveArchive(images: readonly SavedImage[], content: ContentStore): Readable {
  return Readable.from(archiveChunks(images, content), { objectMode: false });
}

async function* archiveChunks(images: readonly SavedImage[], content: ContentStore): AsyncGenerator<Buffer> {
  for (const directory of ['blobs/', 'blobs/sha256/']) {
    yield writeHeader(tarEntry({ type: 'directory', name: directory }));
  }
  for (const member of await members(images, content)) {
    yield* memberChunks(member, content);
  }
  yield ARCHIVE_END;
}

async function members(images: readonly SavedImage[], content: ContentStore): Promise<Member[]> {
  const blobs = new Map<string, number>();
  for (const { record } of images) {
    for (const digest of [record.id, record.manifest, ...record.layers.map((layer) => layer.blob)]) {
      blobs.set(digest, (await content.size(digest)) ?? 0);
    }
  }
  const manifests = await Promise.all(images.map((image) => indexEntries(image, content)));
  const index = { schemaVersion: 2, mediaType: MEDIA.ociIndex, manifests: manifests.flat() };
  const docker = images.map(({ record, names }) => ({
    Config: blobName(record.id),
    RepoTags: names,
    Layers: record.layers.map((layer) => blobName(layer.blob)),
  }));
  return [
    ...[...blobs].map(([digest, size]) => ({ name: blobName(digest), digest, size })),
    { name: 'index.json', bytes: json(index) },
    { name: 'manifest.json', bytes: json(docker) },
    { name: 'oci-layout', bytes: json({ imageLayoutVersion: '1.0.0' }) },
  ];
}

/** One entry for each name. containerd reads the full name from it, and other tools the tag. */
async function indexEntries({ record, names }: SavedImage, content: ContentStore): Promise<object[]> {
  const manifest = await content.document(record.manifest);
  const { mediaType } = parseJson(manifest, `blob ${record.manifest}`);
  const { os, architecture, variant } = parseImageConfig(
    await content.document(record.id),
    `image ${record.id}`,
  );
  const entry = {
    mediaType: typeof mediaType === 'string' ? mediaType : MEDIA.ociManifest,
    digest: record.manifest,
    size: manifest.length,
    ...(os !== '' && { platform: { architecture, os, variant } }),
  };
  const references = names.map(parseReference);
  return references.length === 0
    ? [entry]
    : references.map((reference) => ({
        ...entry,
        annotations: {
          'io.containerd.image.name': fullName(reference),
          'org.opencontainers.image.ref.name': reference.tag,
        },
      }));
}

function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}

function blobName(digest: string): string {
  return `blobs/sha256/${digest.slice('sha256:'.length)}`;
}

async function* memberChunks(member: Member, content: ContentStore): AsyncGenerator<Buffer> {
  const size = 'bytes' in member ? member.bytes.length : member.size;
  yield writeHeader(tarEntry({ type: 'file', name: member.name, size }));
  if ('bytes' in member) {
    yield member.bytes;
  } else {
    yield* content.read(member.digest);
  }
  yield padding(size);
}
