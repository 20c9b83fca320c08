// Finds the volumes of a task whose data is only on its node, and the earlier tasks of the slot that used them. Pure.
import { FILES_LABEL } from './api/shipped_files.ts';
import { containerSpecOf } from './model/task_spec.ts';
import type { Node } from './model/node.ts';
import type { Task } from './model/task.ts';
import { WAIT_LABEL } from './model/volumes/volume.ts';
import { planOfMount } from './model/volumes/volume_options.ts';
import { nameFor } from './task_data.ts';

export interface DataVolume {
  readonly name: string;
  readonly waits: boolean;
  /** A deploy fills it with files of its project. */
  readonly isShipped: boolean;
}

export function dataVolumes(task: Task): readonly DataVolume[] {
  const { mounts } = containerSpecOf(task);
  // Lists ask for each task, and `flatMap` is slow even without items.
  if (mounts.length === 0) {
    return [];
  }
  return mounts.flatMap((mount) => {
    const { type, source, volume } = mount;
    const isData = type === 'volume' && source !== '' && planOfMount(mount).fileSystem === undefined;
    const name = isData ? nameFor(task, source) : undefined;
    const labels = volume?.labels ?? {};
    return name === undefined
      ? []
      : [{ name, waits: labels[WAIT_LABEL] === 'true', isShipped: FILES_LABEL in labels }];
  });
}

/** The earlier tasks of the slot that ran with one of these volumes, newest first. */
export function ranWithData(
  task: Task,
  volumes: readonly DataVolume[],
  slot: readonly Task[],
): readonly Task[] {
  const names = new Set(volumes.map(({ name }) => name));
  return slot
    .filter(
      (other) =>
        other.id !== task.id &&
        other.status.container !== undefined &&
        other.meta.createdAt <= task.meta.createdAt &&
        dataVolumes(other).some(({ name }) => names.has(name)),
    )
    .sort((a, b) => b.meta.createdAt - a.meta.createdAt);
}

/** Says why a node takes no tasks now; undefined when it does. */
export function absence({ status, spec }: Node): string | undefined {
  return status.state !== 'ready'
    ? 'down'
    : spec.availability === 'active'
      ? undefined
      : spec.availability === 'drain'
        ? 'drained'
        : 'paused';
}
