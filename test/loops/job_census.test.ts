// Random histories of one job that has a census. Each of its plans is compared with the plan from all tasks.
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { JobCensus } from '../../manager/orchestrator/census/job_census.ts';
import { printStep } from '../../manager/orchestrator/plan/plan.ts';
import { planService } from '../../manager/orchestrator/plan/service_plan.ts';
import { NO_MEMORY, type ServicePlan } from '../../manager/orchestrator/plan/service_snapshot.ts';
import { surroundings } from '../../manager/orchestrator/plan/silence.ts';
import { historyLimit } from '../../manager/orchestrator/loops/task_reaper.ts';
import type { ServiceMode } from '../../shared/model/service.ts';
import { taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

const RUNS = process.env['SKEIN_LONG_TESTS'] === '1' ? 300 : 20;

const event = fc.oneof(
  fc.record({
    kind: fc.constant('run'),
    condition: fc.constantFrom('none', 'on-failure'),
    maxAttempts: fc.nat(2),
  }),
  fc.record({ kind: fc.constantFrom('down', 'ready', 'pause'), nodeId: fc.constantFrom('n1', 'n2', 'n3') }),
  fc.record({ kind: fc.constantFrom('complete', 'failed'), nth: fc.nat(2) }),
  fc.record({ kind: fc.constant('all'), state: fc.constantFrom('complete', 'failed') }),
  fc.record({ kind: fc.constant('starts'), state: fc.constantFrom('running', 'failed', 'rejected') }),
  fc.record({ kind: fc.constant('leader') }),
);
type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

async function perform(loops: OperatedLoops, one: Event): Promise<unknown> {
  switch (one.kind) {
    case 'run': {
      const { condition, maxAttempts } = one;
      return await loops.change('j', {
        task: taskSpec({ restart: { condition, maxAttempts, delayMs: 1_000 } }),
      });
    }
    case 'down':
    case 'ready':
      return loops.setNode(one.nodeId, { state: one.kind, availability: 'active' });
    case 'pause':
      return loops.setNode(one.nodeId, { availability: 'pause' });
    case 'complete':
    case 'failed':
      return loops.end(loops.running('j')[one.nth]?.id ?? '', one.kind);
    case 'all':
      return loops.endAll('j', one.state);
    case 'starts':
      loops.behaviour = { ...loops.behaviour, start: () => one.state };
      return;
    case 'leader':
      return loops.changeLeader();
  }
}

function decided({ steps, memory, wakeAtMs }: ServicePlan): object {
  return {
    steps: steps.map(printStep).sort(),
    memory: { ...memory, rejections: new Map(memory.rejections) },
    wakeAtMs,
  };
}

async function compare(mode: ServiceMode, history: readonly (readonly [Event, number])[]): Promise<void> {
  const loops = new OperatedLoops({ wholePlanReplicas: 0 });
  loops.behaviour = { ...loops.behaviour, startMs: 200, stopMs: 300 };
  const pairs: [object, object][] = [];
  const { survey } = JobCensus.prototype;
  const spy = vi.spyOn(JobCensus.prototype, 'survey');
  spy.mockImplementation(function both(this: JobCensus, view, now, before, slice) {
    const memory = survey.call(this, view, now, before, slice);
    if (memory !== undefined) {
      const [service] = view.all('service');
      const tasks = [...view.all('task')];
      const nodes = { ...surroundings(view, now), allNodes: () => view.all('node') };
      const whole = planService({ service, tasks, ...nodes, now, memory, historyLimit: historyLimit(view) });
      pairs.push([decided(this.plan(view, now, memory)), decided(whole)]);
    }
    return memory;
  });
  try {
    await loops.start(4, 2);
    await loops.create('j', { mode });
    for (const [one, waitMs] of history) {
      await perform(loops, one);
      await loops.clock.advance(waitMs);
    }
    await loops.remove('j');
  } finally {
    await loops.stop();
    spy.mockRestore();
  }
  expect(pairs).not.toEqual([]);
  for (const [partial, whole] of pairs) {
    expect(partial).toEqual(whole);
  }
}

const MODES: readonly ServiceMode[] = [
  { kind: 'replicated-job', totalCompletions: 6, maxConcurrent: 3 },
  { kind: 'global-job' },
];

it.each(MODES)('a plan of the chosen places decides the same as a plan of all tasks: $kind', async (mode) => {
  const history = fc.array(fc.tuple(event, fc.constantFrom(0, 400, 2_500)), {
    minLength: 5,
    maxLength: 14,
  });
  const holds = fc.property(history, (events) => compare(mode, events));
  await fc.assert(holds, { numRuns: RUNS, seed: 1, endOnFailure: true });
});

it('a run does not count as complete because the failed place that a plan reads has just completed', async ({
  onTestFinished,
}) => {
  const loops = new OperatedLoops();
  onTestFinished(() => loops.stop());
  await loops.start(1);
  const task = taskSpec({ restart: { condition: 'none', maxAttempts: 0, delayMs: 0 } });
  await loops.create('j', { mode: { kind: 'replicated-job', totalCompletions: 2, maxConcurrent: 2 }, task });
  await loops.stop();
  await loops.endAll('j', 'failed');
  const { store } = loops;
  await store.update((tx) =>
    [...tx.all('task')].map((one) => tx.update('task', { ...one, desiredState: 'shutdown' })),
  );
  const [first] = store.view.all('task');
  const census = new JobCensus(loops.service('j'), [...store.view.all('task')], []);
  census.survey(store.view, store.now(), NO_MEMORY, { isOver: false });
  census.settle(store.view, store.now(), census.plan(store.view, store.now(), NO_MEMORY).memory);
  const plan = await store.update((tx) => {
    const stored = tx.get('task', first?.id ?? '');
    if (stored !== undefined) {
      tx.update('task', { ...stored, status: { ...stored.status, state: 'complete' } });
    }
    return census.plan(tx, tx.now, NO_MEMORY);
  });
  expect(plan.steps.map(printStep)).toEqual([]);
});
