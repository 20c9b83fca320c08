// Lists the data of this node for the leader: its named volumes, and the folders that its tasks bind. It examines paths in
// the background, because a dead file server must not keep the node from registering.
import type { Clock } from '../../shared/clock.ts';
import { readFile, stat } from 'node:fs/promises';
import {
  MAX_TOLD_VOLUMES,
  MAX_VOLUME_NAME,
  type NodeVolume,
  type PathFinding,
} from '../../shared/model/volumes/node_volumes.ts';
import type { Storage } from '../../shared/model/volumes/storage.ts';
import { isTerminal, type Task } from '../../shared/model/task.ts';
import { isFolder } from '../../shared/model/volumes/volume.ts';
import { planOf, pluginOf, storageOfPlan } from '../../shared/model/volumes/volume_options.ts';
import { optionsDigest } from '../../shared/options_digest.ts';
import { cleanTarget } from '../../shared/mount_target.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import { dataUses } from '../../shared/task_data.ts';
import { ANONYMOUS_LABEL, type LocalVolume } from './api.ts';
import type { DatabaseWatch } from './databases/database_watch.ts';
import { FileWatch } from './file_watch.ts';
import { hasEntries, storageAt } from './folder_facts.ts';
import type { LocalVolumes } from './local_volumes.ts';
import { unlistedMount } from './unlisted_mount.ts';

export interface NodeDataDependencies {
  readonly clock: Clock;
  readonly databases: Pick<DatabaseWatch, 'verdicts' | 'onChange' | 'wake'>;
  readonly volumes: Pick<LocalVolumes, 'list' | 'onChange' | 'holdersOf'>;
  readonly tasks: {
    list(): readonly Task[];
    get(id: string): Task | undefined;
    onStatus(listener: (update: StatusUpdate) => void): () => void;
  };
}

export class NodeData {
  private readonly dependencies: NodeDataDependencies;
  private readonly listeners = new Set<(isUrgent: boolean) => void>();
  private readonly found = new Map<string, Storage>();
  private readonly files: FileWatch;
  private isExamining = false;
  private isStale = true;

  constructor(dependencies: NodeDataDependencies) {
    this.dependencies = dependencies;
    this.files = new FileWatch({
      clock: dependencies.clock,
      hasEntries,
      onChange: (isUrgent) => this.tellListeners(isUrgent),
    });
  }

  /** Folders first, then the volumes that were used last. */
  async dataVolumes(): Promise<readonly NodeVolume[]> {
    const { volumes, tasks, databases } = this.dependencies;
    const named = (await volumes.list()).filter(({ labels }) => !(ANONYMOUS_LABEL in labels));
    const live = tasks.list().filter(({ status }) => !isTerminal(status.state));
    const folders = [...new Set(live.flatMap(foldersOf))];
    void this.examine(new Set([...folders, ...named.flatMap((volume) => boundPath(volume) ?? [])]));
    const verdictOn = await databases.verdicts();
    const data = [
      ...folders.flatMap((name) => {
        const storage = this.found.get(name);
        const binders = named.filter((volume) => cleanTarget(boundPath(volume) ?? '') === name);
        const verdict = verdictOn(
          (path) => path === name || binders.some((volume) => isMountOf(volume, path)),
        );
        return storage === undefined
          ? []
          : [{ ...told({ name, createdAt: 0, usedAt: 0 }, storage), ...verdict }];
      }),
      ...named
        .sort((a, b) => b.usedAt - a.usedAt)
        .map((volume) => ({
          ...told(volume, this.storageOf(volume)),
          ...pluginFacts(volume),
          ...verdictOn((path) => isMountOf(volume, path), volume.mountpoint),
          ...unlistedMount(volume, volumes, live),
        })),
    ].slice(0, MAX_TOLD_VOLUMES);
    return this.files.describe(data, named, live);
  }

