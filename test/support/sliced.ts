// Runs sliced work without a clock.
import type { Sliced } from '../../shared/async/slices.ts';

/** @param between called wherever the work may be interrupted */
export function finished<Result>(work: Sliced<Result>, between: () => void = () => undefined): Result {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) {
      return step.value;
    }
    between();
  }
}
