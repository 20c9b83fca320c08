// Writes the beginning of a move, and an end that leaves the data where it is.
import type { Id } from '../../../shared/model/meta.ts';
import { isDraining } from '../../../shared/model/move.ts';
import type { MoveRoute } from '../../../shared/model/volumes/data_move.ts';
import { type Move, titleOf } from '../../operations/move_rows.ts';
import { beginOperation, putOperation } from '../../operations/records.ts';
import type { WriteTransaction } from '../../store/api.ts';

export function beginMove(tx: WriteTransaction, id: Id, route: MoveRoute, author = ''): Move {
  const operation = beginOperation(tx, {
    id,
    ...titleOf(route),
    author,
    untidy: [route.from.nodeId, route.to.nodeId],
    kind: 'move',
    move: { ...route, phase: 'copying', since: 0, sealedRound: 0, setAside: [] },
  });
  // An operation keeps its kind.
  return operation as Move;
}

/** It ends in this transaction, because a leader of 1.1.0 would not see a wish to end it. */
export function cancelMove(tx: WriteTransaction, operation: Move, author: string): void {
  const cancelledBy = author || 'somebody';
  putOperation(tx, { ...operation, state: 'cancelled', cancelledBy, error: 'the move was cancelled' });
  endDrainOfSource(tx, operation.move);
}

/** For a move that has not succeeded. The source stays the home, and the group can run nowhere else. */
export function endDrainOfSource(tx: WriteTransaction, { from }: MoveRoute): void {
  const source = tx.get('node', from.nodeId);
  if (source !== undefined && isDraining(source)) {
    const { drainDeadline: _, ...node } = source;
    tx.update('node', { ...node, spec: { ...node.spec, availability: 'active' } });
  }
}
