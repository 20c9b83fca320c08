// What the cluster stores about data on its nodes: one record for each volume or bound folder, and each node that has it.
import type { Annotations, Id, Meta } from '../meta.ts';
import type { Storage } from './storage.ts';
import { isTerminal, type Task } from '../task.ts';
import type { DataMove } from './data_move.ts';
import type { BackupOutcome } from './backup.ts';
import type { DataMark, DataTrouble, MarkCount } from './mark.ts';

/** Of a volume in a spec, a service or the cluster. `false`: replicas may start without their data. */
export const WAIT_LABEL = 'skein.wait-for-data';
/** Of a volume in a spec or a service. `true`: two tasks of one slot may write together. */
export const SHARED_WRITES_LABEL = 'skein.shared-writes';
/** `errorCode` of a task that waits for the node with its data, or for the choice of one. */
export const WAITS_FOR_DATA = 'waits-for-data';
/** `errorCode` of a task that its node holds back, because it would be a second server for a database. */
export const DATA_IN_USE = 'data-in-use';

/** A home remembers so many generations that it continues. */
export const MAX_LINEAGE = 16;

export interface Volume {
  readonly id: Id;
  readonly meta: Meta;
  /** `name` is that of a volume, or the absolute path of a folder. */
  readonly spec: Annotations & { readonly driver: string };
  /** Absent if a manager older than 1.1.0 has rewritten the record. It then says nothing. */
  readonly copy?: Copy;
  /** The record of a move has this instead of a copy. */
  readonly move?: DataMove;
  /** One record for each node has this instead of a copy, and no name. So one change stores all counters of the node. */
  readonly counts?: readonly CopyCount[];
}

export interface CopyCount extends MarkCount {
  readonly name: string;
}

export interface Copy {
  readonly nodeId: Id;
  /** Names the node after a restore has removed it. */
  readonly hostname: string;
  /** `planned`: a task was sent there and has not started. `left`: a person gave this home up. */
  readonly state: 'planned' | 'home' | 'left';
  /** `local` until the node says otherwise. Only local data binds tasks to a node. */
  readonly storage: Storage;
  readonly writers: readonly Writer[];
  /** Names of services that read a copy of their own before this one became a home. They do not follow it. */
  readonly apart: readonly string[];
  readonly backup?: BackupOutcome;
  /** The mark that the node has reported for this copy. */
  readonly mark?: DataMark;
  /** The mark that the node may put on this copy, and has not reported yet. */
  readonly nextMark?: DataMark;
  /** A person has chosen the files that the node has under this name. Absent once they have `nextMark`. */
  readonly chosen?: string;
  /** The mark that this copy got by a move or a return to it, then those of the earlier generations whose data it has in full. */
  readonly lineage?: readonly DataMark[];
  /** Of a home whose node does not have the data that was last written. */
  readonly trouble?: DataTrouble;
  /** When this home came from a backup of the state, until a task starts there. Nodes may know of a newer copy. */
  readonly restoredAt?: number;
  /** When a task was sent to begin this data. A move keeps that. Absent for data that was found or restored. */
  readonly beganAt?: number;
  /** A node has seen a database server run on it. */
  readonly isDatabase?: true;
}

export interface Writer {
  /** By name, so that a service finds its home when it is created again. */
  readonly service: string;
  /** The replica that stays at home when the service has more than one. */
  readonly slot: number;
  /** The last ones that allowed the node. Only others can move the home, so a changed label of a node cannot. */
  readonly constraints: readonly string[];
  /** Absent until the node has seen files in the data. */
  readonly lastUse?: LastUse;
}

/** How a writer last had its files. A spec that differs from it may leave them behind. */
export interface LastUse {
  /** In the container. */
  readonly path: string;
  /** Empty for a service outside a stack. */
  readonly stack: string;
  readonly image: string;
  /** The known VOLUMEs of that image. */
  readonly imagePaths: readonly string[];
  /** A digest of the environment and the command. */
  readonly settings: string;
  /** When the leader first heard of files. */
  readonly since: number;
  /** When the service was removed. */
  readonly endedAt?: number;
}

/** Undefined until every manager knows marks. */
export function markOf({ mark, nextMark }: Copy): DataMark | undefined {
  return nextMark ?? mark;
}

export function isFolder(name: string): boolean {
  return name.startsWith('/');
}

/** For `data.before-` and eight characters, this is `data`. Undefined unless the name is of a copy that was set aside. */
export function nameBeforeAside(name: string): string | undefined {
  return /^(.+)\.before-\w{8}$/.exec(name)?.[1];
}

/** `volume data` or `folder /srv/data`. */
export function dataText(name: string): string {
  return `${isFolder(name) ? 'folder' : 'volume'} ${name}`;
}

/** A task that was given up keeps its last status, but waits no more. */
export function waitsForData({ status, desiredState }: Task): boolean {
  return status.errorCode === WAITS_FOR_DATA && !isTerminal(desiredState) && !isTerminal(status.state);
}
