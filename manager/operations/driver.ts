// What the runner needs to know of a kind of operation.
import type { Id } from '../../shared/model/meta.ts';
import type { Operation, OperationKind, OperationOf } from '../../shared/model/operation.ts';
import type { WriteTransaction } from '../store/api.ts';
import type { Attempt } from './attempt.ts';

/** Runs in the transaction that notes that a node is tidy. */
export type Tidied = (tx: WriteTransaction) => void;

export interface Driver<O extends Operation> {
  /** Further operations of the kind wait. */
  readonly atOnce: number;
  /**
   * Takes the operation from its stored phase to its end. It is `done` unless the driver has written another end.
   * After an error that is not a final `SkeinError`, and after an election, another attempt follows.
   */
  run(attempt: Attempt<O>): Promise<void>;
  /** @returns the form from which the next attempt begins, or undefined if the operation must fail. Absent: as it is */
  retry?(operation: O, tx: WriteTransaction): O | undefined;
  /** Runs in the transaction in which an error or a person ends the operation. It must not throw. */
  giveUp?(operation: O, tx: WriteTransaction): O;
  /** After any end, for each node in `untidy` that is within reach. It is repeated until it succeeds. */
  tidy?(operation: O, nodeId: Id, signal: AbortSignal): Promise<Tidied | undefined>;
}

export type Drivers = { readonly [Kind in OperationKind]?: Driver<OperationOf<Kind>> };
