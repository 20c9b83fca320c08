import { expect, it } from 'vitest';
import { testPath } from './path_size.ts';

it.each([
  [1500, 1500, undefined, { kind: 'whole' }],
  [1500, 1500, 1400, { kind: 'whole' }],
  [1500, 0, undefined, { kind: 'silent' }],
  [1500, 1499, undefined, { kind: 'narrow', mtu: 1492 }],
  [9001, 1500, undefined, { kind: 'narrow', mtu: 1500 }],
  [1500, 1280, 1400, { kind: 'narrow', mtu: 1280 }],
  [1500, 1450, 1400, { kind: 'narrow', mtu: 1450 }],
])('a link of %i over a path of %i, known as %s, is %o', async (link, path, known, result) => {
  expect(await testPath(async (mtu = 100) => mtu <= path, link, known)).toEqual(result);
});

it('an outage at any moment of a test does not count as a narrow path', async () => {
  for (let from = 0; from < 12; from += 1) {
    for (let to = from; to < 12; to += 1) {
      let echo = -1;
      const passes = async () => {
        echo += 1;
        return echo < from || echo > to;
      };
      expect((await testPath(passes, 1500)).kind).not.toBe('narrow');
    }
  }
});
