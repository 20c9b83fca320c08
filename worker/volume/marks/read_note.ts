// Reads a note or a counter from JSON. Pure.
import type { DataMark } from '../../../shared/model/volumes/mark.ts';
import type { DataNote, DiskCount } from './api.ts';

/** @returns undefined unless the value is a note */
export function readNote(value: unknown): DataNote | undefined {
  const { mark: marked, place, formerPlaces, wasEmpty, isLeft, isRemoved } = fieldsOf(value);
  const mark = readMark(marked);
  if (mark === undefined || typeof place !== 'string') {
    return undefined;
  }
  return {
    mark,
    place,
    ...(Array.isArray(formerPlaces) && {
      formerPlaces: formerPlaces.filter((one) => typeof one === 'string'),
    }),
    ...(wasEmpty === true && { wasEmpty }),
    ...(isLeft === true && { isLeft }),
    ...(isRemoved === true && { isRemoved }),
  };
}

/** @returns undefined unless the value is a counter */
export function readCount(value: unknown): DiskCount | undefined {
  const { mark: marked, count, isBehind } = fieldsOf(value);
  const mark = readMark(marked);
  if (mark === undefined || !isWholeNumber(count)) {
    return undefined;
  }
  return { mark, count, ...(isBehind === true && { isBehind }) };
}

function readMark(value: unknown): DataMark | undefined {
  const { id, generation, origin } = fieldsOf(value);
  if (typeof id !== 'string' || id === '' || typeof origin !== 'string') {
    return undefined;
  }
  return isWholeNumber(generation) ? { id, generation, origin } : undefined;
}

function isWholeNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}
