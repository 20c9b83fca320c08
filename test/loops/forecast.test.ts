// A dry run is held against what the real loops then do with the same request.
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { DryRun } from '../../shared/protocol/advice.ts';
import { node, serviceSpec } from '../support/objects.ts';
import { Loops, policy } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const NODE_MEMORY = node({ id: 'n' }).description?.resources.memoryBytes ?? 0;
/** Long enough for these updates, and shorter than the wait for a node after which one fails. */
const SETTLED_MS = 100_000;

const tasks = fc
  .record({
    version: fc.nat(1),
    share: fc.constantFrom(0, 0.25, 0.5, 1, 2),
    maxReplicas: fc.nat(2),
    constraints: fc.subarray(['node.id!=n1']),
  })
  .map(({ version, share, ...placement }) =>
    Loops.version(version, {
      placement: { ...placement, preferences: [], platforms: [] },
      resources: {
        limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
        reservations: { nanoCpus: 0, memoryBytes: share * NODE_MEMORY, generic: [] },
      },
    }),
  );
const modes = fc.nat(6).map((replicas) => ({ kind: 'replicated', replicas }) as const);
const updates = fc
  .record({ parallelism: fc.nat(2), order: fc.constantFrom('stop-first', 'start-first') })
  .map(policy);
const changes: fc.Arbitrary<Partial<ServiceSpec>> = fc.oneof(
  fc.record({ mode: modes }),
  fc.record({ task: tasks, update: updates }),
);

async function holds(loops: OperatedLoops, { nodes, waiting }: DryRun): Promise<void> {
  await loops.clock.advance(SETTLED_MS);
  const pending = loops
    .tasks('web')
    .filter(
      ({ status, desiredState }) => status.state === 'pending' && ['ready', 'running'].includes(desiredState),
    );
  const running = nodes.reduce((sum, { before, stopped, started }) => sum + before - stopped + started, 0);
  expect(waiting > 0).toBe(pending.length > 0);
  // How far an update gets before it stalls depends on which of two equal tasks is placed first.
  if (waiting === 0 || loops.service('web').updateStatus === undefined) {
    expect({ running, waiting }).toEqual({ running: loops.running('web').length, waiting: pending.length });
  }
}

it('a dry run stores nothing, and foretells whether all tasks find a node', async () => {
  await fc.assert(
    fc.property(fc.record({ mode: modes, task: tasks }), changes, async (first, change) => {
      const loops = new OperatedLoops();
      await loops.start(3);
      try {
        const created = await loops.api.tryCreateService({ spec: serviceSpec(first) }, CONTEXT);
        await loops.create('web', first);
        await holds(loops, created);
        const stored = loops.service('web');
        const request = {
          ref: 'web',
          version: stored.meta.version,
          spec: { ...stored.spec, ...change },
          rollback: 'none',
        } as const;
        const updated = await loops.api.tryUpdateService(request, CONTEXT);
        expect(loops.service('web')).toBe(stored);
        await loops.change('web', change);
        await holds(loops, updated);
      } finally {
        await loops.stop();
      }
    }),
    { seed: 1, numRuns: 30 },
  );
});

/** Three replicas on three nodes, which start first. */
async function web(): Promise<OperatedLoops> {
  const loops = new OperatedLoops();
  onTestFinished(() => loops.stop());
  await loops.start(3);
  await loops.create('web', {
    mode: { kind: 'replicated', replicas: 3 },
    update: policy({ order: 'start-first' }),
  });
  return loops;
}

function tryChange(loops: OperatedLoops, over: Partial<ServiceSpec>): Promise<DryRun> {
  const { spec, meta } = loops.service('web');
  return loops.api.tryUpdateService(
    { ref: 'web', version: meta.version, spec: { ...spec, ...over }, rollback: 'none' },
    CONTEXT,
  );
}

it.each([
  [{ 'skein.update.canary': '2' }, /^It pauses after 2 tasks/],
  [{ 'skein.update.canary': '3' }, /^The update replaces 3 tasks/],
  [{ 'skein.depends-on': 'db' }, /pending at first, waiting for db: no such service/],
])('a dry run says what the labels %j hold back', async (labels, lastNote) => {
  const { notes } = await tryChange(await web(), { labels, task: Loops.version(2) });
  expect(notes.at(-1)).toMatch(lastNote);
});

it('a dry run of the way back keeps the old task that still serves', async () => {
  const loops = await web();
  const { task } = loops.service('web').spec;
  loops.behaviour = { ...loops.behaviour, startMs: 3_600_000 };
  await loops.change('web', { task: Loops.version(2) });
  const { nodes } = await tryChange(loops, { task });
  const sum = (what: 'stopped' | 'started') => nodes.reduce((all, one) => all + one[what], 0);
  expect([sum('stopped'), sum('started')]).toEqual([1, 0]);
});
