// Backups and restores as operations: who waits for whom, what a later attempt may do, and what a cancellation leaves. The
// manager is real, and each test plays the leader's daemon.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { dataJobs } from '../../manager/data/backups/backup_plan.ts';
import { BackupDrivers } from '../../manager/data/backups/drivers.ts';
import { noteRestore } from '../../manager/data/backups/records.ts';
import { BackupMaker, type BackupMakerDependencies } from '../../manager/data/backups/service.ts';
import { OperationProgress } from '../../manager/operations/progress.ts';
import { operationsIn } from '../../manager/operations/records.ts';
import { OperationRunner } from '../../manager/operations/runner.ts';
import { clusterOf } from '../../manager/store/the_cluster.ts';
import { silentLogger } from '../../shared/log.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { AttemptId, BeginRequest, WorkStep } from '../../shared/protocol/backup.ts';
import { seededRandom } from '../../shared/random.ts';
import { NO_META, taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const SETTINGS = {
  target: {
    repository: '/backups',
    environment: { RESTIC_PASSWORD: 'sesame' },
    sshKey: '',
    knownHosts: '',
    caCert: '',
  },
  passphrase: 'sesame too',
  schedule: '@hourly',
  keep: 1,
  maxPauseMs: 60_000,
};
const NOW = { kind: 'backup', isScheduled: false } as const;
const SCHEDULED = { kind: 'backup', isScheduled: true } as const;
const HOUR_MS = 3_600_000;

interface Handed {
  readonly attempt: AttemptId;
  readonly end: (failure: string) => void;
  readonly cut: (error: unknown) => void;
}

let loops: OperatedLoops;
let runner: OperationRunner;
let manager: BackupMaker;
let handed: Map<string, Handed>;

const restoreOf = (...names: string[]) => ({ kind: 'restore', names, node: '', as: '', backup: '' }) as const;
const states = () => operationsIn(loops.store.view).map(({ kind, state }) => `${kind} ${state}`);
const backups = () => clusterOf(loops.store.view)?.backups ?? expect.fail('no target');
const at = (id: string) => handed.get(id) ?? expect.fail('the daemon has no attempt');
const step = (id: string, one: WorkStep) =>
  manager.advance({ attempt: at(id).attempt, step: one, notes: [] });

async function begin(wish: BeginRequest['wish']): Promise<string> {
  const { id } = await manager.begin({ wish, author: 'root' }, CONTEXT);
  await loops.clock.advance(1_000);
  return id;
}

async function end(id: string, failure = ''): Promise<void> {
  at(id).end(failure);
  await loops.clock.advance(1_000);
}

async function cancel(id: string): Promise<void> {
  await loops.api.cancelOperation({ ref: id, author: 'root' }, CONTEXT);
  await loops.clock.advance(1_000);
}

function groupsLeft(id: string) {
  const operation = loops.store.view.get('operation', id);
  return manager.prepareRestore(
    operation?.kind === 'restore' ? operation.restore : expect.fail('no restore'),
    CONTEXT,
  );
}

async function commitFirst(id: string): Promise<void> {
  const [group = expect.fail('no group')] = await groupsLeft(id);
  await step(id, { kind: 'commit', group, lacks: [] });
  await loops.settle();
}

beforeEach(async () => {
  loops = new OperatedLoops();
  handed = new Map();
  const { store, clock, volumes } = loops;
  const work = (attempt: AttemptId, signal: AbortSignal) =>
    new Promise<string>((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
      handed.set(attempt.id, { attempt, end: resolve, cut: reject });
    });
  const drivers = new BackupDrivers({ store, clock, work });
  const raft = { readBarrier: async () => undefined };
  manager = new BackupMaker({
    store,
    clock,
    volumes,
    drivers,
    raft,
    random: seededRandom(1),
  } as unknown as BackupMakerDependencies);
  runner = new OperationRunner({
    store,
    clock,
    log: silentLogger,
    progress: new OperationProgress(),
    drivers,
  });
  await loops.start(2);
  await runner.start();
  await manager.change({ kind: 'set', settings: SETTINGS });
  await loops.setNode('n2', { state: 'down' });
  for (const name of ['a', 'b']) {
    const mounts = [{ type: 'volume', source: name, target: '/data', readOnly: false } as const];
    const task = taskSpec({ container: { ...taskSpec().container, mounts } });
    await loops.create(name, { mode: { kind: 'replicated', replicas: 1 }, task });
  }
  await loops.setNode('n2', { state: 'ready' });
});
afterEach(async () => {
  await runner.stop();
  await loops.stop();
});

it('two backups and a removal take turns, and have no password', async () => {
  const first = await begin(NOW);
  await begin({ kind: 'forget', ids: ['0123abcd'] });
  await begin(NOW);
  expect(states()).toEqual(['backup running', 'backup waiting', 'backup waiting']);
  await end(first);
  expect(states()).toEqual(['backup done', 'backup running', 'backup waiting']);
  expect(JSON.stringify(operationsIn(loops.store.view))).not.toContain('sesame');
});

it('a scheduled backup begins once, gives way to a person, and stays due', async () => {
  const { dueAt } = backups();
  expect(await begin(SCHEDULED)).toBe(await begin(SCHEDULED));
  await manager.change({ kind: 'set', settings: { ...SETTINGS, keep: 2 } });
  await begin(SCHEDULED);
  await begin(NOW);
  expect(states()).toEqual(['backup cancelled', 'backup cancelled', 'backup running']);
  expect(backups()).toMatchObject({ dueAt, outcome: { error: '' } });
});

it('the settings stay while the backup of a person runs, and the advice frees them', async () => {
  await begin(NOW);
  const refusal = await manager.change({ kind: 'off' }).then(() => '', String);
  await cancel(/`skein operation cancel (\w+)`/.exec(refusal)?.[1] ?? expect.fail(refusal));
  await manager.change({ kind: 'off' });
  expect(clusterOf(loops.store.view)?.backups).toBeUndefined();
});

it.each([
  ['cancelled', cancel, ''],
  ['failed', (id: string) => end(id, 'no room'), 'no room'],
])('a scheduled backup that is %s waits for its next time', async (state, finish, error) => {
  await loops.clock.advance(HOUR_MS);
  await finish(await begin(SCHEDULED));
  expect(states()).toEqual([`backup ${state}`]);
  expect(backups().dueAt).toBeGreaterThan(loops.store.now());
  expect(backups().outcome.error).toBe(error);
});

it('a backup runs beside a restore, leaves its data out, and deletes nothing', async () => {
  await begin(restoreOf('a'));
  const backup = await begin(NOW);
  expect(states()).toEqual(['restore running', 'backup running']);
  expect(dataJobs(loops.store.view)).toMatchObject([
    { names: ['a'], obstacle: 'it is being restored', isBusy: true },
    { names: ['b'], obstacle: '' },
  ]);
  await expect(step(backup, { kind: 'forgetting' })).rejects.toThrow('a restore is under way');
});

it('a restore reads nothing while old backups are removed', async () => {
  const backup = await begin(NOW);
  await step(backup, { kind: 'forgetting' });
  const restore = await begin(restoreOf('a'));
  expect(handed.has(restore)).toBe(false);
  await end(backup);
  expect(handed.has(restore)).toBe(true);
});

it('a later attempt leaves a committed group alone, and the earlier attempt can commit no other', async () => {
  await loops.setNode('n1', { state: 'down' });
  const id = await begin(restoreOf('a', 'b'));
  await commitFirst(id);
  await loops.change('a', { mode: { kind: 'replicated', replicas: 0 } });
  const earlier = at(id);
  earlier.cut(new Error('cut'));
  await loops.clock.advance(5_000);
  const groups = await groupsLeft(id);
  expect(groups).toMatchObject([{ data: [{ name: 'b' }], obstacle: '' }]);
  const late = { kind: 'commit', group: groups[0] ?? expect.fail('no group'), lacks: [] } as const;
  await expect(manager.advance({ attempt: earlier.attempt, step: late, notes: [] })).rejects.toThrow(
    'another leader',
  );
  await commitFirst(id);
  expect(await groupsLeft(id)).toEqual([]);
});

it('a home that returns between two attempts is not replaced, also while no task uses it', async () => {
  await loops.change('a', { mode: { kind: 'replicated', replicas: 0 } });
  await loops.setNode('n1', { state: 'down' });
  const id = await begin(restoreOf('a'));
  await loops.setNode('n1', { state: 'ready' });
  expect(await groupsLeft(id)).toMatchObject([
    { obstacle: expect.stringContaining('newer than the backup') },
  ]);
});

it('a repeated restore joins the first, and another one of that data does not undo it', async () => {
  await loops.setNode('n1', { state: 'down' });
  const first = await begin(restoreOf('a'));
  expect(await begin(restoreOf('a'))).toBe(first);
  const other = await begin({ ...restoreOf('a'), backup: '0123abcd' });
  expect(states()).toEqual(['restore running', 'restore waiting']);
  await commitFirst(first);
  await end(first);
  expect(await groupsLeft(other)).toMatchObject([
    { obstacle: expect.stringContaining('has changed meanwhile') },
  ]);
});

it('a cancelled restore says what it has restored, and commits no more', async () => {
  await loops.setNode('n1', { state: 'down' });
  const id = await begin(restoreOf('a', 'b'));
  await commitFirst(id);
  await cancel(id);
  expect(loops.store.view.get('operation', id)?.error).toContain(
    'It has restored a, and no other home has changed',
  );
  await expect(commitFirst(id)).rejects.toThrow('it has ended');
});

it('a restored state does not go on with the backup that saved it', async () => {
  await begin(NOW);
  await loops.store.update((tx) => noteRestore(tx, 'series', []));
  expect(states()).toEqual(['backup cancelled']);
});

it('nothing is stored while a manager lacks operations', async () => {
  await loops.store.update((tx) => {
    for (const node of [...tx.all('node')]) {
      tx.update('node', { ...node, role: 'manager' });
    }
  });
  await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'operations'));
  expect([await begin(NOW), await begin(restoreOf('a')), states()]).toEqual(['', '', []]);
});

