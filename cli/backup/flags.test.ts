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

it.each(['sesame', 'KEY=open sesame', 'KEY="sesame"', 'KEY=$sesame', 'KEY='])(
  'the line %s is refused and not repeated',
  (line) => {
    expect(() => parseKeys(line, 'keys')).toThrow(/^keys:1: write (?!.*sesame)/);
  },
);
