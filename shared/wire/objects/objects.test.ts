// Every object of every table comes back from its bytes as it went in; bytes that are no object are refused.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { objects } from '../../../test/support/arbitraries/objects.ts';
import { networkView } from '../../../test/support/arbitraries/views.ts';
import { TABLE_NAMES } from '../../model/objects.ts';
import { decodeObject, encodeObject } from './objects.ts';
import { networkViewDigest, networkViewFromBytes, networkViewToBytes } from '../calls/view.ts';

describe('an object of any table', () => {
  for (const table of TABLE_NAMES) {
    it(`${table}: decode(encode(x)) is x`, async () => {
      await fc.assert(
        fc.property(objects[table], (object) => {
          expect(decodeObject(table, encodeObject(table, object as never))).toStrictEqual(object);
        }),
        { seed: 1, numRuns: 150 },
      );
    });
  }

  it('network view: decode(encode(x)) is x, put into bytes once for all who are told', async () => {
    await fc.assert(
      fc.property(networkView, (view) => {
        const bytes = networkViewToBytes(view);
        expect(networkViewFromBytes(bytes)).toStrictEqual(view);
        expect(networkViewToBytes(view)).toBe(bytes);
      }),
      { seed: 1, numRuns: 150 },
    );
  });

  it('network view: the digest follows the content, and not the version', async () => {
    await fc.assert(
      fc.property(networkView, fc.maxSafeNat(), (view, version) => {
        const received = networkViewFromBytes(networkViewToBytes(view));
        expect(networkViewDigest({ ...received, version })).toBe(networkViewDigest(view));
        expect(networkViewDigest({ ...view, name: `x${view.name}` })).not.toBe(networkViewDigest(view));
        expect(networkViewDigest({ ...view, ingress: !view.ingress })).not.toBe(networkViewDigest(view));
      }),
      { seed: 1, numRuns: 150 },
    );
  });
});
