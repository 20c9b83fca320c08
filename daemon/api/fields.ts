// Writes JSON answers as Go's encoder does for Docker. Bodies are read by the `Fields` of shared/json_fields.ts.
import { memoOfText } from '../../shared/memo.ts';
export { Fields } from '../../shared/json_fields.ts';

/** Drops undefined fields, so that absent stays absent in the answer (Go's omitempty). */
export function compact(value: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const present: Record<string, unknown> = {};
  for (const name in value) {
    if (value[name] !== undefined) {
      present[name] = value[name];
    }
  }
  return present;
}

/** undefined for an empty list, so that `compact` leaves it out. */
export function listOrNothing<T>(items: readonly T[]): readonly T[] | undefined {
  return items.length === 0 ? undefined : items;
}

export function mapOrNothing(
  map: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> | undefined {
  return Object.keys(map).length === 0 ? undefined : map;
}

export function textOrNothing(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}

export function numberOrNothing(value: number | undefined): number | undefined {
  return value === 0 ? undefined : value;
}

export function trueOrNothing(value: boolean | undefined): true | undefined {
  return value === true ? true : undefined;
}

export function nanoseconds(ms: number): number {
  return Math.round(ms * 1e6);
}

export function timestamp(epochMs: number): string {
  const ms = Math.trunc(epochMs);
  const minute = Math.floor(ms / MINUTE_MS);
  const rest = ms - minute * MINUTE_MS;
  return `${minuteText(String(minute))}${SECONDS[Math.floor(rest / 1_000)]}${FRACTIONS[rest % 1_000]}`;
}

const SECONDS = Array.from({ length: 60 }, (_, second) => String(second).padStart(2, '0'));
const FRACTIONS = Array.from({ length: 1_000 }, (_, ms) => `.${String(ms).padStart(3, '0')}Z`);
const MINUTE_MS = 60_000;
/** About 4,000 minutes are remembered. */
const MAX_MINUTE_DIGITS = 32_000;
/** Formatting dates would take a fifth of the time of a long list. */
const minuteText = memoOfText(MAX_MINUTE_DIGITS, (minute) =>
  new Date(Number(minute) * MINUTE_MS).toISOString().slice(0, -'00.000Z'.length),
);
