import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { GrowingMap } from './growing_map.ts';

const KEYS = Array.from({ length: 40 }, (_, key) => key);

it('every version keeps its own entries, each with its first value', async () => {
  const step = fc.record({ from: fc.nat(), entries: fc.array(fc.tuple(fc.constantFrom(...KEYS), fc.nat())) });
  const holds = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
    const versions = [{ map: new GrowingMap<number, number>(), model: new Map<number, number>() }];
    for (const { from, entries } of steps) {
      const [base] = versions.slice(from % 3 === 0 ? from % versions.length : -1);
      const model = new Map(base?.model);
      for (const [key, value] of entries) {
        model.set(key, model.get(key) ?? value);
      }
      versions.push({ map: (base?.map ?? new GrowingMap()).with(entries), model });
    }
    for (const { map, model } of versions) {
      expect([map.size, map.newest]).toEqual([model.size, [...model.values()].at(-1)]);
      expect(KEYS.map((key) => [map.has(key), map.get(key)])).toEqual(
        KEYS.map((key) => [model.has(key), model.get(key)]),
      );
    }
  });
  await fc.assert(holds, { seed: 1, numRuns: 50 });
});
