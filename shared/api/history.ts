// The JSON of `GET /skein/history`: the use of one service or node over a range of time, and what happened in it.
// Times in the answer are epoch milliseconds. 1e9 NanoCPUs are one processor, fully busy.
import type { Moment } from './overview.ts';

export const HISTORY_SPAN_MS = 14 * 24 * 3_600_000;

export interface Level {
  readonly Mean: number;
  /** The highest sample. */
  readonly Peak: number;
  /** What a node has. */
  readonly Total?: number;
}

/** The use during one step. That of a service is the sum of its tasks. */
export interface HistoryPoint {
  /** When the step begins. */
  readonly Time: number;
  /** How many measurements it sums up. */
  readonly Samples: number;
  readonly NanoCPUs: Level;
  readonly MemoryBytes: Level;
  /** Of a node. */
  readonly DiskBytes?: Level;
}

export interface HistoryMoment extends Omit<Moment, 'Serial'> {
  /** It is the last of at least so many failures of one service's tasks in one step. */
  readonly Count?: number;
}

export interface HistoryRange {
  /** The range that was read. It has whole steps. */
  readonly Since: number;
  readonly Until: number;
  /** The length of a step. */
  readonly Step: number;
  /** Oldest first. A step in which nothing was measured has no point. Empty without a service or node. */
  readonly Points: readonly HistoryPoint[];
  /** Oldest first. */
  readonly Moments: readonly HistoryMoment[];
  /** Older moments that did not fit. Ask for a shorter range to get them. */
  readonly OmittedMoments: number;
}

/** With a service or a node, by name or id, or with neither. */
export interface HistoryQuery {
  readonly service?: string | undefined;
  readonly node?: string | undefined;
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

/** Deploys and alerts are marked on curves. */
export function isMark({ Kind, Deploy }: HistoryMoment): boolean {
  return Deploy === true || Kind === 'alert';
}
