// Decides how long the agent waits before it asks a manager for a session again.
import { BackOff } from '../../shared/async/back_off.ts';
import { LONGEST_RETRY_PAUSE_MS } from '../../shared/protocol/dispatcher.ts';
import type { Random } from '../../shared/random.ts';

/** An election takes about as long as a handful of these. */
const FIRST_MS = 100;
/** So many tries follow the first pause, so that a new leader is found within a second of its election. */
const QUICK_TRIES = 20;

export class RetryPause {
  private readonly backOff: BackOff;
  private failedTries = 0;

  constructor(dependencies: { readonly random: Random }) {
    this.backOff = new BackOff({
      firstMs: FIRST_MS,
      lastMs: LONGEST_RETRY_PAUSE_MS,
      random: dependencies.random,
    });
  }

  /** Tries that failed since the last session. */
  get failures(): number {
    return this.failedTries;
  }

  /** Counts a failed try. Returns the pause after it, ms. */
  next(): number {
    this.failedTries += 1;
    const pauseMs = this.backOff.next();
    if (this.failedTries < QUICK_TRIES) {
      this.backOff.reset();
    }
    return pauseMs;
  }

  /** There was a session. */
  reset(): void {
    this.failedTries = 0;
    this.backOff.reset();
  }
}
