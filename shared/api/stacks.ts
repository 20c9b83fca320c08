// Stacks and their rollouts in the Engine API, at /skein/stacks. docs/design/internal-labels-and-calls.md lists the calls.
import type { ReleaseSummary } from './stack_history.ts';

export interface StackJson {
  readonly Name: string;
  /** The open rollout, or empty. */
  readonly OperationID: string;
  /** A rollout that is submitted now is refused. */
  readonly Busy: boolean;
  /** With `?place=`: another command may come first. */
  readonly Behind?: boolean;
  /** The newest. */
  readonly Release?: ReleaseSummary;
  /** The running commit and its recent ancestors, newest first. A list of stacks lacks them. */
  readonly Commits?: readonly string[];
}

export interface SubmittedJson {
  readonly OperationID: string;
  /** 0 if the rollout only waits for services. */
  readonly Release: number;
}

export interface FaultJson {
  /** `late`: the time limit came while the service was on its way. */
  readonly Kind: 'refused' | 'failed' | 'late';
  readonly Subject: string;
  readonly Text: string;
  /** The task whose log may explain it, or empty. */
  readonly TaskID: string;
}

export interface RolloutJson {
  readonly Stack: string;
  readonly Faults: readonly FaultJson[];
  /** It has failed, and the services run as before. */
  readonly Undone: boolean;
}
