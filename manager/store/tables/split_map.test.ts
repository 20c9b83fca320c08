import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SplitMap } from './split_map.ts';

test('it answers as a Map does, also for empty and short keys', async () => {
  const key = fc.string({ unit: fc.constantFrom('a', 'b', '/', '7', 'ü', '😀'), maxLength: 5 });
  const steps = fc.array(fc.tuple(key, fc.option(fc.nat(), { nil: undefined })), { maxLength: 300 });
  await fc.assert(
    fc.property(steps, (changes) => {
      const [map, model] = [new SplitMap<number>(), new Map<string, number>()];
      for (const [name, value] of changes) {
        for (const one of [map, model]) {
          if (value === undefined) {
            one.delete(name);
          } else {
            one.set(name, value);
          }
        }
      }
      expect(changes.map(([name]) => map.get(name))).toEqual(changes.map(([name]) => model.get(name)));
    }),
    { seed: 7 },
  );
});
