import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { Message } from './core/types.ts';
import { SpareAppends, spareVoters } from './spare_appends.ts';

function append(to: number, index: number, { term = 1, bytes = 1 } = {}): Message {
  const entries = [{ kind: 'data', term, index, data: new Uint8Array(bytes) }] as const;
  return { kind: 'append', from: 1, to, term, prevIndex: index - 1, prevTerm: 1, commit: 0, entries };
}

/** Member 3 is spare, and entries 1 to 3 were written without a pause. */
function busyLeader() {
  const clock = new VirtualClock();
  const sent: Message[] = [];
  const appends = new SpareAppends(
    { clock, spare: () => [3], send: (due) => sent.push(...due) },
    { holdMs: 20 },
  );
  for (const index of [1, 2, 3]) {
    appends.send([append(2, index), append(3, index)]);
  }
  const got = (member: number) =>
    sent
      .filter(({ to }) => to === member)
      .map((one) => (one.kind === 'append' ? one.entries.map(({ index }) => index).join('+') : one.kind));
  return { clock, appends, got };
}

it('a spare follower gets close writes later and together, and a single write at once', async () => {
  const { clock, appends, got } = busyLeader();
  expect([got(2), got(3)]).toEqual([['1', '2', '3'], ['1']]);
  await clock.advance(20);
  expect(got(3)).toEqual(['1', '2+3']);
  await clock.advance(20);
  appends.send([append(3, 4)]);
  expect(got(3)).toEqual(['1', '2+3', '4']);
});

it.each<[string, Message, readonly string[]]>([
  ['another message', { kind: 'timeout-now', from: 1, to: 3, term: 1 }, ['2+3', 'timeout-now']],
  ['a large entry', append(3, 4, { bytes: 300_000 }), ['2+3+4']],
  ['a repeated entry', append(3, 3), ['2+3']],
  ['a new term', append(3, 4, { term: 2 }), ['2+3']],
])('%s releases what was held', (_, message, released) => {
  const { appends, got } = busyLeader();
  appends.send([message]);
  expect(got(3)).toEqual(['1', ...released]);
});

it.each([
  [2, []],
  [3, [2]],
  [4, [2]],
  [5, [3, 2]],
])('of %i voters, the slowest beyond a majority are spare', (voters, spare) => {
  const members = [1, 2, 3, 4, 5].map((raftId) => ({
    raftId,
    nodeId: '',
    address: '',
    learner: raftId > voters,
  }));
  expect(spareVoters(members, 1, new Map(members.map(({ raftId }) => [raftId, { match: raftId }])))).toEqual(
    spare,
  );
});
