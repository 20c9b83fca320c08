// Long work that the leader drives, and that outlives its client and an election. docs/design/operations.md explains it.
import type { Id, Meta } from './meta.ts';
import type { Rollout } from './stack.ts';
import type { BackupDetails, RestoreDetails } from './volumes/backup_work.ts';
import type { MoveWork } from './volumes/data_move.ts';
import type { MirrorWork } from './volumes/mirror.ts';

export type OperationState = 'waiting' | 'running' | 'done' | 'failed' | 'cancelled';

export interface OperationBase {
  readonly id: Id;
  readonly meta: Meta;
  /** What it works on, for people. */
  readonly subject: string;
  /** Two operations that share a claim take turns. */
  readonly claims: readonly string[];
  /** A later operation has a greater number. */
  readonly turn: number;
  /** Who began it. */
  readonly author: string;
  readonly state: OperationState;
  /** Counts the attempts. Only the newest one may write. */
  readonly round: number;
  /** The attempts that have ended with an error. An election is no failure. */
  readonly failures: number;
  /** Who has asked to end it; empty if nobody has. */
  readonly cancelledBy: string;
  /** Why it has failed, or why it tries again. */
  readonly error: string;
  /** What it has to tell, oldest first. The list only grows. */
  readonly notes: readonly string[];
  /** The nodes that must clean up after its end. Its record stays until they have. */
  readonly untidy: readonly Id[];
}

/** What a kind needs to go on after an election. */
export type OperationDetails =
  | { readonly kind: 'move'; readonly move: MoveWork }
  | { readonly kind: 'rollout'; readonly rollout: Rollout }
  | { readonly kind: 'backup'; readonly backup: BackupDetails }
  | { readonly kind: 'restore'; readonly restore: RestoreDetails }
  | { readonly kind: 'mirror'; readonly mirror: MirrorWork };

export type Operation = OperationBase & OperationDetails;
export type OperationKind = Operation['kind'];
export type OperationOf<Kind extends OperationKind> = Extract<Operation, { readonly kind: Kind }>;

/** One part of an operation, such as a service of a rollout. Only the leader's memory has it. */
export interface PartProgress {
  readonly name: string;
  /** `blocked`: it waits for a part that has failed. */
  readonly state: 'busy' | 'done' | 'failed' | 'blocked';
  readonly text: string;
}

export function hasEnded({ state }: Pick<OperationBase, 'state'>): boolean {
  return state !== 'waiting' && state !== 'running';
}

/** True when nothing is left to do for it. */
export function isSettled(operation: Pick<OperationBase, 'state' | 'untidy'>): boolean {
  return hasEnded(operation) && operation.untidy.length === 0;
}

export function phaseOf(details: OperationDetails): string {
  switch (details.kind) {
    case 'move':
      return details.move.phase;
    case 'rollout':
      return details.rollout.isUndoing ? 'undoing' : details.rollout.phase;
    case 'backup':
      return details.backup.phase;
    case 'restore':
      return details.restore.latestAt === 0 ? 'choosing' : 'restoring';
    case 'mirror':
      return details.mirror.phase;
  }
}

export function stackClaim(stack: string): string {
  return `stack ${stack}`;
}

/** @param name of a volume, or the path of a bound folder */
export function dataClaim(name: string): string {
  return `data ${name}`;
}
