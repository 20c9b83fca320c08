// Fetches manifests, layers and tags of one repository for one user, by the OCI distribution API. Asks the mirrors first, then
// the registry. An error says what failed and what to do.
import type { Clock } from '../../../shared/clock.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { Logger } from '../../../shared/log.ts';
import { digestOf } from '../store/content.ts';
import { MEDIA, parseJson, DIGEST } from '../documents.ts';
import { damaged } from '../errors.ts';
import { explain, reasonOf } from './failures.ts';
import { type Answer, NoAnswer, readDocument } from './http.ts';
import { repeated } from './repeated.ts';
import { DOCUMENT_ATTEMPTS } from './retry.ts';
import type { Source, SourceRequest } from './source.ts';
import { type Blob, Transfer, type TransferParts } from './transfer.ts';
import { Refusal } from './refusal.ts';

/** Manifests larger than this are refused, as the specification advises. */
const MAX_MANIFEST_BYTES = 4 * 1024 * 1024;
/** Registries say that a manifest is missing unless its type is named. */
export const ACCEPT = [MEDIA.ociIndex, MEDIA.dockerList, MEDIA.ociManifest, MEDIA.dockerManifest].join(', ');

/** Registries allow at most 1000 tags on a page. A repository with a million tags is a mistake. */
const TAGS_A_PAGE = 1000;
const MAX_TAG_PAGES = 1000;

export interface FetchedManifest {
  readonly bytes: Buffer;
  readonly digest: string;
  readonly mediaType: string;
}

/** The manifest of this digest, if this node has it. */
type StoredManifest = (digest: string) => Promise<Buffer | undefined>;

export interface RegistryClientDependencies {
  readonly clock: Clock;
  readonly log: Logger;
}

export interface RegistryClientOptions {
  /** The mirrors, and then the registry itself. */
  readonly sources: readonly Source[];
  /** `library/nginx` */
  readonly repository: string;
  /** The image as the user wrote it, for messages. */
  readonly image: string;
}

export class RegistryClient {
  private readonly dependencies: RegistryClientDependencies;
  private readonly options: RegistryClientOptions;
  /** The hosts that have not failed. */
  private sources: readonly Source[];
  private readonly mirrorFailures: string[] = [];
  private silentMirror: string | undefined;

  constructor(dependencies: RegistryClientDependencies, options: RegistryClientOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.sources = options.sources;
  }

  /**
   * @param target tag or digest
   * @param stored with this, a HEAD request comes first, because Docker Hub counts each GET as a pull
   */
  manifest(target: string, signal: AbortSignal, stored?: StoredManifest): Promise<FetchedManifest> {
    const { repository, image } = this.options;
    const hasDigest = target.startsWith('sha256:');
    const request = { path: `${repository}/manifests/${target}`, headers: { accept: ACCEPT }, hasDigest };
    return this.fromAny(signal, async (source, work) => {
      const known = stored && (await unchanged(source, request, stored, work));
      if (known !== undefined && (!hasDigest || known.digest === target)) {
        return known;
      }
      const answer = await source.ask(request, work);
      const limits = { limitBytes: MAX_MANIFEST_BYTES, what: `the manifest of ${image}`, signal: work };
      const bytes = await readDocument(answer, limits);
      const digest = digestOf(bytes);
      if (hasDigest && target !== digest) {
        throw damaged(`manifest ${target}`, `the registry sent one with digest ${digest}`);
      }
      return { bytes, digest, mediaType: typeOf(answer) };
    });
  }

