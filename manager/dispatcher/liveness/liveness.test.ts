// Whose silence counts, and when it does not.
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { Liveness } from './liveness.ts';

function setUp() {
  const clock = new VirtualClock();
  let stalledMs = 0;
  const lost: string[] = [];
  const liveness = new Liveness({
    clock: {
      now: () => clock.now(),
      slices: clock.slices,
      monotonic: () => clock.monotonic() + stalledMs,
      sleep: (ms) => clock.sleep(ms),
      // Timers fire early, as those do that were set before a stall.
      after: (ms, callback) => clock.after(Math.min(ms, 100), callback),
    },
    onLate: () => undefined,
    onLost: (nodeId) => lost.push(nodeId),
  });
  const stall = (ms: number) => {
    stalledMs += ms;
  };
  const arrive = async (perSecond: number, seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      for (let count = 0; count < perSecond; count += 1) {
        liveness.noteArrival();
      }
      await clock.advance(1_000);
    }
  };
  liveness.expect('a', 3_000);
  return { clock, lost, liveness, stall, arrive };
}

it('tells who was silent for too long, once', async () => {
  const { clock, lost, liveness } = setUp();
  liveness.expect('b', 3_000);
  await clock.advance(2_000);
  liveness.expect('a', 3_000);
  liveness.forget('b');
  await clock.advance(2_900);
  expect(lost).toEqual([]);
  await clock.advance(200);
  expect(lost).toEqual(['a']);
  expect(clock.timers).toBe(0);
});

it.each([
  [1_000, 3_000],
  [10_000, 15_000],
  [600_000, 15_000],
])('after a stall of %d ms a node has %d ms', async (stallMs, leftMs) => {
  const { clock, lost, stall } = setUp();
  stall(stallMs);
  await clock.advance(leftMs - 300);
  expect(lost).toEqual([]);
  await clock.advance(600);
  expect(lost).toEqual(['a']);
});

it('no node is lost until a crowd has been admitted, unless its host is gone', async () => {
  const { clock, lost, liveness, arrive } = setUp();
  await arrive(100, 30);
  liveness.expect('gone', 0);
  await clock.advance(13_000);
  expect(lost).toEqual(['gone']);
  await clock.advance(2_000);
  expect(lost).toEqual(['gone', 'a']);
});

it.each([
  [5, 4],
  [100, 124],
])('with %d registrations a second a dead node is lost within %d s', async (perSecond, seconds) => {
  const { lost, arrive } = setUp();
  await arrive(perSecond, seconds);
  expect(lost).toEqual(['a']);
});

it('ends the excuse of thousands of nodes little by little, within a second', async () => {
  const clock = new VirtualClock();
  const lostAt: number[] = [];
  const startMs = clock.monotonic();
  const liveness = new Liveness({
    clock,
    onLate: () => undefined,
    onLost: () => lostAt.push(clock.monotonic() - startMs),
  });
  for (let node = 0; node < 2_000; node += 1) {
    liveness.expect(`n${node}`, 3_000);
    liveness.noteArrival();
  }
  await clock.advance(16_000);
  expect([lostAt.length, lostAt[0]]).toEqual([2_000, 15_000]);
  expect(new Set(lostAt).size).toBeGreaterThan(200);
});
