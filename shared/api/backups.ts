// The JSON of /skein/backups, and the one rule by which the command, the doctor, the metrics and the web page judge a backup.
// Times are epoch milliseconds.

export interface BackupFacts {
  /** 0: never. */
  readonly GoodAt: number;
  readonly OldAt: number;
  /** Why the last try failed, or empty. */
  readonly Error: string;
}

export interface DataBackup extends BackupFacts {
  readonly Name: string;
  readonly Node: string;
  readonly Method: 'files' | 'dump' | 'excluded';
}

export interface BackupStatus {
  /** Absent while no target is set. Its facts are those of whole backups. */
  readonly Cluster?: BackupFacts & {
    readonly Repository: string;
    readonly Schedule: string;
    readonly Keep: number;
    readonly Paused: boolean;
    readonly NextAt: number;
    readonly PruneError: string;
  };
  readonly Data: readonly DataBackup[];
}

export interface ListedBackup {
  readonly ID: string;
  readonly ClusterID: string;
  readonly Time: number;
  readonly Complete: boolean;
  readonly Data: readonly string[];
  readonly Images: number;
}

/** A line of a long call. The call has succeeded only if a line has `Result`. */
export interface WorkLine<T = unknown> {
  /** Replaces the progress before it. */
  readonly Progress?: string;
  readonly Note?: string;
  readonly Result?: T;
  readonly error?: string;
}

export type BackupState = 'good' | 'none' | 'failed' | 'old';

export function backupState(facts: BackupFacts, now: number): BackupState {
  if (facts.Error !== '') {
    return 'failed';
  }
  if (facts.GoodAt === 0) {
    return 'none';
  }
  return now > facts.OldAt ? 'old' : 'good';
}
