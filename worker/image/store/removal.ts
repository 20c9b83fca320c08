// Decides what `docker rmi` removes, by Docker's rules: one name, or an image with all its names. Pure.
import {
  familiarName,
  fullName,
  parseReference,
  type Reference,
  repositoryOf,
} from '../../../shared/image_reference.ts';
import { isId, taskContainerId } from '../../../shared/ids.ts';
import { type FoundImage, holdersOf, type ImageNames, isIn, namesOf } from './catalog.ts';
import { imageInUse } from '../errors.ts';
import type { ImageIndex } from './index_file.ts';

/** Holds the image of a build's step, so that the next build need not make it again. No container uses it. */
export const CACHED_STEP = 'build-cache:';

/** With the id behind it: a build ended with this image. It is listed and removed as any other, also without a name. */
export const BUILD_RESULT = `${CACHED_STEP}result:`;

/** Holds images while a build uses them. Each start of the daemon releases these. */
export const BUILDING = 'build:';

export function isCachedStep(holder: string): boolean {
  return holder.startsWith(CACHED_STEP);
}

/** The images of containers, tasks and running builds. */
export function imagesInUse({ holds }: ImageIndex): ReadonlySet<string> {
  return new Set(Object.entries(holds).flatMap(([holder, id]) => (isCachedStep(holder) ? [] : [id])));
}

/** What `image prune` leaves. The steps of builds are for `builder prune`. */
export function sparedImages(index: ImageIndex): ReadonlySet<string> {
  return new Set([...imagesInUse(index), ...cachedSteps(index).keys()]);
}

/** Unnamed images that only the cache of builds holds, each with its holders. */
export function cachedSteps(index: ImageIndex): ReadonlyMap<string, readonly string[]> {
  const holds = Object.entries(index.holds);
  const used = imagesInUse(index);
  const named = new Set([...Object.values(index.tags), ...Object.values(index.digests)]);
  const cached = new Map<string, string[]>();
  for (const [holder, id] of holds) {
    if (!used.has(id) && !named.has(id) && !(BUILD_RESULT + id in index.holds)) {
      cached.set(id, [...(cached.get(id) ?? []), holder]);
    }
  }
  return cached;
}

export interface RemovalOptions {
  /** Removes the names of an image that a container uses, or that has several. */
  readonly force: boolean;
  /** Whether the container or task with this id runs. */
  readonly isRunning: (holder: string) => boolean;
}

/** @returns the full names to remove. @throws SkeinError `image-in-use` */
export function namesToRemove(
  index: ImageIndex,
  found: FoundImage,
  options: RemovalOptions,
): readonly string[] {
  const names = namesOf(index, found.id);
  const holders = holdersOf(index, found.id).filter((holder) => !isCachedStep(holder));
  const { reference } = found;
  if (reference !== undefined) {
    const [holder] = holders;
    if (holder !== undefined && !options.force && isOneName(names)) {
      throw imageInUse(
        `unable to remove repository reference "${familiarName(reference)}" (must force) - container ${shownHolder(holder)} is using its referenced image ${short(found.id)}`,
      );
    }
    return withDigests(names, namesAsked(names, reference), reference);
  }
  const running = holders.find(options.isRunning);
  if (running !== undefined) {
    throw cannotDelete(
      found.id,
      `cannot be forced) - image is being used by running container ${shownHolder(running)}`,
    );
  }
  if (!options.force && names.tags.length + names.digests.length > 0 && !isOneName(names)) {
    throw cannotDelete(found.id, 'must be forced) - image is referenced in multiple repositories');
  }
  if (!options.force && holders[0] !== undefined) {
    throw cannotDelete(
      found.id,
      `must be forced) - image is being used by stopped container ${shownHolder(holders[0])}`,
    );
  }
  return [...names.tags, ...names.digests];
}

/** The name itself, or all names in the repository if the image was found by its id or manifest. */
function namesAsked({ tags, digests }: ImageNames, reference: Reference): readonly string[] {
  const asked = fullName(reference.digest === '' ? reference : { ...reference, tag: '' });
  const repository = fullName(repositoryOf(reference));
  return [...tags, ...digests].includes(asked) ? [asked] : tags.filter((name) => isIn(repository, name));
}

/** Adds the digests of a repository if its last tag is removed. */
function withDigests(names: ImageNames, asked: readonly string[], reference: Reference): readonly string[] {
  const repository = fullName(repositoryOf(reference));
  const isLastTag =
    asked.some((name) => names.tags.includes(name)) &&
    !names.tags.some((name) => isIn(repository, name) && !asked.includes(name));
  return isLastTag ? [...asked, ...names.digests.filter((name) => isIn(repository, name))] : asked;
}

/** Whether the image has at most one tag, and all its names are in one repository. */
function isOneName({ tags, digests }: ImageNames): boolean {
  const repositories = [...tags, ...digests].map((name) => fullName(repositoryOf(parseReference(name))));
  return tags.length <= 1 && new Set(repositories).size === 1;
}

function cannotDelete(id: string, why: string) {
  return imageInUse(`unable to delete ${short(id)} (${why}`);
}

/** The id that `docker ps` shows. */
function shownHolder(holder: string): string {
  return short(isId(holder) ? taskContainerId(holder) : holder);
}

function short(id: string): string {
  return id.replace('sha256:', '').slice(0, 12);
}
