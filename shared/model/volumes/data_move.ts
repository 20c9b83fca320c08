// What the cluster stores about volumes on their way to another node. docs/design/volumes.md explains the phases.
import type { Id } from '../meta.ts';

export type MovePhase = 'copying' | 'stopping' | 'syncing' | 'switching' | 'done' | 'failed';

export interface MoveEnd {
  readonly nodeId: Id;
  readonly hostname: string;
}

export interface DataMove {
  /** The volumes of one group. They change their home together. */
  readonly names: readonly string[];
  readonly from: MoveEnd;
  readonly to: MoveEnd;
  readonly phase: MovePhase;
  /** Counts the attempts. Nodes refuse the steps of an earlier one. */
  readonly round: number;
  /** Files that changed after this time of the source's clock are copied again, epoch ms. 0 before the first pass. */
  readonly since: number;
  /** Why the move failed, or why it tries again. */
  readonly error: string;
  /** The new names of the older copies that the target had. */
  readonly setAside: readonly string[];
  /** Ids of the nodes that have yet to learn that the move is over. */
  readonly untidy: readonly Id[];
}

/** Of the pass that runs. Only the leader's memory has it. */
export interface MoveProgress {
  readonly bytes: number;
  /** 0 for a pass that copies only changes. */
  readonly totalBytes: number;
  readonly elapsedMs: number;
}

export function isOver({ phase }: DataMove): boolean {
  return phase === 'done' || phase === 'failed';
}

/** True while no task may start with these volumes. */
export function holdsTasks(move: DataMove): boolean {
  return move.phase !== 'copying' && !isOver(move);
}
