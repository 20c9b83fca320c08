// Asks the shared rule what is wrong with a service of the API. Pure.
import { type JudgedTask, serviceFaults } from '../../shared/api/faults.ts';
import type { Service, Task } from '../client/types.ts';
import { lastFailures } from '../../shared/api/last_failures.ts';
import { isStopped } from '../stack/model.ts';

/** Empty when all is well. @param activeNodes ids of the nodes that take tasks */
export function serviceFault(
  { Spec, ServiceStatus, UpdateStatus }: Service,
  tasks: readonly Task[],
  activeNodes: ReadonlySet<string>,
  now: number,
): string {
  const { Global, GlobalJob, ReplicatedJob } = Spec.Mode ?? {};
  const { State: state, Message: message } = UpdateStatus ?? {};
  // The API's count for a global service leaves out the replicas that are between two tries.
  const uncounted =
    Global === undefined
      ? []
      : lastFailures(tasks, judged).filter(({ NodeID = '' }) => activeNodes.has(NodeID));
  const service = {
    isJob: (GlobalJob ?? ReplicatedJob) !== undefined,
    isStopped: isStopped(Spec),
    wanted: (ServiceStatus?.DesiredTasks ?? 0) + uncounted.length,
    mayEnd: (Spec.TaskTemplate.RestartPolicy?.Condition ?? 'any') !== 'any',
    update: state === undefined ? undefined : { state, message: message ?? state },
  };
  return serviceFaults(service, tasks.map(judged), now)[0]?.reason ?? '';
}

function judged({ Slot, NodeID, Status, DesiredState, BlockedBy, WaitsForData }: Task): JudgedTask {
  return {
    place: String(Slot || NodeID),
    state: Status.State,
    desiredState: DesiredState,
    at: Date.parse(Status.Timestamp ?? '') || 0,
    error: Status.Err ?? '',
    isBlocked: BlockedBy !== undefined,
    waitsForData: WaitsForData === true,
  };
}
