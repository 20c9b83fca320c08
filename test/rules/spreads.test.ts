import { describe, expect, it } from 'vitest';
import { readSources, type SourceFile } from './sources.ts';

/** The position after the bracket that closes the one at `start`. Brackets in strings do not count. */
function afterBracket(text: string, start: number): number {
  let depth = 0;
  for (const { 0: token, index } of text.slice(start).matchAll(/'(?:\\.|[^'\\\n])*'|[[\]{}]/g)) {
    depth += Number('[{'.includes(token)) - Number(']}'.includes(token));
    if (depth === 0) {
      return start + index + 1;
    }
  }
  return text.length;
}

/** Places that spread a bare literal. That only keeps the formatter from giving each entry a line. */
function squeezed(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) =>
    [...text.matchAll(/(?<=\.\.\.)[[{]/g)]
      .filter(({ index }) => /^\s*[,)\]}]/.test(text.slice(afterBracket(text, index))))
      .map(({ index }) => `${path}:${text.slice(0, index).split('\n').length}`),
  );
}

describe('a literal', () => {
  it('is not spread where its entries could stand', () => {
    expect(squeezed(readSources().filter(({ path }) => !path.startsWith('test/rules/')))).toEqual([]);
  });

  it.each(['{ ...{ a, b }, c }', "[...['a]', [b]]]", 'run(...[a,\nb])'])('would be found in %j', (text) => {
    expect(squeezed([{ path: 'cli/x.ts', text }])).toEqual(['cli/x.ts:1']);
  });

  it.each(['[...[a, b].map(f)]', '{ ...(a ? { b } : {}) }'])('may be used as in %s', (text) => {
    expect(squeezed([{ path: 'cli/x.ts', text }])).toEqual([]);
  });
});
