import { describe, expect, it } from 'vitest';
import { isProduct, readFolder, readSources, type SourceFile } from './sources.ts';

const EXPORT = /^export (?:async |abstract )?(?:function\*?|const|class|interface|type) (\w+)/gm;
const COMMENT_LINE = /^\s*(?:\/\/|\/?\*).*$/gm;

/** Exports of the product that only tests use. The seeded `Random` stands beside the real one, as its second form. */
const FOR_TESTS: ReadonlySet<string> = new Set(['seededRandom']);

/** How often each word occurs in the code of the files. */
function countWords(files: readonly SourceFile[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { text } of files) {
    for (const word of text.replace(COMMENT_LINE, '').match(/\w+/g) ?? []) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  return counts;
}

/** Exports whose name occurs nowhere else. For the product's exports, tests do not count. */
function unused(files: readonly SourceFile[]): string[] {
  const written = files.filter(({ path }) => !path.startsWith('shared/wire/generated/'));
  const inProduct = countWords(written.filter(isProduct));
  const inTests = countWords(written.filter((file) => !isProduct(file)));
  const mentions = (name: string, file: SourceFile): number =>
    (inProduct.get(name) ?? 0) + (isProduct(file) && !FOR_TESTS.has(name) ? 0 : (inTests.get(name) ?? 0));
  return written.flatMap((file) =>
    [...file.text.matchAll(EXPORT)]
      .map(([, name = '']) => name)
      .filter((name) => mentions(name, file) === 1)
      .map((name) => `${file.path}: ${name}`),
  );
}

describe('an export', () => {
  it('is used', () => {
    expect(unused([...readSources(), ...readFolder('deploy', /\.ts$/)])).toEqual([]);
  });

  it('would be found if only a test or a comment names it', () => {
    const files = [
      { path: 'shared/a.ts', text: 'export const ONE = 1;\nexport const TWO = 2;' },
      { path: 'shared/a.test.ts', text: 'check(ONE);' },
      { path: 'worker/b.ts', text: '// ONE\nuse(TWO);' },
    ];
    expect(unused(files)).toEqual(['shared/a.ts: ONE']);
  });
});
