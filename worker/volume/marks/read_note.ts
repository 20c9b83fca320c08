// Reads a note from JSON. Pure.
import type { DataNote } from './api.ts';

/** @returns undefined unless the value is a note */
export function readNote(value: unknown): DataNote | undefined {
  const { mark, place, formerPlaces, wasEmpty, isLeft, isRemoved } = fieldsOf(value);
  const { id, generation, origin } = fieldsOf(mark);
  if (typeof id !== 'string' || id === '' || typeof origin !== 'string' || typeof place !== 'string') {
    return undefined;
  }
  if (typeof generation !== 'number' || !Number.isSafeInteger(generation) || generation < 0) {
    return undefined;
  }
  return {
    mark: { id, generation, origin },
    place,
    ...(Array.isArray(formerPlaces) && {
      formerPlaces: formerPlaces.filter((one) => typeof one === 'string'),
    }),
    ...(wasEmpty === true && { wasEmpty }),
    ...(isLeft === true && { isLeft }),
    ...(isRemoved === true && { isRemoved }),
  };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}
