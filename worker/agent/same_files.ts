// Keeps a second server off a database that it reaches under another name, such as through a symbolic link. The managers
// compare only names, because only the node knows that two of them lead to the same files.
import { stat } from 'node:fs/promises';
import { SkeinError } from '../../shared/errors.ts';
import { parseNameIfValid } from '../../shared/image_reference.ts';
import { type ContainerTask, isTerminal, taskStateRank } from '../../shared/model/task.ts';
import { dataText, isFolder, SHARED_WRITES_LABEL } from '../../shared/model/volumes/volume.ts';
import { dataUses, labelFlag } from '../../shared/task_data.ts';
import { lookAt } from '../volume/databases.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';

type Volumes = Pick<LocalVolumes, 'find'>;

/**
 * @param all the tasks of this node
 * @throws SkeinError `data-in-use`
 */
export async function refuseSecondServer(
  volumes: Volumes,
  task: ContainerTask,
  all: readonly ContainerTask[],
): Promise<void> {
  const names = unsharedNames(task);
  for (const other of names.length === 0 ? [] : all.filter((one) => isRival(task, one))) {
    for (const theirs of unsharedNames(other).filter((name) => !names.includes(name))) {
      for (const name of names) {
        if (await isSameDatabase(volumes, name, theirs)) {
          throw new SkeinError(
            'unavailable',
            'data-in-use',
            `${dataText(name)} is the database that ${other.serviceName} has as ${dataText(theirs)}, and this would be a second server for it: stop one of them, or set the label ${SHARED_WRITES_LABEL}=true`,
          );
        }
      }
    }
  }
}

/** Of two tasks that are prepared together, the older one goes on. */
function isRival(task: ContainerTask, other: ContainerTask): boolean {
  const { state } = other.status;
  const isFirst =
    taskStateRank(state) >= taskStateRank('ready') || other.meta.createdAt < task.meta.createdAt;
  return other.id !== task.id && !isTerminal(state) && isFirst && repositoryOf(other) === repositoryOf(task);
}

function repositoryOf({ spec: { container } }: ContainerTask): string {
  return parseNameIfValid(container.image)?.path ?? container.image;
}

function unsharedNames(task: ContainerTask): readonly string[] {
  return dataUses(task)
    .filter(({ isWritten, isShared }) => isWritten && !isShared)
    .filter(({ labels }) => !labelFlag(SHARED_WRITES_LABEL, labels, task.labels, task.spec.container.labels))
    .map(({ name }) => name);
}

async function isSameDatabase(volumes: Volumes, name: string, otherName: string): Promise<boolean> {
  if (!isFolder(name) && !isFolder(otherName)) {
    return false;
  }
  const mine = await folderOf(volumes, name);
  const theirs = await folderOf(volumes, otherName);
  return mine !== undefined && mine.id === theirs?.id && (await lookAt(mine.path)).isDatabase === true;
}

async function folderOf(
  volumes: Volumes,
  name: string,
): Promise<{ readonly path: string; readonly id: string } | undefined> {
  const path = isFolder(name) ? name : (await volumes.find(name))?.mountpoint;
  const found = path === undefined ? undefined : await stat(path).catch(() => undefined);
  return path !== undefined && found?.isDirectory() ? { path, id: `${found.dev}:${found.ino}` } : undefined;
}
