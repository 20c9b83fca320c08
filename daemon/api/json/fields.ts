// Writes JSON answers as Go's encoder does for Docker. Bodies are read by the `Fields` of shared/json_fields.ts.
export { Fields } from '../../../shared/json_fields.ts';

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
  return new Date(epochMs).toISOString();
}
