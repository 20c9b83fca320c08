// Finds the operations that move data. The rules for homes read them here. Pure.
import { hasEnded, type Operation } from '../../shared/model/operation.ts';
import type { ReadView, StoreChange } from '../store/api.ts';
import type { Move } from './move_rows.ts';
import { changedOperation, unsettledOperations } from './records.ts';

export function isMove(operation: Operation): operation is Move {
  return operation.kind === 'move';
}

export function changedMove(change: StoreChange): Move | undefined {
  const operation = changedOperation(change);
  return operation !== undefined && isMove(operation) ? operation : undefined;
}

/** Also those that have ended, while a node has yet to learn that. */
export function unsettledMoves(view: ReadView): readonly Move[] {
  return unsettledOperations(view).filter(isMove);
}

/** Also those that wait for their turn. */
export function activeMoves(view: ReadView): readonly Move[] {
  return unsettledMoves(view).filter((move) => !hasEnded(move));
}

export function activeMoveOf(view: ReadView, name: string): Move | undefined {
  return activeMoves(view).find(({ move }) => move.names.includes(name));
}

/** For other operations on the data. They must not yield to a move that waits for them. */
export function hasRunningMove(view: ReadView, name: string): boolean {
  return activeMoveOf(view, name)?.state === 'running';
}
