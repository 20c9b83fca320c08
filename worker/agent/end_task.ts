// The work at the end of a task: drops new connections, delivers the last bytes, and frees network and mounts.
// task_step.ts decides when each part is due and how long it may take.
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AgentImages } from '../image/api.ts';
import type { TaskPlane } from '../network/api.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { removeAnonymousVolumes } from '../runtime/spec_mounts.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import type { DataMarks } from '../volume/marks/data_marks.ts';

export interface EndDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
  readonly images: AgentImages;
  readonly network: TaskPlane;
  readonly volumes: LocalVolumes;
  readonly marks: DataMarks;
}

export async function shutTask(dependencies: EndDependencies, id: Id, limitMs: number): Promise<void> {
  dependencies.log.warn(
    { task: id },
    'the task stops before every node has confirmed the drain: new connections to it get no answer',
  );
  await endsWithin(dependencies.clock, limitMs, dependencies.network.shut(id));
}

/** @param farewellMs time limit for the last bytes; 0 for a task that ended by itself */
export async function finishTask(dependencies: EndDependencies, id: Id, farewellMs: number): Promise<void> {
  if (dependencies.runtime.get(id)?.phase !== 'exited') {
    // A container that never ran has an init process in the namespace. One that was killed may be stuck.
    await dependencies.runtime.clean(id).catch((error: unknown) => {
      dependencies.log.warn(
        { task: id, error: errorMessage(error) },
        'cannot end all processes of the task; freeing its network all the same',
      );
    });
  }
  if (farewellMs > 0) {
    await dependencies.network.farewell(id, farewellMs);
  }
}

export async function detachTask(dependencies: EndDependencies, id: Id, limitMs: number): Promise<void> {
  await endsWithin(dependencies.clock, limitMs, dependencies.network.detach(id));
}

export async function releaseTask(dependencies: EndDependencies, id: Id): Promise<void> {
  await dependencies.runtime.clean(id);
  await dependencies.images.release(id);
  await dependencies.marks.release(id);
  await dependencies.volumes.release(id);
  await removeAnonymousVolumes(dependencies.volumes, id);
}
