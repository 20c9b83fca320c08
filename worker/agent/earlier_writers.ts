// Keeps a task from starting while a task that it succeeds still writes its data on this node. The managers order the tasks
// of one service. They cannot know of a removed service's task that is still stopping, or of one that is newer than a backup.
import { isTerminal, type ContainerTask } from '../../shared/model/task.ts';
import { dataUses, unsharedWrites } from '../../shared/task_data.ts';

/** @param others the node's tasks that may run. One that is no longer assigned has the desired state `remove`. */
export function earlierWriter(
  task: ContainerTask,
  others: () => readonly ContainerTask[],
): ContainerTask | undefined {
  const names = unsharedWrites(task);
  const writesToo = (other: ContainerTask) =>
    dataUses(other).some(({ name, isWritten }) => isWritten && names.includes(name));
  return names.length === 0 ? undefined : others().find((other) => succeeds(task, other) && writesToo(other));
}

function succeeds(task: ContainerTask, other: ContainerTask): boolean {
  const isSameSlot = other.serviceName === task.serviceName && other.slot === task.slot;
  return (
    other.desiredState === 'remove' ||
    (isSameSlot && (isTerminal(other.desiredState) || other.serviceId !== task.serviceId))
  );
}
