// What the leader plans for backups and restores, and what people see of them: the real loops, with simulated agents.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readSettings } from '../../daemon/api/backups/json.ts';
import { checkBackups } from '../../shared/doctor/backup_checks.ts';
import { dataJobs } from '../../manager/data/backups/backup_plan.ts';
import { changeBackups, recordBackup } from '../../manager/data/backups/records.ts';
import { commitRestore, planRestore } from '../../manager/data/backups/restore_plan.ts';
import { backupStatus } from '../../manager/data/backup_status/backups.ts';
import { bindingCopies } from '../../manager/data/homes/records.ts';
import { changeHome, noRecord } from '../../manager/data/homes/change_home.ts';
import { putCopy } from '../support/put_copy.ts';
import { backupMetrics } from '../../manager/watch/metrics/backup_metrics.ts';
import { inSlices } from '../../shared/async/slices.ts';
import { systemClock } from '../../shared/clock.ts';
import { Fields } from '../../shared/json_fields.ts';
import { markOf, WAITS_FOR_DATA } from '../../shared/model/volumes/volume.ts';
import type { RestoreGroup } from '../../shared/protocol/backup.ts';
import { taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const ASKED = {
  Target: { Repository: '/backups', Environment: { RESTIC_PASSWORD: 'sesame-1' } },
  Passphrase: 'sesame-2',
};
const settingsOf = (more: object) => readSettings(new Fields({ ...ASKED, ...more }, 'Backup'), undefined);

let loops: OperatedLoops;
beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(3);
  await changeBackups(
    loops.store,
    { kind: 'set', settings: settingsOf({ Schedule: '@every 1h' }) },
    'series',
  );
});
afterEach(() => loops.stop());

function create(name: string, sources: readonly string[], labels = {}) {
  const mounts = sources.map(
    (source) => ({ type: 'volume', source, target: `/${source}`, readOnly: false }) as const,
  );
  const task = taskSpec({ container: { ...taskSpec().container, mounts } });
  return loops.create(name, { mode: { kind: 'replicated', replicas: 1 }, labels, task });
}

const where = (name: string) =>
  loops
    .running(name)
    .map(({ nodeId }) => nodeId)
    .join();
const record = (error: string) =>
  recordBackup(loops.store, {
    startedAt: loops.store.now(),
    error,
    pruneError: '',
    data: [{ name: 'a', nodeId: where('db'), holds: 'files', error }],
  });

it.each([
  [{ Passphrase: 'sesame-1' }, 'must differ'],
  [{ Passphrase: 'short' }, 'needs 8'],
  [{ Keep: 0 }, 'keep between'],
  [{ Schedule: 'nightly' }, 'invalid schedule'],
])('the setting %j is refused', (more, message) => {
  expect(() => settingsOf(more)).toThrow(message);
});

it('only a new schedule puts off the next backup', async () => {
  const nextAfter = async (more: object) => {
    await changeBackups(loops.store, { kind: 'set', settings: settingsOf(more) }, 'series');
    return backupStatus(loops.store.view).Cluster?.NextAt;
  };
  await loops.clock.advance(3_700_000);
  expect(await nextAfter({ Schedule: '@every 1h', Keep: 3 })).toBeLessThan(loops.store.now());
  expect(await nextAfter({ Schedule: '@every 2h' })).toBeGreaterThan(loops.store.now());
});

it('a group is one job, and labels choose a dump or nothing', async () => {
  await create('db', ['a', 'b']);
  await create('app', ['b', 'c', 'cache'], { 'skein.backup': 'false' });
  await create('mail', ['c']);
  await create('sql', ['d'], { 'skein.backup.dump': 'dump' });
  const jobs = dataJobs(loops.store.view).map(({ kind, names }) => `${kind} ${names}`);
  expect(jobs.sort()).toEqual(['dump d', 'files a,b,c']);
});

it('the doctor and the metric show no backup, an old one and a failed one', async () => {
  const shown = async (hoursLater = 0) => {
    const [{ view }, now] = [loops.store, loops.store.now() + hoursLater * 3_600_000];
    const [, state] = /state="(\w+)"/.exec(await inSlices(systemClock, backupMetrics(view, now))) ?? [];
    return [state, ...Array.from(checkBackups(backupStatus(view), now), ({ problem }) => problem)].join(': ');
  };
  await create('db', ['a']);
  expect(await shown()).toBe('none: There is no backup of volume a.');
  await record('');
  expect(await shown(1)).toContain('good: restic has not checked the backups yet');
  const check = { checkedAt: loops.store.now(), damage: '', corruptFiles: [], damagedBackups: [] };
  await changeBackups(loops.store, { kind: 'checked', check }, 'series');
  expect(await shown()).toBe('good');
  expect(await shown(3)).toBe('old: A backup is overdue. The last complete backup is 3 hours old.');
  await record('no room');
  expect(await shown()).toMatch(/^failed: The last backup has failed: no room/);
});

