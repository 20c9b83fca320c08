// Keeps the index of an archive that has an image for several platforms, with the parts of the other platforms. They are not
// unpacked: only a push reads them.
import { verified } from './archive.ts';
import type { ArchiveMembers, Member } from './archive_members.ts';
import type { ContentStore } from '../store/content.ts';
import { type Descriptor, isIndex, parseIndex, parseJson, parseManifest } from '../documents.ts';
import type { ImageRecord } from '../store/index_file.ts';

export interface ArchivedIndex {
  readonly member: Member;
  /** Each image as its manifest, its config and its layers. */
  readonly images: readonly (readonly Member[])[];
}

/** The indexes of which the archive has every part. */
export async function wholeIndexes(members: ArchiveMembers): Promise<readonly ArchivedIndex[]> {
  const read = async (name: string) => parseJson(await members.document(name), name);
  const readIndex = async (entry: Descriptor): Promise<ArchivedIndex> => {
    const member = verified(members, entry);
    const images: Member[][] = [];
    for (const image of parseIndex(await read(member.name), member.name)) {
      const { name } = verified(members, image);
      const { config, layers } = parseManifest(await read(name), name);
      images.push([image, config, ...layers].map((part) => verified(members, part)));
    }
    return { member, images };
  };
  const indexes: ArchivedIndex[] = [];
  // The images for this node were read already. Archives often lack the rest, which is no error.
  const entries = await read('index.json')
    .then((json) => parseIndex(json, 'index.json'))
    .catch(() => []);
  for (const entry of entries.filter(({ mediaType }) => isIndex(mediaType, {}))) {
    indexes.push(
      ...(await readIndex(entry).then(
        (index) => [index],
        () => [],
      )),
    );
  }
  return indexes;
}

/** The record with the index that lists its image, if there is one. */
export async function keepIndex(
  record: ImageRecord,
  indexes: readonly ArchivedIndex[],
  content: ContentStore,
): Promise<ImageRecord> {
  const own = [record.id, ...record.layers.map(({ blob }) => blob)].join();
  for (const { member, images } of indexes) {
    const [manifest] = images.find(([, ...parts]) => parts.map(({ digest }) => digest).join() === own) ?? [];
    if (manifest !== undefined) {
      for (const { path, digest } of [member, ...images.flat()]) {
        await content.adopt(path, digest);
      }
      return {
        ...record,
        manifest: manifest.digest,
        index: member.digest,
        indexBlobs: images.flat().map(({ digest }) => digest),
      };
    }
  }
  return record;
}
