import { describe, expect, it } from 'vitest';
import { baseOf, copyPlace, splitArgument } from './copy_place.ts';

const FILE = { base: 'a', isDirectory: false };
const TREE = { base: 'a', isDirectory: true };
const CONTENT = { base: '.', isDirectory: true };

describe('a copy', () => {
  it.each([
    ['a file into a directory', FILE, '/d', true, '/d', 'a'],
    ['a file over another one', FILE, '/d/b', false, '/d', 'b'],
    ['a file under a new name', FILE, '/d/b', undefined, '/d', 'b'],
    ['a directory into another one', TREE, '/d', true, '/d', 'a'],
    ['a directory under a new name', TREE, '/d/b/', undefined, '/d', 'b'],
    ['what a directory has into another one', CONTENT, '/d', true, '/d', '.'],
    ['what a directory has into a new one', CONTENT, '/b', undefined, '/', 'b'],
  ])('puts %s', (_what, source, path, isDirectory, directory, name) => {
    expect(copyPlace(source, { path, isDirectory })).toEqual({ directory, name });
  });

  it('refuses what has no sense, in the words of docker', () => {
    expect(() => copyPlace(TREE, { path: '/f', isDirectory: false })).toThrow('cannot copy directory');
    expect(() => copyPlace(FILE, { path: '/new/', isDirectory: undefined })).toThrow('no such directory');
  });

  it('tells containers from local paths', () => {
    expect(splitArgument('web:/a:b')).toEqual({ container: 'web', path: '/a:b' });
    for (const path of ['./a:b', '/a:b', 'a', '-', ':a']) {
      expect(splitArgument(path)).toEqual({ path });
    }
    expect(['a/b/', 'a/.', '.', '/'].map(baseOf)).toEqual(['b', '.', '.', '']);
  });
});
