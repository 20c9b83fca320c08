// Searches the index of images: by name or id, for the names of an image, and for parts in use. All names here are full ones,
// as in the index. Pure.
import {
  fullName,
  isRepository,
  parseName,
  type Reference,
  repositoryOf,
  withDefaultTag,
} from '../../../shared/image_reference.ts';
import { memo } from '../../../shared/memo.ts';
import type { ImageIndex, ImageRecord } from './index_file.ts';

/** A short id has at least 4 digits, as in Docker. */
const SHORT_ID = /^(?:sha256:)?[0-9a-f]{4,64}$/;

export interface ImageNames {
  readonly tags: readonly string[];
  readonly digests: readonly string[];
}

export interface FoundImage {
  readonly id: string;
  /** The name that it was found by. Absent if it was found by id. */
  readonly reference?: Reference;
}

/** Finds an image by name, digest, id or short id, in this order. @throws SkeinError `invalid-reference` */
export function findImage(index: ImageIndex, text: string): FoundImage | undefined {
  if (Object.hasOwn(index.images, text)) {
    return { id: text };
  }
  const name = text === '' ? undefined : parseUnlessId(text);
  const reference = name && withDefaultTag(name);
  const named = reference === undefined ? undefined : findNamed(index, reference);
  if (reference !== undefined && named !== undefined) {
    return { id: named, reference };
  }
  const id = SHORT_ID.test(text) ? findByPrefix(index, text) : undefined;
  return id === undefined ? undefined : { id };
}

/** Undefined for an id, which is no valid name. */
function parseUnlessId(text: string): Reference | undefined {
  try {
    return parseName(text);
  } catch (error) {
    if (SHORT_ID.test(text)) {
      return undefined;
    }
    throw error;
  }
}

/** If there is a digest, the tag does not matter, as in Docker. */
function findNamed(index: ImageIndex, reference: Reference): string | undefined {
  return reference.digest === ''
    ? index.tags[fullName(reference)]
    : (index.digests[fullName({ ...reference, tag: '' })] ?? findByContent(index, reference));
}

/**
 * Finds an image that was tagged, loaded or imported on this node, by its name with the digest of its manifest or its id. The
 * image must have a tag in that repository.
 */
function findByContent(index: ImageIndex, { digest, ...name }: Reference): string | undefined {
  const repository = fullName(repositoryOf({ digest, ...name }));
  const elsewhere = Object.entries(index.digests).find(([named]) => named.endsWith(`@${digest}`))?.[1];
  return Object.values(index.images)
    .filter(({ id, manifest }) => id === digest || manifest === digest || id === elsewhere)
    .map(({ id }) => id)
    .find((id) => namesOf(index, id).tags.some((tag) => isIn(repository, tag)));
}

/** Whether the name belongs to the repository. Both are full names. */
export function isIn(repository: string, name: string): boolean {
  return name.startsWith(`${repository}:`) || name.startsWith(`${repository}@`);
}

/** Undefined if several images have this prefix. */
function findByPrefix(index: ImageIndex, text: string): string | undefined {
  const prefix = text.startsWith('sha256:') ? text : `sha256:${text}`;
  const found = Object.keys(index.images).filter((id) => id.startsWith(prefix));
  return found.length === 1 ? found[0] : undefined;
}

export interface NamedImage {
  readonly id: string;
  readonly names: readonly string[];
}

/**
 * Finds the images for `docker save`. A repository means all its tags. An image that is named by id or digest is saved without
 * names.
 */
export function findToSave(index: ImageIndex, text: string): readonly NamedImage[] {
  const name = parseUnlessId(text);
  const tags = Object.entries(index.tags).filter(
    ([tag]) => name !== undefined && isRepository(name) && isIn(fullName(name), tag),
  );
  if (tags.length > 0) {
    return tags.map(([tag, id]) => ({ id, names: [tag] }));
  }
  const found = findImage(index, text);
  const isTag = found?.reference !== undefined && found.reference.digest === '';
  return found === undefined ? [] : [{ id: found.id, names: isTag ? [fullName(found.reference)] : [] }];
}

export function namesOf(index: ImageIndex, id: string): ImageNames {
  return { tags: byImage(index.tags).get(id) ?? [], digests: byImage(index.digests).get(id) ?? [] };
}

/** Tables of names never change, so each is turned round once. A search for each image would make lists quadratic. */
const byImage = memo((table: Readonly<Record<string, string>>): ReadonlyMap<string, readonly string[]> => {
  const names = new Map<string, string[]>();
  for (const name of Object.keys(table).sort()) {
    const id = table[name] ?? '';
    names.getOrInsert(id, []).push(name);
  }
  return names;
});

/** Whether the image came from a registry as it is, or went there. */
export function isPublished(index: ImageIndex, { id, ...record }: ImageRecord): boolean {
  const known = [record.manifest, record.index];
  return namesOf(index, id).digests.some((name) => known.includes(name.slice(name.indexOf('@') + 1)));
}

/**
 * Another repository of the same registry that should have the blob, because an image with it came from there or went there.
 * @returns its path
 */
export function repositoryWith(
  index: ImageIndex,
  { registry, path }: Reference,
  blob: string,
): string | undefined {
  const hasBlob = (id: string) => index.images[id]?.layers.some((layer) => layer.blob === blob) === true;
  return Object.entries(index.digests)
    .filter(([name, id]) => name.startsWith(`${registry}/`) && hasBlob(id))
    .map(([name]) => name.slice(registry.length + 1, name.indexOf('@')))
    .find((other) => other !== path);
}

export function holdersOf(index: ImageIndex, id: string): readonly string[] {
  return Object.entries(index.holds)
    .filter(([, held]) => held === id)
    .map(([holder]) => holder);
}

export function without(
  map: Readonly<Record<string, string>>,
  names: ReadonlySet<string>,
): Record<string, string> {
  return Object.fromEntries(Object.entries(map).filter(([name]) => !names.has(name)));
}

/** The layers and blobs of these images. */
export function usedParts(records: readonly ImageRecord[]): {
  readonly layers: ReadonlySet<string>;
  readonly blobs: ReadonlySet<string>;
} {
  return {
    layers: new Set(records.flatMap((record) => record.layers.map((layer) => layer.diffId))),
    blobs: new Set(
      records.flatMap(({ id, manifest, index, indexBlobs = [], layers }) => [
        ...indexBlobs,
        id,
        manifest,
        ...(index === undefined ? [] : [index]),
        ...layers.map((layer) => layer.blob),
      ]),
    ),
  };
}
