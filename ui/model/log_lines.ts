// Merges the log lines of many tasks by their time. Pure.
import type { LogLine } from '../../shared/api/ui_messages.ts';

/** Older lines are dropped. */
export const MAX_LOG_LINES = 10_000;

export interface NumberedLine extends LogLine {
  readonly serial: number;
}

export function merged(
  kept: readonly NumberedLine[],
  added: readonly NumberedLine[],
): readonly NumberedLine[] {
  return [...kept, ...added]
    .sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time))
    .slice(-MAX_LOG_LINES);
}

/**
 * Each try of a crash loop writes the same, so one try is enough. Without a failed task that wrote, these are the last lines of all.
 * @param failedIds newest first
 */
export function lastWords<T extends LogLine>(
  lines: readonly T[],
  failedIds: readonly string[],
  count: number,
): readonly T[] {
  const writers = new Set(lines.map(({ taskId }) => taskId));
  const chosen = failedIds.find((id) => writers.has(id));
  return lines.filter(({ taskId }) => chosen === undefined || taskId === chosen).slice(-count);
}
