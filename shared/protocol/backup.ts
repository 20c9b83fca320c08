// Backups of the cluster: asked for by the local daemon, answered by its own manager, never passed on. So calls that
// write work only on the leader, whose daemon drives backups and restores.
import type { BackupStatus } from '../api/backups.ts';
import type { Id, Labels } from '../model/meta.ts';
import type { BackupSettings, ClusterBackups, SavedForm } from '../model/volumes/backup.ts';
import type { ExpectedData } from '../model/volumes/mark.ts';
import type { CallContext } from './peer.ts';

export interface BackupRequest {
  /** At least eight characters; empty with `useUnlockKey`. */
  readonly passphrase: string;
  /** Seal with the cluster's unlock key instead. */
  readonly useUnlockKey: boolean;
}

export interface BackupPart {
  readonly data: Uint8Array;
}

/** What the repository has of this cluster. */
export interface RepositoryContents {
  readonly id: string;
  /** Of the last complete backup, or 0. */
  readonly completeAt: number;
  /** Of all its backups. */
  readonly times: readonly number[];
  /** The last backup of each generation. `mark` is empty for data without one. */
  readonly data: readonly {
    readonly name: string;
    readonly nodeId: Id;
    readonly mark: string;
    readonly time: number;
    readonly holds: SavedForm;
  }[];
}

export type BackupChange =
  /** `contents` is absent if the target was not opened. */
  | { readonly kind: 'set'; readonly settings: BackupSettings; readonly contents?: RepositoryContents }
  | { readonly kind: 'contents'; readonly contents: RepositoryContents }
  | { readonly kind: 'unnamed'; readonly volumes: readonly UnnamedVolume[] }
  | { readonly kind: 'resume' | 'off' };

export interface UnnamedVolume {
  readonly taskId: Id;
  /** In the container. */
  readonly target: string;
}

/** More about a volume or folder of a job. */
export interface JobData {
  readonly name: string;
  /** What the node must have. Absent while the home has no mark. */
  readonly expected?: ExpectedData;
  /** The paths below it that are left out. */
  readonly without: readonly string[];
}

/** What one node saves as one snapshot. */
export interface BackupJob {
  readonly kind: 'files' | 'dump' | 'image';
  /** Volumes and folders. Of an image: its id, then its names. */
  readonly names: readonly string[];
  /** Empty for an image. */
  readonly data: readonly JobData[];
  readonly nodeId: Id;
  readonly hostname: string;
  readonly dump?: { readonly taskId: Id; readonly command: string };
  /** Why it cannot be done. Empty if it can. */
  readonly obstacle: string;
  /** The obstacle is a move, so it will pass. */
  readonly isMoving?: true;
}

export interface BackupReport {
  readonly startedAt: number;
  /** Empty for a complete backup. */
  readonly error: string;
  readonly pruneError: string;
  readonly data: readonly {
    readonly name: string;
    readonly nodeId: Id;
    readonly holds: SavedForm;
    readonly error: string;
  }[];
}

export interface RestoreWish {
  /** None: all data whose home is no longer in the cluster. */
  readonly names: readonly string[];
  /** A reference, or empty. */
  readonly node: string;
  /** Another name for the only one of `names`, or empty. */
  readonly as: string;
}

export interface RestoredData {
  readonly name: string;
  /** The present home. Empty: none. */
  readonly from: Id;
  /** That home was away, or lacked the data. If it is back when the files have arrived, it stays the home. */
  readonly wasLost: boolean;
  /** Services that run apart have other data under the same name. */
  readonly otherHomes: readonly Id[];
  /** The generations that the home's files continue, as `markText` writes them. Absent: they are not known. */
  readonly marks?: readonly string[];
  /** The time of the backup that the advice for this home names. Absent while the home can run its tasks. */
  readonly advisedAt?: number;
  /** For a lost home: what a person can type if the backups have only a dump, or nothing. */
  readonly advice?: { readonly dump: string; readonly giveUp: string };
  /** In a commit: the time of the backup from which the files came. */
  readonly restoredFrom?: number;
  /** Of the volume, as its services define it. */
  readonly labels: Labels;
  readonly options: Readonly<Record<string, string>>;
}

/** Data that gets one new home together. */
export interface RestoreGroup {
  readonly data: readonly RestoredData[];
  readonly nodeId: Id;
  readonly hostname: string;
  /** Why it cannot be restored. Empty if it can. */
  readonly obstacle: string;
  /** The tasks that are in the way are being stopped. */
  readonly isStopping?: true;
  /** Why tasks will wait after the restore, and what ends that. */
  readonly note?: string;
}

export interface BackupService {
  /** The sealed file from beginning to end. */
  create(request: BackupRequest, context: CallContext): AsyncIterable<BackupPart>;
  /** With the passwords. */
  getSettings(context: CallContext): Promise<{ readonly backups?: ClusterBackups }>;
  getStatus(context: CallContext): Promise<BackupStatus>;
  change(change: BackupChange, context: CallContext): Promise<void>;
  plan(context: CallContext): Promise<readonly BackupJob[]>;
  record(report: BackupReport, context: CallContext): Promise<void>;
  /** Any manager answers, also without a leader. @param data `nodeId` is empty for the only home */
  describeData(
    data: { readonly name: string; readonly nodeId: Id },
    context: CallContext,
  ): Promise<RestoredData>;
  /** First gives new machines the labels of lost nodes of their names, because constraints may ask for them. */
  prepareRestore(wish: RestoreWish, context: CallContext): Promise<readonly RestoreGroup[]>;
  commitRestore(group: RestoreGroup, context: CallContext): Promise<void>;
}
