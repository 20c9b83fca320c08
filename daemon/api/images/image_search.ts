// GET /images/search, with Docker's limits and filters.
import type { FastifyReply, FastifyRequest } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import type { Filters } from '../../../shared/protocol/control.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import { registryAuth } from './registry_auth.ts';
import { callContext, Query } from '../request.ts';

const DEFAULT_LIMIT = 25;
/** Docker Hub's limit. */
const MAX_LIMIT = 100;
const FILTERS = ['is-automated', 'is-official', 'stars'];

export async function searchImages(
  images: ImageStore,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<Record<string, unknown>[]> {
  const query = new Query(request);
  const term = query.string('term').trim();
  if (term === '' || /^https?:\/\//.test(term)) {
    throw invalid(
      term === ''
        ? 'name what to search for: ?term='
        : `invalid repository name: repository name (${term}) should not have a scheme`,
    );
  }
  const limit = readLimit(query.string('limit'));
  const filters = query.filters();
  const wanted = readFilters(filters);
  const auth = registryAuth(request);
  const found = await images.search(term, {
    limit,
    signal: callContext(reply).signal,
    ...(auth !== undefined && { auth }),
  });
  // Docker Hub has no automated images any more.
  return (wanted.isAutomated ? [] : found)
    .filter(({ isOfficial }) => wanted.isOfficial === undefined || isOfficial === wanted.isOfficial)
    .filter(({ stars }) => stars >= wanted.stars)
    .map(({ name, description, stars, isOfficial }) => ({
      star_count: stars,
      is_official: isOfficial,
      name,
      is_automated: false,
      description,
    }));
}

function readLimit(text: string): number {
  const limit = text === '' ? 0 : Number(text);
  if (!/^-?\d*$/.test(text)) {
    throw invalid(`invalid limit specified: '${text}' is no number`);
  }
  if (limit < 0 || limit > MAX_LIMIT) {
    throw invalid(`limit ${limit} is outside the range of [1, ${MAX_LIMIT}]`);
  }
  return limit === 0 ? DEFAULT_LIMIT : limit;
}

function readFilters(filters: Filters) {
  const unknown = Object.keys(filters).find((name) => !FILTERS.includes(name));
  if (unknown !== undefined) {
    throw invalid(`invalid filter '${unknown}'`);
  }
  const stars = (filters['stars'] ?? []).map((text) => {
    if (!/^\d+$/.test(text)) {
      throw invalid(`invalid filter 'stars=${text}'`);
    }
    return Number(text);
  });
  return {
    isAutomated: readBoolean(filters, 'is-automated') ?? false,
    isOfficial: readBoolean(filters, 'is-official'),
    stars: Math.max(0, ...stars),
  };
}

function readBoolean(filters: Filters, name: string): boolean | undefined {
  const [text, ...others] = filters[name] ?? [];
  if (text === undefined) {
    return undefined;
  }
  if (others.length > 0 || !['1', 'true', '0', 'false'].includes(text)) {
    throw invalid(`invalid filter '${name}=${[text, ...others].join(',')}': it takes true or false`);
  }
  return text === '1' || text === 'true';
}

function invalid(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-search', message);
}
