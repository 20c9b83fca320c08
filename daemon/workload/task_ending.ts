// Stops, kills and removes the container of a task at a client's request, as Swarm allows. It needs no manager and no room on
// the disk, so it is the way out when a task has filled the disk. The agent sees an ordinary exit, and the managers replace the task.
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ContainerRecord } from '../../worker/plain_container/api.ts';
import {
  type EndingDependencies,
  endRun,
  mustEnd,
  type StopWish,
} from '../../worker/plain_container/ending.ts';
import { notRunning, stillRunning } from '../../worker/plain_container/errors.ts';
import { signalNumber } from '../../worker/runtime/spec/signals.ts';

/** The agent frees the network and the mounts of an ended task within this, or a mount is stuck. */
const CLEAN_LIMIT_MS = 30_000;
/** The runtime has no event for "cleaned", so the removal polls. */
const POLL_MS = 25;

interface Removal {
  readonly force: boolean;
  readonly keepsLog?: boolean;
}

export interface TaskEnding {
  /** False if it did not run. */
  stop(wish: StopWish): Promise<boolean>;
  /** @throws SkeinError `container-not-running` */
  kill(signal: string): Promise<void>;
  /** Erases its log, unless `keepsLog` is set. Named volumes stay. @throws SkeinError if it runs and `force` is not set */
  remove(options: Removal): Promise<void>;
}

export function taskEnding(
  dependencies: EndingDependencies,
  id: Id,
  { name, config }: ContainerRecord,
): TaskEnding {
  const { runtime, clock } = dependencies;
  // The work goes on if the client leaves. Each wait has a limit of its own.
  const { signal } = new AbortController();
  const isRunning = (): boolean => runtime.get(id)?.phase === 'running';

  async function stop(wish: StopWish): Promise<boolean> {
    if (!isRunning()) {
      return false;
    }
    await endRun(dependencies, { id, config }, { ...wish, onKill: () => undefined, signal });
    runtime.emit(id, 'stop');
    return true;
  }

  async function kill(signalName: string): Promise<void> {
    if (!isRunning()) {
      throw notRunning(name);
    }
    await runtime.kill(id, signalName);
    if (signalNumber(signalName) === signalNumber('KILL')) {
      await mustEnd(dependencies, id, signal);
    }
  }

  async function remove({ force, keepsLog = false }: Removal): Promise<void> {
    if (isRunning()) {
      if (!force) {
        throw stillRunning(name, 'running');
      }
      await kill('KILL');
    }
    // The agent must have reported the exit code before the container is gone.
    const end = clock.monotonic() + CLEAN_LIMIT_MS;
    for (let info = runtime.get(id); info?.cleaned === false; info = runtime.get(id)) {
      if (info.phase !== 'exited' || clock.monotonic() > end) {
        const message = `the task of container ${name} is about to start or to end: try again later`;
        throw new SkeinError('conflict', 'task-container', message);
      }
      await clock.sleep(POLL_MS);
    }
    await runtime.remove(id, keepsLog ? 'keep' : 'erase');
    runtime.emit(id, 'destroy');
  }

  return { stop, kill, remove };
}
