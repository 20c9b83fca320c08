import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseKeys } from './flags.ts';

it('a shell reads the same values from a keys file', () => {
  const value = fc.oneof(fc.stringMatching(/^[\w+/=.,:@%-]+$/), fc.stringMatching(/^'[ -&(-~]+'$/));
  fc.assert(
    fc.property(value, (written) => {
      const content = `# keys\n\nKEY=${written}\n`;
      const KEY = execFileSync('sh', ['-c', `${content}printf %s "$KEY"`], { encoding: 'utf8' });
      expect(parseKeys(content, 'keys')).toEqual({ KEY });
    }),
    { seed: 1, numRuns: 40 },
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
