// Gives free memory back to the kernel. The C library keeps what closed connections and old log entries have used, because
// it shrinks its heap only from the end. A former leader of 5,000 nodes would keep hundreds of megabytes.
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { promisify } from 'node:util';
import { PassLoop } from './async/pass_loop.ts';
import type { Clock } from './clock.ts';
import type { Logger } from './log.ts';

/** V8 frees dead buffers on another thread, shortly after a full collection. */
const SWEEP_MS = 200;
/** A call takes about 10 ms. Meanwhile the other threads cannot allocate. */
const GAP_MS = 2_000;

/**
 * For the entry file of a process.
 * @param fromBytes nothing is returned until the process holds this much outside V8's heap
 */
export function returnFreeMemory(clock: Clock, log: Logger, fromBytes = 0): void {
  let trim: ((padBytes: number) => Promise<unknown>) | undefined;
  const pass = async (): Promise<void> => {
    await clock.sleep(SWEEP_MS);
    const { rss, heapTotal } = process.memoryUsage();
    if (trim !== undefined || rss - heapTotal >= fromBytes) {
      trim ??= await loadTrim();
      await trim(0);
    }
  };
  const loop = new PassLoop({ clock, log, pass }, { gapMs: GAP_MS, retryMs: GAP_MS });
  new PerformanceObserver((list) => {
    if (list.getEntries().some(isFullCollection)) {
      loop.wake();
    }
  }).observe({ type: 'gc' });
}

function isFullCollection(entry: PerformanceEntry): boolean {
  return 'detail' in entry && (entry.detail as { kind: number }).kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

/** See malloc_trim(3). */
async function loadTrim(): Promise<(padBytes: number) => Promise<unknown>> {
  const { default: koffi } = await import('koffi');
  const trim = koffi.load('libc.so.6').func('int malloc_trim(size_t pad)');
  return promisify<number, unknown>(trim.async);
}
