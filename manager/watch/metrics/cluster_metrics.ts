// The state of the cluster as metrics: nodes, tasks and services. Only the leader serves them, so that sums over all
// managers are right. Pure.
import { type Sliced, visited } from '../../../shared/async/slices.ts';
import { labelText, metric, type Series, seriesBy } from '../../../shared/metrics/exposition.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { TASK_STATES } from '../../../shared/model/task.ts';
import { wantedReplicas } from '../../../shared/model/wanted_replicas.ts';
import { sourceOf } from '../../../shared/task_data.ts';
import { countTasks } from '../../control/calls/services.ts';
import { dataWaitOf } from '../../data/advice/waiters.ts';
import type { ReplicatedStore } from '../../store/store.ts';

/** @param failures the failed tasks of each service */
export function* clusterMetrics(
  { view, wantedTasks }: Pick<ReplicatedStore, 'view' | 'wantedTasks'>,
  failures: ReadonlyMap<Id, number>,
): Sliced<string> {
  const nodes = countStates(['ready', 'down', 'unknown', 'disconnected'], view.all('node'));
  const tasks = Object.fromEntries(TASK_STATES.map((state) => [state, wantedTasks.get(state) ?? 0]));
  const desired: Series[] = [];
  const running: Series[] = [];
  const waiting = new Map<string, number>();
  const failed: Series[] = [];
  for (const service of [...view.all('service')]) {
    const labels = labelText({ service: service.spec.name });
    const counts = view.taskCounts(service.id);
    const wanted = wantedReplicas(service, view.all('node'));
    desired.push([labels, service.spec.mode.kind === 'global' ? Math.max(wanted, counts.desired) : wanted]);
    running.push([labels, countTasks(view, service).runningTasks]);
    failed.push([labels, failures.get(service.id) ?? 0]);
    const withData = service.spec.task.container.mounts.some(sourceOf) ? view.tasksByService(service.id) : [];
    yield* visited(withData, (task) => {
      const node = dataWaitOf({ view }, task)?.node;
      if (node !== undefined) {
        waiting.set(labelText({ service: service.spec.name, slot: String(task.slot), home: node }), 1);
      }
    });
    yield;
  }
  return [
    metric('skein_nodes', 'Nodes of the cluster.', seriesBy('state', nodes)),
    metric('skein_tasks', 'Tasks that should run.', seriesBy('state', tasks)),
    metric('skein_scheduler_waiting_tasks', 'Tasks that wait for a node.', tasks['pending'] ?? 0),
    metric('skein_task_waits_for_data', 'A replica waits for the node with its data.', [...waiting]),
    metric('skein_service_desired_replicas', 'Replicas that should run. Jobs have none.', desired),
    metric('skein_service_running_replicas', 'Replicas that run.', running),
    metric('skein_service_task_failures_total', 'Tasks that failed or were rejected.', failed),
  ].join('');
}

function countStates(
  states: readonly string[],
  objects: Iterable<{ readonly status: { readonly state: string } }>,
): Readonly<Record<string, number>> {
  const counts = Object.fromEntries(states.map((state) => [state, 0]));
  for (const { status } of objects) {
    counts[status.state] = (counts[status.state] ?? 0) + 1;
  }
  return counts;
}
