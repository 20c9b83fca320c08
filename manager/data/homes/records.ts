// Reads the records of copies. It decides nothing.
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { Copy, Volume, Writer } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';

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
