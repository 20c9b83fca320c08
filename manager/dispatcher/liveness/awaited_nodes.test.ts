import { expect, it } from 'vitest';
import { node } from '../../../test/support/objects.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { AwaitedNodes } from './awaited_nodes.ts';

it('a thousand overdue nodes are probed a few at a time, except one that registers meanwhile', async () => {
  const clock = new VirtualClock(0);
  const probed: string[] = [];
  const grace = new Map<string, number>();
  const awaited = new AwaitedNodes({
    clock,
    liveness: { expect: (nodeId, withinMs) => grace.set(nodeId, withinMs), isExpected: () => true },
    hostLives: async (nodeId) => probed.push(nodeId) > 0,
    restartGraceMs: () => 15_000,
  });
  for (let number = 1; number <= 1_000; number += 1) {
    awaited.expect(node({ id: `n${number}` }), 3_000);
    awaited.ask(`n${number}`);
  }
  expect(probed).toHaveLength(32);
  awaited.forget('n1000');
  await clock.advance(2_000);
  expect(probed).toHaveLength(999);
  expect([grace.get('n999'), grace.get('n1000')]).toEqual([15_000, 3_000]);
});
