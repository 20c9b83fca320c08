// Pauses long work, as V8's marking of a large heap does.
import { pauseLongWork } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';

/** @returns a function that ends the pause */
export function beginPause(clock: Clock): () => void {
  let end = (): void => undefined;
  const pause = new Promise<void>((resolve) => {
    end = resolve;
  });
  pauseLongWork(clock, () => pause);
  return () => {
    pauseLongWork(clock, () => undefined);
    end();
  };
}
