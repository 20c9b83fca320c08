// The long work that waits for one event loop. Each turn of the loop gets one slice, in the order of arrival.
// A clock owns its queue, because it stands for that event loop. `slices.ts` has the ways to use it.

interface Timers {
  after(delayMs: number, callback: () => void): unknown;
}

export class SliceQueue {
  private readonly timers: Timers;
  private readonly waiting: (() => void)[] = [];
  private isTaken = false;

  constructor(timers: Timers) {
    this.timers = timers;
  }

  /** Runs the work at once, unless this turn has had its slice. */
  run(work: () => void): void {
    if (this.isTaken) {
      this.waiting.push(work);
    } else {
      work();
    }
  }

  /** This turn has had its slice. */
  take(): void {
    if (!this.isTaken) {
      this.isTaken = true;
      this.timers.after(0, () => this.release());
    }
  }

  private release(): void {
    this.isTaken = false;
    while (!this.isTaken && this.waiting.length > 0) {
      this.waiting.shift()?.();
    }
  }
}
