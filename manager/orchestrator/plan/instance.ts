// An instance is the place for one running task of a service: a slot of a replicated service, or a node of a global one.
// This file groups tasks into instances and answers simple questions about them.
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isTerminal, type Task, taskStateRank } from '../../../shared/model/task.ts';

export interface Instance {
  /** Slot number or node id as text: unique within the service. */
  readonly key: string;
  /** 0 for global services. */
  readonly slot: number;
  /** Node of a global service's instance; empty for replicated ones. */
  readonly nodeId: Id;
  /** Tasks of the instance, newest first, without those that are being removed. */
  readonly tasks: readonly Task[];
  /** Tasks that are being removed. The next task runs only after they have stopped. */
  readonly leaving: readonly Task[];
}

/** Returns undefined for a node that was removed from the cluster. */
export type NodeLookup = (id: Id) => Node | undefined;

const RUNNING = taskStateRank('running');
const ASSIGNED = taskStateRank('assigned');

/** True while the task should run, now or soon. */
export function isWanted(task: Task): boolean {
  return taskStateRank(task.desiredState) <= RUNNING;
}

/** True before an agent has the task, so no node can have started anything for it. */
export function isUnassigned(task: Task): boolean {
  return taskStateRank(task.status.state) < ASSIGNED;
}

/** True when the task ended by itself: it failed, was rejected, or its process came to an end. */
export function endedByItself(task: Task): boolean {
  const { state } = task.status;
  return state === 'failed' || state === 'rejected' || state === 'complete';
}

/** True when the task does not run, as far as the managers know. */
export function isStopped(task: Task, nodes: NodeLookup): boolean {
  return isTerminal(task.status.state) || isUnassigned(task) || isNodeGone(nodes(task.nodeId));
}

/** True when the node is down or removed, so the cluster cannot count on its tasks. */
export function isNodeGone(node: Node | undefined): boolean {
  return node === undefined || node.status.state === 'down';
}

/** True when tasks must leave the node, because it is gone or drained. */
export function mustLeave(node: Node | undefined): boolean {
  return isNodeGone(node) || node?.spec.availability === 'drain';
}

/** Newest first. Of tasks created at the same time, wanted ones come first, then greater ids. */
export function compareNewestFirst(a: Task, b: Task): number {
  return (
    b.meta.createdAt - a.meta.createdAt ||
    Number(isWanted(b)) - Number(isWanted(a)) ||
    (a.id < b.id ? 1 : a.id > b.id ? -1 : 0)
  );
}

/** An instance without tasks. @param key slot number, or node id if `global` */
export function emptyInstance(key: string, global: boolean): Instance {
  return { key, slot: global ? 0 : Number(key), nodeId: global ? key : '', tasks: [], leaving: [] };
}

/** Groups by slot (`global` false) or by node. */
export function groupInstances(tasks: Iterable<Task>, global: boolean): Map<string, Instance> {
  const instances = new Map<string, Instance & { readonly tasks: Task[]; readonly leaving: Task[] }>();
  for (const task of tasks) {
    const key = global ? task.nodeId : String(task.slot);
    let instance = instances.get(key);
    if (instance === undefined) {
      instance = { key, slot: global ? 0 : task.slot, nodeId: global ? key : '', tasks: [], leaving: [] };
      instances.set(key, instance);
    }
    (task.desiredState === 'remove' ? instance.leaving : instance.tasks).push(task);
  }
  for (const instance of instances.values()) {
    if (instance.tasks.length > 1) {
      instance.tasks.sort(compareNewestFirst);
    }
  }
  return instances;
}

/** Groups the tasks of a job by their run. The tasks of any other service are one group. */
export function groupByRun(tasks: readonly Task[]): ReadonlyMap<number | undefined, readonly Task[]> {
  const runs = new Map<number | undefined, Task[]>();
  for (const task of tasks) {
    runs.getOrInsert(task.jobIteration, []).push(task);
  }
  return runs;
}
