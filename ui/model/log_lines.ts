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
