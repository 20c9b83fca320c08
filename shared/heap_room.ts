// Keeps V8 from collecting a small heap again and again while much data passes through the process. V8 counts buffers as
// growth of the heap. So it marked all objects after every 13 MB of a copy, which took a third of the processor time.
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** A larger heap gets enough room by V8's own rule. */
const SMALL_HEAP_BYTES = 96 * 1024 * 1024;
/** The most that V8 chooses by itself. It leaves room for the buffers between two of its cheap collections. */
const GROWTH_PERCENT = 300;

/** For the entry file of a process. V8 reads the setting at the end of each full collection. */
export function giveSmallHeapRoom(): void {
  let wasSmall = false;
  const adjust = (): void => {
    const isSmall = getHeapStatistics().used_heap_size < SMALL_HEAP_BYTES;
    if (isSmall !== wasSmall) {
      wasSmall = isSmall;
      setFlagsFromString(`--heap-growing-percent=${isSmall ? GROWTH_PERCENT : 0}`);
    }
  };
  adjust();
  new PerformanceObserver(adjust).observe({ type: 'gc' });
}
