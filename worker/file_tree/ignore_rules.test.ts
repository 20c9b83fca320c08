import { describe, expect, it } from 'vitest';
import { IgnoreRules } from './ignore_rules.ts';

describe('.dockerignore', () => {
  it.each([
    ['node_modules', ['node_modules', 'node_modules/a/b.js'], ['src/node_modules', 'node_modules2']],
    ['**/node_modules', ['node_modules', 'src/deep/node_modules/x'], ['src/a']],
    ['/dist/', ['dist', 'dist/a.js'], ['src/dist']],
    ['*.md\n!README.md', ['a.md'], ['README.md', 'docs/a.md']],
    ['docs/**/*.txt', ['docs/a.txt', 'docs/x/y/a.txt'], ['a.txt', 'docs/a.md']],
    ['*\n!src\n!src/**', ['a', '.git/config'], ['src', 'src/a/b']],
    ['# a comment\n\n./a?c\n', ['abc'], ['# a comment', 'ac']],
    ['**', ['a', 'a/b'], []],
    ['a.b', ['a.b'], ['axb']],
  ])('%j', (text, ignored, kept) => {
    const rules = new IgnoreRules(text);
    expect(ignored.filter((path) => !rules.ignores(path))).toEqual([]);
    expect(kept.filter((path) => rules.ignores(path))).toEqual([]);
  });
});
