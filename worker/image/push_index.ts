// Decides whether an index of several platforms can be pushed whole: the parts of its other images must be on this node, or at the
// registry already, in any repository.
import type { Published } from './api.ts';
import type { ContentStore } from './store/content.ts';
import { isIndex, MEDIA, parseIndex, parseJson, parseManifest } from './documents.ts';
import type { RegistryClient } from './registry/client.ts';
import type { PushClient } from './registry/push_client.ts';

export interface IndexParts {
  readonly described: Published;
  readonly isWhole: boolean;
  /** Manifests of other platforms that the registry lacks. */
  readonly toSend: readonly string[];
}

export interface IndexSources {
  readonly client: Pick<PushClient, 'hasManifest' | 'mount'>;
  readonly content: ContentStore;
  /** Another repository of the same registry that has the index. */
  readonly origin: { readonly path: string; readonly client: Pick<RegistryClient, 'manifest'> } | undefined;
}

/** @param own the manifest of this node's image, which is sent anyway */
export async function indexParts(
  digest: string,
  own: string,
  sources: IndexSources,
  signal: AbortSignal,
): Promise<IndexParts> {
  const { client, content } = sources;
  const bytes = await content.document(digest);
  const json = parseJson(bytes, `blob ${digest}`);
  const described = { mediaType: mediaTypeOf(json), digest, sizeBytes: bytes.length };
  const toSend: string[] = [];
  for (const entry of parseIndex(json, `blob ${digest}`)) {
    if (entry.digest === own) {
      continue;
    }
    if (await isHere(entry.digest, content)) {
      toSend.push(entry.digest);
    } else if (!(await client.hasManifest(entry.digest, signal))) {
      if (!(await borrow(entry.digest, sources, signal))) {
        return { described, isWhole: false, toSend: [] };
      }
      toSend.push(entry.digest);
    }
  }
  return { described, isWhole: true, toSend };
}

/** Mounts the parts of an image from the origin, and stores its manifest for this push. No layer travels. */
async function borrow(
  digest: string,
  { client, content, origin }: IndexSources,
  signal: AbortSignal,
): Promise<boolean> {
  if (origin === undefined) {
    return false;
  }
  try {
    const { bytes } = await origin.client.manifest(digest, signal);
    const { config, layers } = parseManifest(parseJson(bytes, `blob ${digest}`), `blob ${digest}`);
    for (const blob of [config, ...layers]) {
      if (!(await client.mount(blob.digest, origin.path, signal))) {
        return false;
      }
    }
    await content.put(bytes);
    return true;
  } catch {
    // The origin has lost the image, or this user may not read it. One platform goes alone then, and the user is told.
    signal.throwIfAborted();
    return false;
  }
}

/** Whether this node has the manifest, the config and all layers. */
async function isHere(digest: string, content: ContentStore): Promise<boolean> {
  if (!(await content.has(digest))) {
    return false;
  }
  const json = parseJson(await content.document(digest), `blob ${digest}`);
  if (isIndex('', json)) {
    return false;
  }
  const { config, layers } = parseManifest(json, `blob ${digest}`);
  const present = await Promise.all([config, ...layers].map((blob) => content.has(blob.digest)));
  return present.every((isPresent) => isPresent);
}

/** OCI documents may leave out their type. */
export function mediaTypeOf(json: Readonly<Record<string, unknown>>): string {
  const { mediaType } = json;
  return typeof mediaType === 'string' && mediaType !== ''
    ? mediaType
    : isIndex('', json)
      ? MEDIA.ociIndex
      : MEDIA.ociManifest;
}
