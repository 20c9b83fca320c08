import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { removeEntries, removeTree } from './remove_tree.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'skein-remove-'));
  mkdirSync(join(root, 'tree/a/b'), { recursive: true });
  mkdirSync(join(root, 'outside'));
  writeFileSync(join(root, 'outside/kept'), '');
  writeFileSync(join(root, 'tree/log'), '');
  writeFileSync(Buffer.concat([Buffer.from(join(root, 'tree/a/b/')), Buffer.of(0xff, 0xfe)]), '');
  symlinkSync(join(root, 'outside'), join(root, 'tree/a/link'));
});
afterEach(() => rmSync(root, { recursive: true }));

it('removes names that are not text, and follows no link', async () => {
  await removeTree(join(root, 'tree'));
  expect(readdirSync(root)).toEqual(['outside']);
  expect(existsSync(join(root, 'outside/kept'))).toBe(true);
});

it('removes only the chosen entries', async () => {
  await removeEntries(join(root, 'tree'), (name) => name === 'a');
  expect(readdirSync(join(root, 'tree'))).toEqual(['log']);
});

it('accepts a missing directory, and two removals at once', async () => {
  const tree = join(root, 'tree');
  await Promise.all([removeTree(tree), removeTree(tree), removeEntries(join(root, 'none'), () => true)]);
  expect(existsSync(tree)).toBe(false);
});
