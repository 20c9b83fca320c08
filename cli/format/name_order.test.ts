import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { naturalOrder } from '../../shared/formats/units.ts';

it('orders names as the collator does', async () => {
  const { compare } = new Intl.Collator('en', { numeric: true, caseFirst: 'upper' });
  const name = fc.string({ unit: fc.constantFrom(...'aAbZ0019_-.é'), maxLength: 4 });
  await fc.assert(
    fc.property(name, name, name, (start, one, other) => {
      expect(naturalOrder(start + one, start + other)).toBe(compare(start + one, start + other));
    }),
    { seed: 1, numRuns: 5_000 },
  );
});
