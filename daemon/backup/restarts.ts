// Lets a backup outlast a restart of skeind on a node.
import { SkeinError } from '../../shared/errors.ts';
import type { Run } from './run.ts';

/** A minute in all. */
export const RESTART_PAUSES_MS: readonly number[] = [1_000, 2_000, 4_000, 8_000, 15_000, 30_000];

/**
 * Repeats an order that has lost its node.
 * @param pausesMs all orders of a node share them, so that a dead one costs them only once
 */
export async function despiteRestart<T>(
  { clock, signal, tell }: Run,
  title: string,
  pausesMs: Iterator<number, undefined>,
  order: () => Promise<T>,
): Promise<T> {
  for (;;) {
    try {
      return await order();
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof SkeinError && error.retryable)) {
        throw error;
      }
      const pause = pausesMs.next();
      if (pause.done) {
        throw error;
      }
      tell({ Progress: `${title}: waiting, because ${error.message}` });
      await clock.sleep(pause.value, signal);
    }
  }
}