  /** All tags of the repository, in the registry's order. */
  async tags(signal: AbortSignal): Promise<readonly string[]> {
    const { repository, image } = this.options;
    const tags = new Set<string>();
    let query = `?n=${TAGS_A_PAGE}`;
    for (let page = 1; query !== ''; page += 1) {
      if (page > MAX_TAG_PAGES) {
        throw damaged(`the list of tags of ${image}`, `it has more than ${MAX_TAG_PAGES} pages`);
      }
      const request = { path: `${repository}/tags/list${query}` };
      query = await this.fromAny(signal, async (source, work) => {
        const answer = await source.ask(request, work);
        const limits = { limitBytes: MAX_MANIFEST_BYTES, what: `the list of tags of ${image}`, signal: work };
        const json = parseJson(await readDocument(answer, limits), limits.what);
        const listed = fieldOf(json, 'tags');
        const names = Array.isArray(listed) ? listed.filter((tag) => typeof tag === 'string') : [];
        const last = names.at(-1) ?? '';
        // A full page need not link to the next one.
        const mayGoOn = names.length === TAGS_A_PAGE && !tags.has(last);
        for (const name of names) {
          tags.add(name);
        }
        return nextPage(answer) || (mayGoOn ? `?n=${TAGS_A_PAGE}&last=${encodeURIComponent(last)}` : '');
      });
    }
    return [...tags];
  }

  /** Fetches a blob. The caller must check its digest. @param onWait called before each wait of a broken transfer */
  blob(blob: Blob, signal: AbortSignal, onWait: TransferParts['onWait'] = () => undefined): Transfer {
    return new Transfer({
      clock: this.dependencies.clock,
      sources: this.sources,
      repository: this.options.repository,
      blob,
      signal,
      onWait,
      explain: (error, source) => this.explain(error, source),
    });
  }

  /** Asks one host after the other, until `ask` succeeds. */
  private async fromAny<T>(
    signal: AbortSignal,
    ask: (source: Source, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const work = new ChildAbort(signal);
    try {
      for (const source of this.sources) {
        const isMirror = source !== this.sources.at(-1);
        try {
          return await repeated(
            () => ask(source, work.signal),
            { clock: this.dependencies.clock, source, limit: isMirror ? 1 : DOCUMENT_ATTEMPTS },
            work.signal,
          );
        } catch (error) {
          signal.throwIfAborted();
          if (!isMirror) {
            throw this.explain(error, source);
          }
          this.giveUp(source, error);
        }
      }
      throw new Error('a client has at least one source');
    } finally {
      work.release();
    }
  }

  private giveUp(mirror: Source, error: unknown): void {
    const reason = error instanceof NoAnswer ? reasonOf(error.cause) : errorMessage(error);
    const { name } = mirror.host;
    this.dependencies.log.warn({ mirror: name, image: this.options.image, error: reason }, 'a mirror failed');
    if (!(error instanceof Refusal && error.status === 404)) {
      this.silentMirror = name;
    }
    this.mirrorFailures.push(`The mirror ${name} failed before: ${reason}`);
    this.sources = this.sources.filter((source) => source !== mirror);
  }

  private explain(error: unknown, { host }: Source): unknown {
    return explain(error, {
      host,
      image: this.options.image,
      notes: this.mirrorFailures,
      silentMirror: this.silentMirror,
    });
  }
}

/** The stored manifest that the host names. Undefined if a GET is needed, which also tells the reason of a refusal. */
async function unchanged(
  source: Source,
  request: SourceRequest,
  stored: StoredManifest,
  signal: AbortSignal,
): Promise<FetchedManifest | undefined> {
  try {
    const answer = await source.ask({ ...request, method: 'HEAD' }, signal);
    answer.body.destroy();
    const digest = String(answer.headers['docker-content-digest'] ?? String(request.path).split('/').at(-1));
    const bytes = DIGEST.test(digest) ? await stored(digest) : undefined;
    return bytes && { bytes, digest, mediaType: typeOf(answer) };
  } catch (error) {
    if (error instanceof Refusal && error.retryAfterMs === undefined) {
      return undefined;
    }
    throw error;
  }
}

function typeOf({ headers }: Answer): string {
  return (headers['content-type'] ?? '').replace(/;.*$/, '').trim();
}

/** The query of the next page, from the `Link` header (RFC 8288). Empty after the last page. */
export function nextPage({ headers, url }: Answer): string {
  const target = /<([^>]*)>\s*;[^,]*rel="?next"?/i.exec(String(headers['link'] ?? ''))?.[1];
  return target !== undefined && URL.canParse(target, url.href) ? new URL(target, url).search : '';
}
