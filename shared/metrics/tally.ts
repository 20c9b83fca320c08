// Counts one kind of work for the metrics: how often it was done, how often it failed, and how long it took.
import type { Clock } from '../clock.ts';

export class Tally {
  running = 0;
  done = 0;
  failed = 0;
  totalMs = 0;
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Returns the same promise, so that counting delays no caller. */
  count<T>(work: Promise<T>): Promise<T> {
    const startedAt = this.clock.monotonic();
    const end = (result: 'done' | 'failed'): void => {
      this.running -= 1;
      this[result] += 1;
      this.totalMs += this.clock.monotonic() - startedAt;
    };
    this.running += 1;
    work.then(
      () => end('done'),
      () => end('failed'),
    );
    return work;
  }
}
