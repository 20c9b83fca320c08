import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { timestamp } from './fields.ts';

it('a timestamp reads as that of Date', async () => {
  await fc.assert(
    fc.property(fc.date({ noInvalidDate: true }), (date) => {
      const ms = date.getTime() / 7;
      expect(timestamp(ms)).toBe(new Date(ms).toISOString());
    }),
    { seed: 1 },
  );
});
