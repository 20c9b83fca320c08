import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { doubtsAboutKeys, parseKeys } from './flags.ts';

it('a shell reads the same values from a keys file', async () => {
  const value = fc.oneof(fc.stringMatching(/^[\w+/=.,:@%-]+$/), fc.stringMatching(/^'[ -&(-~]+'$/));
  await fc.assert(
    fc.property(value, (written) => {
      const content = `# keys\n\nKEY=${written}\n`;
      const KEY = execFileSync('sh', ['-c', `${content}printf %s "$KEY"`], { encoding: 'utf8' });
      expect(parseKeys(content, 'keys')).toEqual({ KEY });
    }),
    { seed: 1, numRuns: 40 },
  );
});

it('each line that 1.2.0 took keeps its value, and gets no warning', async () => {
  const plain = fc.string({ unit: fc.constantFrom(...'a0_+/=.,:@%-'), minLength: 1 });
  const quoted = fc.string({ unit: fc.constantFrom(...'ab0 \t"\\$#{}=;“”'), minLength: 1 });
  await fc.assert(
    fc.property(plain, quoted, (A, B) => {
      const content = `A=${A}\nexport B='${B}' \r\n`;
      expect(parseKeys(content, 'keys')).toEqual({ A, B });
      expect(doubtsAboutKeys(content, 'keys')).toEqual([]);
    }),
    { seed: 1, numRuns: 1_000, examples: [['=', '=']] },
  );
});

it.each(['sesame', 'KEY="open sesame', 'KEY="a$sesame"', 'KEY=$sesame', 'KEY='])(
  'the line %s is refused and not repeated',
  (line) => {
    expect(() => parseKeys(line, 'keys')).toThrow(/^line 1 of keys (?!.*sesame)/);
  },
);

it.each([
  ['KEY="open sesame"', 'open sesame'],
  ['KEY=sesame # of the server', 'sesame'],
  ["  export KEY = 'a#$b' # note", 'a#$b'],
  ['KEY="a\\"b"', 'a"b'],
  ["KEY='a\\'", 'a\\'],
])('the line %s is read as in .env', (line, KEY) => {
  expect(parseKeys(line, 'keys')).toEqual({ KEY });
});

it.each([
  'KEY=open&sesame;now',
  'KEY=open sesame',
  'KEY = sesame',
  'KEY="`sesame`"',
  'KEY=old-sesame\nKEY=sesame',
])('the file %s gets a warning that does not repeat it', (file) => {
  expect(doubtsAboutKeys(file, 'keys')).toEqual([expect.stringMatching(/^(?!.*sesame).*line 1 of keys/)]);
});

it.each(['KEY=sesame # note', 'export KEY="open & sesame"', "KEY='a$b' # note"])(
  'the line %s gets no warning, and a shell reads the same',
  (line) => {
    expect(doubtsAboutKeys(line, 'keys')).toEqual([]);
    const read = execFileSync('sh', ['-c', `${line}\nprintf %s "$KEY"`], { encoding: 'utf8' });
    expect(parseKeys(line, 'keys')).toEqual({ KEY: read });
  },
);
