// What the tasks of a service tell a plan. Pure.
import type { ServiceSpec, Task } from '../../client/types.ts';

export function hasFailed({ Status }: Task): boolean {
  return Status.State === 'failed' || Status.State === 'rejected';
}

export function newestFirst(tasks: readonly Task[]): readonly Task[] {
  return tasks.toSorted((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''));
}

const slotOf = ({ Slot, NodeID = '' }: Task) => String(Slot || NodeID);

/** The tasks of each replica, newest first. */
function replicasOf(tasks: readonly Task[]): readonly (readonly Task[])[] {
  return [
    ...Map.groupBy(
      newestFirst(tasks.filter(({ DesiredState }) => DesiredState !== 'remove')),
      slotOf,
    ).values(),
  ];
}

/** True if a replica has failed, and its restart policy starts no other task. */
export function hasGivenUp(
  { TaskTemplate: { RestartPolicy } }: ServiceSpec,
  tasks: readonly Task[],
): boolean {
  const restarts = RestartPolicy?.Condition === 'none' ? 0 : RestartPolicy?.MaxAttempts || Infinity;
  return replicasOf(tasks).some(
    (own) => own.length > restarts && own.slice(0, restarts + 1).every(hasFailed),
  );
}

/** True if tasks have failed, and none has done better since. */
export function isDown(tasks: readonly Task[]): boolean {
  const isAlive = ({ Status, WaitsForData }: Task) =>
    WaitsForData || ['preparing', 'starting', 'running', 'complete'].includes(Status.State);
  return tasks.some(hasFailed) && !tasks.some(isAlive);
}
