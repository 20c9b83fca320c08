// Counts how many of the last requests to one service have failed. The leader adds up the tallies of all entry nodes.
// Pure: the time is an argument.
import type { LoggedRequest } from '../../../shared/api/request_line.ts';

const PERIOD_MS = 10_000;
/** A site with few visitors needs so many periods to show a pattern. */
const KEPT_PERIODS = 18;
/** Errors count only if so many periods have had some, because one burst is no outage. */
const LEAST_PERIODS = 3;
/** The tally goes further back until it has so many answers. */
const LEAST_ANSWERS = 8;

interface Period {
  readonly number: number;
  good: number;
  /** A replica was asked, and the status was 5xx. */
  failed: number;
  /** The proxy had no replica to ask. */
  unserved: number;
}

export class AnswerTally {
  /** Those with requests, newest first. */
  private periods: Period[] = [];

  /** @param now monotonic */
  add({ Status, Replica }: Pick<LoggedRequest, 'Status' | 'Replica'>, now: number): void {
    const isError = Status >= 500;
    // The proxy's own redirects and refusals say nothing about the site.
    if (!isError && Replica === '') {
      return;
    }
    const period = this.periodAt(Math.floor(now / PERIOD_MS));
    if (!isError) {
      period.good += 1;
    } else if (Replica === '') {
      period.unserved += 1;
    } else {
      period.failed += 1;
    }
  }

  /** @param now monotonic */
  read(now: number): { readonly answers: number; readonly errors: number } {
    const present = Math.floor(now / PERIOD_MS);
    const sum = { answers: 0, errors: 0, periods: 0, badPeriods: 0 };
    for (const { number, good, failed, unserved } of this.periods) {
      const age = present - number;
      const hasEnough = sum.periods >= LEAST_PERIODS && sum.answers >= LEAST_ANSWERS;
      if (hasEnough || age >= KEPT_PERIODS) {
        break;
      }
      // A stop-first deploy has left a gap, and no visitor has come since. Those errors must not last.
      const errors = failed + (age <= LEAST_PERIODS ? unserved : 0);
      sum.answers += good + errors;
      sum.errors += errors;
      sum.periods += 1;
      sum.badPeriods += Number(errors > 0);
    }
    return { answers: sum.answers, errors: sum.badPeriods >= LEAST_PERIODS ? sum.errors : 0 };
  }

  private periodAt(number: number): Period {
    const [newest] = this.periods;
    if (newest?.number === number) {
      return newest;
    }
    const period = { number, good: 0, failed: 0, unserved: 0 };
    this.periods = [period, ...this.periods.slice(0, KEPT_PERIODS - 1)];
    return period;
  }
}
