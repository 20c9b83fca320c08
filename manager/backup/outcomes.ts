// Decides what the store says of the backups of a home, from a try or from what the repository has. Pure.
import { type BackupOutcome, NO_OUTCOME, type SavedName } from '../../shared/model/volumes/backup.ts';
import type { RepositoryContents } from '../../shared/protocol/backup.ts';
import { nextTime } from '../../shared/schedule/times.ts';

/** Characters of all names. They are part of the cluster's object, which is written often. */
const MAX_SAVED_NAMES_LENGTH = 32 * 1024;

export function nextAfter(expression: string, time: number): number {
  return nextTime({ expression, timeZone: 'UTC' }, time, time);
}

/** The next backup gets half a period. */
export function oldAfter(schedule: string, time: number): number {
  const dueAt = nextAfter(schedule, time);
  return Math.round((dueAt + nextAfter(schedule, dueAt)) / 2);
}

/** @param goodAt of the last backup that the repository has, or 0 */
export function withGoodAt(
  before: BackupOutcome | undefined,
  goodAt: number,
  schedule: string,
): BackupOutcome {
  const outcome = before ?? NO_OUTCOME;
  return outcome.goodAt === goodAt
    ? outcome
    : { ...outcome, goodAt, oldAt: goodAt === 0 ? 0 : oldAfter(schedule, goodAt) };
}

/**
 * When the data of a home was last saved, or 0. A moved or restored home has a new mark, and keeps the backup that it names.
 * @param saved the generations of this name
 */
export function lastSavedAt(
  home: { readonly nodeId: string; readonly mark: string; readonly goodAt: number },
  saved: RepositoryContents['data'],
): number {
  const own = saved.filter(
    ({ nodeId, mark, time }) =>
      time === home.goodAt || (mark === home.mark && (mark !== '' || nodeId === home.nodeId)),
  );
  return own.reduce((last, { time }) => Math.max(last, time), 0);
}

/** Newest first, as many as fit. */
export function savedNames(saved: RepositoryContents['data']): readonly SavedName[] {
  const names = new Map<string, SavedName>();
  let length = 0;
  for (const { name, time } of saved.toSorted((a, b) => b.time - a.time)) {
    if (!names.has(name) && length + name.length <= MAX_SAVED_NAMES_LENGTH) {
      names.set(name, { name, time });
      length += name.length;
    }
  }
  return [...names.values()];
}
