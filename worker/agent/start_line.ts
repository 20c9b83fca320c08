// Lets a few tasks at a time get their network and their container. If a hundred began together, skeind would make all
// their networks on one core first, and the runtime would have nothing to do meanwhile.
import { Semaphore } from '../../shared/async/semaphore.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';

/** Three times as many as the runtime creates at a time, so that it never waits for a network. */
const PLACES = 24;
/** A task that waits for a view or a file server gives its place up after this time, ms. */
const PLACE_LIMIT_MS = 1_000;

export class StartLine {
  private readonly clock: Clock;
  private readonly places = new Semaphore(PLACES);

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Runs the work in the order of the calls. If the signal is aborted during the wait, the work does not run. */
  async run<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    const { result } = await this.places.run(async () => {
      signal.throwIfAborted();
      const result = work();
      await endsWithin(this.clock, PLACE_LIMIT_MS, result);
      return { result };
    });
    return result;
  }
}
