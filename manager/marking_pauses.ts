// Tells when V8 marks a large heap. Each 64 KiB of allocation may then cost 5 ms of marking, so a few commits would stop the
// heartbeats. While long work pauses, V8 marks on other threads and in short tasks between the turns.
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import type { Pauses } from '../shared/async/slices.ts';
import type { Clock } from '../shared/clock.ts';
import { collections } from '../shared/heap_room.ts';

const MARKING_PAUSES = {
  /** With a smaller heap, V8's other threads keep up. */
  leastHeapBytes: 128 * 1024 * 1024,
  /** V8 aims at half a second. */
  mostMs: 1_000,
};

/** For the entry file of a process. */
export function markingPauses(clock: Clock, limits = MARKING_PAUSES): Pauses {
  let pause: Promise<void> | undefined;
  let endPause: (() => void) | undefined;
  const newPause = (): Promise<void> =>
    new Promise((resolve) => {
      const timer = clock.after(limits.mostMs, () => endPause?.());
      endPause = () => {
        timer.cancel();
        pause = undefined;
        resolve();
      };
    });
  const follow = (entries: readonly PerformanceEntry[]): void => {
    for (const { kind } of collections(entries)) {
      if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) {
        endPause?.();
      } else if (
        kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL &&
        getHeapStatistics().used_heap_size >= limits.leastHeapBytes
      ) {
        pause ??= newPause();
      }
    }
  };
  const observer = new PerformanceObserver((list) => follow(list.getEntries()));
  observer.observe({ type: 'gc' });
  return () => {
    // Node.js calls the observer only after the other immediates of this turn, and those commit.
    follow(observer.takeRecords());
    return pause;
  };
}
