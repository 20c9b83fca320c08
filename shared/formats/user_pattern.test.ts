import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { patternMistake, patternTest } from './user_pattern.ts';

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

  it('finds what JavaScript finds, in the syntax that both have', () => {
    const unit = fc.constantFrom('a', 'b*', '.', '^', '$', '|', '[^a]', '(a|1)+', '\\d?', '\\w{2}', '\\b');
    const texts = fc.string({ unit: fc.constantFrom('a', 'b', '1', '-') });
    fc.assert(
      fc.property(fc.string({ unit, maxLength: 5 }), texts, (pattern, text) => {
        expect(patternTest(pattern)(text)).toBe(new RegExp(pattern).test(text));
      }),
      { seed: 1, numRuns: 1000 },
    );
  });

  it('never throws', () => {
    const patterns = fc.string({ unit: fc.constantFrom(...'()[]{}?*+\\^|<:-,1PpQix😀') });
    fc.assert(
      fc.property(patterns, (pattern) => patternTest(pattern)(pattern)),
      { seed: 1, numRuns: 1000 },
    );
  });
});
