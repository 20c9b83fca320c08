// Chooses how much the heap may grow between two full collections. V8 counts buffers as growth. So it marked all objects of a
// small heap after every 13 MB of a copy, which took a third of the processor time.
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** It leaves room for the buffers between two of V8's cheap collections. */
const ROOM_BYTES = 128 * 1024 * 1024;
/** Limits of the growth. The upper one is V8's own maximum. The lower one gives a very large heap more than its room. */
const MOST_PERCENT = 300;
const LEAST_PERCENT = 25;
/** Keeps the setting from changing after each collection. */
const STEP_PERCENT = 5;

/**
 * For the entry file of a process. V8 reads the setting at the end of each full collection.
 * @param roomBytes what the heap may gain
 */
export function sizeHeapRoom(roomBytes = ROOM_BYTES): void {
  let percent = 0;
  const adjust = (): void => {
    const wanted = growthPercent(getHeapStatistics().used_heap_size, roomBytes);
    if (wanted !== percent) {
      percent = wanted;
      setFlagsFromString(`--heap-growing-percent=${percent}`);
    }
  };
  adjust();
  new PerformanceObserver(adjust).observe({ type: 'gc' });
}

function growthPercent(heapBytes: number, roomBytes: number): number {
  const steps = Math.floor((100 * roomBytes) / heapBytes / STEP_PERCENT);
  return Math.min(Math.max(steps * STEP_PERCENT, LEAST_PERCENT), MOST_PERCENT);
}
