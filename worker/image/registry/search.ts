// Finds repositories by a part of their name: by the search of Docker Hub (version 1 of its API), or in the list of repositories
// that other registries may have.
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { FoundRepository, RegistryAuth } from '../api.ts';
import { parseJson } from '../documents.ts';
import { nextPage } from './client.ts';
import { explain, nameOf } from './failures.ts';
import { type Answer, readDocument } from './http.ts';
import { Refusal } from './refusal.ts';
import type { Source } from './source.ts';

export interface SearchOptions {
  readonly term: string;
  /** The most results, 1 to 100. */
  readonly limit: number;
  readonly credentials: RegistryAuth | undefined;
  readonly signal: AbortSignal;
}

/** A hundred results have 50 KB. */
const MAX_ANSWER_BYTES = 4 * 1024 * 1024;
const NAMES_A_PAGE = 1000;
/** Pages of a registry's list that are read for one search. */
const MAX_PAGES = 50;
/** Answers of registries that keep their list to themselves. */
const UNLISTED = new Set([401, 403, 404, 405]);

export async function searchDockerHub(
  source: Source,
  { term, limit, signal }: SearchOptions,
): Promise<readonly FoundRepository[]> {
  const path = `search?${new URLSearchParams({ q: term, n: String(limit) })}`;
  const found = await listIn({ source, path, field: 'results', term, signal });
  return found.items.slice(0, limit).map((item) => ({
    name: text(item, 'name'),
    description: text(item, 'description'),
    stars: Number(field(item, 'star_count')) || 0,
    isOfficial: field(item, 'is_official') === true,
  }));
}

/** Their names include the registry, so that they can be pulled as they are. */
export async function searchCatalog(
  source: Source,
  { term, limit, signal }: SearchOptions,
): Promise<readonly FoundRepository[]> {
  const names: string[] = [];
  const wanted = term.toLowerCase();
  let query = `?n=${NAMES_A_PAGE}`;
  for (let page = 0; page < MAX_PAGES && query !== '' && names.length < limit; page += 1) {
    const path = `_catalog${query}`;
    const { items, answer } = await listIn({ source, path, field: 'repositories', term, signal });
    names.push(...items.filter((name) => typeof name === 'string').filter((name) => name.includes(wanted)));
    query = nextPage(answer);
  }
  return names
    .slice(0, limit)
    .map((name) => ({ name: `${source.host.name}/${name}`, description: '', stars: 0, isOfficial: false }));
}

interface ListQuestion {
  readonly source: Source;
  readonly path: string;
  /** The list in the answer. */
  readonly field: string;
  readonly term: string;
  readonly signal: AbortSignal;
}

async function listIn(
  question: ListQuestion,
): Promise<{ readonly items: readonly unknown[]; readonly answer: Answer }> {
  const { source, path, term, signal } = question;
  const work = new ChildAbort(signal);
  try {
    const answer = await source.askPatiently({ path }, work.signal);
    const limits = { limitBytes: MAX_ANSWER_BYTES, what: 'the list of repositories', signal: work.signal };
    const items = parseJson(await readDocument(answer, limits), limits.what)[question.field];
    return { items: Array.isArray(items) ? items : [], answer };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof Refusal && UNLISTED.has(error.status) && source.host.kind !== 'hub') {
      throw new SkeinError(
        'denied',
        'no-catalog',
        `${nameOf(source.host)} does not show its list of repositories (status ${error.status}): log in there, or look at its web page`,
      );
    }
    throw explain(error, { host: source.host, image: `the search for ${term}`, notes: [] });
  } finally {
    work.release();
  }
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}

function text(value: unknown, name: string): string {
  const found = field(value, name);
  return typeof found === 'string' ? found : '';
}
