import * as fc from 'fast-check';
import { RE2JS } from 're2js';
import { describe, expect, it } from 'vitest';
import { patternMistake } from './formats/user_pattern.ts';
import { patternSearch, patternTest } from './pattern_match.ts';

describe("a user's regular expression", () => {
  it.each(['(?i)WEB', '^[[:alpha:]]+', '\\Aweb\\.\\d\\z', '(?P<slot>1)', '\\Q.\\E', '\\pL'])(
    "has Go's syntax: %s",
    (pattern) => {
      expect(['web.1', '--'].filter(patternTest(pattern))).toEqual(['web.1']);
    },
  );

  it('ends where backtracking would take years', () => {
    expect(patternTest('^(\\w+-?)+-db')(`${'a'.repeat(200)}.-db`)).toBe(false);
  });

  it.each(['(', '*web', '(?!db)', '(w)\\1', 'w{1001}'])(
    'matches only itself when it is bad: %s',
    (pattern) => {
      expect(patternMistake(pattern)).toMatch(/^error parsing regexp: /);
      expect(['web', `a${pattern}`, pattern].filter(patternTest(pattern))).toEqual([pattern]);
    },
  );

  it('finds what JavaScript finds, in the syntax that both have', async () => {
    const unit = fc.constantFrom('a', 'b*', '.', '^', '$', '|', '[^a]', '(a|1)+', '\\d?', '\\w{2}', '\\b');
    const texts = fc.string({ unit: fc.constantFrom('a', 'b', '1', '-') });
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 5 }), texts, (pattern, text) => {
        expect(patternTest(pattern)(text)).toBe(new RegExp(pattern).test(text));
      }),
      { seed: 1, numRuns: 1000 },
    );
  });

  it.each([
    ['large counts', '(.{1,1000})'.repeat(90)],
    ['counts in counts', '((.{10}){10}){10}'.repeat(3)],
    ['a count of a long group', `(${'a?'.repeat(400)}){1000}`],
    ['a bracket in a class', String.raw`(abcd[)][]\])][[:alpha:])]){999}`],
    ['a quoted bracket', String.raw`(abcd\Q)\E){999}\Q[\E`],
    ['flags before a count', '(abcd)(?i){999}'],
    ['wide ranges in any case', `(?i)${String.raw`[B-\x{1e942}]`.repeat(70)}`],
    ['a long text', 'a'.repeat(3_000)],
  ])('is refused for %s', (_what, pattern) => {
    expect(patternMistake(pattern)).toContain('too large');
    expect(() => patternTest(pattern)).toThrow('too large');
    expect(() => patternSearch(pattern)).toThrow('too large');
  });

  it.each(['.{1,1000}', '^.{0,200}error.{0,200}$', '[\\da-f]{64}|(\\d{1,3}\\.){3}\\d+', '(?i)[一-龥]+'])(
    'may be as large as %s',
    (pattern) => expect(patternMistake(pattern)).toBeUndefined(),
  );

  it('compiles to a bounded size, if it is taken', async () => {
    const syntax = String.raw`( ( ) ) (?: (?i) (?P<n> abc . | * ? [ ] [:alpha:] \ \Q \E`;
    const unit = fc.constantFrom(...`${syntax} {30} {0,30} {900} {1,900} {900,} {0}`.split(' '));
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 14, size: 'max' }), (pattern) => {
        if (patternMistake(pattern) === undefined) {
          expect(RE2JS.compile(pattern).programSize()).toBeLessThan(5_000);
        }
      }),
      { seed: 1, numRuns: 5_000 },
    );
  });

  it('is not run on a line that would hold the thread', () => {
    const line = 'a'.repeat(200_000);
    expect(() => patternSearch('.{1,1000}\\d')(line)).toThrow('too large for a line of 200000');
    expect(patternSearch('^a+$')(line)).toBe(true);
  });

  it('never throws', async () => {
    const patterns = fc.string({ unit: fc.constantFrom(...'()[]{}?*+\\^|<:-,1PpQix😀') });
    await fc.assert(
      fc.property(patterns, (pattern) => patternTest(pattern)(pattern)),
      { seed: 1, numRuns: 1000 },
    );
  });
});
