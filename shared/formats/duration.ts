// Reads durations in Go's form: `1h30m`, `1.5s`, `-10m`, `0`. Flags, labels, filters and Dockerfiles all use it. Pure.

/** Nanoseconds in each unit. */
type Units = ReadonlyMap<string, number>;

const GO_UNITS: Units = new Map([
  ['ns', 1],
  ['us', 1e3],
  // The micro sign, and the Greek letter.
  ['µs', 1e3],
  ['μs', 1e3],
  ['ms', 1e6],
  ['s', 1e9],
  ['m', 60e9],
  ['h', 3600e9],
]);
export const UNITS_WITH_DAYS: Units = new Map([...GO_UNITS, ['d', 86_400e9]]);

const PART = /(\d+(?:\.\d*)?|\.\d+)([^\d.]+)/gy;

/** Whole nanoseconds, which may be negative; undefined for any other text. */
export function durationNs(text: string, units = GO_UNITS): number | undefined {
  const body = text.replace(/^[+-]/, '');
  if (body === '0') {
    return 0;
  }
  let total = 0;
  let length = 0;
  for (const [part, count, unit = ''] of body.matchAll(PART)) {
    total += Number(count) * (units.get(unit) ?? Number.NaN);
    length += part.length;
  }
  if (body === '' || length < body.length || !Number.isFinite(total)) {
    return undefined;
  }
  return text.startsWith('-') ? 0 - Math.round(total) : Math.round(total);
}

/** Milliseconds, with their fraction; undefined for a negative duration and for any other text. */
export function durationMs(text = '', units = GO_UNITS): number | undefined {
  const ns = durationNs(text, units);
  return ns === undefined || ns < 0 ? undefined : ns / 1e6;
}

/** Like `durationMs`, rounded. */
export function wholeDurationMs(text: string): number | undefined {
  const ms = durationMs(text);
  return ms === undefined ? undefined : Math.round(ms);
}