  /** @param name a path, or the name of a volume */
  async findPath(name: string): Promise<PathFinding> {
    if (isFolder(name)) {
      return findingAt(name);
    }
    const volume = (await this.dependencies.volumes.list()).find((one) => one.name === name);
    if (volume === undefined) {
      return { path: name, exists: false, dataId: '' };
    }
    // A disk of its own is mounted only while a container uses it, so its files cannot be seen.
    const isUnseen = boundPath(volume) === undefined && planOf(volume).fileSystem !== undefined;
    return isUnseen
      ? { path: name, exists: true, dataId: '' }
      : { ...(await findingAt(boundPath(volume) ?? volume.mountpoint)), path: name };
  }

  onChange(listener: (isUrgent?: boolean) => void): () => void {
    const { volumes, tasks, databases } = this.dependencies;
    const changed = (isUrgent = false) => {
      this.isStale = true;
      listener(isUrgent);
    };
    const stopVolumes = volumes.onChange(changed);
    const stopTasks = tasks.onStatus(({ taskId, status }) => {
      const task = status.state === 'starting' ? tasks.get(taskId) : undefined;
      if (task !== undefined) {
        databases.wake();
      }
      if (task !== undefined && foldersOf(task).length > 0) {
        changed();
      }
    });
    const stopDatabases = databases.onChange(() => listener(true));
    this.listeners.add(listener);
    return () => {
      stopVolumes();
      stopTasks();
      this.listeners.delete(listener);
      stopDatabases();
      this.files.stop();
    };
  }

  private storageOf(volume: LocalVolume): Storage {
    return this.found.get(boundPath(volume) ?? '') ?? storageOfPlan(planOf(volume));
  }

  /** One path at a time, so that a path that hangs takes only one thread. */
  private async examine(paths: ReadonlySet<string>): Promise<void> {
    if (this.isExamining || !this.isStale || paths.size + this.found.size === 0) {
      return;
    }
    this.isExamining = true;
    this.isStale = false;
    for (const path of new Set([...paths, ...this.found.keys()])) {
      // Of a path that cannot be examined the node says nothing, and the leader takes it for local data.
      const storage = paths.has(path) ? await storageAt(path).catch(() => undefined) : undefined;
      if (storage === undefined) {
        this.found.delete(path);
      } else {
        this.found.set(path, storage);
      }
    }
    this.isExamining = false;
    this.tellListeners();
  }

  private tellListeners(isUrgent = false): void {
    for (const listener of this.listeners) {
      listener(isUrgent);
    }
  }
}

async function findingAt(path: string): Promise<PathFinding> {
  const storage = await storageAt(path).catch(() => undefined);
  const hasData = storage === 'local' && (await hasEntries(path));
  return {
    path,
    exists: storage !== undefined,
    dataId: hasData ? await folderId(path) : '',
    ...(storage === 'local' && !hasData && { isEmptyFolder: true }),
  };
}

/** True for the volume's files, and for a subpath of them. */
export function isMountOf({ mountpoint }: LocalVolume, path: string): boolean {
  return (
    path.startsWith(mountpoint) && (path.length === mountpoint.length || path[mountpoint.length] === '/')
  );
}

async function folderId(path: string): Promise<string> {
  const { dev, ino } = await stat(path);
  const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8');
  return `${boot.trim()}:${dev}:${ino}`;
}

/** Leaders refuse longer names. */
export function foldersOf(task: Task): readonly string[] {
  return dataUses(task)
    .filter(({ name, isWritten }) => isWritten && isFolder(name) && name.length <= MAX_VOLUME_NAME)
    .map(({ name }) => name);
}

function pluginFacts({ driver, options }: LocalVolume): Pick<NodeVolume, 'plugin' | 'optionsDigest'> {
  if (pluginOf(driver) === undefined) {
    return {};
  }
  const digest = optionsDigest(options);
  return { plugin: driver, ...(digest !== undefined && { optionsDigest: digest }) };
}

export function boundPath(volume: LocalVolume): string | undefined {
  const { fileSystem } = planOf(volume);
  return fileSystem?.type === 'bind' ? fileSystem.device : undefined;
}

function told({ name, createdAt, usedAt }: NodeVolume, storage: Storage): NodeVolume {
  return { name, createdAt, usedAt, ...(storage !== 'local' && { storage }) };
}
