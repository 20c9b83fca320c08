// Counts the tasks of a service. The committed state keeps the counts up to date, so a list of services reads no task.
import type { Task } from '../../../shared/model/task.ts';

export interface TaskCounts {
  readonly all: number;
  /** Tasks that should run. */
  readonly desired: number;
  /** Those of them that run and pass their readiness check. */
  readonly running: number;
  readonly complete: number;
}

export const NO_TASKS: TaskCounts = { all: 0, desired: 0, running: 0, complete: 0 };

/** @param step 1 adds the task, and -1 takes it away */
export function counted(counts: TaskCounts, { desiredState, status }: Task, step: 1 | -1): TaskCounts {
  const desired = desiredState === 'running' ? step : 0;
  return {
    all: counts.all + step,
    desired: counts.desired + desired,
    running: counts.running + (status.state === 'running' && !status.unready ? desired : 0),
    complete: counts.complete + (status.state === 'complete' ? step : 0),
  };
}
