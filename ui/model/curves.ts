// Where a curve is broken, and where its marks stand. Pure.
import type { HistoryMoment } from '../../shared/api/history.ts';
import { groupBy } from './cluster.ts';

/** Marks that are closer than this part of the width would cover each other. */
const MARK_PLACES = 48;

export interface Point {
  readonly time: number;
  readonly value: number;
  readonly peak?: number;
}

export interface Axis {
  readonly since: number;
  readonly until: number;
  /** Points that are further apart have a gap between them. */
  readonly gapMs: number;
}

/** From 0 to 100. */
export function placeOf(time: number, { since, until }: Axis): number {
  return (100 * (time - since)) / (until - since);
}

/** The parts of a curve between its gaps. */
export function stretches(points: readonly Point[], { gapMs }: Axis): readonly (readonly Point[])[] {
  const parts: Point[][] = [];
  for (const point of points) {
    const part = parts.at(-1);
    const last = part?.at(-1);
    if (part !== undefined && last !== undefined && point.time - last.time <= gapMs) {
      part.push(point);
    } else {
      parts.push([point]);
    }
  }
  return parts;
}

/** Undefined in a gap. */
export function pointNear(points: readonly Point[], time: number, { gapMs }: Axis): Point | undefined {
  const distance = (point: Point) => Math.abs(point.time - time);
  return points.filter((point) => distance(point) <= gapMs / 2).sort((a, b) => distance(a) - distance(b))[0];
}

/** Marks on the axis, in groups that share a place. */
export function markGroups(
  marks: readonly HistoryMoment[],
  axis: Axis,
): readonly (readonly HistoryMoment[])[] {
  const shown = marks.filter(({ Time }) => Time >= axis.since && Time <= axis.until);
  const groups = groupBy(shown, ({ Time }) => Math.floor((placeOf(Time, axis) * MARK_PLACES) / 100));
  return [...groups.values()];
}

/** A round number at or above the highest value: 1, 2 or 5 times a power of ten, in the largest unit that fits. */
export function topOf(points: readonly Point[], least: number, unit: 1000 | 1024): number {
  const highest = Math.max(least, ...points.map(({ value, peak = value }) => peak));
  const size = unit ** Math.floor(Math.log(highest) / Math.log(unit));
  return size * ([1, 2, 5, 10, 20, 50, 100, 200, 500].find((times) => times * size >= highest) ?? unit);
}
