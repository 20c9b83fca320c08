import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { grantsAmong } from '../../shared/model/access.ts';
import { harness } from '../../test/support/control_harness.ts';
import { grantOf } from '../../test/support/grant_of.ts';
import { LastingFeed } from './lasting_feed.ts';

function folder(): string {
  const directory = mkdtempSync(join(tmpdir(), 'skt-feed-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** A manager that has just started, with an empty store. */
async function start(directory: string, hasLeader: boolean) {
  const { store } = await harness();
  const readBarrier = () => (hasLeader ? Promise.resolve() : Promise.reject(new Error('no leader')));
  const feed = new LastingFeed({ store, raft: { readBarrier }, log: silentLogger }, { directory });
  const states = feed.watch({ peer: { kind: 'local' }, signal: new AbortController().signal });
  return {
    add: (name: string) => store.update((tx) => tx.create('access', grantOf(name))),
    remove: (name: string) => store.update((tx) => tx.remove('access', grantOf(name).id)),
    next: async () => grantsAmong((await states.next()).value.records).map(({ spec }) => spec.name),
  };
}

it('a removed grant does not come back while the log is replayed', async () => {
  const directory = folder();
  const before = await start(directory, true);
  await before.add('gone');
  await before.add('kept');
  await before.remove('gone');
  expect(await before.next()).toEqual(['kept']);
  await before.add('unsaved');
  await before.next();

  const after = await start(directory, false);
  expect(await after.next()).toEqual(['kept']);
  const second = after.next();
  await after.add('gone');
  await after.add('kept');
  await after.remove('gone');
  expect(await second).not.toContain('gone');
  await after.add('new');
  expect(await after.next()).toEqual(['kept', 'new']);
});

it('a manager that has never known the grants tells none until it has caught up with a leader', async () => {
  await expect((await start(folder(), false)).next()).rejects.toThrow('no leader');
});
