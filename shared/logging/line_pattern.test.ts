import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { patternMistake } from '../formats/user_pattern.ts';
import { linePattern } from './line_pattern.ts';

it.each([
  ['order 4711', ['order 4711']],
  ['status=5\\d\\d .*checkout', ['status=5']],
  ['timeouts?|refused', ['timeout', 'refused']],
  ['(?i)Fatal', ['fatal']],
  ['a\\.b(cdefg|h)', ['a.b']],
  ['^(?:error|fatal):(never)?', ['error', 'fatal']],
  ['error|\\d+', undefined],
  ['a(?i)bc', undefined],
  ['', undefined],
])('%s needs the words %j', (pattern, words) => {
  expect(linePattern(pattern).required?.words).toEqual(words);
});

it('a line that matches has one of the words', async () => {
  const parts = String.raw`a b B k 1 a b | ( ) (?: (a|bb) (?:b|) * + ? {2} {0,1} { } [ ] [^a] [a|] . \. \| \d \x61 \141 \pL \b ^ $`;
  const body = fc.string({ unit: fc.constantFrom(...parts.split(' ')), maxLength: 6 });
  const text = fc.string({ unit: fc.constantFrom(...'aabbAB\u212a1.|{]'), maxLength: 5 });
  await fc.assert(
    fc.property(
      fc.constantFrom('', '(?i)'),
      body,
      fc.array(text, { minLength: 30 }),
      (flags, source, texts) => {
        fc.pre(patternMistake(flags + source) === undefined);
        const { matches, required } = linePattern(flags + source);
        for (const line of texts.filter(matches)) {
          const seen = required?.ignoresCase
            ? line.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
            : line;
          expect(required?.words.some((word) => seen.includes(word))).not.toBe(false);
        }
      },
    ),
    { seed: 70, numRuns: 1_000 },
  );
});

it.each(['order (', '(?=a)', 'a'.repeat(1_001)])('a bad pattern is refused', (pattern) => {
  expect(() => linePattern(pattern)).toThrow(/^invalid pattern: /);
});
