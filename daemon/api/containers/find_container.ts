// Finds a container of this node by id, name or the beginning of an id: plain containers, and containers of tasks.
import type { Containers } from '../../../worker/plain_container/containers.ts';
import { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import { belongsToTask, type TaskContainer, type TaskContainers } from '../../workload/task_containers.ts';

/** For routes that find containers. */
export interface ContainerSource {
  readonly containers: Containers;
  readonly taskContainers: TaskContainers;
}

/**
 * Plain containers come first: a task's id may begin with the name of one.
 * @throws SkeinError `no-such-container`, `ambiguous-container`
 */
export function findContainer(
  { containers, taskContainers }: ContainerSource,
  reference: string,
): PlainContainer | TaskContainer {
  try {
    return containers.get(reference);
  } catch (error) {
    const task = taskContainers.find(reference);
    if (task === undefined) {
      throw error;
    }
    return task;
  }
}

/**
 * For calls that change the container: clients cannot change the container of a task.
 * @throws SkeinError `no-such-container`, `ambiguous-container`, `task-container`
 */
export function findPlainContainer(source: ContainerSource, reference: string): PlainContainer {
  const container = findContainer(source, reference);
  if (!(container instanceof PlainContainer)) {
    throw belongsToTask(container.record);
  }
  return container;
}
