// The time that transactions get. It is never earlier than a stored time, even if former leaders had wrong clocks.
// So a later object always has a later time, and every wait ends. It is not the time of day.
import type { Clock } from '../../shared/clock.ts';

/**
 * While stored times are ahead of this manager's clock, the store's time runs at this share of the normal pace. So
 * the clock catches up, and waits take at most twice as long. NTP slews clocks in the same way.
 */
const PACE_WHILE_AHEAD = 0.5;

export class StoreTime {
  private readonly clock: Clock;
  private readonly latestStored: () => number;
  /** The last answer, epoch ms, and its monotonic time. */
  private answered = 0;
  private answeredAt = 0;

  /** @param latestStored returns the newest time of any stored object, epoch ms */
  constructor(clock: Clock, latestStored: () => number) {
    this.clock = clock;
    this.latestStored = latestStored;
  }

  timeOfDay(): number {
    return Math.floor(this.clock.now());
  }

  /** Whole epoch ms. Never less than before, or than any stored time. */
  now(): number {
    const monotonic = this.clock.monotonic();
    const paced = this.answered + (monotonic - this.answeredAt) * PACE_WHILE_AHEAD;
    this.answered = Math.max(this.clock.now(), paced, this.latestStored());
    this.answeredAt = monotonic;
    return Math.floor(this.answered);
  }
}
