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
    ['**.log', ['a.log', 'x/a.log'], ['a.logs']],
    ['a/**', ['a/b'], ['a']],
    ['[^a-c]\r\n\\*x\r\n?z', ['d', '*x', '😀z'], ['b', 'ax']],
    ['../a\n.\n/\n #b', ['#b'], ['a']],
    ['a.b', ['a.b'], ['axb']],
  ])('%j', (text, ignored, kept) => {
    const rules = new IgnoreRules(text);
    expect(ignored.filter((path) => !rules.ignores(path))).toEqual([]);
    expect(kept.filter((path) => rules.ignores(path))).toEqual([]);
  });

  it.each(['a\n!', 'a\nb[', 'a\nbin\\'])('%j is refused with its line', (text) => {
    expect(() => new IgnoreRules(text)).toThrow('.dockerignore, line 2');
  });

  it('looks into an ignored folder only if an exception may lie there', () => {
    const rules = new IgnoreRules('*\n!src/deep/a\n!doc*/b');
    const folders = ['src', 'src/deep', 'src/other', 'docs', 'node_modules'];
    expect(folders.filter((folder) => rules.mayWantBelow(folder))).toEqual(['src', 'src/deep', 'docs']);
  });

  it('answers at once for many stars', () => {
    expect(new IgnoreRules(`${'*a'.repeat(40)}b`).ignores('a'.repeat(250))).toBe(false);
  });
});
