// Reads a duration as people write it in a label: `90s`, `1h30m`.

const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };
const PART = /(\d{1,9}(?:\.\d{1,9})?)(ms|h|m|s)/g;

/** Whole ms; undefined for any other text. */
export function durationMs(text: string): number | undefined {
  const ms = [...text.matchAll(PART)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0),
    0,
  );
  return text !== '' && text.replace(PART, '') === '' ? Math.round(ms) : undefined;
}
