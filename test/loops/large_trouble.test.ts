// Trouble in every slot of a large service at once. Each plan must still read only a part of the slots.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SlotCensus } from '../../manager/orchestrator/census/slot_census.ts';
import type { ReadView } from '../../manager/store/api.ts';
import type { UpdateConfig } from '../../shared/model/service.ts';
import { Loops, policy } from './harness.ts';

const REPLICAS = 900;
const NOWHERE = { constraints: ['node.labels.zone==z'], preferences: [], maxReplicas: 0, platforms: [] };

let loops: Loops;
/** Slots that were read: by the largest plan, and by all surveys. */
let reads: { plan: number; surveys: number };

function counting(view: ReadView, count: () => void): ReadView {
  const tasksBySlot: ReadView['tasksBySlot'] = (serviceId, slot) => {
    count();
    return view.tasksBySlot(serviceId, slot);
  };
  return Object.assign(Object.create(view), { tasksBySlot });
}

async function update(
  task: ReturnType<typeof Loops.version>,
  over: Partial<UpdateConfig>,
  ms: number,
): Promise<void> {
  await loops.change('web', { task, update: policy({ parallelism: 0, ...over }) });
  await loops.clock.advance(ms);
}

function runningOf(version: number): number {
  return loops.running('web').filter(({ specVersion }) => specVersion === version).length;
}

beforeEach(async () => {
  loops = new Loops();
  await loops.start(1);
  await loops.create('web', { mode: { kind: 'replicated', replicas: REPLICAS } });
  await loops.clock.advance(2_000);
  reads = { plan: 0, surveys: 0 };
  const { plan, survey } = SlotCensus.prototype;
  vi.spyOn(SlotCensus.prototype, 'plan').mockImplementation(function counted(
    this: SlotCensus,
    view,
    ...rest
  ) {
    let count = 0;
    const made = plan.call(
      this,
      counting(view, () => count++),
      ...rest,
    );
    reads.plan = Math.max(reads.plan, count);
    return made;
  });
  vi.spyOn(SlotCensus.prototype, 'survey').mockImplementation(function counted(
    this: SlotCensus,
    view,
    ...rest
  ) {
    return survey.call(
      this,
      counting(view, () => reads.surveys++),
      ...rest,
    );
  });
});

afterEach(async () => {
  vi.restoreAllMocks();
  await loops.stop();
});

it.each(['stop-first', 'start-first'] as const)(
  'an update mends one whose tasks found no place: %s',
  async (order) => {
    await update(Loops.version(1, { placement: NOWHERE }), { order }, 5_000);
    expect(loops.store.view.get('service', 'web')?.updateStatus?.message).toContain(
      'waits: no suitable node',
    );
    await update(Loops.version(2), { order }, 20_000);
    expect([loops.updateState('web'), runningOf(3), runningOf(1)]).toEqual(['completed', REPLICAS, 0]);
    expect(reads.plan).toBeLessThan(REPLICAS * 0.7);
  },
);

it('an update mends one whose tasks all crash', async () => {
  loops.behaviour = {
    ...loops.behaviour,
    start: ({ specVersion }) => (specVersion === 2 ? 'failed' : 'running'),
  };
  await update(Loops.version(1), { failureAction: 'continue' }, 2_000);
  expect(loops.running('web')).toEqual([]);
  await update(Loops.version(2), {}, 20_000);
  expect([loops.updateState('web'), runningOf(3)]).toEqual(['completed', REPLICAS]);
  expect(reads.plan).toBeLessThan(REPLICAS * 0.7);
});

it.each([
  [1, 2, 10],
  [0, REPLICAS, REPLICAS * 0.7],
])('a drain with parallelism %i reads no replica that only waits', async (parallelism, moved, most) => {
  await loops.change('web', { update: policy({ parallelism }) });
  await loops.setNode('n2', {});
  await loops.store.update((tx) => {
    const node = tx.get('node', 'n1');
    return (
      node &&
      tx.update('node', {
        ...node,
        drainDeadline: tx.now + 60_000,
        spec: { ...node.spec, availability: 'pause' },
      })
    );
  });
  await loops.clock.advance(10_000);
  expect(loops.running('web').filter(({ nodeId }) => nodeId === 'n2').length).toBeGreaterThanOrEqual(moved);
  expect(reads.plan).toBeLessThan(most);
});

it.each([REPLICAS + 1, REPLICAS - 1])(
  'scaling to %i replicas reads only the slot that changes',
  async (replicas) => {
    await loops.change('web', { mode: { kind: 'replicated', replicas } });
    await loops.clock.advance(2_000);
    expect(loops.running('web')).toHaveLength(replicas);
    expect(reads.plan + reads.surveys).toBeLessThan(10);
  },
);

it('the removal of a service during its update reads each slot about once', async () => {
  await update(Loops.version(1), { parallelism: 1, delayMs: 60_000 }, 1_000);
  loops.behaviour = { ...loops.behaviour, stopMs: 1_000 };
  reads.surveys = 0;
  await loops.remove('web');
  await loops.clock.advance(5_000);
  expect(loops.tasks('web')).toEqual([]);
  expect(reads.surveys).toBeLessThan(REPLICAS * 1.5);
});
