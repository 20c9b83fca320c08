import { expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { runTool } from '../volume/tool.ts';
import { effortOf, StallWatch, unlessStalled } from './stall.ts';

const STILL = { bytes: 300, ticks: 1, files: 0, isRetrying: false };

it.each([
  ['only prints its status', STILL, true],
  ['reads files', { ...STILL, files: 1 }, false],
  ['sends its last packs', { ...STILL, bytes: 20_000 }, false],
  ['computes', { ...STILL, ticks: 10 }, false],
  ['sends a pack again and again', { ...STILL, bytes: 1_000_000, isRetrying: true }, true],
])('a restic that %s', async (_what, perSecond, isStalled) => {
  const clock = new VirtualClock();
  const watch = new StallWatch(clock);
  const ending = new AbortController();
  let seconds = 0;
  const measure = async () => ({ bytes: seconds * perSecond.bytes, ticks: seconds * perSecond.ticks });
  const stalled = watch.untilStalled(10_000, measure, ending.signal).then(
    () => true,
    () => false,
  );
  for (; seconds < 12; seconds += 1) {
    watch.noteCounters(String(seconds * perSecond.files));
    if (perSecond.isRetrying) {
      watch.noteRetry();
    }
    await clock.advance(1_000);
  }
  ending.abort();
  expect(await stalled).toBe(isStalled);
});

it('the kernel counts the effort of a process', async () => {
  expect((await effortOf(process.pid)).ticks).toBeGreaterThan(0);
  expect(await effortOf(0)).toEqual({ bytes: 0, ticks: 0 });
});

it('a tool that hangs is ended', async () => {
  const limit = { clock: systemClock, limitMs: 200, signal: new AbortController().signal };
  const hung = unlessStalled(limit, (signal, onStart) =>
    runTool(systemClock, ['sleep', '600'], { timeoutMs: 600_000, signal, onStart }),
  );
  await expect(hung).rejects.toThrow('did not answer for 0.2 s');
});
