// For tests: a clock whose `sleep` returns at once. It records the waits.
import { SliceQueue } from '../../../../shared/async/slice_queue.ts';
import { type Clock, systemClock } from '../../../../shared/clock.ts';

export class EagerClock implements Clock {
  readonly slices: SliceQueue = new SliceQueue(this);
  readonly waits: number[] = [];
  readonly after = systemClock.after.bind(systemClock);

  now(): number {
    return systemClock.now();
  }

  monotonic(): number {
    return systemClock.monotonic();
  }

  sleep(delayMs: number): Promise<void> {
    this.waits.push(delayMs);
    return Promise.resolve();
  }
}
