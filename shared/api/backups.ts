// The JSON of /skein/backups, and the one rule by which the command, the doctor, the metrics and the web page judge a backup.
// Times are epoch milliseconds.
import { namesText } from '../formats/amount_text.ts';

/** Of the answer that is a dump: the id and the time of its backup. */
export const DUMP_SOURCE_HEADER = 'skein-backup';
/** The same of the last backup with earlier data, if there is one. */
export const EARLIER_DUMP_HEADER = 'skein-earlier-backup';
/** A sentence, if the last good backup has left the repository. */
export const VANISHED_DUMP_HEADER = 'skein-vanished-backup';

/** For each text that names a dump, and not all its steps. */
export const BEFORE_LOADING =
  'Stop the application until the dump is loaded, so that no visitor finds an empty database';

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
  /** The paths below it that a label leaves out. */
  readonly Without?: readonly string[];
  /** This data has no backup, but earlier data of its name has one from this time. */
  readonly EarlierAt?: number;
  /** What the backup of `GoodAt` or `EarlierAt` has. Absent if that is not known. */
  readonly Holds?: 'files' | 'dump';
  /** No service mounts it any more. */
  readonly Unused?: true;
}

/** Why no backup has something that a service writes. */
export const GAP_REASONS = {
  replicas: 'several replicas write it',
  global: 'a global service writes it',
  file: 'it is a single file',
  dump: 'one dump stands for several volumes or folders, whose files are not saved',
  template: 'its name differs for each node or task',
  homeless: 'it has no home yet',
  cache: 'it is a cache',
  shared: 'it is on shared storage',
  unnamed: 'it is a volume without a name',
  system: 'it is a path of the system',
  label: 'a label says so',
} as const;

export type GapReason = keyof typeof GAP_REASONS;

/** People take these for data that a backup has. */
export const SURPRISING_GAPS: readonly GapReason[] = ['replicas', 'global', 'file', 'dump', 'template'];

/** How to have it saved. A person who has set a label knows. */
export const GAP_CURES: Readonly<Record<Exclude<GapReason, 'label'>, string>> = {
  replicas: 'run one replica, or give each its own volume, such as data-{{.Task.Slot}}',
  global: 'make a replicated service for each node',
  file: 'bind its folder, or list it under x-skein-data if it is a file of a compose project',
  dump: 'move the label skein.backup.dump to the volume of the database, or give the others skein.backup=true',
  template: 'use no placeholder but {{.Task.Slot}} in its name',
  homeless: 'start its service',
  cache: 'remove the label skein.wait-for-data=false',
  shared: 'back it up at its server',
  unnamed: 'mount a named volume there',
  system: 'keep the files elsewhere',
};

export interface LeftOutData {
  /** Of a volume without a name: its path in the container. */
  readonly Name: string;
  /** In the project, if the volume stands for a path of it. */
  readonly Path?: string;
  readonly Service: string;
  readonly Nodes: readonly string[];
  readonly Reason: GapReason;
}

export interface KeptPeriods {
  readonly KeepHourly: number;
  readonly KeepDaily: number;
  readonly KeepWeekly: number;
  readonly KeepMonthly: number;
}

/** Absent while a manager is older than 1.3.0. A text is empty if there is nothing to say. */
export interface Soundness {
  /** When restic last checked the repository. 0: never. */
  readonly CheckedAt: number;
  /** What it found, unless a sound backup has followed. */
  readonly Damage: string;
  /** Paths in the repository, or their beginnings. */
  readonly CorruptFiles: readonly string[];
  /** The ids of earlier backups that have lost data. */
  readonly DamagedBackups: readonly string[];
  /** Why restic has failed a restore. */
  readonly RestoreError: string;
  /** The id of the backup that a person chose for the restore of this cluster. */
  readonly RestoredFrom: string;
}

export interface BackupStatus {
  /** Absent while no target is set. Its facts are those of whole backups. */
  readonly Cluster?: BackupFacts &
    Partial<KeptPeriods & Soundness> & {
      readonly Repository: string;
      readonly RepositoryID?: string;
      readonly AppendOnly?: boolean;
      readonly Schedule: string;
      readonly Keep: number;
      readonly Paused: boolean;
      readonly NextAt: number;
      readonly PruneError: string;
    };
  readonly Data: readonly DataBackup[];
  /** What services write besides. This and the next are absent before 1.2.0. */
  readonly LeftOut?: readonly LeftOutData[];
  /** The tasks that a backup has paused at this moment. */
  readonly PausedTasks?: readonly string[];
}

