// Decides what the store says of the backups of a home, from a try or from what the repository has. Pure.
import {
  type BackupOutcome,
  NO_OUTCOME,
  type SavedForm,
  type SavedName,
} from '../../../shared/model/volumes/backup.ts';
import type { RepositoryContents } from '../../../shared/protocol/backup.ts';
import { nextTime } from '../../../shared/schedule/times.ts';

/** Characters of all names and marks. They are part of the cluster's object, which is written often. */
const MAX_SAVED_NAMES_LENGTH = 64 * 1024;

export function nextAfter(expression: string, time: number): number {
  return nextTime({ expression, timeZone: 'UTC' }, time, time);
}

/** The next backup gets half a period. */
export function oldAfter(schedule: string, time: number): number {
  const dueAt = nextAfter(schedule, time);
  return Math.round((dueAt + nextAfter(schedule, dueAt)) / 2);
}

/** @param last the last backup that the repository has. Its time is 0 if there is none */
export function withLastGood(
  before: BackupOutcome | undefined,
  { time, holds }: { readonly time: number; readonly holds?: SavedForm },
  schedule: string,
): BackupOutcome {
  const { goodAt, oldAt, error } = before ?? NO_OUTCOME;
  const newOldAt = () => (time === 0 ? 0 : oldAfter(schedule, time));
  return { goodAt: time, oldAt: goodAt === time ? oldAt : newOldAt(), error, ...(holds && { holds }) };
}

/**
 * The last backup of the data of a home. A restored home has a new mark, and keeps the backup that it names.
 * @param home its marks are those of the generations that it continues
 * @param contents its data are the generations of this name
 */
export function lastSaved(
  home: { readonly nodeId: string; readonly marks: readonly string[]; readonly backup: BackupOutcome },
  { data, times }: Pick<RepositoryContents, 'data' | 'times'>,
): { readonly time: number; readonly holds?: SavedForm } {
  const { goodAt, holds } = home.backup;
  const isUnmarked = home.marks.length === 0;
  const own = data.filter(
    ({ nodeId, mark, time }) =>
      time === goodAt || home.marks.includes(mark) || (isUnmarked && mark === '' && nodeId === home.nodeId),
  );
  const named = times.includes(goodAt) ? [{ time: goodAt, ...(holds && { holds }) }] : [];
  return (
    [...own, ...named].toSorted((a, b) => times.indexOf(a.time) - times.indexOf(b.time))[0] ?? { time: 0 }
  );
}

/** As many as fit: the newest generation of each name, and then the others. */
export function savedNames(saved: RepositoryContents['data']): readonly SavedName[] {
  const newest = new Map(saved.toReversed().map((one) => [one.name, one]));
  const ranked = new Set([...saved.filter((one) => newest.get(one.name) === one), ...saved]);
  const names: SavedName[] = [];
  let length = 0;
  for (const { name, time, mark, holds } of ranked) {
    length += name.length + mark.length;
    if (length > MAX_SAVED_NAMES_LENGTH) {
      break;
    }
    names.push({ name, time, ...(mark !== '' && { mark }), holds });
  }
  return names;
}
