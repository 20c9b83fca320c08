import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readShortFile, replaceSmallFile } from './small_file.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'skein-small-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('replaces a file with one that only its owner can read', async () => {
  const path = join(folder, 'state');
  await replaceSmallFile(path, 'a longer text');
  await replaceSmallFile(path, 'zwölf');
  expect(await readShortFile(path)).toBe('zwölf');
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder)).toEqual(['state']);
});

it('keeps the old content when the new one cannot be written', async () => {
  const path = join(folder, 'state');
  await replaceSmallFile(path, 'old');
  mkdirSync(`${path}.tmp`);
  await expect(replaceSmallFile(path, 'new')).rejects.toMatchObject({ code: 'EISDIR' });
  expect(await readShortFile(path)).toBe('old');
});

it('rejects when a file cannot be opened or read', async () => {
  await expect(readShortFile(join(folder, 'missing'))).rejects.toMatchObject({ code: 'ENOENT' });
  await expect(readShortFile(folder)).rejects.toMatchObject({ code: 'EISDIR' });
});
