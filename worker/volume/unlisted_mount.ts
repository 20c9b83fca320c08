// Finds the task that has a volume for its image without naming it, so that the leader can write it into the spec.
import { IMAGE_VOLUME_LABEL } from '../../shared/api/stack_names.ts';
import { unlistedVolumes } from '../../shared/image_volumes.ts';
import { isContainerTask, type Task } from '../../shared/model/task.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import type { LocalVolume } from './api.ts';
import type { LocalVolumes } from './local_volumes.ts';

export function unlistedMount(
  { name, labels }: LocalVolume,
  volumes: Pick<LocalVolumes, 'holdersOf'>,
  tasks: readonly Task[],
): Pick<NodeVolume, 'unlisted'> {
  const target = labels[IMAGE_VOLUME_LABEL];
  if (target === undefined) {
    return {};
  }
  const holders = volumes.holdersOf(name);
  const task = tasks.findLast(
    (one) => holders.includes(one.id) && isContainerTask(one) && unlistedVolumes(one, [target]).length > 0,
  );
  return task === undefined ? {} : { unlisted: { taskId: task.id, target } };
}
