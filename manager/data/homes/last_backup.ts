// Says which backup a restore would bring to a home. The status and the advice both ask here. Pure.
import { markText, type SavedForm } from '../../../shared/model/volumes/backup.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { lineageOf } from './marks.ts';
import type { CopyRecord } from './records.ts';

export interface LastBackup {
  readonly time: number;
  /** Undefined if release 1.1.0 has recorded it. */
  readonly holds: SavedForm | undefined;
  /** False: this data has no backup, and other data of its name has this one. */
  readonly isOwn: boolean;
}

/** Undefined if no backup can be restored. */
export function lastBackupOf(view: ReadView, { spec, copy }: CopyRecord): LastBackup | undefined {
  const backups = clusterOf(view)?.backups;
  if (backups === undefined) {
    return undefined;
  }
  if (copy.backup?.goodAt) {
    return { time: copy.backup.goodAt, holds: copy.backup.holds, isOwn: true };
  }
  const marks = lineageOf(copy).map(markText);
  const saved = (backups.saved ?? []).filter(({ name }) => name === spec.name);
  const own = saved.find(({ mark = '' }) => marks.includes(mark));
  const last = own ?? saved[0];
  return last && { time: last.time, holds: last.holds, isOwn: own !== undefined };
}
