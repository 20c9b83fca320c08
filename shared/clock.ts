// Time as an argument. Only this file touches the real clock and the real timers.
import { SliceQueue } from './async/slice_queue.ts';

export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Epoch milliseconds. */
  now(): number;
  /** Milliseconds that never go back, for measuring spans. */
  monotonic(): number;
  after(delayMs: number, callback: () => void): Timer;
  /** Resolves after the delay; rejects with the signal's reason when it is aborted first. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
  /** The long work that waits for a turn of this clock's event loop. */
  readonly slices: SliceQueue;
  /** Length of a slice of long work (`async/slices.ts`). The simulator sets 0 to interrupt such work after each step. */
  readonly sliceMs?: number | undefined;
}

/** setTimeout fires at once for delays over 2^31-1 ms, so longer ones are cut to this. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Implements `sleep` with the timers of any clock. */
export function sleepBy(clock: Pick<Clock, 'after'>, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const onAbort = () => {
      timer.cancel();
      reject(signal?.reason);
    };
    const timer = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

class SystemClock implements Clock {
  readonly slices: SliceQueue = new SliceQueue(this);

  now(): number {
    return Date.now();
  }

  monotonic(): number {
    return performance.now();
  }

  after(delayMs: number, callback: () => void): Timer {
    const handle = setTimeout(callback, Math.min(delayMs, MAX_DELAY_MS));
    return { cancel: () => clearTimeout(handle) };
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepBy(this, delayMs, signal);
  }
}

export const systemClock: Clock = new SystemClock();
