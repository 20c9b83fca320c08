// The tasks of this node on disk, one file each, so that a restarted daemon knows its containers without a manager.
// The files hold no secrets and no registry credentials. So a task that still has to pull its image waits until the
// managers assign it again.
import { mkdir, readFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../../shared/errors.ts';
import { isId } from '../../shared/ids.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type ContainerTask, isContainerTask } from '../../shared/model/task.ts';
import { oncePerSiblings } from '../../shared/model/task_parts.ts';
import { decodeObject, encodeObject } from '../../shared/wire/objects/objects.ts';
import { replaceSmallFile } from '../kernel/files/small_file.ts';

export class TaskDatabase {
  private readonly log: Logger;
  private readonly directory: string;
  /** The newest version of each task whose file is being written. */
  private readonly writing = new Map<Id, { latest: ContainerTask | 'remove'; done: Promise<void> }>();

  constructor(dependencies: { readonly log: Logger }, options: { readonly root: string }) {
    this.log = dependencies.log;
    this.directory = join(options.root, 'tasks');
  }

  /** All tasks that can be read. A damaged file is logged and removed, and the managers' copy of its task counts. */
  async load(): Promise<readonly ContainerTask[]> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    const tasks: ContainerTask[] = [];
    for (const name of await readdir(this.directory)) {
      const path = join(this.directory, name);
      if (!isId(name)) {
        await rm(path, { force: true });
        continue;
      }
      try {
        const task = decodeObject('task', await readFile(path));
        if (isContainerTask(task)) {
          tasks.push(task);
        }
      } catch (error) {
        this.log.warn({ task: name, error: errorMessage(error) }, 'removed a damaged task file');
        await rm(path, { force: true });
      }
    }
    return tasks;
  }

  /** Saves the task. Calls during a write share the next write, which saves the newest version. */
  save(task: ContainerTask): Promise<void> {
    return this.put(task.id, task);
  }

  remove(id: Id): Promise<void> {
    return this.put(id, 'remove');
  }

  /** Resolves when all earlier calls have ended. Never rejects, because each caller gets its own error. */
  async flush(): Promise<void> {
    await Promise.allSettled([...this.writing.values()].map((entry) => entry.done));
  }

  private put(id: Id, latest: ContainerTask | 'remove'): Promise<void> {
    const running = this.writing.get(id);
    if (running !== undefined) {
      running.latest = latest;
      return running.done;
    }
    const entry = { latest, done: Promise.resolve() };
    this.writing.set(id, entry);
    entry.done = this.drain(id, entry);
    return entry.done;
  }

  private async drain(id: Id, entry: { latest: ContainerTask | 'remove' }): Promise<void> {
    try {
      for (let written: ContainerTask | 'remove' | undefined; written !== entry.latest;) {
        const next: ContainerTask | 'remove' = entry.latest;
        await this.write(id, next);
        written = next;
      }
    } finally {
      this.writing.delete(id);
    }
  }

  private async write(id: Id, task: ContainerTask | 'remove'): Promise<void> {
    const path = join(this.directory, id);
    if (task === 'remove') {
      await rm(path, { force: true });
      return;
    }
    await replaceSmallFile(path, encodeObject('task', withoutCredentials(task)));
  }
}

/** Replicas share a spec, and the encoder remembers the bytes of each spec. So they share its copy too. */
const publicSpec = oncePerSiblings(({ spec }) => {
  const { registryAuth: _secret, ...container } = spec.container;
  return { ...spec, container };
});

function withoutCredentials(task: ContainerTask): ContainerTask {
  return { ...task, spec: publicSpec(task) };
}
