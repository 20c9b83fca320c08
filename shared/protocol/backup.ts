// Backups of the cluster: asked for by the local daemon, answered by its own manager, never passed on. So calls that
// write work only on the leader, whose daemon does the work of backups and restores.
import type { BackupStatus } from '../api/backups.ts';
import type { Id, Labels } from '../model/meta.ts';
import type {
  BackupSettings,
  ChosenBackup,
  ClusterBackups,
  FailedRestore,
  RepositoryCheck,
  SavedForm,
} from '../model/volumes/backup.ts';
import type { OperationDetails } from '../model/operation.ts';
import type { MadeBackup, RestoreDetails } from '../model/volumes/backup_work.ts';
import type { ExpectedData } from '../model/volumes/mark.ts';
import type { CallContext } from './peer.ts';

/** Ends work that hangs. A week restores 7 TB at 100 Mbit/s. */
export const WORK_MS = 7 * 86_400_000;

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
  /** Of all its backups, newest first. A wrong clock may have dated one, so only this order counts. */
  readonly times: readonly number[];
  /** Of the backups of all clusters and series. */
  readonly ids: readonly string[];
  /** The last backup of each generation, newest first. `mark` is empty for data without one. */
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
  | { readonly kind: 'checked'; readonly check: RepositoryCheck }
  | { readonly kind: 'chosen'; readonly backup: ChosenBackup }
  /** Its error is empty if restic has read this data. */
  | { readonly kind: 'read'; readonly restore: FailedRestore }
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

export interface Ancestor {
  readonly name: string;
  /** As `markText` writes it. */
  readonly mark: string;
  /** The last counter of that mark. 0 if the store no longer knows it. */
  readonly count: number;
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
  /** The obstacle is a move or a restore, so it will pass. */
  readonly isBusy?: true;
  /** The earlier generations that a move or a failover has carried on in full. */
  readonly continues?: readonly Ancestor[];
  /** What a person can do if the job fails. */
  readonly advice?: readonly string[];
}

export interface BackupReport {
  /** 0: no backup was tried, and a look at the repository has found the error. */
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

export type BackupWork = Extract<OperationDetails, { readonly kind: 'backup' | 'restore' }>;

export interface BeginRequest {
  readonly wish:
    | { readonly kind: 'backup'; readonly isScheduled: boolean }
    | { readonly kind: 'forget'; readonly ids: readonly string[] }
    | ({ readonly kind: 'restore'; readonly backup: string; readonly at?: number | undefined } & RestoreWish);
  readonly author: string;
}

export interface Begun {
  /** Of the operation. Empty while a manager lacks the feature `operations`: the daemon then does the work at once. */
  readonly id: Id;
  readonly work: BackupWork;
}

export interface AttemptId {
  /** Of the operation. */
  readonly id: Id;
  readonly round: number;
}

/** What the work writes to the store. */
export type WorkStep =
  | { readonly kind: 'notes' }
  | { readonly kind: 'change'; readonly change: BackupChange }
  | { readonly kind: 'saved'; readonly job: string; readonly key: string }
  | {
      readonly kind: 'record';
      readonly report: BackupReport;
      readonly made?: MadeBackup;
      readonly failure: string;
    }
  /** Refused while a restore waits or runs. */
  | { readonly kind: 'forgetting' }
  | { readonly kind: 'chosen'; readonly latestAt: number }
  /** A restore under another name changes no home. */
  | { readonly kind: 'copied' }
  | { readonly kind: 'commit'; readonly group: RestoreGroup; readonly lacks: readonly string[] };

export interface Advance {
  /** Absent for work that is no operation. */
  readonly attempt?: AttemptId;
  readonly step: WorkStep;
  readonly notes: readonly string[];
}

export interface BackupService {
  /** The sealed file from beginning to end. */
  create(request: BackupRequest, context: CallContext): AsyncIterable<BackupPart>;
  /** With the passwords. */
  getSettings(context: CallContext): Promise<{ readonly backups?: ClusterBackups }>;
  getStatus(context: CallContext): Promise<BackupStatus>;
  change(change: BackupChange, context: CallContext): Promise<void>;
  plan(context: CallContext): Promise<readonly BackupJob[]>;
  /** Any manager answers, also without a leader. @param data `nodeId` is empty for the only home */
  describeData(
    data: { readonly name: string; readonly nodeId: Id },
    context: CallContext,
  ): Promise<RestoredData>;
  /** The groups that are still to be restored. */
  prepareRestore(restore: RestoreDetails, context: CallContext): Promise<readonly RestoreGroup[]>;
  /** Before a restore, new machines get the labels of lost nodes of their names, because constraints may ask for them. */
  begin(request: BeginRequest, context: CallContext): Promise<Begun>;
  /** Any manager answers. For a later round, it first waits until the nodes have found the leader. */
  getWork(attempt: AttemptId, context: CallContext): Promise<BackupWork>;
  /** Commits the step together with the operation's next form, and only while the attempt holds. */
  advance(request: Advance, context: CallContext): Promise<void>;
  show(progress: { readonly attempt: AttemptId; readonly text: string }, context: CallContext): Promise<void>;
}
