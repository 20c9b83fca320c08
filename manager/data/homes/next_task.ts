// Makes the tasks that a service would get, so that the rules for data can be asked before any of them exists. Pure.
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { ReadView } from '../../store/api.ts';

/** An answer speaks of so many replicas. */
const MAX_SLOTS = 100;

/** A task of the new spec for each slot, on the node where the slot is now. */
export function nextTasks(view: ReadView, service: Service): readonly Task[] {
  const { mode } = service.spec;
  const replicas = mode.kind === 'replicated' ? Math.max(1, mode.replicas) : 1;
  return Array.from({ length: Math.min(replicas, MAX_SLOTS) }, (_, index) =>
    nextTask(view, service, index + 1),
  );
}

/** A task as the orchestrator would make it. It is for questions, and is never stored. */
export function nextTask(
  view: ReadView,
  { id, meta, spec, specVersion, endpoint }: Service,
  slot: number,
): Task {
  return {
    work: 'container',
    id,
    meta,
    name: spec.name,
    labels: spec.labels,
    serviceId: id,
    serviceName: spec.name,
    slot,
    nodeId: view.tasksBySlot(id, slot).find((task) => task.desiredState === 'running')?.nodeId ?? '',
    spec: spec.task,
    specVersion,
    desiredState: 'running',
    status: { state: 'new', timestamp: 0, message: '', error: '', ports: [] },
    networks: [],
    ...(endpoint && { endpoint }),
  };
}
