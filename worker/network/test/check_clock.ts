// Keeps a plane's regular comparison from repairing a test's damage before the test has seen it.
import { SliceQueue } from '../../../shared/async/slice_queue.ts';
import { type Clock, systemClock } from '../../../shared/clock.ts';
import { WATCH_INTERVAL_MS } from '../firewall/firewall_watch.ts';

/** The real clock, except that timers of 30 s fire when the test says so, and nothing watches the firewall. */
export class CheckClock implements Clock {
  readonly slices: SliceQueue = new SliceQueue(this);
  private check: (() => void) | undefined;

  now = () => systemClock.now();
  monotonic = () => systemClock.monotonic();
  sleep = (delayMs: number, signal?: AbortSignal) => systemClock.sleep(delayMs, signal);

  after(delayMs: number, callback: () => void): ReturnType<Clock['after']> {
    if (delayMs === WATCH_INTERVAL_MS) {
      return { cancel: () => undefined };
    }
    if (delayMs !== 30_000) {
      return systemClock.after(delayMs, callback);
    }
    this.check = callback;
    return { cancel: () => undefined };
  }

  fire(): void {
    this.check?.();
  }
}
