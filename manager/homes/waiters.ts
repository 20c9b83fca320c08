// Finds the tasks that wait for their data, for events, metrics and the web page. It reads only the store, so every
// manager can answer. Pure.
import { isTerminal, type Task } from '../../shared/model/task.ts';
import { waitsForData } from '../../shared/model/volumes/volume.ts';
import type { ReadView, StoreChange } from '../store/api.ts';
import { isOnDownNode } from '../store/lost_task.ts';
import { homeClaims, tieOf } from './claims.ts';
import { bindingCopies, isOnNode, writerOf } from './records.ts';
import { silenceText } from './waits.ts';
import { allows, constraintsOf, type Site, siteOf } from './whereabouts.ts';

export interface DataWait {
  readonly task: Task;
  /** Host name of the awaited node. Empty if there is not exactly one. */
  readonly node: string;
  readonly text: string;
}

export function replicaName({ serviceName, slot }: Task): string {
  return slot === 0 ? serviceName : `${serviceName}.${slot}`;
}

export function dataWaitOf(view: ReadView, task: Task): DataWait | undefined {
  const silence = silenceText(view, task);
  if (silence !== undefined) {
    const silent = [task, ...view.tasksBySlot(task.serviceId, task.slot)].find(
      (one) => isOnNode(one) && isOnDownNode(view, one),
    );
    return { task, node: siteOf(view, (silent ?? task).nodeId).hostname, text: silence };
  }
  if (!waitsForData(task)) {
    return undefined;
  }
  const [node = '', other] = new Set(awaitedHomes(view, task).map(({ hostname }) => hostname));
  return { task, node: other === undefined ? node : '', text: task.status.error };
}

/** The stored homes of a task that has no node. */
export function awaitedHomes(view: ReadView, task: Task): readonly (Site & { readonly name: string })[] {
  return homeClaims(view, task).flatMap(({ name }) => {
    const all = bindingCopies(view, name);
    const own = all.filter((copy) => writerOf(copy, task.serviceName) !== undefined);
    const homes = own.length > 0 ? own : all.filter((copy) => allows(view, constraintsOf(task), copy));
    return homes.map(({ nodeId, hostname }) => ({ name, nodeId, hostname }));
  });
}

/** The tasks with data whose node this change takes down or brings back. The store does not change them. */
export function tasksOfTurnedNode(view: ReadView, change: StoreChange): readonly Task[] {
  const hasTurned =
    change.table === 'node' &&
    change.action === 'update' &&
    (change.previous.status.state === 'down') !== (change.object.status.state === 'down');
  return (hasTurned ? view.tasksByNode(change.object.id) : []).filter(
    (task) => !isTerminal(task.status.state) && tieOf(view, task) !== undefined,
  );
}

/** The waits that begin with this change, or get another reason. */
export function waitsBegunBy(view: ReadView, change: StoreChange): readonly DataWait[] {
  const tasks =
    change.table === 'task' &&
    change.action !== 'remove' &&
    waitsForData(change.object) &&
    (change.action !== 'update' || change.previous.status.error !== change.object.status.error)
      ? [change.object]
      : tasksOfTurnedNode(view, change);
  return tasks.flatMap((task) => dataWaitOf(view, task) ?? []);
}
