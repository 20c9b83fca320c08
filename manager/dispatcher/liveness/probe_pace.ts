// Spreads the probes of hosts over time. Thousands of nodes become overdue in the same moment after an election or a
// partition. Probing them in one turn would stop the leader so long that the followers elect another.
import type { Clock, Timer } from '../../../shared/clock.ts';

/** Probes that begin within one period. They take the leader about 15 ms. */
const PROBES_PER_PERIOD = 32;
const PERIOD_MS = 50;

export class ProbePace {
  private readonly clock: Clock;
  /** Oldest first. */
  private waiting: (() => void)[] = [];
  private places = PROBES_PER_PERIOD;
  private timer: Timer | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Calls `begin` at once, unless the places of this period are used up. */
  add(begin: () => void): void {
    this.waiting.push(begin);
    this.beginSome();
  }

  clear(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.waiting = [];
  }

  private beginSome(): void {
    const next = this.waiting.splice(0, this.places);
    this.places -= next.length;
    if (next.length > 0) {
      this.timer ??= this.clock.after(PERIOD_MS, () => {
        this.timer = undefined;
        this.places = PROBES_PER_PERIOD;
        this.beginSome();
      });
    }
    for (const begin of next) {
      begin();
    }
  }
}