/** Who has made a backup that has the id of this cluster, and another series. */
const OTHER_SERIES = {
  original:
    'the cluster from which this one was restored. It has made backups since, and may still rely on these',
  copy: 'another copy of this cluster, such as a drill. It may still make backups, and rely on these',
  former:
    'this cluster before its restore or a `backup off`. If the former cluster still runs, it relies on these',
} as const;

export type OtherSeries = keyof typeof OTHER_SERIES;

/** One line for each kind of other series among the backups. */
export function otherSeriesLines(
  backups: readonly Pick<ListedBackup, 'ID' | 'OtherSeries'>[],
): readonly string[] {
  return Object.entries(OTHER_SERIES).flatMap(([kind, maker]) => {
    const ids = backups.filter(({ OtherSeries }) => OtherSeries === kind).map(({ ID }) => ID);
    return ids.length === 0 ? [] : `Made by ${maker}: ${ids.join(', ')}`;
  });
}

export interface ListedBackup {
  readonly ID: string;
  readonly ClusterID: string;
  readonly Time: number;
  readonly Complete: boolean;
  readonly Data: readonly string[];
  readonly Images: number;
  /** The data of which it has an earlier generation that no later backup has. Only in lists. */
  readonly LastOf?: readonly string[];
  /** It has lost data for good. Only in lists. */
  readonly Damaged?: true;
  /** Absent for the cluster's own backups, and for those of another cluster id. Only in lists. */
  readonly OtherSeries?: OtherSeries;
}

/** The result of a call with `Detach`. Earlier releases ignore that field, and answer when the work has ended. */
export interface BegunJson {
  readonly Operation: string;
}

/** A line of a long call. The call has succeeded only if a line has `Result`. */
export interface WorkLine<T = unknown> {
  /** Replaces the progress before it. */
  readonly Progress?: string;
  readonly Note?: string;
  /** Only between nodes: a restore waits for the leader's permit. */
  readonly Ready?: true;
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

/** The clocks of a client and the leader may differ by this much without a word. */
const CLOCK_SLACK_MS = 60_000;

/** A clock is or was wrong, so nobody knows the age of such a backup. */
export function isDatedAhead(time: number, now: number): boolean {
  return time > now + CLOCK_SLACK_MS;
}

/** @param chosen the id of the backup that a person chose, or empty */
export function restoreRestCommand(chosen = ''): string {
  return chosen === '' ? 'skein backup restore' : `skein backup restore --backup ${chosen}`;
}

function leftOutName({ Name, Path, Service }: LeftOutData): string {
  return `${Path === undefined ? Name : `${Path} (volume ${Name})`} of ${Service}`;
}

/** What is left out against the user's wish, by reason. */
export function gapsOf({ LeftOut = [] }: BackupStatus) {
  const reasons = new Set(LeftOut.map(({ Reason }) => Reason).filter((reason) => reason !== 'label'));
  return Array.from(reasons, (reason) => ({
    reason,
    names: namesText(LeftOut.filter(({ Reason }) => Reason === reason).map(leftOutName)),
  }));
}

/** `uploads of web on h1, h2: several replicas write it` */
function leftOutText(data: LeftOutData): string {
  const { Nodes, Reason } = data;
  return `${leftOutName(data)}${Nodes.length > 0 ? ` on ${namesText(Nodes)}` : ''}: ${GAP_REASONS[Reason]}`;
}

/** One line for each thing that services write and no backup has. */
export function leftOutLines({ Data, LeftOut = [] }: BackupStatus): readonly string[] {
  const labelled = Data.flatMap(({ Name, Node, Method, Without = [] }) => {
    const names = Method === 'excluded' ? [Name] : Without.map((path) => `${Name}/${path}`);
    return names.map((name) => `${name} on ${Node}: ${GAP_REASONS.label}`);
  });
  return [...LeftOut.map(leftOutText), ...labelled];
}

/** For a restore of the newest data. @param source the id and the time of a backup */
export function earlierDataText(source: string): string {
  return `Backup ${source} has earlier data, from before a release, a restore or a move. To get that, name it with --backup`;
}
