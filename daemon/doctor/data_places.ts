// Lists the paths at which this node keeps data: its volumes, and the folders that its tasks write. It touches none. Pure.
import type { DataDisk } from '../../shared/doctor/facts.ts';
import type { Task } from '../../shared/model/task.ts';
import { planOf, storageOfPlan } from '../../shared/model/volumes/volume_options.ts';
import { ANONYMOUS_LABEL, type LocalVolume } from '../../worker/volume/api.ts';
import { boundPath, foldersOf } from '../../worker/volume/node_data.ts';

export interface DataPlace {
  /** Of the volume, or the path of the folder. */
  readonly name: string;
  readonly path: string;
  readonly kind: DataDisk['kind'];
}

/**
 * What is in use comes first.
 * @param tasks with those that have ended, because a full disk ends them
 */
export function dataPlaces(
  volumes: readonly LocalVolume[],
  isHeld: (name: string) => boolean,
  tasks: readonly Task[],
): readonly DataPlace[] {
  const folders = [...new Set(tasks.flatMap(foldersOf))];
  const held = volumes.filter((volume) => isHeld(volume.name) && storageOfPlan(planOf(volume)) !== 'none');
  const resting = volumes.filter((volume) => !isHeld(volume.name) && isKeptInPlace(volume));
  return [
    ...folders.map((path): DataPlace => ({ name: path, path, kind: 'plain' })),
    ...[...held, ...resting].map(placeOf),
  ];
}

/** The file system of a volume is mounted only while a container uses it. */
function isKeptInPlace(volume: LocalVolume): boolean {
  const isNamed = !(ANONYMOUS_LABEL in volume.labels);
  const isMountedForUse = planOf(volume).fileSystem !== undefined && boundPath(volume) === undefined;
  return isNamed && !isMountedForUse && volume.mirror === undefined;
}

function placeOf(volume: LocalVolume): DataPlace {
  const { name, mountpoint, mirror, project } = volume;
  const path = boundPath(volume) ?? mountpoint;
  if (mirror !== undefined) {
    return { name, path, kind: 'mirrored' };
  }
  return { name, path, kind: project === undefined ? 'plain' : 'limit' };
}
