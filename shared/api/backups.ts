// The JSON of /skein/backups, and the one rule by which the command, the doctor, the metrics and the web page judge a backup.
// Times are epoch milliseconds.
import { namesText } from '../formats/amount_text.ts';

/** Of the answer that is a dump: the id and the time of its backup. */
export const DUMP_SOURCE_HEADER = 'skein-backup';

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
}

/** Why no backup has something that a service writes. */
export const GAP_REASONS = {
  replicas: 'several replicas write it',
  global: 'a global service writes it',
  file: 'it is a single file',
  template: 'its name differs for each node or task',
  homeless: 'it has no home yet',
  cache: 'it is a cache',
  shared: 'it is on shared storage',
  unnamed: 'it is a volume without a name',
  system: 'it is a path of the system',
  label: 'a label says so',
} as const;

export type GapReason = keyof typeof GAP_REASONS;

export interface LeftOutData {
  /** Of a volume without a name: its path in the container. */
  readonly Name: string;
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

export interface BackupStatus {
  /** Absent while no target is set. Its facts are those of whole backups. */
  readonly Cluster?: BackupFacts &
    Partial<KeptPeriods> & {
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

export interface ListedBackup {
  readonly ID: string;
  readonly ClusterID: string;
  readonly Time: number;
  readonly Complete: boolean;
  readonly Data: readonly string[];
  readonly Images: number;
  /** The data of which it has an earlier generation that no later backup has. Only in lists. */
  readonly LastOf?: readonly string[];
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

/** `uploads of web on h1, h2: several replicas write it` */
export function leftOutText({ Name, Service, Nodes, Reason }: LeftOutData): string {
  return `${Name} of ${Service}${Nodes.length > 0 ? ` on ${namesText(Nodes)}` : ''}: ${GAP_REASONS[Reason]}`;
}

/** One line for each thing that services write and no backup has. */
export function leftOutLines({ Data, LeftOut = [] }: BackupStatus): readonly string[] {
  const labelled = Data.flatMap(({ Name, Node, Method, Without = [] }) => {
    const names = Method === 'excluded' ? [Name] : Without.map((path) => `${Name}/${path}`);
    return names.map((name) => `${name} on ${Node}: ${GAP_REASONS.label}`);
  });
  return [...LeftOut.map(leftOutText), ...labelled];
}
