// The time of transactions when clocks are wrong.
import { expect, it } from 'vitest';
import { type Clock, systemClock } from '../../shared/clock.ts';
import { StoreTime } from './store_time.ts';

/** A clock whose wall time, monotonic time and newest stored time the test sets. */
function hands() {
  const state = { wall: 0, monotonic: 0, stored: 0 };
  const unused = () => {
    throw new Error('no timers here');
  };
  const clock: Clock = {
    now: () => state.wall,
    slices: systemClock.slices,
    monotonic: () => state.monotonic,
    after: unused,
    sleep: unused,
  };
  const time = new StoreTime(clock, () => state.stored);
  const pass = (ms: number): number => {
    state.wall += ms;
    state.monotonic += ms;
    return time.now();
  };
  return { state, pass };
}

it('equals the clock as long as no stored time is ahead', () => {
  const { state, pass } = hands();
  state.wall = 1_000_000;
  expect([pass(0), pass(10), pass(5_000)]).toEqual([1_000_000, 1_000_010, 1_005_010]);
});

it('runs at half pace while stored times are ahead of the clock', () => {
  const { state, pass } = hands();
  Object.assign(state, { wall: 100_000, stored: 130_000 });
  expect(pass(0)).toBe(130_000);
  // Half a second for each second: a wait of 300 ms takes 600 ms.
  expect(pass(600)).toBe(130_300);
  expect(pass(1_400)).toBe(131_000);
  // The clock has caught up with 30 s after 60 s.
  expect(pass(58_000)).toBe(160_000);
  expect(pass(1_000)).toBe(161_000);
});

it('does not go back when the clock is set back', () => {
  const { state, pass } = hands();
  state.wall = 50_000;
  expect(pass(0)).toBe(50_000);
  state.wall -= 40_000;
  expect([pass(0), pass(100), pass(100)]).toEqual([50_000, 50_050, 50_100]);
});

it('follows times that other managers commit', () => {
  const { state, pass } = hands();
  pass(1_000);
  state.stored = 9_000;
  expect(pass(1)).toBe(9_000);
});
