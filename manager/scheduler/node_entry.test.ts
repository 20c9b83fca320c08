// What the scheduler remembers of a node's failures.
import { expect, it } from 'vitest';
import { node, task } from '../../test/support/objects.ts';
import { demandOf } from './group.ts';
import { FAILURE_MEMORY_MS, NodeEntry } from './node_entry.ts';
import { ServiceLoads } from './service_loads.ts';

it('the failures of a service that nobody asks for are forgotten when another one fails later', () => {
  const entry = new NodeEntry(node({ id: 'n1' }), 0, new ServiceLoads());
  for (const id of ['a', 'b', 'c', 'd', 'e', 'e']) {
    entry.recordFailure(task({ id, serviceId: 'removed' }), 0);
  }
  const penaltyThen = () => entry.penalty(demandOf(task({ id: 'f', serviceId: 'removed' })), 0);
  entry.recordFailure(task({ id: 'x', serviceId: 'other' }), FAILURE_MEMORY_MS);
  expect(penaltyThen()).toBe(5);
  entry.recordFailure(task({ id: 'y', serviceId: 'other' }), FAILURE_MEMORY_MS + 1);
  expect(penaltyThen()).toBe(0);
});
