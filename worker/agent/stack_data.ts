// What the node does for the data of a task that was deployed from a compose file.
import { access } from 'node:fs/promises';
import { followsCompose } from '../../shared/api/stack_labels.ts';
import { EXTERNAL_LABEL } from '../../shared/api/stack_names.ts';
import { boundPaths } from '../../shared/container/bound_paths.ts';
import { unlistedVolumes, withImageVolumes } from '../../shared/image_volumes.ts';
import type { ContainerSpec, Mount } from '../../shared/model/container.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { WAIT_LABEL } from '../../shared/model/volumes/volume.ts';
import { cleanTarget } from '../../shared/mount_target.ts';
import { dataUses, labelFlag, nameFor } from '../../shared/task_data.ts';
import type { AgentImages } from '../image/api.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { anonymousVolumeName } from '../runtime/spec_mounts.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';

interface StackDataDependencies {
  readonly images: AgentImages;
  readonly runtime: ContainerRuntime;
  readonly volumes: LocalVolumes;
}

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

/** Warnings about the paths that the task only reads and that this node lacks. As under Compose, each becomes a folder. */
export async function missingPaths(task: ContainerTask): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const { path, isWritten } of followsCompose(task) ? boundPaths(task.spec.container) : []) {
    if (!isWritten) {
      await access(path).catch(() =>
        warnings.push(`its node had no ${path}, so that is an empty folder now`),
      );
    }
  }
  return warnings;
}

/** @param spec the task's, without placeholders */
export function withLastingVolumes(
  task: ContainerTask,
  spec: ContainerSpec,
  imagePaths: readonly string[],
): ContainerSpec {
  return { ...spec, mounts: withImageVolumes(spec.mounts, namedFor(task, imagePaths)) };
}

/**
 * For a container that exists. An earlier release, or a spec of the docker command, gave it volumes that would end with it.
 * They get their lasting names while it runs. Can be repeated after an interruption.
 */
export async function keepVolumes(
  { images, runtime, volumes }: StackDataDependencies,
  task: ContainerTask,
): Promise<void> {
  const container = runtime.get(task.id);
  if (!followsCompose(task) || container?.cleaned === true) {
    return;
  }
  const paths = [
    ...(images.heldBy(task.id)?.config.volumes ?? []),
    ...(container?.mounts ?? []).map(({ target }) => target),
  ];
  for (const { source, target, volume } of namedFor(task, paths)) {
    for (const path of paths.filter((one) => cleanTarget(`/${one}`) === target)) {
      await volumes.replacements.rename(anonymousVolumeName(task.id, path), source, volume?.labels ?? {});
      const renamed = await volumes.find(source);
      if (renamed !== undefined && container?.mounts.some((mount) => mount.target === path)) {
        volumes.hold(source, task.id);
        await runtime.noteMountSource(task.id, path, renamed.mountpoint);
      }
    }
  }
  await noteVolumes(volumes, task, paths);
}

/** Notes in the records of the task's volumes what a prune and `stack rm` must know. */
export async function noteVolumes(
  volumes: LocalVolumes,
  task: ContainerTask,
  imagePaths: readonly string[],
): Promise<void> {
  const isCache = labelFlag(WAIT_LABEL, task.labels, task.spec.container.labels) === false;
  for (const { source } of isCache ? [] : namedFor(task, imagePaths)) {
    await volumes.annotate(source, { isWritten: true });
  }
  await noteExternalVolumes(volumes, task);
}

/** `stack rm --volumes` must know them when no spec is left. In a spec, only external volumes lack the stack's label. */
async function noteExternalVolumes(volumes: LocalVolumes, task: ContainerTask): Promise<void> {
  const stack = followsCompose(task) ? task.labels[STACK_LABEL] : undefined;
  for (const mount of stack === undefined ? [] : task.spec.container.mounts) {
    const volume = await volumes.find(nameFor(task, mount.source) ?? '');
    const isExternal = mount.volume?.labels[STACK_LABEL] === undefined;
    if (volume?.labels[STACK_LABEL] === stack && volume && isExternal !== EXTERNAL_LABEL in volume.labels) {
      const { [EXTERNAL_LABEL]: _, ...labels } = volume.labels;
      await volumes.relabel(volume.name, isExternal ? { ...labels, [EXTERNAL_LABEL]: 'true' } : labels);
    }
  }
}

function namedFor(task: ContainerTask, imagePaths: readonly string[]): readonly Mount[] {
  return unlistedVolumes(task, imagePaths).map((mount) => ({
    ...mount,
    source: nameFor(task, mount.source) ?? '',
  }));
}
