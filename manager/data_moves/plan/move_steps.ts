// Writes what a move changes in the store: its record, and the drain of its source.
import type { Id } from '../../../shared/model/meta.ts';
import { isDraining } from '../../../shared/model/move.ts';
import type { DataMove } from '../../../shared/model/volumes/data_move.ts';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';
import type { WriteTransaction } from '../../store/api.ts';
import { MOVE_RECORD, type MoveRecord } from '../../operations/move_records.ts';

export function beginMove(
  tx: WriteTransaction,
  id: Id,
  route: Pick<DataMove, 'names' | 'from' | 'to'>,
): MoveRecord {
  const untidy = [route.from.nodeId, route.to.nodeId];
  const record: MoveRecord = {
    id,
    meta: { version: 0, createdAt: tx.now, updatedAt: tx.now },
    spec: { name: MOVE_RECORD, labels: {}, driver: LOCAL_DRIVER },
    move: { ...route, phase: 'copying', round: 0, since: 0, error: '', setAside: [], untidy },
  };
  tx.create('volume', record);
  return record;
}

/** The source stays the home. Its drain is cancelled, because the group can run nowhere else. */
export function failMove(tx: WriteTransaction, record: MoveRecord, error: string): void {
  tx.update('volume', { ...record, move: { ...record.move, phase: 'failed', error } });
  const source = tx.get('node', record.move.from.nodeId);
  if (source !== undefined && isDraining(source)) {
    const { drainDeadline: _, ...node } = source;
    tx.update('node', { ...node, spec: { ...node.spec, availability: 'active' } });
  }
}
