// Finds the tasks that a selector means, and the nodes that hold their logs.
import { Slice } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { LogSelector } from '../../../shared/protocol/logs.ts';
import type { Store } from '../../store/api.ts';
import { scanService } from '../../store/task_scans.ts';

const ASSIGNED_RANK = taskStateRank('assigned');

/** True when the task is, or was, on a node and the selector names it, its service or its node. */
export function selects(selector: LogSelector, task: Task): boolean {
  return (
    task.nodeId !== '' &&
    taskStateRank(task.status.state) >= ASSIGNED_RANK &&
    (selector.serviceIds.includes(task.serviceId) ||
      selector.taskIds.includes(task.id) ||
      selector.nodeIds.includes(task.nodeId))
  );
}

/** The nodes with selected tasks, each with one such task. A task that is placed meanwhile counts too. */
export async function nodesOf(
  selector: LogSelector,
  store: Store,
  clock: Clock,
): Promise<ReadonlyMap<Id, Task>> {
  const nodes = new Map<Id, Task>();
  const note = (task: Task): void => {
    if (selects(selector, task)) {
      nodes.set(task.nodeId, task);
    }
  };
  const unwatch = store.watch((event) => {
    for (const change of event.kind === 'commit' ? event.commit.changes : []) {
      if (change.table === 'task' && change.action !== 'remove') {
        note(change.object);
      }
    }
  });
  const slice = new Slice(clock);
  for (const task of candidates(selector, store)) {
    note(task);
    if (slice.isOver) {
      await slice.next();
    }
  }
  unwatch();
  return nodes;
}

function* candidates(
  { serviceIds, taskIds, nodeIds }: LogSelector,
  store: Store,
): Generator<Task, void, undefined> {
  for (const id of serviceIds) {
    yield* scanService(store, id);
  }
  yield* taskIds.flatMap((id) => store.view.get('task', id) ?? []);
  for (const id of nodeIds) {
    yield* store.view.tasksByNode(id);
  }
}
