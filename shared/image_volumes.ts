// Gives the nameless volumes of a stack's task names that its successors find: those that its image declares, and those
// that a spec of the docker command has. The node mounts them, and the leader writes them into the service's spec. Pure.
import { PROJECT_PATH_LABEL } from './api/shipped_files.ts';
import { followsCompose } from './api/stack_labels.ts';
import { IMAGE_VOLUME_LABEL, imageTargets, replicaVolume, shortName } from './api/stack_names.ts';
import type { Mount } from './model/container.ts';
import { STACK_LABEL } from './model/dependency.ts';
import type { ContainerTask } from './model/task.ts';
import { cleanTarget } from './mount_target.ts';

/**
 * The mounts that the task's spec lacks, with placeholders. A job gets none, because each run begins anew.
 * @param imagePaths as the image declares them
 */
export function unlistedVolumes(task: ContainerTask, imagePaths: readonly string[]): readonly Mount[] {
  const stack = task.labels[STACK_LABEL];
  if (!followsCompose(task) || stack === undefined || task.jobIteration !== undefined) {
    return [];
  }
  const { mounts } = task.spec.container;
  const nameless = mounts.filter(isNameless).map(({ target }) => target);
  return imageTargets([...imagePaths, ...nameless]).flatMap((target): Mount[] => {
    const listed = mountAt(mounts, target);
    if (listed !== undefined && !isNameless(listed)) {
      return [];
    }
    const source = replicaVolume(stack, shortName(stack, task.serviceName), target, task.slot === 0);
    const labels = { ...listed?.volume?.labels, [STACK_LABEL]: stack, [IMAGE_VOLUME_LABEL]: target };
    const volume = { noCopy: false, ...listed?.volume, labels };
    return [{ type: 'volume', readOnly: false, ...listed, source, target, volume }];
  });
}

/** Adds each volume whose path has no other storage. They come last, and in one order, so that equal specs stay equal. */
export function withImageVolumes(mounts: readonly Mount[], volumes: readonly Mount[]): readonly Mount[] {
  const added = volumes.filter(({ target }) => {
    const listed = mountAt(mounts, target);
    return listed === undefined || isNameless(listed);
  });
  if (added.length === 0) {
    return mounts;
  }
  const others = mounts.filter(({ target }) => mountAt(added, target) === undefined);
  const all = [...others.filter(isImageVolume), ...added].sort((a, b) => (a.target < b.target ? -1 : 1));
  return [...others.filter((mount) => !isImageVolume(mount)), ...all];
}

export function isImageVolume({ volume }: Mount): boolean {
  return volume?.labels[IMAGE_VOLUME_LABEL] !== undefined;
}

/** A task's copy of shipped files has no name either, but nobody writes it. */
function isNameless({ type, source, volume }: Mount): boolean {
  return type === 'volume' && source === '' && volume?.labels[PROJECT_PATH_LABEL] === undefined;
}

function mountAt(mounts: readonly Mount[], path: string): Mount | undefined {
  return mounts.find(({ target }) => cleanTarget(target) === cleanTarget(path));
}
