// Keeps a count for each key of a map. Pure.

/** A count of 0 is not kept. */
export function adjust<Key>(counts: Map<Key, number>, key: Key, by: number): void {
  const next = (counts.get(key) ?? 0) + by;
  if (next === 0) {
    counts.delete(key);
  } else {
    counts.set(key, next);
  }
}
