import { afterEach, beforeEach, expect, it } from 'vitest';
import { DEFAULT_UPDATE } from '../../shared/model/update_config.ts';
import { taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(2, 5);
});
afterEach(() => loops.stop());

const replicas = (count: number) => ({ mode: { kind: 'replicated', replicas: count } }) as const;

/** Returns the running task of the first slot. */
async function setReady(isReady: boolean) {
  const task = loops.running('web').find(({ slot }) => slot === 1) ?? expect.unreachable();
  const { unready: _, ...status } = task.status;
  await loops.store.update((tx) =>
    tx.update('task', { ...task, status: isReady ? status : { ...status, unready: true } }),
  );
  await loops.settle();
  return task;
}

it('a task that is not ready is kept, and those that depend on it wait', async () => {
  await loops.create('web', {});
  const { id } = await setReady(false);
  await loops.create('client', { labels: { 'skein.depends-on': 'web' } });
  await loops.changeLeader();
  await loops.clock.advance(60_000);
  expect(loops.tasks('web')).toMatchObject([{ id, desiredState: 'running' }]);
  expect(loops.running('client')).toEqual([]);
  await setReady(true);
  expect(loops.running('client')).toHaveLength(1);
});

it('scaling down keeps the task that is ready', async () => {
  await loops.create('web', replicas(2));
  await setReady(false);
  await loops.change('web', replicas(1));
  expect(loops.running('web')).toMatchObject([{ slot: 2 }]);
});

it('a drain moves a task that is not ready', async () => {
  await loops.create('web', {});
  const { id, nodeId } = await setReady(false);
  await loops.api.drainNode({ ref: nodeId, withinMs: 600_000 }, CONTEXT);
  await loops.clock.advance(10_000);
  expect(loops.running('web')).toMatchObject([{ replaces: id }]);
});

it('an update pauses when its new task stops being ready', async () => {
  await loops.create('web', { ...replicas(2), update: { ...DEFAULT_UPDATE, delayMs: 10_000 } });
  await loops.change('web', { task: taskSpec({ forceUpdate: 1 }) });
  await setReady(false);
  expect(loops.service('web').updateStatus?.state).toBe('paused');
});
