import { expect, it, vi } from 'vitest';
import { memoryStore } from '../test/support/memory_store.ts';
import { cluster } from '../test/support/objects.ts';
import { VirtualClock } from '../test/support/virtual_clock.ts';
import { patience } from './raft_settings.ts';

it.each([
  { node: 100, task: 3_000, electionTick: 10, timeouts: 1 },
  { node: 1_000, task: 3_000, electionTick: 10, timeouts: 2 },
  { node: 100, task: 90_000, electionTick: 10, timeouts: 3 },
  { node: 5_000, task: 150_000, electionTick: 10, timeouts: 5 },
  { node: 3, task: 0, electionTick: 80, timeouts: 8 },
])('$node nodes, $task tasks and ElectionTick $electionTick wait $timeouts time-outs', async (row) => {
  const store = memoryStore({ clock: new VirtualClock(0) });
  const { spec, ...rest } = cluster();
  const raft = { ...spec.raft, electionTick: row.electionTick };
  await store.update((tx) => tx.create('cluster', { ...rest, spec: { ...spec, raft } }));
  vi.spyOn(store.view, 'count').mockImplementation((table) => (table === 'node' ? row.node : row.task));
  expect(patience(store.view)).toBe(row.timeouts);
});
