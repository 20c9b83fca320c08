// What a backup and a restore store, so that the next leader can go on. No field has a password. Times are epoch ms.
import type { Id } from '../meta.ts';

/** Backups, and removals of backups, take turns. */
export const BACKUPS_CLAIM = 'backups';

/** A backup that the repository has. */
export interface MadeBackup {
  /** The beginning of its snapshot's id. */
  readonly id: string;
  readonly clusterId: Id;
  readonly time: number;
  readonly isComplete: boolean;
  readonly data: readonly string[];
  readonly images: number;
}

export interface BackupDetails {
  /** `tidying`: the outcome is recorded. `forgetting`: restic deletes, so no restore may read. */
  readonly phase: 'saving' | 'tidying' | 'forgetting';
  /** It gives way to a person's work. */
  readonly isScheduled: boolean;
  /** The ids that a person has named. If there are any, nothing is saved. */
  readonly forgets: readonly string[];
  /** The time of the backup. 0 while it waits for its turn. */
  readonly startedAt: number;
  /** The parts that a later attempt need not save again. */
  readonly saved: readonly { readonly job: string; readonly key: string }[];
  readonly made?: MadeBackup;
  /** Why the recorded backup is not complete, or empty. */
  readonly failure: string;
}

export interface RestoreDetails {
  /** These three are those of `RestoreWish`. */
  readonly names: readonly string[];
  readonly node: string;
  readonly as: string;
  /** The beginning of a backup's id, or empty. */
  readonly backup: string;
  /** Absent: now. */
  readonly at?: number;
  /** The homes of named data when the person asked. */
  readonly homes: readonly { readonly name: string; readonly from: Id; readonly wasLost: boolean }[];
  /** The time of the newest backup that counts. 0 until the first attempt has read the repository. */
  readonly latestAt: number;
  /** This data is committed, so its tasks may have written to it. */
  readonly restored: readonly string[];
  /** What committed groups lack, in words. */
  readonly lacks: readonly string[];
}

export const NEW_BACKUP: BackupDetails = {
  phase: 'saving',
  isScheduled: false,
  forgets: [],
  startedAt: 0,
  saved: [],
  failure: '',
};