it.each([
  ['before', 0, '5 minutes old'],
  ['while', 8 * 3_600_000, 'dated 8 hours ahead'],
])('the advice dates a backup that was made %s a clock was ahead', async (_when, errorMs, age) => {
  await create('db', ['a']);
  loops.clock.aheadMs = errorMs;
  await record('');
  loops.clock.aheadMs = 8 * 3_600_000;
  await loops.setNode(where('db'), { state: 'down' });
  loops.clock.aheadMs = 0;
  await loops.clock.advance(300_000);
  const [task] = await loops.api.listTasks({ filters: {} }, CONTEXT);
  expect(task?.status.error).toContain(`last backup is ${age}`);
  expect(JSON.stringify(await loops.api.listData({ node: '' }, CONTEXT))).toContain(`last backup is ${age}`);
});

it('a lost group is restored together, and only once', async () => {
  await create('db', ['a', 'b']);
  await record('');
  await loops.setNode(where('db'), { state: 'down' });
  await loops.clock.advance(300_000);
  const [task] = await loops.api.listTasks({ filters: {} }, CONTEXT);
  expect(task?.status.error).toContain('last backup is 5 minutes old: `skein volume restore a`');
  const group =
    planRestore(loops.store.view, { names: ['a'], node: '', as: '' })[0] ?? expect.fail('no plan');
  expect(group.data.map(({ name }) => name).sort()).toEqual(['a', 'b']);
  await loops.store.update((tx) => commitRestore({ tx, places: loops.volumes }, group));
  await loops.clock.advance(60_000);
  expect(where('db')).toBe(group.nodeId);
  expect(backupStatus(loops.store.view).Data.some(({ GoodAt }) => GoodAt > 0)).toBe(true);
  await expect(
    loops.store.update((tx) => commitRestore({ tx, places: loops.volumes }, group)),
  ).rejects.toThrow('has changed');
});

const planOf = (name: string) =>
  planRestore(loops.store.view, { names: [name], node: '', as: '' })[0] ?? expect.fail('no plan');
const commit = (group: RestoreGroup) =>
  loops.store.update((tx) => commitRestore({ tx, places: loops.volumes }, group));
const homeOf = (name: string) => bindingCopies(loops.store.view, name)[0] ?? expect.fail('no home');

it('a restore frees a task whose node was lost before its first start', async () => {
  loops.behaviour = { ...loops.behaviour, startMs: 60_000 };
  await create('db', ['a']);
  await loops.setNode(loops.tasks('db')[0]?.nodeId ?? '', { state: 'down' });
  const group = planOf('a');
  await commit(group);
  await loops.clock.advance(180_000);
  expect(where('db')).toBe(group.nodeId);
});

it('a restore does not replace a home that has come back meanwhile', async () => {
  await create('db', ['a']);
  const [before] = loops.running('db');
  const home = where('db');
  await loops.setNode(home, { state: 'down' });
  const group = planOf('a');
  await loops.setNode(home, { state: 'ready' });
  await expect(commit(group)).rejects.toMatchObject({ code: 'home-returned' });
  await loops.clock.advance(60_000);
  expect([loops.running('db')[0]?.id, homeOf('a').nodeId]).toEqual([before?.id, home]);
});

it('a restore in place replaces a task that only waits for its data, and begins a generation', async () => {
  await create('db', ['a', 'b']);
  const home = where('db');
  expect(planOf('a').obstacle).toContain('it is in use');
  const [task = expect.fail('no task')] = loops.running('db');
  const mark = { id: 'x', generation: 1, origin: home };
  await loops.store.update((tx) => {
    tx.update('task', { ...task, status: { ...task.status, state: 'preparing', errorCode: WAITS_FOR_DATA } });
    for (const name of ['a', 'b']) {
      const { nextMark: _, ...copy } = homeOf(name);
      putCopy(tx, name, { ...copy, mark, trouble: 'missing' });
    }
  });
  const group = planOf('a');
  expect([group.obstacle, group.nodeId, group.data.length]).toEqual(['', home, 2]);
  await commit(group);
  await loops.clock.advance(60_000);
  expect(loops.running('db').map(({ id, nodeId }) => [id === task.id, nodeId])).toEqual([[false, home]]);
  expect([markOf(homeOf('a'))?.generation, homeOf('a').trouble]).toEqual([2, undefined]);
});

it('a restore goes on if the record of a removed volume ends meanwhile', async () => {
  await create('db', ['a']);
  const home = where('db');
  await loops.remove('db');
  const group = planOf('a');
  await loops.store.update((tx) => changeHome(tx, 'removed', 'a', noRecord(home)));
  await commit(group);
  expect(homeOf('a').nodeId).toBe(home);
});
