import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RenameWatch } from './inotify.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

it('reports renamed files, but no writes', async () => {
  const [a, b] = [join(root, 'a'), join(root, 'b')];
  const heard: string[] = [];
  const watch = new RenameWatch((directory, name) => heard.push(join(directory, name)));
  try {
    for (const directory of [a, b]) {
      mkdirSync(directory);
      watch.add(directory);
    }
    writeFileSync(join(a, 'new'), 'x');
    writeFileSync(join(a, 'new'), 'y');
    renameSync(join(a, 'new'), join(a, 'log'));
    await expect.poll(() => heard).toEqual([join(a, 'log')]);
    watch.remove(a);
    renameSync(join(a, 'log'), join(a, 'other'));
    writeFileSync(join(b, 'new'), 'x');
    renameSync(join(b, 'new'), join(b, 'log'));
    await expect.poll(() => heard).toEqual([join(a, 'log'), join(b, 'log')]);
    expect(() => watch.add(join(root, 'nowhere'))).toThrow('ENOENT');
  } finally {
    watch.close();
  }
});
