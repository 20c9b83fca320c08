// Finds the images in an archive. `docker save` lists them in `manifest.json`, and an OCI layout in `index.json`. Many archives
// have both.
import { fullName, parseReference } from '../../../shared/image_reference.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { ArchiveMembers, Member } from './archive_members.ts';
import {
  type Descriptor,
  isIndex,
  parseImageConfig,
  parseIndex,
  parseJson,
  parseManifest,
  readJson,
} from '../documents.ts';
import { damaged, unsupported } from '../errors.ts';
import { findManifest, imageEntries, type IndexReader } from '../index_walk.ts';
import { choosePlatform, isLocal, platformName } from '../platform.ts';

export interface ArchivedLayer {
  readonly member: Member;
  /** Empty if the archive does not say it. */
  readonly mediaType: string;
}

/** A layer that the archive leaves out. That is an error only if this node lacks it too. */
interface AbsentLayer {
  readonly absence: Error;
}

/** One image found in an archive. */
export interface ArchivedImage {
  readonly config: Member;
  readonly layers: readonly (ArchivedLayer | AbsentLayer)[];
  /** `name:tag` list. */
  readonly names: readonly string[];
  /** Undefined if the archive has no complete manifest. */
  readonly manifest: Member | undefined;
}

/** The full name, as containerd and BuildKit write it. */
const IMAGE_NAME = 'io.containerd.image.name';
/** The full name in archives of podman and skopeo. Only the tag in archives of Docker. */
const REF_NAME = 'org.opencontainers.image.ref.name';

/** @throws SkeinError `image-damaged`, `wrong-platform` */
export async function readArchive(members: ArchiveMembers): Promise<readonly ArchivedImage[]> {
  const hasIndex = members.find('index.json') !== undefined;
  if (members.find('manifest.json') !== undefined) {
    const images = await readDockerArchive(members);
    return hasIndex ? preferLocal(images, members) : images;
  }
  if (hasIndex) {
    return readOciLayout(members);
  }
  if (members.find('repositories') !== undefined) {
    throw unsupported('archives of Docker 1.9 and older: save the image anew with a later version');
  }
  throw damaged(
    'the archive',
    'it has neither manifest.json (docker save) nor index.json (OCI layout); for a root file system use image import',
  );
}

/**
 * For an image with several platforms, `docker save` lists only that of the saving machine in manifest.json. If that one does
 * not run here, this takes the right one from the index.
 */
async function preferLocal(
  images: readonly ArchivedImage[],
  members: ArchiveMembers,
): Promise<readonly ArchivedImage[]> {
  const chosen: ArchivedImage[] = [];
  for (const image of images) {
    const { name } = image.config;
    const fits = isLocal(parseImageConfig(await members.document(name), name));
    chosen.push(fits ? image : ((await sameForThisNode(image, members)) ?? image));
  }
  return chosen;
}

async function sameForThisNode(
  { names }: ArchivedImage,
  members: ArchiveMembers,
): Promise<ArchivedImage | undefined> {
  const wanted = names.map(parseReference).map(fullName);
  const others = await readOciLayout(members).catch(() => []);
  // Docker 25 and 26 write manifests without their layers.
  const other = others.find(
    (one) =>
      one.layers.length > 0 &&
      one.layers.every((layer) => 'member' in layer) &&
      one.names.some((name) => wanted.includes(fullName(parseReference(name)))),
  );
  return other === undefined ? undefined : { ...other, names };
}

async function readDockerArchive(members: ArchiveMembers): Promise<ArchivedImage[]> {
  const what = 'manifest.json';
  const list = readJson(await members.document(what), what);
  if (!Array.isArray(list)) {
    throw damaged(what, 'it is no list of images');
  }
  return list.map((item: unknown) => {
    const field = (name: string): unknown => fieldOf(item, name);
    const config = field('Config');
    // Null for an image without layers.
    const layers = field('Layers') ?? [];
    const tags = field('RepoTags');
    if (typeof config !== 'string' || !Array.isArray(layers)) {
      throw damaged(what, 'it lists an image without Config or Layers');
    }
    return {
      config: members.get(config),
      layers: layers.map(
        (layer) =>
          absent(members, String(layer ?? '')) ?? { member: members.get(String(layer)), mediaType: '' },
      ),
      names: Array.isArray(tags) ? tags.filter((tag) => typeof tag === 'string') : [],
      manifest: undefined,
    };
  });
}

async function readOciLayout(members: ArchiveMembers): Promise<ArchivedImage[]> {
  const what = 'index.json';
  const entries = imageEntries(parseIndex(parseJson(await members.document(what), what), what));
  const groups = new Map<string, Descriptor[]>();
  for (const entry of entries) {
    const name = nameOf(entry);
    groups.set(name, [...(groups.get(name) ?? []), entry]);
  }
  const images: ArchivedImage[] = [];
  for (const [name, group] of groups) {
    for (const entry of onePerImage(group, name)) {
      images.push(await readImage(members, entry, name));
    }
  }
  return images;
}

/** Entries with the same name and different platforms are one image. */
function onePerImage(group: readonly Descriptor[], name: string): readonly Descriptor[] {
  const platforms = group.flatMap(({ platform }) => (platform === undefined ? [] : [platformName(platform)]));
  const isOneImage = group.length > 1 && new Set(platforms).size === group.length;
  return isOneImage ? [choosePlatform(group, '', name || 'the archive')] : group;
}

function nameOf({ annotations }: Descriptor): string {
  const full = annotations[IMAGE_NAME] ?? '';
  const reference = annotations[REF_NAME] ?? '';
  // A tag alone is no name.
  return full !== '' ? full : /[:/]/.test(reference) ? reference : '';
}

/** Reads a manifest. Follows an index to the manifest for this node. */
async function readImage(members: ArchiveMembers, entry: Descriptor, name: string): Promise<ArchivedImage> {
  const member = verified(members, entry);
  const blob = member.name;
  const json = parseJson(await members.document(blob), blob);
  if (isIndex(entry.mediaType, json)) {
    const inner = imageEntries(parseIndex(json, blob));
    // An index often lists more images than the archive has.
    const present = inner.filter(({ digest }) => members.find(blobName(digest)) !== undefined);
    const [only] = present;
    const chosen =
      present.length === 1 && only !== undefined
        ? only
        : await findManifest(present, '', name || 'the archive', readerOf(members));
    return readImage(members, chosen, name);
  }
  const manifest = parseManifest(json, blob);
  return {
    config: verified(members, manifest.config),
    layers: manifest.layers.map(
      (layer) =>
        absent(members, blobName(layer.digest)) ?? {
          member: verified(members, layer),
          mediaType: layer.mediaType,
        },
    ),
    names: name === '' ? [] : [name],
    manifest: member,
  };
}

function readerOf(members: ArchiveMembers): IndexReader {
  const document = (entry: Descriptor) => members.document(verified(members, entry).name);
  return {
    document,
    platformOf: async (config) => parseImageConfig(await document(config), 'the image config'),
  };
}

function absent(members: ArchiveMembers, name: string): AbsentLayer | undefined {
  return members.find(name) === undefined ? { absence: members.absence(name) } : undefined;
}

/** @throws SkeinError `image-damaged` if the blob is missing or has another digest */
export function verified(members: ArchiveMembers, { digest }: Descriptor): Member {
  const member = members.get(blobName(digest));
  if (member.digest !== digest) {
    throw damaged(member.name, `its digest is ${member.digest}`);
  }
  return member;
}

function blobName(digest: string): string {
  return `blobs/sha256/${digest.slice('sha256:'.length)}`;
}
