// The calls on stacks. No answer holds the plan of a rollout.
import type { Id } from '../model/meta.ts';
import type { Release, RolloutWish } from '../model/stack.ts';

export interface StackView {
  readonly name: string;
  /** The open rollout, or empty. */
  readonly operationId: Id;
  /** A rollout that is submitted now is refused. */
  readonly isBusy: boolean;
  /** The caller has a place in the line, and another command may come first. */
  readonly isBehind: boolean;
  /** Newest first. A list of stacks has only the newest. */
  readonly releases: readonly Release[];
}

export interface GetStackRequest {
  readonly name: string;
  /** The caller waits for its turn, so a rollout that nobody follows gives way. */
  readonly isAwaited: boolean;
  /** Names the caller's place in the stack's line, or is empty. */
  readonly place: string;
  /** Since the caller first asked for that place. */
  readonly waitedMs: number;
  /** The caller gives that place up. */
  readonly isLeaving: boolean;
}

export interface NewRelease extends Pick<Release, 'cause' | 'changes' | 'origin' | 'images'> {
  /** For a later rollback. Only clients read them. */
  readonly specs: Uint8Array;
  /** Of the services that another program has deployed. Empty unless this is their first release. */
  readonly foundSpecs: Uint8Array;
  /** The number of the newest release that the plan has seen, or 0. */
  readonly after: number;
  /** Old releases, and the secrets and configs that only they need. What is in use stays. */
  readonly dropped: readonly Id[];
}

export interface SubmitRolloutRequest {
  readonly stack: string;
  readonly author: string;
  /** Absent: the rollout only waits for the watched services. */
  readonly release?: NewRelease;
  readonly wish: RolloutWish;
  readonly timeoutMs: number;
  /** For `Release.commits`: of the new release, or else of the one that runs. Empty if they are unknown. */
  readonly commits: readonly string[];
}

export interface SubmittedRollout {
  readonly operationId: Id;
  /** 0 without a release. */
  readonly release: number;
}

export interface RemoveStackRequest {
  readonly name: string;
  readonly author: string;
  /** The caller still removes the stack's objects. The releases stay, and no rollout begins for a few seconds. */
  readonly isUnderWay: boolean;
}
