import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatDuration } from '../../cli/flags/duration.ts';
import { durationMs, durationNs, UNITS_WITH_DAYS, wholeDurationMs } from './duration.ts';

const RUNS = { seed: 1, numRuns: 2000 };

describe('a duration', () => {
  it.each([
    ['0', 0],
    ['-0s', 0],
    ['+.5s', 5e8],
    ['1.m', 60e9],
    ['-1h30m', -5400e9],
    ['1us1µs1μs1ns', 3001],
  ])('is read from %s', (text, ns) => {
    expect(durationNs(text)).toBe(ns);
  });

  it.each(['', '-', '5', '.s', '1s5', '1 s', '1S', '1e3s', '1h-5m', '1d', '1constructor'])(
    'is not %j',
    (text) => {
      expect(durationNs(text)).toBeUndefined();
    },
  );

  it('is finite', () => {
    expect(durationNs(`${'9'.repeat(400)}s`)).toBeUndefined();
  });

  it('is never negative in milliseconds, and has days on request', () => {
    expect([durationMs('-1s'), durationMs('1500us'), wholeDurationMs('1500us')]).toEqual([undefined, 1.5, 2]);
    expect(durationMs('1d1s', UNITS_WITH_DAYS)).toBe(86_401_000);
  });

  it('is the sum of its parts, in any order', async () => {
    const units = fc.constantFrom(...Object.entries({ ms: 1, s: 1000, m: 60_000, h: 3_600_000 }));
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(400), units), { minLength: 1 }), (parts) => {
        const text = parts.map(([quarters, [unit]]) => `${quarters / 4}${unit}`).join('');
        expect(durationMs(text)).toBe(
          parts.reduce((sum, [quarters, [, ms]]) => sum + (quarters / 4) * ms, 0),
        );
      }),
      RUNS,
    );
  });

  it('is read as it was printed', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -1e14, max: 1e14 }), (ns) => durationNs(formatDuration(ns)) === ns),
      RUNS,
    );
  });

  it("has Go's grammar and no other", async () => {
    const grammar = /^[+-]?(?:0|(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|ms|s|m|h))+)$/;
    const texts = fc.string({ unit: fc.constantFrom(...'01.+-nusmh ', '2s', '3m'), maxLength: 5 });
    await fc.assert(
      fc.property(texts, (text) => (durationNs(text) !== undefined) === grammar.test(text)),
      RUNS,
    );
  });
});
