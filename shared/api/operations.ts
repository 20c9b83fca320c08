// An operation in the Engine API, at /skein/operations.

export interface OperationPart {
  readonly Name: string;
  readonly State: 'busy' | 'done' | 'failed' | 'blocked';
  readonly Text: string;
}

export interface OperationJson {
  readonly ID: string;
  readonly Kind: string;
  readonly Subject: string;
  readonly Claims: readonly string[];
  readonly Author: string;
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
  readonly State: 'waiting' | 'running' | 'done' | 'failed' | 'cancelled';
  /** Empty once it has ended. */
  readonly Phase: string;
  readonly Attempts: number;
  /** The id of the operation whose end it waits for, or empty. */
  readonly WaitsFor: string;
  /** Empty if nobody has asked to end it. */
  readonly CancelledBy: string;
  /** Why it has failed, or why it tries again. */
  readonly Error: string;
  /** A list leaves these two empty. */
  readonly Notes: readonly string[];
  readonly Parts: readonly OperationPart[];
  /** With `?after=REVISION`, the answer waits up to three seconds for a change. */
  readonly Revision: string;
}
