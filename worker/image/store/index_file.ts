// Reads the index of this node's images: their names, digests, layers and holders.
import { readFile } from 'node:fs/promises';
import { SkeinError } from '../../../shared/errors.ts';
import { fullName, parseNameIfValid } from '../../../shared/image_reference.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

/** A layer of an image: its uncompressed digest, and its blob. */
export interface LayerRecord {
  readonly diffId: string;
  readonly blob: string;
  readonly mediaType: string;
}

export interface ImageRecord {
  readonly id: string;
  readonly layers: readonly LayerRecord[];
  /** Digest of the manifest. skeind writes one for archives without it. */
  readonly manifest: string;
  /** Digest of the index of several platforms that it came with. Releases before 1.0.0 kept none, and delete its blob. */
  readonly index?: string;
  /** The parts of all images in that index, if an archive brought them. After a pull: the documents that led to this image. */
  readonly indexBlobs?: readonly string[];
  readonly sizeBytes: number;
}

interface Note {
  /** Epoch ms. */
  readonly at: number;
  /** It came from another node. */
  readonly isCopy: boolean;
}

/** Names are full ones: `docker.io/library/web:1`. */
export interface ImageIndex {
  readonly version: 2;
  readonly images: Readonly<Record<string, ImageRecord>>;
  /** `name:tag` → image id. */
  readonly tags: Readonly<Record<string, string>>;
  /** `name@sha256:…` → image id. */
  readonly digests: Readonly<Record<string, string>>;
  /** Holder (the id of a task or container) → image id. */
  readonly holds: Readonly<Record<string, string>>;
  /** Ids of removed images that a holder still needs. They are deleted with the last holder. */
  readonly leaving: readonly string[];
  /** By `name:tag`: when the image got it. Tags of releases before 1.0.0 have no note. */
  readonly tagNotes: Readonly<Record<string, Note>>;
  /** By image id: when it was last used. */
  readonly imageNotes: Readonly<Record<string, Note>>;
}

export const EMPTY_INDEX: ImageIndex = {
  version: 2,
  images: {},
  tags: {},
  digests: {},
  holds: {},
  leaving: [],
  tagNotes: {},
  imageNotes: {},
};

export interface ReadIndex {
  readonly index: ImageIndex;
  /** Names in an older file that no image could keep. */
  readonly lostNames: readonly string[];
}

/** @throws SkeinError `image-index-unreadable` */
export async function readIndex(path: string): Promise<ReadIndex> {
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return { index: EMPTY_INDEX, lostNames: [] };
    }
    throw error;
  }
  const parsed: unknown = parse(path, text);
  const version: unknown =
    typeof parsed === 'object' && parsed !== null ? Reflect.get(parsed, 'version') : undefined;
  if (typeof parsed !== 'object' || (version !== 1 && version !== 2)) {
    throw unreadable(path);
  }
  const index = { ...EMPTY_INDEX, ...parsed };
  return version === 1 ? withFullNames(index) : { index, lostNames: [] };
}

/**
 * Version 1 kept names as they were typed, so `web:1` and `docker.io/library/web:1` could be two images. The image that
 * had the short name keeps it, because `docker run web:1` ran that one. The other image stays without this name.
 */
function withFullNames(old: ImageIndex): ReadIndex {
  const [tags, digests] = [fullNames(old.tags), fullNames(old.digests)];
  const named = new Set([...Object.values(old.tags), ...Object.values(old.digests)]);
  return {
    index: {
      ...old,
      version: 2,
      tags: tags.names,
      digests: digests.names,
      leaving: [...new Set(Object.values(old.holds))].filter((id) => !named.has(id)),
    },
    lostNames: [...tags.lost, ...digests.lost],
  };
}

function fullNames(old: Readonly<Record<string, string>>) {
  const names: Record<string, string> = {};
  const lost: string[] = [];
  for (const [name, id] of Object.entries(old).sort(([left], [right]) => left.length - right.length)) {
    // Version 1 accepted some names that are no longer valid.
    const reference = parseNameIfValid(name);
    const full = reference && fullName(reference);
    if (full === undefined || (names[full] ?? id) !== id) {
      lost.push(name);
    } else {
      names[full] = id;
    }
  }
  return { names, lost };
}

function parse(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw unreadable(path, error);
  }
}

function unreadable(path: string, cause?: unknown): SkeinError {
  return new SkeinError(
    'internal',
    'image-index-unreadable',
    `${path} is damaged or of a newer version: move its directory away and load the images again`,
    { cause },
  );
}
