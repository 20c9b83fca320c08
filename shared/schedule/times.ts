// The times that a schedule's expression means: cron with five or six fields, `@daily` and its kin, or `@every 5m`. It never
// reads a clock.
import { Cron } from 'croner';
import { errorMessage } from '../errors.ts';
import { wholeDurationMs } from '../formats/duration.ts';

export interface Times {
  readonly expression: string;
  /** An IANA name. `CRON_TZ=NAME` before the expression takes precedence. */
  readonly timeZone: string;
}

/** Enough to list every minute of an hour. */
const MAX_EXPRESSION_LENGTH = 256;
/** Every run writes to the store several times. */
const MIN_PERIOD_MS = 1_000;
const MAX_PERIOD_MS = 366 * 86_400_000;
/** How far a clock may go back while a schedule keeps its next time: one period, within these bounds. cron has the upper one. */
const STEP_BACK = { leastMs: 5 * 60_000, mostMs: 3 * 3_600_000 };
/** Expressions have no year, so one that ever matches also matches after this time. */
const ANY_TIME = Date.UTC(2024, 0, 1);

/**
 * The first time later than `after`, epoch ms.
 * @param anchor `@every` counts its periods from here
 * @throws Error unless `timesProblem` accepts the times
 */
export function nextTime(times: Times, after: number, anchor: number): number {
  const { expression, timeZone } = withoutPrefix(times);
  if (expression.startsWith('@every')) {
    const period = periodMs(expression.slice('@every'.length).trim());
    return anchor + (Math.floor((after - anchor) / period) + 1) * period;
  }
  // The library would take a text with a colon for a date.
  if (!/^(@(?!reboot$)\w+|[^\s:]+(\s+[^\s:]+){4,5})$/.test(expression)) {
    throw new Error(
      "write minute, hour, day, month and weekday, as in '0 3 * * *', or @daily, or '@every 5m'",
    );
  }
  const next = new Cron(expression, { timezone: timeZone, sloppyRanges: true }).nextRun(new Date(after));
  if (next === null) {
    throw new Error('no such day ever comes');
  }
  return next.getTime();
}

/**
 * Whether a clock that was far ahead has made this stored next time. After a small step back it stands, because the
 * time before it would run twice.
 */
export function isTooFarAhead(times: Times, nextAt: number, now: number): boolean {
  if (nextAt - now <= STEP_BACK.leastMs) {
    return false;
  }
  const after = (time: number) => nextTime(times, time, time);
  const first = after(now);
  if (nextAt <= first) {
    return false;
  }
  const stepMs = Math.min(Math.max(after(first) - first, STEP_BACK.leastMs), STEP_BACK.mostMs);
  return nextAt > after(now + stepMs);
}

/** Why the times cannot be used; undefined when they can. */
export function timesProblem(times: Times): string | undefined {
  if (times.expression.length + times.timeZone.length > MAX_EXPRESSION_LENGTH) {
    return `invalid schedule: at most ${MAX_EXPRESSION_LENGTH} characters are allowed`;
  }
  const { timeZone } = withoutPrefix(times);
  try {
    Intl.DateTimeFormat('en', { timeZone });
  } catch {
    return `unknown time zone ${JSON.stringify(timeZone)}: use a name such as Europe/Berlin`;
  }
  try {
    nextTime(times, ANY_TIME, ANY_TIME);
    return undefined;
  } catch (error) {
    return `invalid schedule ${JSON.stringify(times.expression)}: ${errorMessage(error).replace('CronPattern: ', '')}`;
  }
}

function withoutPrefix({ expression, timeZone }: Times): Times {
  const [prefix = '', zone = timeZone] = /^\s*(?:CRON_)?TZ=(\S+)/.exec(expression) ?? [];
  return { expression: expression.slice(prefix.length).trim(), timeZone: zone };
}

function periodMs(text: string): number {
  const ms = wholeDurationMs(text) ?? 0;
  if (ms < MIN_PERIOD_MS || ms > MAX_PERIOD_MS) {
    throw new Error('@every takes a duration between a second and a year, such as 90s or 1h30m');
  }
  return ms;
}
