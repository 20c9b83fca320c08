// What the cluster stores about backups by restic. The repository alone says which backups exist. Times are epoch ms.
import type { Id, Labels } from '../meta.ts';
import type { DataMark, DataTrouble } from './mark.ts';

/** Of a volume in a spec, or a service. `false` leaves the data out, and `true` saves its files. */
export const BACKUP_LABEL = 'skein.backup';
/** A shell command in the container. Its output is saved instead of the files. */
export const DUMP_LABEL = 'skein.backup.dump';
/** Paths inside the data that are left out, apart by commas. */
export const EXCLUDE_LABEL = 'skein.backup.exclude';
/** A shorter passphrase can be guessed, even though scrypt makes that slow. */
export const MIN_PASSPHRASE_CHARACTERS = 8;

/** All that a node needs to open the repository. Everything but `repository` is secret. */
export interface BackupTarget {
  /** As restic writes it, without a password. */
  readonly repository: string;
  /** Variables for restic, such as RESTIC_PASSWORD. */
  readonly environment: Readonly<Record<string, string>>;
  /** These three are contents of files, or empty. */
  readonly sshKey: string;
  readonly knownHosts: string;
  readonly caCert: string;
}

/** How many hours, days, weeks and months keep their last complete backup. */
export interface Periods {
  readonly hourly: number;
  readonly daily: number;
  readonly weekly: number;
  readonly monthly: number;
}

export interface BackupSettings {
  readonly target: BackupTarget;
  /** Seals the cluster's state. No worker gets it. */
  readonly passphrase: string;
  readonly schedule: string;
  /** Complete backups. */
  readonly keep: number;
  /** Absent if all are 0. */
  readonly periods?: Periods;
  /** The server deletes nothing, so skein does not try. */
  readonly isAppendOnly?: true;
  readonly maxPauseMs: number;
}

/** What a backup has of a volume or folder. */
export type SavedForm = 'files' | 'dump';

export interface BackupOutcome {
  /** 0: never. */
  readonly goodAt: number;
  /** When the last good backup counts as old. */
  readonly oldAt: number;
  /** Why the last try failed. Empty if it did not. */
  readonly error: string;
  /** Of the last good backup of a home. Absent if release 1.1.0 has recorded that. */
  readonly holds?: SavedForm;
}

export interface SavedName {
  /** Of a volume, or the path of a folder. */
  readonly name: string;
  readonly time: number;
  /** As `markText` writes it. Absent for data without a mark. */
  readonly mark?: string;
  readonly holds?: SavedForm;
}

/** A path that only the image of a service declares as a volume. */
export interface ImageVolume {
  readonly serviceId: Id;
  readonly target: string;
}

export interface ChosenBackup {
  /** The beginning of its snapshot's id. */
  readonly id: string;
  readonly time: number;
}

/** What restic found at the last check that came to an end. */
export interface RepositoryCheck {
  readonly checkedAt: number;
  /** restic's words. Empty if the last backup is sound, and the next one can rely on the repository. */
  readonly damage: string;
  /** Their content has changed. Each is a path in the repository, or its beginning. */
  readonly corruptFiles: readonly string[];
  /** The ids of earlier backups that have lost data for good. */
  readonly damagedBackups: readonly string[];
}

/** restic itself has failed. A restore that skein refuses, or that a person cancels, is not one. */
export interface FailedRestore {
  /** Of volumes and folders. None if restic could not even list the backups. */
  readonly names: readonly string[];
  /** The id of the backup, or empty. */
  readonly backup: string;
  readonly error: string;
}

export interface ClusterBackups {
  readonly settings: BackupSettings;
  /** The cluster forgets only snapshots of its own series. A restored cluster begins a new one. */
  readonly series: Id;
  /** A restored cluster makes no backup until a person says so, because it may be a drill or may still lack data. */
  readonly isPaused: boolean;
  readonly dueAt: number;
  readonly outcome: BackupOutcome;
  /** Why old backups could not be removed after the last one. */
  readonly pruneError: string;
  /** restic's id. Absent until a leader of 1.2.0 or later has opened the repository. */
  readonly repositoryId?: string;
  /** The last backup of each generation. A name's newest comes first. It outlives the homes. Absent if there is none. */
  readonly saved?: readonly SavedName[];
  /** As the nodes named them at the last backup. Absent if there was none. */
  readonly imageVolumes?: readonly ImageVolume[];
  /** When the series began. Absent for one that began before 1.3.0. */
  readonly seriesAt?: number;
  /** The backup that a person chose for the restore of this cluster. Later ones of other series do not count. */
  readonly restoredFrom?: ChosenBackup;
  readonly check?: RepositoryCheck;
  /** It ends when the same restore succeeds, or when restic has read the whole repository. */
  readonly failedRestore?: FailedRestore;
}

/** A node that a restore has given up with its disk. A new machine of that name has none of its data. */
export interface LostNode {
  readonly nodeId: Id;
  readonly hostname: string;
  /** Emptied when a new machine has got them. */
  readonly labels: Labels;
}

/** Which nodes of a backup are gone with their disks. */
export type Loss = 'managers' | 'all';

export const NO_OUTCOME: BackupOutcome = { goodAt: 0, oldAt: 0, error: '' };

/** Names a generation in the repository. Empty for none. */
export function markText(mark: DataMark | undefined): string {
  return mark === undefined ? '' : `${mark.id}.${mark.generation}.${mark.origin}`;
}

/** Why data is not saved. */
export function unsavedText(trouble: DataTrouble): string {
  const fact = {
    missing: 'its data is missing',
    older: 'the node has only a copy that lacks the last writes',
    other: 'the node has other data of that name',
  }[trouble];
  return `${fact}, so it is not saved`;
}
