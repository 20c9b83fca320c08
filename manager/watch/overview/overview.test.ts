import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { MAX_MOMENTS_OF_KIND, type OverviewLine, TIMELINE_SPAN_MS } from '../../../shared/api/overview.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { containerSpec, node, service, serviceSpec, task, taskSpec } from '../../../test/support/objects.ts';
import type { StoreChange, TableName, Tables } from '../../store/api.ts';
import { Overview } from './overview.ts';
import { Timeline } from './timeline.ts';

const DOWN = { state: 'down', message: 'heartbeat failure', address: '' } as const;

function bed() {
  const store = memoryStore();
  const raft = { hasLeader: true };
  const overview = new Overview({
    store,
    clock: systemClock,
    hasLeader: () => raft.hasLeader,
    readBarrier: async () => undefined,
  });
  const leaving = new AbortController();
  onTestFinished(() => leaving.abort());
  const parts = overview.watch({ peer: { kind: 'local' }, signal: leaving.signal });
  const next = async () => JSON.parse((await parts.next()).value.json) as OverviewLine;
  const change = <T extends TableName>(table: T, id: string, fields: Partial<Tables[T]>) =>
    store.update((tx) => tx.update(table, { ...tx.get(table, id), ...fields } as Tables[T]));
  return { store, raft, next, change };
}

test('a reader gets everything in parts, and then only what changed', async () => {
  const { store, next, change } = bed();
  await store.update((tx) => {
    tx.create('service', service({ id: 's' }));
    for (let slot = 1; slot <= 600; slot += 1) {
      tx.create('task', task({ id: `t${slot}`, serviceId: 's', slot }));
    }
  });
  const lines = [await next(), await next()];
  expect(lines.map(({ More }) => More)).toEqual([true, false]);
  expect(lines.flatMap(({ Tasks }) => Tasks)).toHaveLength(600);

  await change('task', 't1', { nodeId: 'a' });
  await change('task', 't1', { desiredState: 'shutdown' });
  await store.update((tx) => tx.remove('task', 't2'));
  expect(await next()).toMatchObject({
    Tasks: [{ ID: 't1', NodeID: 'a', DesiredState: 'shutdown' }],
    Services: [{ ID: 's' }],
    Removed: ['t2'],
    Moments: [],
  });
});

test('a new spec marks the tasks as outdated, and none of its secrets is sent', async () => {
  const { store, next, change } = bed();
  await store.update((tx) => {
    tx.create('service', service({ id: 's' }));
    tx.create('task', task({ id: 't', serviceId: 's' }));
  });
  expect((await next()).Tasks[0]?.Outdated).toBeUndefined();
  const container = containerSpec({ env: ['KEY=hunter2'], args: ['hunter2'], registryAuth: 'hunter2' });
  await change('service', 's', {
    specVersion: 99,
    spec: serviceSpec({ labels: { auth: 'hunter2' }, task: taskSpec({ container }) }),
  });
  const line = await next();
  expect(line).toMatchObject({ Tasks: [{ Outdated: true }], Moments: [{ Text: 'got new settings' }] });
  expect(JSON.stringify(line)).not.toContain('hunter2');
});

test('a reader learns what happened before it came, and that the leader is gone', async () => {
  const { store, raft, next, change } = bed();
  await store.update((tx) => tx.create('node', node({ id: 'n' })));
  await change('node', 'n', { status: DOWN });
  const { Moments, Nodes } = await next();
  expect(Moments).toMatchObject([{ Kind: 'node', Fault: true, Text: 'went down: heartbeat failure' }]);
  expect(Nodes[0]?.LostSince).toBe(Moments[0]?.Time);
  raft.hasLeader = false;
  expect(await next()).toMatchObject({ HasLeader: false, Nodes: [] });
});

test('the timeline keeps the death of a node for an hour, however many tasks fail', () => {
  const timeline = new Timeline();
  const { view } = memoryStore();
  const record = (time: number, change: StoreChange) =>
    timeline.record(view, { version: 1, time, changes: [change] });
  const lost = node({ id: 'n', status: DOWN });
  record(10, { table: 'node', action: 'update', previous: node({ id: 'n' }), object: lost });
  record(15, { table: 'node', action: 'update', previous: lost, object: lost });
  const previous = task({ id: 't', serviceId: 's' });
  for (let count = 0; count < 2 * MAX_MOMENTS_OF_KIND; count += 1) {
    record(20 + count, {
      table: 'task',
      action: 'update',
      previous,
      object: { ...previous, status: { ...previous.status, state: 'failed' } },
    });
  }
  expect(timeline.after(0, 30)).toHaveLength(1 + MAX_MOMENTS_OF_KIND);
  expect(timeline.after(0, 30)[0]?.Kind).toBe('node');
  expect(timeline.after(0, TIMELINE_SPAN_MS + 20 + 2 * MAX_MOMENTS_OF_KIND)).toEqual([]);
  expect(timeline.downSince('n')).toBe(10);
});

test('the timeline marks the begin and the failure of a release, with its author', async () => {
  const { store, next, change } = bed();
  const origin = { folder: '', repository: '', commit: '', isModified: false };
  await store.update((tx) =>
    tx.create('release', {
      id: 'r',
      meta: { version: 0, createdAt: 0, updatedAt: 0 },
      stack: 'shop',
      number: 7,
      state: 'deploying',
      cause: 'deploy',
      changes: '',
      author: 'ci@h1',
      origin,
      images: [],
      operationId: '',
    }),
  );
  await change('release', 'r', { state: 'failed' });
  expect((await next()).Moments).toMatchObject([
    { Stack: 'shop', Deploy: true, Fault: false, Text: 'began release 7 (deploy) by ci@h1' },
    { Stack: 'shop', Deploy: true, Fault: true, Text: 'failed in release 7' },
  ]);
});

test("the timeline gives the autoscaler's reason, but not for a change by a user", async () => {
  const { store, next, change } = bed();
  const scaled = (replicas: number) => serviceSpec({ mode: { kind: 'replicated', replicas } });
  await store.update((tx) => tx.create('service', service({ id: 's', spec: scaled(1) })));
  await change('service', 's', {
    spec: scaled(3),
    autoscale: { note: '', last: { at: 1, from: 1, to: 3, reason: 'the minimum is 3' } },
  });
  await change('service', 's', { spec: scaled(5) });
  expect((await next()).Moments.slice(1).map(({ Text }) => Text)).toEqual([
    'scaled itself from 1 to 3: the minimum is 3',
    'was scaled from 3 to 5',
  ]);
});
