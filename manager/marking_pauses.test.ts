// With the real collector, because the pauses rely on the events that V8 and Node.js report.
import { expect, it } from 'vitest';
import type { Pauses } from '../shared/async/slices.ts';
import { VirtualClock } from '../test/support/virtual_clock.ts';
import { markingPauses } from './marking_pauses.ts';

const MOST_MS = 1_000;
/** About 1 GB. */
const MOST_ROUNDS = 10_000;

/** Grows the heap until V8 marks it. The pause is wrapped, so that nobody awaits it by accident. */
async function nextPause(pauses: Pauses) {
  const kept: unknown[] = [];
  while (kept.length < MOST_ROUNDS) {
    kept.push(Array.from({ length: 2_000 }, (_, index) => ({ index })));
    await new Promise(setImmediate);
    const end = pauses();
    if (end !== undefined) {
      return { end };
    }
  }
  throw new Error('no pause began');
}

it('a pause ends with the collection, and a small heap has none', async () => {
  const clock = new VirtualClock();
  const pauses = markingPauses(clock, { leastHeapBytes: 0, mostMs: MOST_MS });
  const ofLargeHeaps = markingPauses(clock, { leastHeapBytes: 2 ** 40, mostMs: MOST_MS });
  const { end } = await nextPause(pauses);
  expect(ofLargeHeaps()).toBeUndefined();
  await expect.poll(() => pauses() === end).toBe(false);
  await end;
});

it('a pause ends at its limit while V8 still marks', async () => {
  const clock = new VirtualClock();
  const timers: { delayMs: number; fire: () => void }[] = [];
  clock.after = (delayMs, fire) => {
    timers.push({ delayMs, fire });
    return { cancel: () => undefined };
  };
  const pauses = markingPauses(clock, { leastHeapBytes: 0, mostMs: MOST_MS });
  const { end } = await nextPause(pauses);
  expect(timers.at(-1)?.delayMs).toBe(MOST_MS);
  timers.at(-1)?.fire();
  expect(pauses()).toBeUndefined();
  await end;
});
