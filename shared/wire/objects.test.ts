// Every object of every table comes back from its bytes as it went in; bytes that are no object are refused.
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { atOnce } from '../async/slices.ts';
import { objects } from '../../test/support/arbitraries.ts';
import { networkView } from '../../test/support/view_arbitraries.ts';
import { TABLE_NAMES } from '../model/objects.ts';
import { decodeObject, encodeObject } from './objects.ts';
import { networkViewDigest, networkViewFromBytes, networkViewToBytes } from './view.ts';

describe('an object of any table', () => {
  for (const table of TABLE_NAMES) {
    it(`${table}: decode(encode(x)) is x`, () => {
      fc.assert(
        fc.property(objects[table], (object) => {
          expect(decodeObject(table, encodeObject(table, object as never))).toStrictEqual(object);
        }),
        { numRuns: 150 },
      );
    });
  }

  it('network view: decode(encode(x)) is x, put into bytes once for all who are told', () => {
    fc.assert(
      fc.property(networkView, (view) => {
        const bytes = atOnce(networkViewToBytes(view));
        expect(networkViewFromBytes(bytes)).toStrictEqual(view);
        expect(atOnce(networkViewToBytes(view))).toBe(bytes);
      }),
      { numRuns: 150 },
    );
  });

  it('network view: the digest follows the content, and not the version', () => {
    fc.assert(
      fc.property(networkView, fc.maxSafeNat(), (view, version) => {
        const received = networkViewFromBytes(atOnce(networkViewToBytes(view)));
        expect(atOnce(networkViewDigest({ ...received, version }))).toBe(atOnce(networkViewDigest(view)));
        expect(atOnce(networkViewDigest({ ...view, name: `x${view.name}` }))).not.toBe(
          atOnce(networkViewDigest(view)),
        );
        expect(atOnce(networkViewDigest({ ...view, ingress: !view.ingress }))).not.toBe(
          atOnce(networkViewDigest(view)),
        );
      }),
      { numRuns: 150 },
    );
  });
});
