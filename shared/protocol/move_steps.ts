// What the leader asks of the two nodes of a move. A node asks for nothing, and never talks to the other one.
import type { Id, Labels } from '../model/meta.ts';
import type { VolumeOptions } from '../model/volumes/volume_options.ts';

export interface MovedVolume {
  readonly name: string;
  readonly labels: Labels;
  readonly options: VolumeOptions;
  readonly createdAt: number;
}

export interface Offer {
  readonly volumes: readonly MovedVolume[];
  /** The volumes with a receipt of the files that a stack has shipped into them. */
  readonly shipped: readonly string[];
  /** With the holes of sparse files. */
  readonly bytes: number;
  readonly diskBytes: number;
}

/** One attempt of a move. */
export interface Round {
  readonly id: Id;
  readonly round: number;
  readonly names: readonly string[];
}

/** One run of rsync. */
export interface Pass {
  readonly name: string;
  /** Copies the files that changed after this mark, whatever their size and time say. 0: compares all files. */
  readonly since: number;
  /** Nobody writes, so every file must arrive. */
  readonly isFinal: boolean;
  /** Copies the receipt instead of the data. */
  readonly isReceipt?: boolean;
}

/** Each step may be repeated. An error that is not `retryable` ends the move. */
export interface MoveSteps {
  /** Begins a round on the source. */
  offer(): Promise<Offer>;
  /** Begins a round on the target. @param paths what the group's services bind */
  accept(offer: Offer, paths: readonly string[]): Promise<void>;
  /** The source's time. Every later write shows in the change time of its file. */
  mark(isFinal: boolean): Promise<number>;
  /** Joins rsync on both nodes. @returns false if some files did not arrive */
  copy(pass: Pass, onBytes: (count: number) => void): Promise<boolean>;
  /** Writes the target's files to its disk. After the final pass, the target takes no more bytes in this round. */
  flush(isFinal: boolean): Promise<void>;
  /** Gives the target's copies their names. @returns the new names of its older copies */
  install(): Promise<readonly string[]>;
  /** Fails if a container uses the source's copy, or if that has changed since the mark. */
  confirm(since: number): Promise<void>;
  /** The node drops what is unfinished. @returns the volumes that it got by this move */
  end(nodeId: Id): Promise<readonly string[]>;
}
