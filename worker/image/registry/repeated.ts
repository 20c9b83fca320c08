// Repeats a request to one host, as long as `retry.ts` says that another attempt is worth it.
import type { Clock } from '../../../shared/clock.ts';
import { delayBefore } from './retry.ts';

export interface Repetition {
  readonly clock: Clock;
  readonly source: { readonly hasAnswered: boolean };
  /** Attempts in all. */
  readonly limit: number;
}

/** @throws the error of the last attempt */
export async function repeated<T>(
  attempt: () => Promise<T>,
  { clock, source, limit }: Repetition,
  signal: AbortSignal,
): Promise<T> {
  for (let failures = 1; ; failures += 1) {
    try {
      return await attempt();
    } catch (error) {
      const delayMs = delayBefore(error, { failures, limit, hasAnswered: source.hasAnswered });
      if (signal.aborted || delayMs === undefined) {
        throw error;
      }
      await clock.sleep(delayMs, signal);
    }
  }
}
