import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BadPattern, Glob } from './glob.ts';

describe('a glob', () => {
  it('names the paths that a regular expression names', async () => {
    const meanings = Object.entries({
      a: 'a',
      '/': '/',
      '?': '[^/]',
      '*b': '[^/]*b',
      '**/': '(.*/)?',
      '[ab]': '[ab]',
    });
    const paths = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 7 });
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...meanings), { maxLength: 4 }), paths, (parts, path) => {
        const expected = new RegExp(`^${parts.map(([, source]) => source).join('')}(/|$)`).test(path);
        return new Glob(parts.map(([text]) => text).join('')).covers(path) === expected;
      }),
      { seed: 16, numRuns: 3000 },
    );
  });

  it('matches whole names, and no star passes a slash, within folders', async () => {
    const meanings = Object.entries({
      a: 'a',
      '/': '/',
      '?': '[^/]',
      '*': '[^/]*',
      '\\*': '\\*',
      '[^a-c]': '[^a-c]',
      '[]a]': '[\\]a]',
    });
    const names = fc.string({ unit: fc.constantFrom(...'ab/*]😀'), maxLength: 4 });
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...meanings), { maxLength: 4 }), names, (parts, name) => {
        const expected = new RegExp(`^${parts.map(([, source]) => source).join('')}$`, 'u').test(name);
        return Glob.withinFolders(parts.map(([text]) => text).join('')).matches(name) === expected;
      }),
      { seed: 16, numRuns: 5000 },
    );
  });

  it.each(['[', '[]', '[a-', 'a\\'])('is not %s', (pattern) => {
    expect(() => new Glob(pattern)).toThrow(BadPattern);
  });
});
