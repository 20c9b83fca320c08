import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { Clock } from '../clock.ts';
import { SliceQueue } from './slice_queue.ts';
import { begunInFreeTurn, filtered, inFreeTurn, inSlices, Slice, type Sliced } from './slices.ts';

/** Each step of work takes 1 ms. `turns` has the steps of each turn of the event loop. */
function setUp() {
  const timers = new VirtualClock();
  const turns = [''];
  let workedMs = 0;
  const clock: Clock = {
    sliceMs: 4,
    slices: new SliceQueue({ after: (delayMs, callback) => clock.after(delayMs, callback) }),
    now: () => timers.now(),
    monotonic: () => workedMs,
    sleep: (delayMs, signal) => timers.sleep(delayMs, signal),
    after: (_delayMs, callback) =>
      timers.after(1, () => {
        turns.push('');
        callback();
      }),
  };
  const step = (name: string): void => {
    workedMs += 1;
    turns[turns.length - 1] += name;
  };
  function* work(name: string, steps: number): Sliced<string> {
    for (let done = 0; done < steps; done += 1) {
      step(name);
      yield;
    }
    return name;
  }
  return { clock, timers, step, work, worked: () => turns.filter((turn) => turn !== '') };
}

it('begins work in a later turn once a slice is used, and gives its result or error', async () => {
  const { clock, timers, step, worked } = setUp();
  const begin = (name: string) =>
    begunInFreeTurn(clock, async () => {
      [...name].forEach(step);
      return name === 'c' ? Promise.reject('failed') : name;
    }).catch((error: unknown) => error);
  const results = Promise.all(['aaaaa', 'b', 'c'].map(begin));
  await timers.advance(10);
  expect(await results).toEqual(['aaaaa', 'b', 'failed']);
  expect(worked()).toEqual(['aaaaa', 'bc']);
});

it('ends short work at once, without a timer', async () => {
  const { clock, work, worked } = setUp();
  expect(await inSlices(clock, work('a', 3))).toBe('a');
  expect(
    await inSlices(
      clock,
      filtered([1, 2, 3], (one) => one !== 2),
    ),
  ).toEqual([1, 3]);
  expect(worked()).toEqual(['aaa']);
});

it('gives long works one slice a turn, one after the other', async () => {
  const { clock, timers, work, worked } = setUp();
  const both = Promise.all([inSlices(clock, work('a', 14)), inSlices(clock, work('b', 10))]);
  await timers.advance(10);
  expect(await both).toEqual(['a', 'b']);
  expect(worked()).toEqual(['aaaabbbb', 'aaaa', 'bbbb', 'aaaa', 'bb', 'aa']);
});

it('lets a pass run between two slices of long work', async () => {
  const { clock, timers, step, work, worked } = setUp();
  const long = inSlices(clock, work('a', 11));
  inFreeTurn(clock, () => step('p'));
  await timers.advance(10);
  await long;
  expect(worked()).toEqual(['aaaa', 'aaaa', 'paaa']);
});

it('gives up work whose caller has left', async () => {
  const { clock, timers, work, worked } = setUp();
  const caller = new AbortController();
  const ended = inSlices(clock, work('a', 100), caller.signal).catch((error: unknown) => error);
  caller.abort('left');
  await timers.advance(10);
  expect([await ended, worked()]).toEqual(['left', ['aaaa']]);
});

it('ends a slice early for work that follows later', () => {
  const slice = new Slice(setUp().clock);
  slice.charge(3);
  expect(slice.isOver).toBe(false);
  slice.charge(1);
  expect(slice.isOver).toBe(true);
});
