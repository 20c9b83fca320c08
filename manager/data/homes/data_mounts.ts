// Reads from a spec where a service has its data, and where its image and its settings expect data. Pure.
import { createHash } from 'node:crypto';
import { IMAGE_PATHS_LABEL, imageTargets } from '../../../shared/api/stack_names.ts';
import { isImageVolume } from '../../../shared/image_volumes.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import { labelFlag, nameFor, sourceOf } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import { nextTask } from './next_task.ts';

/** Hexadecimal digits. */
const DIGEST_LENGTH = 16;

export interface DataMount {
  /** Of the volume, or the path of the folder on its node. */
  readonly name: string;
  /** In the container. */
  readonly path: string;
  readonly isWritten: boolean;
  readonly isShared: boolean;
  readonly isCache: boolean;
  readonly isOfImage: boolean;
  /** Of the volume in the spec. */
  readonly labels: Labels;
}

/** As the replica of this slot would have them, also if the service has fewer replicas now. */
export function mountsOf(view: ReadView, service: Service, slot: number): readonly DataMount[] {
  const { labels, task } = service.spec;
  const found: DataMount[] = [];
  for (const mount of task.container.mounts) {
    const source = sourceOf(mount);
    const name = source?.name.includes('{{') ? lastingName(view, service, slot, source.name) : source?.name;
    if (source === undefined || name === undefined) {
      continue;
    }
    const volumeLabels = mount.volume?.labels ?? {};
    found.push({
      name,
      path: cleanTarget(mount.target),
      isWritten: !mount.readOnly,
      isShared: source.isShared,
      isCache: labelFlag(WAIT_LABEL, volumeLabels, labels, task.container.labels) === false,
      isOfImage: isImageVolume(mount),
      labels: volumeLabels,
    });
  }
  return found;
}

/** Undefined for a name that differs for each task or node. */
function lastingName(view: ReadView, service: Service, slot: number, source: string): string | undefined {
  const task = nextTask(view, service, slot);
  const name = nameFor(task, source);
  return name === nameFor({ ...task, id: '', name: '' }, source) ? name : undefined;
}

export function hasLabel(spec: ServiceSpec, key: string, mount: DataMount): boolean {
  return labelFlag(key, mount.labels, spec.labels, spec.task.container.labels) === true;
}

export function stackOf({ labels }: ServiceSpec): string {
  return labels[STACK_LABEL] ?? '';
}

/** The VOLUMEs of the image, as far as a deploy has read them or a node has reported them. */
export function imagePathsOf({ labels, task }: ServiceSpec): readonly string[] {
  const [, ...declared] = labels[IMAGE_PATHS_LABEL]?.split('\n') ?? [];
  const mounted = task.container.mounts.filter(isImageVolume).map(({ target }) => target);
  return imageTargets([...declared, ...mounted]);
}

/** The absolute paths in the environment and the command, as in `PGDATA=/db` or `--dir /db`. */
export function pathsNamedBy({ task: { container } }: ServiceSpec): readonly string[] {
  return [...container.env, ...container.command, ...container.args]
    .flatMap((text) => text.split(/[\s=]/))
    .filter((word) => word.startsWith('/'))
    .map(cleanTarget);
}

/** Equal for two services with the same environment and command. */
export function settingsOf({ task: { container } }: ServiceSpec): string {
  const settings = JSON.stringify([container.env.toSorted(), container.command, container.args]);
  return createHash('sha256').update(settings).digest('hex').slice(0, DIGEST_LENGTH);
}

export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}