it("the role deploy restores only its stack's volumes, and cancels only its own backup", async () => {
  const spec = {
    name: 'ci',
    role: 'deploy',
    stacks: ['shop'],
    sshKeys: [],
    endsAt: 0,
    createdBy: '',
  } as const;
  await loops.store.update((tx) => tx.create('access', { id: 'ci', meta: NO_META, kind: 'grant', spec }));
  const context = { ...CONTEXT, peer: { kind: 'local', grantId: 'ci' } } as const;
  const ask = (wish: BeginRequest['wish']) => manager.begin({ wish, author: 'ci' }, context);
  for (const wish of [
    NOW,
    restoreOf(),
    restoreOf('a'),
    restoreOf('/srv/shop'),
    { ...restoreOf('a'), as: 'shop_copy' },
    { ...restoreOf('shop_data'), as: 'b2' },
    { ...restoreOf('shop_data'), as: '/etc/cron.d' },
    { kind: 'forget', ids: ['0123abcd'] } as const,
  ]) {
    await expect(ask(wish)).rejects.toMatchObject({ kind: 'denied' });
  }
  await ask({ ...restoreOf('shop_data'), as: 'shop_copy' });
  const cancelAsCi = (ref: string) => loops.api.cancelOperation({ ref, author: 'ci' }, context);
  await expect(cancelAsCi(await begin(NOW))).rejects.toMatchObject({ kind: 'denied' });
  const allowance = { stack: 'shop', kind: 'backup', value: '' };
  await loops.store.update((tx) =>
    tx.create('access', { id: 'a', meta: NO_META, kind: 'allowance', allowance }),
  );
  await cancelAsCi((await ask(NOW)).id);
});
