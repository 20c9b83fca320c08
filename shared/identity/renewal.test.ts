// When certificates are renewed.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { seededRandom } from '../random.ts';
import { renewalTime } from './renewal.ts';

it('a certificate is renewed after 50-80 % of its life', async () => {
  await fc.assert(
    fc.property(fc.integer(), (seed) => {
      const at = renewalTime({ notBefore: 1_000, notAfter: 2_000 }, seededRandom(seed));
      expect(at).toBeGreaterThanOrEqual(1_500);
      expect(at).toBeLessThan(1_800);
    }),
    { seed: 1 },
  );
});
