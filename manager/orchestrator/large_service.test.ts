import { describe, expect, it } from 'vitest';
import type { ContainerTask, TaskState } from '../../shared/model/task.ts';
import { seededRandom } from '../../shared/random.ts';
import { status } from '../../test/support/dispatcher_agent.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { service, serviceSpec, task } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { applyLasting, Rests } from './large_service.ts';
import type { Step } from './plan.ts';

async function setUp(replicas: number, ...tasks: readonly ContainerTask[]) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create(
      'service',
      service({ id: 'web', spec: serviceSpec({ mode: { kind: 'replicated', replicas } }) }),
    );
    for (const one of tasks) {
      tx.create('task', one);
    }
  });
  return { clock, store, random: seededRandom(1), web: store.view.get('service', 'web') };
}

const filling = (slots: number): Step[] =>
  Array.from({ length: slots }, (_, at) => ({
    reason: 'scale up',
    changes: [{ kind: 'create', slot: at + 1, nodeId: '', desiredState: 'running' }],
    isLasting: true,
  }));

describe('steps beyond one transaction', () => {
  it('are applied up to the first that needs a new plan', async () => {
    const at = await setUp(900);
    await applyLasting(at, at.web, [...filling(700), { reason: 'update', changes: [] }, ...filling(5)]);
    expect(at.store.view.count('task')).toBe(700);
  });

  it('are dropped when the service changes', async () => {
    const at = await setUp(900);
    const applied = applyLasting(at, at.web, filling(900));
    await at.store.update((tx) => at.web && tx.update('service', { ...at.web, specVersion: 9 }));
    await applied;
    expect(at.store.view.count('task')).toBe(200);
  });
});

it.each<[string, number, TaskState, number, boolean]>([
  ['a first start in a large service is planned later', 2_000, 'running', 1, true],
  ['a start in a small service is planned at once', 20, 'running', 1, false],
  ['a failure is planned at once', 2_000, 'failed', 1, false],
  ['the start of a successor is planned at once', 2_000, 'running', 2, false],
])('%s', async (_, replicas, state, tasks, isDeferred) => {
  const previous = task({ id: 't1', serviceId: 'web', slot: 1 });
  const at = await setUp(replicas, ...[previous, { ...previous, id: 't0' }].slice(0, tasks));
  const planned: string[] = [];
  const rests = new Rests(at, (id) => planned.push(id));
  const change = {
    table: 'task',
    action: 'update',
    previous,
    object: { ...previous, status: status(state) },
  } as const;
  expect([rests.defers(change), rests.defers(change)]).toEqual([isDeferred, isDeferred]);
  await at.clock.advance(200);
  expect(planned).toEqual(isDeferred ? ['web'] : []);
});
