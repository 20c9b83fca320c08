// The remembered list of reachable members is always the one that the times give.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { Reachability } from './reachability.ts';

const WINDOW_MS = 10;
const SELF = 1;
const GROUPS = [
  [1, 2, 3],
  [1, 2],
].map((ids) => ids.map((raftId) => ({ raftId, nodeId: `n${raftId}`, address: '', learner: false })));

it('members are reachable for a window after their last message, in an array that changes only with them', async () => {
  const step = fc.record({
    passMs: fc.nat(WINDOW_MS),
    heard: fc.subarray([2, 3]),
    members: fc.constantFrom(...GROUPS),
  });
  const property = fc.property(fc.array(step), async (steps) => {
    const clock = new VirtualClock();
    const reachability = new Reachability(clock, WINDOW_MS);
    const heardAt = new Map<number, number>();
    let before: readonly number[] = [];
    for (const { passMs, heard, members } of steps) {
      await clock.advance(passMs);
      for (const raftId of heard) {
        reachability.heard(raftId);
        heardAt.set(raftId, clock.monotonic());
      }
      const isFresh = (raftId: number) =>
        clock.monotonic() - (heardAt.get(raftId) ?? Number.NaN) <= WINDOW_MS;
      const active = reachability.active(members, SELF);
      expect(active).toEqual(members.map(({ raftId }) => raftId).filter((id) => id === SELF || isFresh(id)));
      expect(active === before).toBe(active.join() === before.join());
      before = active;
    }
  });
  await fc.assert(property, { seed: 19, numRuns: 200 });
});
