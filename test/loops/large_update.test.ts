// Updates that replace more replicas at once than one transaction holds.
import { afterEach, expect, it, vi } from 'vitest';
import { SlotCensus } from '../../manager/orchestrator/census/slot_census.ts';
import { Loops, policy } from './harness.ts';

const REPLICAS = 600;

afterEach(() => vi.restoreAllMocks());

it.each(['stop-first', 'start-first'] as const)(
  'a plan does not read the replicas that are starting, and parallelism holds: %s',
  async (order) => {
    const loops = new Loops();
    try {
      await loops.start(3);
      await loops.create('web', { mode: { kind: 'replicated', replicas: REPLICAS } });
      await loops.clock.advance(2_000);
      loops.behaviour = { ...loops.behaviour, startMs: 10_000 };
      await loops.change('web', { task: Loops.version(1), update: policy({ parallelism: 500, order }) });
      await loops.clock.advance(5_000);
      expect(loops.tasks('web').filter(({ specVersion }) => specVersion === 2)).toHaveLength(500);

      const reads = vi.spyOn(loops.store.view, 'tasksBySlot');
      await loops.store.update((tx) =>
        [...tx.all('service')].map((service) => tx.update('service', service)),
      );
      await loops.settle();
      expect(reads.mock.calls.length).toBeGreaterThan(0);
      expect(reads.mock.calls.length).toBeLessThan(500);
      reads.mockRestore();

      await loops.clock.advance(60_000);
      expect(loops.updateState('web')).toBe('completed');
      expect(loops.running('web').filter(({ specVersion }) => specVersion === 2)).toHaveLength(REPLICAS);
    } finally {
      await loops.stop();
    }
  },
);

it('the plan after one that did not fit is made only once, in its transaction', async () => {
  const loops = new Loops();
  try {
    await loops.start(3);
    await loops.create('web', { mode: { kind: 'replicated', replicas: REPLICAS } });
    await loops.clock.advance(2_000);
    const { mock } = vi.spyOn(SlotCensus.prototype, 'plan');
    await loops.change('web', { task: Loops.version(1), update: policy({ parallelism: 0 }) });
    await loops.clock.advance(60_000);
    expect(loops.updateState('web')).toBe('completed');
    const isTrial = mock.calls.map(([view]) => view === loops.store.view);
    expect(isTrial.slice(0, 3)).toEqual([true, false, false]);
    expect(isTrial.at(-1)).toBe(true);
  } finally {
    await loops.stop();
  }
});
