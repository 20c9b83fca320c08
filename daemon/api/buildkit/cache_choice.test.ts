import { expect, it } from 'vitest';
import type { CacheUsage } from '../../../worker/build/api.ts';
import { beyondLimit, filterCache } from './cache_choice.ts';

const ALL = (['step', 'mount', 'folder', 'step'] as const).map(
  (kind, at): CacheUsage => ({
    kind,
    id: `id${at}`,
    sizeBytes: 10,
    createdAt: 0,
    usedAt: at,
    isInUse: at === 0,
  }),
);
const places = (chosen: readonly CacheUsage[]) => chosen.map((one) => ALL.indexOf(one));

it.each([
  [[''], [0, 1, 2]],
  [['type!=regular,id~=[23]'], [2]],
  [
    ['type==regular', 'id==id1'],
    [0, 1],
  ],
])('the filters %j choose %j of what is old enough', (filters, chosen) => {
  expect(places(filterCache(ALL, filters, 2))).toEqual(chosen);
});

it.each(['shared==true', 'id~=(', 'type'])('the filter %s is refused', (filter) => {
  expect(() => filterCache(ALL, [filter], 0)).toThrow('filter');
});

it('a limit takes the oldest parts that are not in use', () => {
  expect(places(beyondLimit(ALL, ALL.toReversed(), 25))).toEqual([1, 2]);
});
