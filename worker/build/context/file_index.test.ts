import { expect, it } from 'vitest';
import { tarEntry } from '../../../shared/formats/tar/writer.ts';
import { FileIndex } from './file_index.ts';

/** `->b` is a symbolic link, `=>b` a hard link. */
function indexOf(files: Readonly<Record<string, string>>): FileIndex {
  const index = new FileIndex(() => false);
  for (const [name, text] of Object.entries(files)) {
    const type = text.startsWith('->') ? 'symbolic-link' : text.startsWith('=>') ? 'hard-link' : 'file';
    index.entry(
      tarEntry({
        type,
        name: Buffer.from(name),
        linkName: Buffer.from(type === 'file' ? '' : text.slice(2)),
      }),
    );
    index.data(Buffer.from(text), 0);
    index.end();
  }
  return index;
}

const FILES = {
  'src/ä': '1',
  'src/b': '2',
  'c.md': '3',
  'up/link': '->../src',
  hard: '=>src/ä',
  loop: '->loop',
};

it('a changed file changes the digests of the sources that lead to it, and no others', () => {
  const [before, after] = [indexOf(FILES), indexOf({ ...FILES, 'src/ä': '9' })];
  const reaching = ['.', 'src', '/src/ä', 's*/?', 'up/link', 'up/*', 'up/link/ä', 'hard', '../src'];
  const sources = [...reaching, 'src/b', '*.md', 'up', 'up/link/b'];
  expect(
    sources.filter((source) => before.digestOf({ pattern: source }) !== after.digestOf({ pattern: source })),
  ).toEqual(reaching);
});

it('names count, and the order in the archive does not', () => {
  const digest = indexOf({ a: '1', b: '2' }).digestOf({ pattern: '.' });
  expect(indexOf({ './b': '2', './a': '1' }).digestOf({ pattern: '.' })).toBe(digest);
  expect(indexOf({ a: '1', c: '2' }).digestOf({ pattern: '.' })).not.toBe(digest);
});

it('finds a file that was written through a link', () => {
  expect(indexOf({ ...FILES, 'up/link/new': '4' }).digestOf({ pattern: 'src/new' })).toBeDefined();
});

it.each(['none', '*.txt', 'loop/a', 'c.md/below'])('%s names nothing', (source) => {
  expect(indexOf(FILES).digestOf({ pattern: source })).toBeUndefined();
});

it.each([{ '../a': '' }, { a: '=>none' }, { 'a/b': '=>a' }])('refuses %j', (files) => {
  expect(() => indexOf(files)).toThrow();
});

it.each([
  [{ excluded: ['**/ä', 'hard'] }, true],
  [{ excluded: ['*', '!src/ä'] }, false],
  [{ only: '**/b' }, true],
  [{ only: 's*' }, false],
])('with %j a changed file leaves the digest alone: %s', (rules, isSame) => {
  const [before, after] = [FILES, { ...FILES, 'src/ä': '9' }].map((files) =>
    indexOf(files).digestOf({ pattern: '.', ...rules }),
  );
  expect(before === after).toBe(isSame);
});
