// What the node does for the data of a task that was deployed from a compose file.
import { followsCompose } from '../../shared/api/stack_labels.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { WAIT_LABEL } from '../../shared/model/volumes/volume.ts';
import { dataUses, labelFlag } from '../../shared/task_data.ts';

/** True if the task writes data that its successor will find, and that no label calls a cache. */
export function keepsData(task: ContainerTask): boolean {
  return (
    followsCompose(task) &&
    dataUses(task).some(
      ({ isWritten, labels }) =>
        isWritten && labelFlag(WAIT_LABEL, labels, task.labels, task.spec.container.labels) !== false,
    )
  );
}
