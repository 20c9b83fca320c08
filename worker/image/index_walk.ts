// Finds the image for a platform in an index. Indexes may be nested, may leave out platforms, and may list other things than
// images. It does not know whether the documents come from a registry or an archive.
import type { Platform } from './api.ts';
import {
  type Descriptor,
  isArtifactType,
  isIndex,
  MEDIA,
  parseIndex,
  parseJson,
  parseManifest,
} from './documents.ts';
import { damaged } from './errors.ts';
import { bestFit, choosePlatform, isAttestation } from './platform.ts';

/** Documents that are read for one choice. An ordinary index needs one. */
const MAX_DOCUMENTS = 64;
const IMAGE_TYPES: readonly string[] = [
  MEDIA.ociIndex,
  MEDIA.ociManifest,
  MEDIA.dockerList,
  MEDIA.dockerManifest,
  '',
];

export interface IndexReader {
  document(entry: Descriptor): Promise<Buffer>;
  platformOf(config: Descriptor): Promise<Platform>;
}

/** The entries that lead to images. Entries of an unknown type count only if there are no others. */
export function imageEntries(entries: readonly Descriptor[]): readonly Descriptor[] {
  const possible = entries.filter((entry) => !isAttestation(entry));
  const known = possible.filter(
    ({ mediaType, artifactType }) =>
      IMAGE_TYPES.includes(mediaType) &&
      [undefined, MEDIA.ociConfig, MEDIA.dockerConfig].some((type) => type === artifactType),
  );
  return known.length > 0 ? known : possible;
}

/**
 * @param wanted a platform that the user named, or empty for that of this node
 * @returns the entry of a manifest
 * @throws SkeinError `wrong-platform`, `image-damaged`
 */
export async function findManifest(
  index: readonly Descriptor[],
  wanted: string,
  name: string,
  reader: IndexReader,
): Promise<Descriptor> {
  let entries = imageEntries(index);
  for (let read = 0; read < MAX_DOCUMENTS; read += 1) {
    const entry =
      bestFit(entries, wanted) ??
      entries.find(({ platform }) => platform === undefined) ??
      choosePlatform(entries, wanted, name);
    const json = parseJson(await reader.document(entry), 'the manifest');
    const others = entries.filter((other) => other !== entry);
    if (isIndex(entry.mediaType, json)) {
      entries = [...imageEntries(parseIndex(json, 'the index')), ...others];
    } else if (entry.platform !== undefined || others.length === 0) {
      return entry;
    } else {
      const { config } = parseManifest(json, 'the manifest');
      entries = isArtifactType(config.mediaType)
        ? others
        : [{ ...entry, platform: await reader.platformOf(config) }, ...others];
    }
  }
  throw damaged(`the index of ${name}`, `its first ${MAX_DOCUMENTS} documents lead to no image`);
}
