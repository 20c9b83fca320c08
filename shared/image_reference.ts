// The names of images. Every name that enters skein is parsed here into one canonical form, so that `web`,
// `docker.io/web` and `docker.io/library/web` are the same image. The grammar is that of the distribution project:
// [registry/]path[:tag][@digest]. Pure: it knows neither stores nor registries.
import { SkeinError } from './errors.ts';

export interface Reference {
  /** `host[:port]`, never empty. Docker Hub is `docker.io`. */
  readonly registry: string;
  /** The repository at its registry. Official images of Docker Hub have `library/NAME`. */
  readonly path: string;
  /** Empty when the reference has only a digest, or names a whole repository. */
  readonly tag: string;
  /** `sha256:…` or empty. */
  readonly digest: string;
}

/** The registry of names that have none. */
export const DOCKER_HUB = 'docker.io';
/** An old name of Docker Hub, which Docker still accepts. */
const DOCKER_HUB_BEFORE = 'index.docker.io';
/** Docker Hub keeps its official images here. */
const OFFICIAL = 'library/';
const DEFAULT_TAG = 'latest';

const HOST_PART = '[a-zA-Z0-9]+(?:-+[a-zA-Z0-9]+)*';
const REGISTRY = new RegExp(`^(?:${HOST_PART}(?:\\.${HOST_PART})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?$`);
const PATH_PART = '[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*';
const PATH = new RegExp(`^${PATH_PART}(?:/${PATH_PART})*$`);
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^sha256:[0-9a-f]{64}$/;
const IMAGE_ID = /^(?:sha256:)?[0-9a-f]{64}$/;
/** Paths whose familiar names would be taken for image ids. */
const LIKE_ID = /^library\/(?:sha256|[0-9a-f]{64})$/;

/** Docker's limit for the path, in characters. */
const MAX_PATH_LENGTH = 255;
/** A registry, a path, a tag and a digest at their longest fit. No pattern runs on more. */
const MAX_LENGTH = 1024;
/** An error repeats this much of a bad name. */
const QUOTED_LENGTH = 100;

/** True for a full image id, with or without `sha256:`. No repository has a name of this form. */
export function isImageId(text: string): boolean {
  return IMAGE_ID.test(text);
}

/** Without tag and digest the tag is `latest`. @throws SkeinError `invalid-reference` */
export function parseReference(text: string): Reference {
  return withDefaultTag(parseName(text));
}

/** Without tag and digest it is the whole repository. @throws SkeinError `invalid-reference` */
export function parseName(text: string): Reference {
  if (text.length > MAX_LENGTH) {
    throw invalidReference(text, `it is longer than ${MAX_LENGTH} characters`);
  }
  const [named, digest] = cutAt(text, text.indexOf('@'));
  if (digest !== undefined && !DIGEST.test(digest)) {
    throw invalidReference(text, 'a digest is sha256: and 64 hexadecimal digits');
  }
  const colon = named.lastIndexOf(':');
  const [name, tag] = cutAt(named, colon > named.lastIndexOf('/') ? colon : -1);
  if (tag !== undefined && !TAG.test(tag)) {
    throw invalidReference(
      text,
      'a tag has 1 to 128 letters, digits, dots, dashes and underscores, and starts with no dot or dash',
    );
  }
  return { ...parseRepository(text, name), tag: tag ?? '', digest: digest ?? '' };
}

/** Undefined for an image id and for whatever else is no name. */
export function parseNameIfValid(text: string): Reference | undefined {
  try {
    return parseName(text);
  } catch {
    return undefined;
  }
}

/** The API's queries have the tag or digest beside the name. It replaces the one in the name, unless it is empty. */
export function withTagOrDigest(name: Reference, tagOrDigest: string): Reference {
  const separator = tagOrDigest.includes(':') ? '@' : ':';
  return tagOrDigest === '' ? name : parseName(`${fullName(repositoryOf(name))}${separator}${tagOrDigest}`);
}

export function withDefaultTag(name: Reference): Reference {
  return isRepository(name) ? { ...name, tag: DEFAULT_TAG } : name;
}

