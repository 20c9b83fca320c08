import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { findIdMap } from './subordinate_ids.ts';

const FILES = {
  passwd: 'root:x:0:0::/root:/bin/sh\nann:x:1000:1000::/home/ann:/bin/sh\n',
  group: 'staff:x:50:\n',
  subuid: '# ranges\nann:1000:1\n1000:200000:70000\r\ndockremap:100000:65536',
  subgid: 'dockremap:110000:65536\nann:300000:65536\nstaff:400000:80000\n',
};

it.each([
  ['default', 100_000, 110_000, 65_536],
  ['ann', 200_000, 300_000, 65_536],
  ['1000:50', 200_000, 400_000, 70_000],
  ['500000+65536', 500_000, 500_000, 65_536],
])('%s has its ids', (wish, uid, gid, count) => {
  expect(findIdMap(wish, FILES)).toEqual({ uid, gid, count });
});

it.each([
  ['bob', '/etc/subuid has no ids for bob'],
  ['ann:', 'it takes default'],
  ['0+65536', 'at least 65536 ids'],
])('%s is refused', (wish, words) => {
  expect(() => findIdMap(wish, FILES)).toThrow(words);
});

it("no file gives containers the ids of the host's accounts", async () => {
  const field = fc.oneof(fc.string(), fc.integer({ min: -1, max: 200_000 }));
  const property = fc.property(field, field, (first, count) => {
    let uid: number;
    try {
      uid = findIdMap('ann', { ...FILES, subuid: `ann:${first}:${count}` }).uid;
    } catch (error) {
      expect(error).toMatchObject({ code: 'bad-flag' });
      return;
    }
    expect(uid).toBeGreaterThan(65_535);
  });
  await fc.assert(property, { seed: 1 });
});
