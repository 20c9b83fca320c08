// Which parts of the build cache the filters and limits of `buildx du` and `builder prune` choose. Pure.
import { SkeinError } from '../../../shared/errors.ts';
import { patternSearch } from '../../../shared/pattern_match.ts';
import type { CacheUsage } from '../../../worker/build/api.ts';
import { notImplemented } from '../errors.ts';
import { CACHE_TYPES } from '../system/json/disk_usage.ts';

/** As long as BuildKit's. */
const ID_LENGTH = 25;

export function shownId({ id }: CacheUsage): string {
  return id.replace('sha256:', '').slice(0, ID_LENGTH);
}

/** @param filters one of them must hold. Each is a list of conditions such as `type==regular,id~=ab`. */
export function filterCache(
  usage: readonly CacheUsage[],
  filters: readonly string[],
  usedBefore: number,
): readonly CacheUsage[] {
  const choices = filters.filter((one) => one !== '').map((one) => one.split(',').map(readCondition));
  return usage.filter(
    (one) =>
      one.usedAt <= usedBefore &&
      (choices.length === 0 || choices.some((tests) => tests.every((test) => test(one)))),
  );
}

function readCondition(text: string): (usage: CacheUsage) => boolean {
  const [field, operator, value = ''] = text.split(/([=!~]=)(.*)/s);
  if (operator === undefined || (field !== 'id' && field !== 'type')) {
    throw notImplemented(`the filter ${field} of the build cache: use until, type or id`);
  }
  const read = (usage: CacheUsage): string => (field === 'id' ? shownId(usage) : CACHE_TYPES[usage.kind]);
  if (operator !== '~=') {
    return (usage) => (read(usage) === value) === (operator === '==');
  }
  try {
    const matches = patternSearch(value);
    return (usage) => matches(read(usage));
  } catch {
    throw new SkeinError('invalid', 'bad-filter', `invalid filter '${text}': it takes a regular expression`);
  }
}

/** What must go so that the cache shrinks to its limit: those that were not used for longest. */
export function beyondLimit(
  all: readonly CacheUsage[],
  chosen: readonly CacheUsage[],
  keptBytes: number,
): readonly CacheUsage[] {
  let bytes = all.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const going: CacheUsage[] = [];
  for (const one of chosen.filter(({ isInUse }) => !isInUse).sort((a, b) => a.usedAt - b.usedAt)) {
    if (keptBytes > 0 && bytes <= keptBytes) {
      break;
    }
    going.push(one);
    bytes -= one.sizeBytes;
  }
  return going;
}
