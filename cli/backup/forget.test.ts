import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const listed = (ID: string, OtherSeries?: string) => ({
  ID,
  ClusterID: 'c',
  Time: 1,
  Data: [],
  Images: 0,
  OtherSeries,
});

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  const Result = [listed('aaaa0000'), listed('bbbb0000', 'original'), listed('cccc0000', 'copy')];
  daemon.answers = {
    'POST /skein/backups/list': { json: { Result } },
    'GET /skein/backups': { json: { Cluster: { Damage: '' } } },
    'POST /skein/backups/forget': { json: { Result: {} } },
  };
});
afterEach(() => daemon.stop());

const run = (line: string) => skein(line.split(' '), { host: daemon.host });
const hasForgotten = () => daemon.asked.some(({ path }) => path.endsWith('/forget'));

it('a drill forgets a backup of its original only with --force', async () => {
  expect((await run('backup forget bb')).stderr).toMatch(/was restored.*bbbb0000\n.*add --force/);
  expect(hasForgotten()).toBe(false);
  await run('backup forget --force bb');
  expect(hasForgotten()).toBe(true);
});

it('the original forgets the backup of a drill, and is told whose it is', async () => {
  expect((await run('backup forget aa cc')).stderr).toMatch(/^Made by another copy.*: cccc0000\n$/);
  expect(hasForgotten()).toBe(true);
});

it('the list names the backups of other copies beside the table', async () => {
  expect((await run('backup ls')).stderr).toMatch(/^Made by .*: bbbb0000\nMade by .*: cccc0000\n$/);
  expect((await run('backup ls -q')).stderr).toBe('');
});

it('the list warns of a damaged repository', async () => {
  daemon.answers = { ...daemon.answers, 'GET /skein/backups': { json: { Cluster: { Damage: 'lost' } } } };
  expect((await run('backup ls')).stderr).toMatch(/The repository is damaged.*'skein doctor'/);
  expect((await run('backup ls --format json')).stderr).toContain('The repository is damaged');
});
