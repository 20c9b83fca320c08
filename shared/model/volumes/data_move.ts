// What the cluster stores about volumes on their way to another node. docs/design/volumes.md explains the phases.
import type { Id } from '../meta.ts';

export type WorkPhase = 'copying' | 'stopping' | 'syncing' | 'switching';
export type MovePhase = WorkPhase | 'done' | 'failed';

export interface MoveEnd {
  readonly nodeId: Id;
  readonly hostname: string;
}

export interface MoveRoute {
  /** The volumes of one group. They change their home together. */
  readonly names: readonly string[];
  readonly from: MoveEnd;
  readonly to: MoveEnd;
}

/** What an operation of the kind `move` needs to go on. */
export interface MoveWork extends MoveRoute {
  readonly phase: WorkPhase;
  /** Files that changed after this time of the source's clock are copied again, epoch ms. 0 before the first pass. */
  readonly since: number;
  /** While switching: the round in which the target sealed its copy. It installs the copy only for that round. */
  readonly sealedRound: number;
  /** The new names of the older copies that the target had. */
  readonly setAside: readonly string[];
}

/** A move with its state, as release 1.1.0 stores and lists it. */
export interface DataMove extends Omit<MoveWork, 'phase' | 'sealedRound'> {
  readonly phase: MovePhase;
  /** Nodes refuse the steps of an earlier round. */
  readonly round: number;
  /** Why the move failed, or why it tries again. */
  readonly error: string;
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

export function bytesPerSecond({ bytes, elapsedMs }: MoveProgress): number {
  return elapsedMs === 0 ? 0 : Math.round((bytes * 1_000) / elapsedMs);
}

/** True if no task may start with the volumes while the move runs. */
export function holdsTasks({ phase }: MoveWork): boolean {
  return phase !== 'copying';
}
