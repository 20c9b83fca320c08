// Ends homes: when a person gives one up, and when its volume is gone. It never touches a file.
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { type Copy, isFolder } from '../../../shared/model/volumes/volume.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { homeClaims } from './claims.ts';
import { leftBehind, type HomeWriter, managersKnowMarks } from './marks.ts';
import { unsettledMoves } from '../../operations/move_records.ts';
import { changeHome, noRecord } from './change_home.ts';
import { isCopyRecord, usersOn } from './records.ts';
import { outlivesNode } from './spares.ts';
import type { HomeSources } from './whereabouts.ts';

/** The copy stays behind, if there is one. The tasks that depend on it are replaced, and begin anew on another node. */
export function releaseHome(tx: WriteTransaction, name: string, copy: Copy): void {
  for (const task of usersOn(tx, name, copy.nodeId)) {
    if (homeClaims(tx, task).some((claim) => claim.name === name)) {
      shutDown(tx, task);
    }
  }
  if (copy.trouble === 'missing') {
    changeHome(tx, 'given-up', name, noRecord(copy.nodeId));
  } else {
    changeHome(tx, 'given-up', name, leftBehind(copy));
  }
}

/** For a node that a person removes. A home with a backup or a copy stays, so that its tasks wait for that. */
export function releaseNode({ tx, places }: HomeWriter, nodeId: Id): void {
  const ending = recordsOn(tx, nodeId).filter((record) => !outlivesNode({ view: tx, places }, record));
  for (const { spec, copy } of ending) {
    if (copy.state === 'home' && copy.storage === 'local') {
      // The record keeps the task from an older copy on another node.
      changeHome(tx, 'given-up', spec.name, { ...leftBehind(copy), writers: [] });
    } else {
      changeHome(tx, 'given-up', spec.name, noRecord(nodeId));
    }
  }
}

export function recordsOn(view: ReadView, nodeId: Id) {
  return view.volumesByNode(nodeId).filter(isCopyRecord);
}

export function stopUsers(tx: WriteTransaction, names: readonly string[], nodeId: Id): void {
  for (const name of names) {
    for (const task of usersOn(tx, name, nodeId)) {
      shutDown(tx, task);
    }
  }
}

export function shutDown(tx: WriteTransaction, task: Task): void {
  if (!isTerminal(task.desiredState)) {
    tx.update('task', { ...task, desiredState: 'shutdown' });
  }
}

/**
 * The recorded volumes that the node no longer has. Valid only right after its report, because it tells of a new volume
 * later than of the task that made it.
 * @param removed the names in a report of changes; absent after a whole report
 */
export function removedVolumes(
  { view, places }: HomeSources,
  nodeId: Id,
  removed?: readonly string[],
): readonly string[] {
  const node = view.get('node', nodeId);
  // Nodes before 1.1.0 do not report volumes that have a disk of their own.
  if (
    node === undefined ||
    !places.isComplete(nodeId) ||
    upgradeProblem([node], 'data-homes', '') !== undefined
  ) {
    return [];
  }
  const named = removed && new Set(removed);
  const mayMake = (task: Task) => named === undefined || !isTerminal(task.desiredState);
  // The report may be older than the arrival of a moved volume.
  const arriving = unsettledMoves(view).flatMap(({ state, untidy, move }) =>
    state === 'done' && move.to.nodeId === nodeId && untidy.includes(nodeId) ? move.names : [],
  );
  // A node with marks says so when a person has removed a home. An absent one may be on a disk that is not mounted.
  const hasMarks = places.marks.hasReported(nodeId) && managersKnowMarks(view);
  return recordsOn(view, nodeId)
    .filter(({ copy }) => !(hasMarks && copy.state === 'home' && copy.storage === 'local'))
    .map(({ spec }) => spec.name)
    .filter((name) => !isFolder(name) && named?.has(name) !== false && places.get(nodeId, name) === undefined)
    .filter((name) => !arriving.includes(name) && !usersOn(view, name, nodeId).some(mayMake));
}

export function forgetRemoved({ tx, places }: HomeWriter, nodeId: Id, removed?: readonly string[]): void {
  for (const name of removedVolumes({ view: tx, places }, nodeId, removed)) {
    changeHome(tx, 'removed', name, noRecord(nodeId));
  }
}
