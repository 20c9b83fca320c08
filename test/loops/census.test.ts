// Random histories of one service that has a census. Each of its plans is compared with the plan from all tasks.
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { GrowingMap } from '../../manager/orchestrator/census/growing_map.ts';
import { printStep } from '../../manager/orchestrator/plan/plan.ts';
import { planService } from '../../manager/orchestrator/plan/service_plan.ts';
import type { ServiceMemory, ServicePlan } from '../../manager/orchestrator/plan/service_snapshot.ts';
import { surroundings } from '../../manager/orchestrator/plan/silence.ts';
import { SlotCensus } from '../../manager/orchestrator/census/slot_census.ts';
import { CANARY_LABEL, DEADLINE_LABEL } from '../../shared/model/rollout.ts';
import type { Service, ServiceMode } from '../../shared/model/service.ts';
import { Loops, policy } from './harness.ts';

const RUNS = process.env['SKEIN_LONG_TESTS'] === '1' ? 150 : 20;

const KEYS = Array.from({ length: 10 }, (_, at) => [`${at + 1}`, `n${at + 1}`]).flat();

const nodeId = fc.constantFrom('n1', 'n2', 'n3');
const update = fc.record({
  parallelism: fc.nat(3),
  delayMs: fc.constantFrom(0, 500),
  order: fc.constantFrom('stop-first', 'start-first'),
  failureAction: fc.constantFrom('pause', 'continue', 'rollback'),
  maxFailureRatio: fc.constantFrom(0, 0.3),
});
const event = fc.oneof(
  fc.record({ kind: fc.constant('scale'), replicas: fc.nat(10) }),
  fc.record({
    kind: fc.constant('update'),
    update,
    version: fc.nat(3),
    deadline: fc.constantFrom('0s', '100ms', '1s'),
    zone: fc.constantFrom('a', 'c'),
    // New tasks then find no place at all, or none beside the old ones.
    obstacle: fc.constantFrom('', '', 'nowhere', 'full'),
    canaries: fc.constantFrom('0', '0', '2'),
  }),
  fc.record({ kind: fc.constantFrom('down', 'ready', 'drain'), nodeId }),
  fc.record({ kind: fc.constant('label'), nodeId, zone: fc.constantFrom('a', 'b') }),
  fc.record({ kind: fc.constant('remove'), nodeId }),
  fc.record({ kind: fc.constantFrom('fail', 'sicken'), nth: fc.nat(5) }),
  fc.record({ kind: fc.constant('starts'), state: fc.constantFrom('running', 'failed', 'rejected') }),
  fc.record({ kind: fc.constantFrom('leader', 'resume', 'rebalance') }),
);
type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

const ANYWHERE = { constraints: [], preferences: [], maxReplicas: 0, platforms: [] };

function isGlobal({ store }: Loops): boolean {
  return store.view.get('service', 'web')?.spec.mode.kind === 'global';
}

function edit({ store }: Loops, change: (service: Service) => Service): Promise<unknown> {
  return store.update((tx) => [...tx.all('service')].map((service) => tx.update('service', change(service))));
}

