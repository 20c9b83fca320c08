import fc from 'fast-check';
import { expect, it } from 'vitest';
import { atOnce } from '../../shared/async/slices.ts';
import { lowest } from './heap.ts';

it('the lowest items are the beginning of a stable sort', () => {
  const byTens = (a: number, b: number) => Math.floor(a / 10) - Math.floor(b / 10);
  fc.assert(
    fc.property(fc.array(fc.nat(60), { maxLength: 40, size: 'max' }), fc.nat(45), (items, count) => {
      expect(atOnce(lowest(items, count, byTens))).toEqual(items.toSorted(byTens).slice(0, count));
    }),
    { seed: 1 },
  );
});
