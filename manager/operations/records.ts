// Reads and writes the records of operations, and says whose turn it is. It knows no kind's work.
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import {
  hasEnded,
  isSettled,
  type Operation,
  type OperationBase,
  type OperationDetails,
} from '../../shared/model/operation.ts';
import type { ReadView, StoreChange, WriteTransaction } from '../store/api.ts';
import { UNSETTLED } from '../store/tables/indexes.ts';
import { moveOfRow, movesInRows, needsMoveRows, rowOfMove } from './move_rows.ts';

/** Of each kind. A drain begins up to 150 moves at once. */
const MAX_UNSETTLED = 500;
/** Of each kind, so that hourly backups do not push out the deploys. */
const MAX_ENDED = 200;
/** A record is written whole at each step. */
const NOTES = { most: 200, length: 1_000 };

export type NewOperation = Pick<OperationBase, 'id' | 'subject' | 'claims' | 'author'> &
  Partial<Pick<OperationBase, 'untidy'>> &
  OperationDetails;

/** Oldest first. */
export function operationsIn(view: ReadView): readonly Operation[] {
  return [...view.all('operation'), ...movesInRows(view)].sort(byTurn);
}

/** Those that wait or run, or whose nodes have yet to clean up. Oldest first. */
export function unsettledOperations(view: ReadView): readonly Operation[] {
  return [
    ...view.byName('operation', UNSETTLED),
    ...movesInRows(view).filter((move) => !isSettled(move)),
  ].sort(byTurn);
}

export function openOperations(view: ReadView): readonly Operation[] {
  return unsettledOperations(view).filter((operation) => !hasEnded(operation));
}

export function getOperation(view: ReadView, id: Id): Operation | undefined {
  const row = view.get('volume', id);
  return view.get('operation', id) ?? (row && moveOfRow(row));
}

/** The operation that a change is about, if any. */
export function changedOperation(change: StoreChange): Operation | undefined {
  if (change.table === 'volume') {
    return moveOfRow(change.object);
  }
  return change.table === 'operation' ? change.object : undefined;
}

/** Writes it in the form in which it began. */
export function putOperation(tx: WriteTransaction, operation: Operation): void {
  if (operation.kind === 'move' && isRow(tx, operation.id)) {
    tx.update('volume', rowOfMove(operation));
  } else {
    tx.update('operation', operation);
  }
}

export function removeOperation(tx: WriteTransaction, id: Id): void {
  tx.remove(isRow(tx, id) ? 'volume' : 'operation', id);
}

/** Unless it is a move, the caller has checked that every manager lists the feature `operations`. */
export function beginOperation(tx: WriteTransaction, wish: NewOperation): Operation {
  const all = operationsIn(tx);
  const ofKind = all.filter(({ kind }) => kind === wish.kind);
  const settled = ofKind.filter(isSettled);
  if (ofKind.length - settled.length >= MAX_UNSETTLED) {
    const message = `${MAX_UNSETTLED} operations of the kind ${wish.kind} are not finished: see \`skein operation ls\`, and try again when some have ended`;
    throw new SkeinError('exhausted', 'too-many-operations', message);
  }
  // A long operation may have begun first and ended last.
  for (const old of settled.sort((a, b) => a.meta.updatedAt - b.meta.updatedAt).slice(0, -MAX_ENDED)) {
    removeOperation(tx, old.id);
  }
  const operation: Operation = {
    ...wish,
    meta: { version: 0, createdAt: tx.now, updatedAt: tx.now },
    turn: (all.at(-1)?.turn ?? 0) + 1,
    state: 'waiting',
    round: 0,
    failures: 0,
    cancelledBy: '',
    error: '',
    notes: [],
    untidy: wish.untidy ?? [],
  };
  if (operation.kind === 'move' && needsMoveRows(tx)) {
    tx.create('volume', rowOfMove(operation));
  } else {
    tx.create('operation', operation);
  }
  return operation;
}

/** The id of the first operation that must end before this one runs. */
export function predecessorOf(view: ReadView, operation: Operation): Id | undefined {
  if (operation.state !== 'waiting') {
    return undefined;
  }
  const claims = new Set(operation.claims);
  return openOperations(view).find(
    (other) =>
      (other.state === 'running' || byTurn(other, operation) < 0) &&
      other.claims.some((claim) => claims.has(claim)),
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

/** Moves in rows all have the turn 0. */
function byTurn(a: Operation, b: Operation): number {
  return a.turn - b.turn || a.meta.createdAt - b.meta.createdAt;
}

function isRow(view: ReadView, id: Id): boolean {
  return view.get('volume', id) !== undefined;
}