async function perform(loops: Loops, one: Event): Promise<unknown> {
  if ('nodeId' in one && loops.store.view.get('node', one.nodeId) === undefined) {
    return;
  }
  switch (one.kind) {
    case 'scale':
      return isGlobal(loops)
        ? undefined
        : await loops.change('web', { mode: { kind: 'replicated', replicas: one.replicas } });
    case 'label':
      return loops.setNode(one.nodeId, { labels: { zone: one.zone } });
    case 'remove':
      return loops.store.update((tx) => tx.remove('node', one.nodeId));
    case 'update':
      return loops.change('web', {
        task: Loops.version(one.version, {
          placement: {
            ...ANYWHERE,
            constraints: [
              one.obstacle === 'nowhere' ? 'node.labels.zone==z' : `node.labels.zone!=${one.zone}`,
            ],
            maxReplicas: one.obstacle === 'full' ? 3 : 0,
          },
        }),
        update: policy(one.update),
        labels: { [DEADLINE_LABEL]: one.deadline, [CANARY_LABEL]: one.canaries },
      });
    case 'down':
    case 'ready':
      return loops.setNode(one.nodeId, { state: one.kind });
    case 'drain':
      return loops.store.update((tx) => {
        const node = tx.get('node', one.nodeId);
        return (
          node &&
          tx.update('node', {
            ...node,
            drainDeadline: tx.now + 20_000,
            spec: { ...node.spec, availability: 'pause' },
          })
        );
      });
    case 'fail':
      return loops.end(loops.running('web')[one.nth]?.id ?? '', 'failed');
    case 'sicken':
      return loops.sicken(loops.running('web')[one.nth]?.id ?? '');
    case 'starts':
      loops.behaviour = { ...loops.behaviour, start: () => one.state };
      return;
    case 'leader':
      return loops.changeLeader();
    case 'resume':
      return edit(loops, ({ updateStatus: _cleared, ...service }) => ({
        ...service,
        promotedVersion: service.specVersion,
      }));
    case 'rebalance': {
      const tasks = isGlobal(loops) ? [] : loops.running('web').filter((task) => task.nodeId !== 'n3');
      const moves = tasks.map(({ id, slot, nodeId }) => ({
        taskId: id,
        slot,
        fromNodeId: nodeId,
        toNodeId: 'n3',
      }));
      return edit(loops, (service) => ({
        ...service,
        rebalance: { startedAt: loops.clock.now(), moves, error: '' },
      }));
    }
  }
}

/** Equal maps may have grown in different steps. */
function withPlainMaps({ run, rejections }: ServiceMemory): object {
  const fields = Object.entries(run ?? {}).map(([name, value]) => [
    name,
    value instanceof GrowingMap ? KEYS.map((key) => value.get(key)).concat(value.size) : value,
  ]);
  return { run: Object.fromEntries(fields), rejections: new Map(rejections), count: rejections.size };
}

/** A census removes tasks before it does anything else. Nodes that lose their task have no order. */
function decided({ steps, memory, wakeAtMs }: ServicePlan, isOrdered: boolean): object {
  const removals = steps.filter(({ reason }) => reason === 'scale down' || reason === 'service removed');
  return removals.length > 0
    ? removals.map(printStep).sort()
    : {
        steps: isOrdered ? steps.map(printStep) : steps.map(printStep).sort(),
        memory: withPlainMaps(memory),
        wakeAtMs,
      };
}

async function compare(mode: ServiceMode, history: readonly (readonly [Event, number])[]): Promise<void> {
  const loops = new Loops({ wholePlanReplicas: 0 });
  loops.behaviour = { ...loops.behaviour, startMs: 200, stopMs: 300 };
  const pairs: [object, object][] = [];
  const { survey } = SlotCensus.prototype;
  const spy = vi.spyOn(SlotCensus.prototype, 'survey');
  spy.mockImplementation(function both(this: SlotCensus, view, now, before, slice) {
    const memory = survey.call(this, view, now, before, slice);
    if (memory !== undefined) {
      const [service, tasks] = [view.get('service', 'web'), view.tasksByService('web')];
      const nodes = { ...surroundings(view, now), allNodes: () => view.all('node') };
      // The whole plan has not seen what the census found out for a new leader.
      const whole = planService({ service, tasks, ...nodes, now, memory: before });
      pairs.push([decided(this.plan(view, now, memory), !isGlobal(loops)), decided(whole, !isGlobal(loops))]);
    }
    return memory;
  });
  try {
    await loops.start(mode.kind === 'global' ? 6 : 3);
    await loops.create('web', { mode });
    for (const [one, waitMs] of history) {
      await perform(loops, one);
      await loops.clock.advance(waitMs);
    }
    await loops.remove('web');
  } finally {
    await loops.stop();
    spy.mockRestore();
  }
  expect(pairs).not.toEqual([]);
  for (const [partial, whole] of pairs) {
    expect(partial).toEqual(whole);
  }
}

const MODES: readonly ServiceMode[] = [{ kind: 'replicated', replicas: 8 }, { kind: 'global' }];

it.each(MODES)('a plan of the chosen slots decides the same as a plan of all tasks: $kind', async (mode) => {
  const history = fc.array(fc.tuple(event, fc.constantFrom(0, 400, 2_500, 12_000, 125_000)), {
    minLength: 4,
    maxLength: 10,
  });
  await fc.assert(
    fc.property(history, (events) => compare(mode, events)),
    { numRuns: RUNS, seed: 1, endOnFailure: true },
  );
});
