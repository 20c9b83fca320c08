// The identity of a piece of data. A home says on which node the data is, and a mark says which bytes those are. The store
// has it, and so has the disk of the node.

/** A node reports so many marks at most. It is twice the number of volumes that it reports. */
export const MAX_TOLD_MARKS = 2_000;

export interface DataMark {
  /** Stays the same through moves, restores and releases. */
  readonly id: string;
  /** Each of those raises it. */
  readonly generation: number;
  /** Stands for the node and the moment at which this generation began, because a restored state may give a number again. */
  readonly origin: string;
}

/**
 * Tells apart the disks that have one mark, such as a home and its snapshot. Only the home raises the counter. Its disk has
 * each number first, and the store gets it from the node's report.
 */
export interface MarkCount {
  readonly mark: DataMark;
  readonly count: number;
}

/** What a task must find on its node before it starts. */
export interface ExpectedData {
  /** Of a volume, or the path of a folder. */
  readonly name: string;
  readonly mark: DataMark;
  /**
   * `marked`: only data with this mark. `unmarked`: the data is on the node, and may not have got this mark yet.
   * `any`: the generation begins with this task, on whatever the node has or on a new volume, unless it has begun already.
   */
  readonly accepts: 'marked' | 'unmarked' | 'any';
  /** The volume is on the disk of a mirror, or about to be made there. No other volume of that name counts. */
  readonly awaitsMirror?: true;
}

/** How the data on a node differs from the data that was last written. */
export type DataTrouble = 'missing' | 'older' | 'other';

/** A mark on a node's disk, as the node reports it. */
export interface NodeMark {
  readonly name: string;
  readonly mark: DataMark;
  /**
   * `left`: the node was told that this copy is no home any more, or that its counter is behind.
   * `removed`: a person has deleted the volume. `other`: the folder of an earlier generation hides it.
   */
  readonly state: 'current' | 'left' | 'removed' | 'missing' | 'other';
  /** See `MarkCount`. 0 if the disk has none, or is missing. Nodes before 1.3.0 report none. */
  readonly count?: number;
}

/**
 * From the leader to a node. `stamp` marks the data that the node has. The others concern only data with this very mark.
 * `expect`: a disk with a lower counter is an older copy. `raise`: the same, and a disk with this very counter counts on.
 */
export interface MarkOrder {
  readonly action: 'stamp' | 'leave' | 'expect' | 'raise';
  readonly name: string;
  readonly mark: DataMark;
  /** The counter in the store, for `expect` and `raise`. */
  readonly count?: number;
  /** With `stamp`: a person has chosen the files of this name, whatever mark they have. Files that were set aside get `name` back. */
  readonly chosen?: string;
}

export function isSameMark(one: DataMark | undefined, other: DataMark | undefined): boolean {
  return (
    one !== undefined &&
    one.id === other?.id &&
    one.generation === other.generation &&
    one.origin === other.origin
  );
}

/** True if both are marks of the same data, and the first is of an earlier generation. */
export function isEarlierMark(one: DataMark | undefined, other: DataMark | undefined): boolean {
  return one !== undefined && one.id === other?.id && one.generation < other.generation;
}

/** Each generation counts from 0. */
export function countOf(counted: MarkCount | undefined, mark: DataMark | undefined): number {
  return counted !== undefined && isSameMark(counted.mark, mark) ? counted.count : 0;
}
