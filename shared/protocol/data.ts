// Where the cluster's data is, as operators see and change it.
import type { Id } from '../model/meta.ts';
import type { DataMove, MoveProgress } from '../model/volumes/data_move.ts';
import type { ListedAsideDisk, MirrorFacts } from './mirrors.ts';
import type { CallContext } from './peer.ts';

/** One thing that a person can do about data. */
export interface Way {
  /** `return` and `move` keep all data. `promote` may lose the latest writes, and `restore`, `dump` and `copy` do. `remove` is for a left copy. */
  readonly kind:
    | 'return'
    | 'move'
    | 'promote'
    | 'restore'
    | 'dump'
    | 'copy'
    | 'choose'
    | 'give-up'
    | 'remove';
  /** A clause in the imperative, which has the commands. */
  readonly text: string;
  /** For a shell on a manager, in order. `NODE` is for the person to fill in. None if no command of skein does it. */
  readonly commands: readonly string[];
}

/** A volume or a bound folder on one node. */
export interface DataCopy {
  readonly name: string;
  readonly nodeId: Id;
  readonly hostname: string;
  /** `copy`: the node reports it, and the store has no record. `shared`: its files are on a server. `mirror`: the second node of one. */
  readonly state: 'home' | 'planned' | 'left' | 'shared' | 'copy' | 'mirror';
  /** `down`, `drained`, `paused` or `removed`. Empty while the node takes tasks. */
  readonly absence: string;
  /** Names of the services that use this copy. */
  readonly users: readonly string[];
  /** The replicas that run at this home or wait for it, as `db.1`. */
  readonly replicas: readonly string[];
  /** Services that use another copy of this name, although their constraints allow this home. */
  readonly apart: readonly string[];
  /** As in its record. */
  readonly beganAt?: number;
  /** Best first. For a home that cannot run tasks, and for a left copy that is safe to remove. */
  readonly ways?: readonly Way[];
  /** The removal of its node does not give up this home, because a backup or a copy exists. */
  readonly outlivesNode?: true;
  /** Sentences about second copies of a program that write data of this name. Absent: there are none. */
  readonly sharing?: readonly string[];
  /** On the home and on the second node of a mirror. */
  readonly mirror?: MirrorFacts;
  /** Why its group lacks the mirror of its label. It continues the name. Only the group's first volume has it. */
  readonly unmetLabel?: string;
  /** A service runs without the files of this home. The text has the advice too. */
  readonly abandonment?: { readonly text: string; readonly isDatabase: boolean };
}

export interface DataList {
  readonly copies: readonly DataCopy[];
  /** How many more a large cluster has. Copies without a record are omitted first. */
  readonly omitted: number;
  /** The disks of former mirrors. Absent if there is none. */
  readonly setAside?: readonly ListedAsideDisk[];
}

export interface ListDataRequest {
  /** A reference. Empty: all nodes. */
  readonly node: string;
}

/** Names in one question. */
export const MAX_LOCATED = 100;

export interface DataNames {
  readonly names: readonly string[];
  readonly asksForUse?: boolean;
}

/** All that a worker may learn of other nodes' data. */
export interface DataHome extends Pick<DataCopy, 'name' | 'nodeId' | 'hostname'> {
  /** The name has no home, and this plugin of the node has a volume of that name. */
  readonly plugin?: string;
}

export interface DataHomes {
  readonly homes: readonly DataHome[];
  /** Whether a service or a task mounts one of the names. Absent unless asked for, and from a leader of 1.1.0. */
  readonly isMounted?: boolean;
}

export interface DataCatalogService {
  locateData(request: DataNames, context: CallContext): Promise<DataHomes>;
}

export interface ReleaseDataRequest {
  readonly names: readonly string[];
  /** A host name or an id, also of a removed node. Empty: the only home. */
  readonly node: string;
  readonly dryRun: boolean;
}

export interface DataRelease {
  /** Sentences. A dry run says what would be given up, and a real one what happens next. */
  readonly notes: readonly string[];
}

export function isAway({ absence }: Pick<DataCopy, 'absence'>): boolean {
  return absence === 'down' || absence === 'removed';
}

export interface MoveDataRequest {
  /** A volume. The others of its group go with it. Empty in a drain. */
  readonly name: string;
  /** A reference. Empty: the only home. */
  readonly from: string;
  /** A reference. Empty: the leader chooses. */
  readonly to: string;
  /** Drains `from` within this time, and moves all its volumes. */
  readonly drainMs?: number;
  /** A daemon of 1.1.0 names nobody. */
  readonly author?: string;
}

export interface ListedMove {
  readonly id: Id;
  readonly move: DataMove;
  readonly progress?: MoveProgress;
  /** After a move: its replicas that do not run yet, each with its state or error. */
  readonly starting: readonly string[];
  /** The id of the operation whose end it waits for, or empty. */
  readonly waitsFor: string;
}

export interface DataMoves {
  readonly moves: readonly ListedMove[];
  /** Sentences about the data that a drain leaves on its node. */
  readonly notes: readonly string[];
}
