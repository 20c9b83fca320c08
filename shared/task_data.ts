// Reads from a task's spec which volumes and folders it mounts, and how. It knows neither nodes nor homes. Pure.
import { SkeinError } from './errors.ts';
import { memoOfFew } from './memo.ts';
import type { Mount } from './model/container.ts';
import type { Labels } from './model/meta.ts';
import { isSystemPath } from './model/volumes/storage.ts';
import type { Task } from './model/task.ts';
import { containerSpecOf } from './model/task_spec.ts';
import { SHARED_WRITES_LABEL } from './model/volumes/volume.ts';
import { planOfMount, storageOfPlan } from './model/volumes/volume_options.ts';
import { cleanTarget } from './mount_target.ts';
import { expandText } from './task_template.ts';

const ANY_NODE = { id: '', hostname: '', os: '', architecture: '' };
/** Levels of a path that are compared with other paths. */
const MAX_NESTING = 16;
/** Tasks whose uses are remembered. The rules ask again for each piece of a task's data. */
const MAX_REMEMBERED = 1_000;
const NO_USES: readonly DataUse[] = [];

export interface DataSource {
  /** Of a volume, or the path of a folder. A volume that binds a folder counts as that folder. */
  readonly name: string;
  /** The spec says that all nodes see the same files. */
  readonly isShared: boolean;
  /** The plugin that has the volume. Such data is shared too. */
  readonly plugin?: string;
}

export interface DataUse extends DataSource {
  readonly isWritten: boolean;
  /** Each slot has another name. */
  readonly isPerSlot: boolean;
  /** Of the volume in the spec. */
  readonly labels: Labels;
}

/** Undefined for a mount that holds no data. Placeholders stay in the name. */
export function sourceOf(mount: Mount): DataSource | undefined {
  const { type, source } = mount;
  if (type === 'bind') {
    return folder(source);
  }
  if (type !== 'volume' || source === '') {
    return undefined;
  }
  const plan = planOfMount(mount);
  const { fileSystem } = plan;
  if (fileSystem?.type === 'bind') {
    return folder(fileSystem.device);
  }
  const storage = storageOfPlan(plan);
  const plugin = fileSystem?.plugin;
  return storage === 'none'
    ? undefined
    : { name: source, isShared: storage === 'shared', ...(plugin !== undefined && { plugin }) };
}

/** One entry for each name. */
export function dataUses(task: Task): readonly DataUse[] {
  return containerSpecOf(task).mounts.length === 0 ? NO_USES : usesOfMounts(task);
}

const usesOfMounts = memoOfFew(MAX_REMEMBERED, (task: Task): readonly DataUse[] => {
  const uses = new Map<string, DataUse>();
  for (const mount of containerSpecOf(task).mounts) {
    const source = sourceOf(mount);
    const name = source && nameFor(task, source.name);
    if (source === undefined || name === undefined || uses.get(name)?.isWritten) {
      continue;
    }
    // A name that differs for each task never has data from before.
    if (name === nameFor({ ...task, id: '', name: '' }, source.name)) {
      uses.set(name, {
        ...source,
        name,
        isWritten: !mount.readOnly,
        isPerSlot: name !== nameFor({ ...task, slot: task.slot + 1 }, source.name),
        labels: mount.volume?.labels ?? {},
      });
    }
  }
  return [...uses.values()];
});

/** The names of the data that the task writes, and that no label lets others write too. */
export function unsharedWrites(task: Task): readonly string[] {
  return dataUses(task)
    .filter(({ isWritten }) => isWritten)
    .filter(
      ({ labels }) => !labelFlag(SHARED_WRITES_LABEL, labels, task.labels, containerSpecOf(task).labels),
    )
    .map(({ name }) => name);
}

/** The first `true` or `false` that one of the label sets has for this key. */
export function labelFlag(key: string, ...sets: readonly (Labels | undefined)[]): boolean | undefined {
  const value = sets.map((labels) => labels?.[key]).find((one) => one === 'true' || one === 'false');
  return value === undefined ? undefined : value === 'true';
}

/** The name for this task; undefined if it differs from node to node. */
export function nameFor(task: Task, source: string): string | undefined {
  if (!source.includes('{{')) {
    return source;
  }
  if (source.includes('.Node')) {
    return undefined;
  }
  try {
    return expandText(source, task, ANY_NODE, 'a volume');
  } catch (error) {
    if (error instanceof SkeinError) {
      // 0.1.0 stored wrong templates. The node rejects the task with the reason.
      return undefined;
    }
    throw error;
  }
}

/** A name with these placeholders is never used again. */
export function isPerTask(source: string): boolean {
  return /\.Task\.(?:ID|Name)\b/.test(source);
}

/** The folders that contain this one, without the root. None for a volume. */
export function foldersAbove(name: string): readonly string[] {
  const parts = name.startsWith('/') ? name.split('/', MAX_NESTING) : [];
  return parts.slice(2).map((_part, index) => parts.slice(0, index + 2).join('/'));
}

function folder(path: string): DataSource | undefined {
  const name = path.startsWith('/') ? cleanTarget(path) : path;
  return isSystemPath(name) ? undefined : { name, isShared: false };
}
