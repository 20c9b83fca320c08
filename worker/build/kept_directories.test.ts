import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KeptDirectories } from './kept_directories.ts';
import type { CacheMount } from '../dockerfile/run.ts';

function bed() {
  const directory = mkdtempSync(join(tmpdir(), 'skt-caches-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const caches = new KeptDirectories(directory, 'mount');
  const open = (sharing: CacheMount['sharing'], { signal } = new AbortController()) =>
    caches.open({ id: 'a', sharing }, async () => undefined, signal);
  return { caches, open };
}

it('a step that is cancelled stops waiting for a locked cache, and the next one gets it', async () => {
  const { open } = bed();
  const cancel = new AbortController();
  const first = await open('locked');
  const [second, third] = [open('locked', cancel), open('locked')];
  cancel.abort(new Error('cancelled'));
  await expect(second).rejects.toThrow('cancelled');
  first.close();
  expect((await third).path).toBe(first.path);
});

it('a private cache that is in use gets a second folder, and prune leaves what is in use', async () => {
  const { caches, open } = bed();
  const [first, second] = [await open('private'), await open('private')];
  second.close();
  await caches.prune();
  expect([existsSync(first.path), existsSync(second.path)]).toEqual([true, false]);
});

it('a trim removes only what is beyond its count, and not in use', async () => {
  const { caches, open } = bed();
  const [first, second] = [await open('private'), await open('private')];
  second.close();
  await caches.trim(2);
  expect(await caches.usage()).toHaveLength(2);
  await caches.trim(0);
  expect([existsSync(first.path), existsSync(second.path)]).toEqual([true, false]);
});
