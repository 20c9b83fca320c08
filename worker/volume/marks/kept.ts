// Says which volumes no prune may delete: those that a service has written, unless it calls them a cache. Pure.
import { PROJECT_PATH_LABEL } from '../../../shared/api/shipped_files.ts';
import type { Mount } from '../../../shared/model/container.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ContainerTask, Task } from '../../../shared/model/task.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { ExpectedData } from '../../../shared/model/volumes/mark.ts';
import { isFolder, WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import { dataUses, isPerTask, labelFlag, sourceOf } from '../../../shared/task_data.ts';
import { expandSpec, type TemplateNode } from '../../../shared/task_template.ts';
import type { LocalVolume } from '../api.ts';

export interface DataUser {
  readonly taskId: Id;
  readonly data: readonly ExpectedData[];
  /** Of the volumes and folders that it writes. */
  readonly names: readonly string[];
  /** Of the volumes that no prune may delete from now on. */
  readonly kept: readonly string[];
}

export function hasData(task: Task): boolean {
  return containerSpecOf(task).mounts.some(sourceOf);
}

export function dataUserOf(task: ContainerTask, node: TemplateNode): DataUser {
  const { mounts } = task.spec.container;
  const expanded = mounts.length === 0 ? [] : expandSpec(task, node).mounts;
  return {
    taskId: task.id,
    data: task.data ?? [],
    names: dataUses(task)
      .filter(({ isWritten }) => isWritten)
      .map(({ name }) => name),
    kept: expanded
      .filter((mount, index) => holdsData(task, mount) && !isPerTask(mounts[index]?.source ?? ''))
      .map(({ source }) => source),
  };
}

/** Only `volume rm` deletes such a volume. What a move or a restore has brought counts too. */
export function isKept({
  note,
  isWritten,
  arrivedBy,
}: Pick<LocalVolume, 'note' | 'isWritten' | 'arrivedBy'>): boolean {
  return note !== undefined || isWritten === true || arrivedBy !== undefined;
}

function holdsData({ labels, spec }: ContainerTask, mount: Mount): boolean {
  const source = sourceOf(mount);
  // A deploy gives a bound file that label only to keep its service free to move. No person has called it a cache.
  const own = mount.volume?.labels[PROJECT_PATH_LABEL] === undefined ? mount.volume?.labels : undefined;
  const isCache = labelFlag(WAIT_LABEL, own, labels, spec.container.labels) === false;
  return source !== undefined && !isFolder(source.name) && !source.isShared && !mount.readOnly && !isCache;
}
