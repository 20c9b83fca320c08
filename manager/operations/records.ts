// Reads and writes the records of operations, and says whose turn it is. It knows no kind's work.
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import {
  hasEnded,
  type Operation,
  type OperationBase,
  type OperationDetails,
} from '../../shared/model/operation.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';

/** A drain begins up to 150 moves at once. */
const MAX_OPEN = 500;
/** Of each kind, so that hourly backups do not push out the deploys. */
const MAX_ENDED = 200;
/** A record is written whole at each step. */
const NOTES = { most: 200, length: 1_000 };

export type NewOperation = Pick<OperationBase, 'id' | 'subject' | 'claims' | 'author'> & OperationDetails;

/** Oldest first. */
export function operationsIn(view: ReadView): readonly Operation[] {
  return [...view.all('operation')].sort((a, b) => a.turn - b.turn);
}

export function openOperations(view: ReadView): readonly Operation[] {
  return operationsIn(view).filter((operation) => !hasEnded(operation));
}

/** The caller has checked that every manager lists the feature `operations`. */
export function beginOperation(tx: WriteTransaction, wish: NewOperation): Operation {
  const all = operationsIn(tx);
  if (all.filter((one) => !hasEnded(one)).length >= MAX_OPEN) {
    const message = `${MAX_OPEN} operations wait or run: see \`skein operation ls\`, and try again when some have ended`;
    throw new SkeinError('exhausted', 'too-many-operations', message);
  }
  for (const old of all.filter((one) => one.kind === wish.kind && hasEnded(one)).slice(0, -MAX_ENDED)) {
    tx.remove('operation', old.id);
  }
  const operation: Operation = {
    ...wish,
    meta: { version: 0, createdAt: tx.now, updatedAt: tx.now },
    turn: (all.at(-1)?.turn ?? 0) + 1,
    state: 'waiting',
    round: 0,
    cancelledBy: '',
    error: '',
    notes: [],
  };
  tx.create('operation', operation);
  return operation;
}

/** The id of the first operation that must end before this one runs. */
export function predecessorOf(view: ReadView, operation: Operation): Id | undefined {
  if (operation.state !== 'waiting') {
    return undefined;
  }
  const claims = new Set(operation.claims);
  return openOperations(view).find(
    (other) => other.turn < operation.turn && other.claims.some((claim) => claims.has(claim)),
  )?.id;
}

/** A note that an earlier attempt has made is not made again. */
export function withNotes<O extends Operation>(operation: O, more: readonly string[]): O {
  const notes = [...new Set([...operation.notes, ...more.map((note) => note.slice(0, NOTES.length))])];
  return {
    ...operation,
    notes:
      notes.length <= NOTES.most ? notes : [...notes.slice(0, NOTES.most), 'Further notes are left out.'],
  };
}
