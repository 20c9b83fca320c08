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
  expect(sources.filter((source) => before.digestOf(source) !== after.digestOf(source))).toEqual(reaching);
});

it('names count, and the order in the archive does not', () => {
  const digest = indexOf({ a: '1', b: '2' }).digestOf('.');
  expect(indexOf({ './b': '2', './a': '1' }).digestOf('.')).toBe(digest);
  expect(indexOf({ a: '1', c: '2' }).digestOf('.')).not.toBe(digest);
});

it('finds a file that was written through a link', () => {
  expect(indexOf({ ...FILES, 'up/link/new': '4' }).digestOf('src/new')).toBeDefined();
});

it.each(['none', '*.txt', 'loop', 'c.md/below'])('%s names nothing', (source) => {
  expect(indexOf(FILES).digestOf(source)).toBeUndefined();
});

it.each([{ '../a': '' }, { a: '=>none' }, { 'a/b': '=>a' }])('refuses %j', (files) => {
  expect(() => indexOf(files)).toThrow();
});
