// Reads and writes the records of copies. It decides nothing.
import { createHash } from 'node:crypto';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import { isTerminal, type Task, taskStateRank } from '../../../shared/model/task.ts';
import { type Copy, markOf, type Volume, type Writer } from '../../../shared/model/volumes/volume.ts';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';

/** As long as other ids. */
const ID_LENGTH = 25;

export type CopyRecord = Volume & { readonly copy: Copy };

export function isCopyRecord(volume: Volume): volume is CopyRecord {
  return volume.copy !== undefined;
}

/** Why no home can be stored yet; undefined when every manager knows homes. */
export function homesProblem(view: ReadView): string | undefined {
  // Once there is a record, no older manager can join. A manager that has never described itself does not count,
  // because it may have died while it joined, and would leave all data without a home.
  const known = view.managers().filter((node) => node.description !== undefined);
  return view.count('volume') > 0
    ? undefined
    : upgradeProblem(known, 'data-homes', 'a home for data', 'manager');
}

export function copiesOf(view: ReadView, name: string): readonly Copy[] {
  return view.byName('volume', name).flatMap(({ copy }) => copy ?? []);
}

export function copyOn(view: ReadView, name: string, nodeId: Id): Copy | undefined {
  return copiesOf(view, name).find((copy) => copy.nodeId === nodeId);
}

export function writerOf({ writers }: Copy, serviceName: string): Writer | undefined {
  return writers.find(({ service }) => service === serviceName);
}

/** The copies that bind tasks, homes first. A plan counts only while a task may still start there. */
export function bindingCopies(view: ReadView, name: string): readonly Copy[] {
  const local = copiesOf(view, name).filter(({ storage }) => storage === 'local');
  return [
    ...local.filter(({ state }) => state === 'home'),
    ...local.filter(({ state, nodeId }) => state === 'planned' && usersOn(view, name, nodeId).length > 0),
  ];
}

/** The node's tasks that mount the data and have not ended. */
export function usersOn(view: ReadView, name: string, nodeId: Id): readonly Task[] {
  return view.tasksByNode(nodeId).filter((task) => isOnNode(task) && mounts(task, name));
}

export function mounts(task: Task, name: string): boolean {
  return dataUses(task).some((use) => use.name === name);
}

/** True from the assignment to the end. */
export function isOnNode({ status }: Task): boolean {
  return taskStateRank(status.state) >= taskStateRank('assigned') && !isTerminal(status.state);
}

/** True if the task's program may have written something. */
export function hasStarted({ status: { state, container } }: Task): boolean {
  return isTerminal(state)
    ? state !== 'rejected' && container !== undefined
    : taskStateRank(state) >= taskStateRank('starting');
}

export function putCopy(tx: WriteTransaction, name: string, copy: Copy): void {
  const id = idOf(name, copy.nodeId);
  const stored = tx.get('volume', id);
  if (stored === undefined) {
    const meta = { version: 0, createdAt: tx.now, updatedAt: tx.now };
    tx.create('volume', { id, meta, spec: { name, labels: {}, driver: LOCAL_DRIVER }, copy });
  } else if (!same(stored.copy, copy)) {
    tx.update('volume', { ...stored, copy });
  }
}

/** If it was the newest generation, the left copies lose their marks. So no later data gets that number again. */
export function forgetCopy(tx: WriteTransaction, name: string, nodeId: Id): void {
  const forgotten = copyOn(tx, name, nodeId)?.mark;
  tx.remove('volume', idOf(name, nodeId));
  const kin = copiesOf(tx, name).filter((copy) => forgotten && markOf(copy)?.id === forgotten.id);
  if (
    kin.every(
      (copy) => copy.state === 'left' && (markOf(copy)?.generation ?? 0) < (forgotten?.generation ?? 0),
    )
  ) {
    for (const { mark: _mark, nextMark: _next, ...copy } of kin) {
      putCopy(tx, name, copy);
    }
  }
}

/** Derived from both, so that no node has two records of one name. */
function idOf(name: string, nodeId: Id): Id {
  return createHash('sha256').update(`${nodeId} ${name}`).digest('hex').slice(0, ID_LENGTH);
}
