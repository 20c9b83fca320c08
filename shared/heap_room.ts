// Chooses how much the heap may grow between two full collections. V8 counts buffers as growth. So it marked all objects of a
// small heap after every 13 MB of a copy, which took a third of the processor time.
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** A larger heap gets enough room by V8's own rule. */
const SMALL_HEAP_BYTES = 96 * 1024 * 1024;
/** The most that V8 chooses by itself. It leaves room for the buffers between two of its cheap collections. */
const SMALL_GROWTH_PERCENT = 300;
/** By its own rule, V8 would let the heap of a large cluster grow to four times its content. */
const LARGE_HEAP_BYTES = 192 * 1024 * 1024;
const LARGE_GROWTH_PERCENT = 25;
const V8_DECIDES = 0;

/** For the entry file of a process. V8 reads the setting at the end of each full collection. */
export function sizeHeapRoom(): void {
  let percent = V8_DECIDES;
  const adjust = (): void => {
    const wanted = growthPercent(getHeapStatistics().used_heap_size);
    if (wanted !== percent) {
      percent = wanted;
      setFlagsFromString(`--heap-growing-percent=${percent}`);
    }
  };
  adjust();
  new PerformanceObserver(adjust).observe({ type: 'gc' });
}

function growthPercent(heapBytes: number): number {
  if (heapBytes < SMALL_HEAP_BYTES) {
    return SMALL_GROWTH_PERCENT;
  }
  return heapBytes < LARGE_HEAP_BYTES ? V8_DECIDES : LARGE_GROWTH_PERCENT;
}
