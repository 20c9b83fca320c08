// The order in which a stack starts after its hosts have lost their containers.
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { NodeState } from '../../shared/model/node.ts';
import { CONTAINER_LOST } from '../../shared/model/task.ts';
import { taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

const WAITING = 'waiting for db to be healthy';
const START_MS = 10_000;

let loops: OperatedLoops;

const service = (constraint: string, labels = {}) => ({
  labels: { 'skein.compose': 'true', ...labels },
  mode: { kind: 'replicated', replicas: 1 } as const,
  task: taskSpec({
    restart: { condition: 'any', delayMs: 0, maxAttempts: 0 },
    placement: { constraints: [constraint], preferences: [], platforms: [], maxReplicas: 0 },
  }),
});

beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(3);
  await loops.create('db', service('node.id==n1'));
  await loops.create('web', service('node.id!=n1', { 'skein.depends-on': 'db:healthy' }));
  await loops.clock.advance(60_000);
  // The manager knows a restart by the container of an earlier task.
  await loops.store.update((tx) => {
    for (const task of loops.running('web')) {
      const container = { containerId: task.id, pid: 1, exitCode: 0 };
      tx.update('task', { ...task, status: { ...task.status, container } });
    }
  });
  loops.behaviour = { ...loops.behaviour, startMs: START_MS };
});
afterEach(() => loops.stop());

async function pass(ms: number): Promise<string> {
  await loops.clock.advance(ms);
  const wanted = loops.tasks('web').filter(({ desiredState }) => desiredState === 'running');
  return wanted.map(({ nodeId, status }) => (nodeId === '' ? status.error : 'placed')).join();
}

const lose = (name: string) =>
  loops.store.update((tx) => {
    for (const task of loops.running(name)) {
      tx.update('task', { ...task, status: { ...task.status, state: 'failed', errorCode: CONTAINER_LOST } });
    }
  });

const setNode = (id: string, state: NodeState) =>
  loops.store.update((tx) => {
    for (const node of [...tx.all('node')].filter((one) => one.id === id)) {
      tx.update('node', { ...node, status: { ...node.status, state } });
    }
  });

it("waits for a database whose host returns later, although that one's task is on record as running", async () => {
  await setNode('n1', 'unknown');
  await lose('web');
  expect(await pass(12_000)).toBe(WAITING);
  await setNode('n1', 'ready');
  expect(await pass(2_000)).toBe(WAITING);
  await lose('db');
  await loops.changeLeader();
  expect(await pass(START_MS - 1_000)).toBe(WAITING);
  expect(await pass(4 * START_MS)).toBe('placed');
  expect(loops.running('db')).toHaveLength(1);
});

it('waits also if its own host is late, so that another one takes over', async () => {
  await lose('db');
  await setNode(loops.running('web')[0]?.nodeId ?? '', 'down');
  expect(await pass(START_MS - 1_000)).toBe(WAITING);
  expect(await pass(4 * START_MS)).toBe('placed');
});

it('waits if its own host is given up before any node has reported the power cut', async () => {
  await loops.restartManager();
  await setNode('n1', 'unknown');
  await setNode(loops.running('web')[0]?.nodeId ?? '', 'down');
  expect(await pass(1_000)).toBe(WAITING);
  await setNode('n1', 'ready');
  expect(await pass(2_000)).toBe(WAITING);
  await lose('db');
  expect(await pass(START_MS - 1_000)).toBe(WAITING);
  expect(await pass(4 * START_MS)).toBe('placed');
});

it('waits after a power cut if its host and that of the database are both late, for three minutes', async () => {
  await loops.restartManager();
  await setNode('n1', 'down');
  await setNode(loops.running('web')[0]?.nodeId ?? '', 'down');
  expect([await pass(170_000), await pass(15_000)]).toEqual([WAITING, 'placed']);
});

it('leaves a dead leader at once, although the node of the database has not registered again', async () => {
  await loops.changeLeader();
  await setNode('n1', 'unknown');
  await setNode(loops.running('web')[0]?.nodeId ?? '', 'down');
  expect(await pass(1_000)).toBe('placed');
});

it('starts without a database that does not come back', async () => {
  await setNode('n1', 'down');
  await lose('web');
  expect([await pass(170_000), await pass(15_000)]).toEqual([WAITING, 'placed']);
});

it('starts after a few seconds if only its own host has rebooted', async () => {
  await lose('web');
  expect(await pass(7_000)).toBe('placed');
});

it('does not wait for a database that was scaled to nothing', async () => {
  await loops.change('db', { mode: { kind: 'replicated', replicas: 0 } });
  await lose('web');
  expect(await pass(1_000)).toBe('placed');
});

it('does not wait after a crash', async () => {
  await lose('db');
  await loops.endAll('web', 'failed');
  expect(await pass(1_000)).toBe('placed');
});

it('leaves a dead host at once, although the database is dead too', async () => {
  await setNode('n1', 'down');
  await setNode(loops.running('web')[0]?.nodeId ?? '', 'down');
  expect(await pass(1_000)).toBe('placed');
});
