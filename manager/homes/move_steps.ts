// Writes what a move changes in the store: its record, the tasks of its group, and at last the homes.
import type { Id } from '../../shared/model/meta.ts';
import { isDraining } from '../../shared/model/move.ts';
import type { DataMove } from '../../shared/model/volumes/data_move.ts';
import { markOf } from '../../shared/model/volumes/volume.ts';
import { LOCAL_DRIVER } from '../../shared/model/volumes/volume_options.ts';
import type { WriteTransaction } from '../store/api.ts';
import { issueMark, leftBehind, type MarkWriter, managersKnowMarks } from './marks.ts';
import { MOVE_RECORD, type MoveRecord } from './move_records.ts';
import { copyOn, putCopy, usersOn } from './records.ts';
import { shutDown } from './release.ts';
import type { Site } from './whereabouts.ts';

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

export function stopUsers(tx: WriteTransaction, names: readonly string[], nodeId: Id): void {
  for (const name of names) {
    for (const task of usersOn(tx, name, nodeId)) {
      shutDown(tx, task);
    }
  }
}

/**
 * Makes data that has arrived on a node its home, as a new generation. The old copy is left behind.
 * @param fromNodeId the home until now: the same node after a restore in place, and empty if there was none
 */
export function changeHome(
  { tx, places }: MarkWriter,
  name: string,
  fromNodeId: Id,
  { nodeId, hostname }: Site,
): void {
  const old = copyOn(tx, name, fromNodeId);
  if (old !== undefined) {
    putCopy(tx, name, leftBehind(old));
  }
  const { writers = [], apart = [], backup, isDatabase } = old ?? {};
  const earlier = old === undefined ? [] : [markOf(old)];
  putCopy(tx, name, {
    nodeId,
    hostname,
    state: 'home',
    storage: 'local',
    writers,
    apart,
    ...(backup && { backup }),
    ...(isDatabase && { isDatabase }),
    ...(managersKnowMarks(tx) && { nextMark: issueMark({ tx, places }, name, nodeId, earlier) }),
  });
}
