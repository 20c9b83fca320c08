// Gives the events of containers what Docker's have: the container's id, name, image and labels. The parts that emit them only
// know the id of the runtime.
import { taskContainerId } from '../../shared/ids.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { containerLabels } from '../../worker/agent/task_container.ts';
import type { EmitContainerEvent, EmitEvent, EventAttributes } from '../../worker/events/api.ts';
import type { ImageStore } from '../../worker/image/api.ts';
import type { Containers } from '../../worker/plain_container/containers.ts';

export interface ContainerEventsDependencies {
  readonly emit: EmitEvent;
  readonly images: Pick<ImageStore, 'find' | 'heldBy'>;
  readonly containers: () => Pick<Containers, 'find'>;
  /** A task of this node's agent. */
  readonly task: (id: string) => ContainerTask | undefined;
}

interface Subject {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  readonly labels: EventAttributes;
}

/** A container that is in none of the lists has no events: it was never shown to clients. */
export function containerEvents(dependencies: ContainerEventsDependencies): EmitContainerEvent {
  return (containerId, action, attributes) => {
    const subject = plainSubject(dependencies, containerId) ?? taskSubject(dependencies, containerId);
    if (subject !== undefined) {
      const { id, name, image, labels } = subject;
      dependencies.emit({
        type: 'container',
        action,
        id,
        attributes: { ...labels, image, name, ...attributes },
      });
    }
  };
}

function plainSubject(
  { containers, images }: ContainerEventsDependencies,
  containerId: string,
): Subject | undefined {
  const container = containers().find(containerId);
  if (container === undefined) {
    return undefined;
  }
  const { id, name, imageId, config } = container.record;
  const labels = { ...images.find(imageId)?.config.labels, ...config.spec.labels };
  return { id, name, image: config.spec.image, labels };
}

function taskSubject(dependencies: ContainerEventsDependencies, taskId: string): Subject | undefined {
  const task = dependencies.task(taskId);
  if (task === undefined) {
    return undefined;
  }
  const { image } = task.spec.container;
  return {
    id: taskContainerId(taskId),
    name: task.name,
    image,
    labels: { ...dependencies.images.heldBy(taskId)?.config.labels, ...containerLabels(task) },
  };
}