/** True for a name without tag and digest. */
export function isRepository({ tag, digest }: Reference): boolean {
  return tag === '' && digest === '';
}

/** The reference without tag and digest. */
export function repositoryOf({ registry, path }: Reference): Reference {
  return { registry, path, tag: '', digest: '' };
}

/** The form that is stored and compared: `docker.io/library/web:1`. */
export function fullName({ registry, path, tag, digest }: Reference): string {
  return `${registry}/${path}${tag === '' ? '' : `:${tag}`}${digest === '' ? '' : `@${digest}`}`;
}

/** The form that people see: `web:1`. It parses back to the same reference. */
export function familiarName(reference: Reference): string {
  const full = fullName(reference);
  if (reference.registry !== DOCKER_HUB) {
    return full;
  }
  const short = full.slice(DOCKER_HUB.length + 1);
  if (/^library\/[^/]+$/.test(reference.path)) {
    return short.slice(OFFICIAL.length);
  }
  // Without `docker.io/`, the name `docker.io/example.com/web` would mean the registry example.com.
  const [registry, path] = splitRegistry(reference.path);
  return registry === DOCKER_HUB && path === reference.path ? short : full;
}

/** A search term may begin with a registry, by the same rule as a name. The rest need not be a valid name. */
export function splitSearch(term: string): { readonly registry: string; readonly rest: string } {
  const [first, rest] = cutAt(term, term.indexOf('/'));
  return rest !== undefined && isHost(first) && REGISTRY.test(first)
    ? { registry: first === DOCKER_HUB_BEFORE ? DOCKER_HUB : first, rest }
    : { registry: DOCKER_HUB, rest: term };
}

export function invalidReference(text: string, why: string): SkeinError {
  const quoted = text.length > QUOTED_LENGTH ? `${text.slice(0, QUOTED_LENGTH)}…` : text;
  return new SkeinError('invalid', 'invalid-reference', `invalid reference format: '${quoted}': ${why}`);
}

function parseRepository(text: string, name: string): Pick<Reference, 'registry' | 'path'> {
  const [registry, path] = splitRegistry(name);
  if (name === '') {
    throw invalidReference(text, 'the name is empty');
  }
  if (!REGISTRY.test(registry)) {
    throw invalidReference(text, `'${registry}' is not a registry: it takes HOST or HOST:PORT`);
  }
  if (!PATH.test(path)) {
    throw invalidReference(
      text,
      PATH.test(path.toLowerCase())
        ? 'repository name must be lowercase'
        : 'a repository name has lowercase letters and digits, with single dots, underscores, dashes and slashes between them',
    );
  }
  if (path.length > MAX_PATH_LENGTH) {
    throw invalidReference(text, `repository name must not be more than ${MAX_PATH_LENGTH} characters`);
  }
  if (registry === DOCKER_HUB && LIKE_ID.test(path)) {
    throw invalidReference(text, 'this is the form of an image id, not of a repository name');
  }
  return { registry, path };
}

/**
 * The part before the first slash is a registry when it looks like a host: it has a dot, a port or a capital letter,
 * or is `localhost`.
 */
function splitRegistry(name: string): [registry: string, path: string] {
  const [first, rest] = cutAt(name, name.indexOf('/'));
  const isRegistry = rest !== undefined && isHost(first);
  const registry = !isRegistry || first === DOCKER_HUB_BEFORE ? DOCKER_HUB : first;
  const path = isRegistry ? rest : name;
  return [registry, registry === DOCKER_HUB && !path.includes('/') ? `${OFFICIAL}${path}` : path];
}

function isHost(first: string): boolean {
  return /[.:A-Z]/.test(first) || first === 'localhost';
}

/** The text before and after a separator; one part where there is none. */
function cutAt(text: string, at: number): [string, string | undefined] {
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}

/** The full form of a name with a tag. Undefined for ids, digests and invalid names. */
export function tagOf(text: string): string | undefined {
  const name = parseNameIfValid(text);
  return name === undefined || name.digest !== '' ? undefined : fullName(withDefaultTag(name));
}
