import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DetachKeys, parseDetachKeys } from './detach_keys.ts';

describe('detach keys', () => {
  it.each([
    ['', [16, 17]],
    ['ctrl-p,ctrl-q', [16, 17]],
    ['ctrl-@,ctrl-[,CTRL-_,a,DEL', [0, 27, 31, 97, 127]],
    ['ctrl-pp', undefined],
    ['ctrl-é', undefined],
    ['a,,b', undefined],
  ])('%j are the bytes %j', (text, bytes) => {
    expect(parseDetachKeys(text)).toEqual(bytes && Buffer.from(bytes));
  });

  const bytes = fc.array(fc.constantFrom(1, 2), { maxLength: 24 }).map((list) => Buffer.from(list));

  it('are found however the input is cut, and all before them reaches the container', async () => {
    await fc.assert(
      fc.property(bytes, bytes, fc.integer({ min: 1, max: 5 }), (keys, typed, cut) => {
        fc.pre(keys.length > 0);
        const scan = new DetachKeys(keys);
        const passed: Buffer[] = [];
        let leaves = false;
        for (let at = 0; at < typed.length && !leaves; at += cut) {
          const found = scan.take(typed.subarray(at, at + cut));
          passed.push(found.passed);
          leaves = found.leaves;
        }
        const at = typed.indexOf(keys);
        const got = Buffer.concat(passed);
        expect(leaves).toBe(at >= 0);
        // Without them, only what may still become the keys is held back.
        expect(got).toEqual(typed.subarray(0, leaves ? at : got.length));
        expect(leaves || typed.subarray(got.length).equals(keys.subarray(0, typed.length - got.length))).toBe(
          true,
        );
      }),
      { seed: 5, numRuns: 500 },
    );
  });
});
