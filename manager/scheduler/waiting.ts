// Keeps the tasks that wait for a node, in groups of equal demand, and knows which groups to try again.
import type { Id } from '../../shared/model/meta.ts';
import { type Task, taskStateRank } from '../../shared/model/task.ts';
import { groupKey } from './group.ts';

interface WaitingGroup {
  readonly tasks: Map<Id, Task>;
  /** The epoch of `NodeResources` at the last try; undefined when a try is due. */
  triedAtEpoch: number | undefined;
}

const RUNNING = taskStateRank('running');
/** Placing and writing this many takes about 15 ms. */
export const TASKS_PER_PASS = 400;

/** True for a task that has its addresses, should run, and has no node yet. */
export function isWaiting(task: Task): boolean {
  return task.status.state === 'pending' && taskStateRank(task.desiredState) <= RUNNING;
}

/** Names the task's group. Preassigned tasks each form a group of their own. */
export function waitingKey(task: Task): string {
  return task.nodeId === '' ? groupKey(task) : `task:${task.id}`;
}

export class Waiting {
  private readonly groups = new Map<string, WaitingGroup>();
  private readonly groupOf = new Map<Id, string>();
  /** The tasks that the present round has yet to try, by group. The next round begins when none is left. */
  private readonly round = new Map<WaitingGroup, Id[]>();

  clear(): void {
    this.round.clear();
    this.groups.clear();
    this.groupOf.clear();
  }

  /** Takes a task as the store has it now. */
  note(task: Task): void {
    const key = isWaiting(task) ? waitingKey(task) : undefined;
    const before = this.groupOf.get(task.id);
    if (before !== undefined && before !== key) {
      this.forget(task.id);
    }
    if (key === undefined) {
      return;
    }
    const group = this.groups.get(key);
    if (group === undefined) {
      this.groups.set(key, { tasks: new Map([[task.id, task]]), triedAtEpoch: undefined });
    } else {
      // A new task needs a try. A known task that only got its explanation written does not.
      group.triedAtEpoch = group.tasks.has(task.id) ? group.triedAtEpoch : undefined;
      group.tasks.set(task.id, task);
    }
    this.groupOf.set(task.id, key);
  }

  forget(taskId: Id): void {
    const key = this.groupOf.get(taskId);
    const group = key === undefined ? undefined : this.groups.get(key);
    this.groupOf.delete(taskId);
    group?.tasks.delete(taskId);
    if (key !== undefined && group?.tasks.size === 0) {
      this.groups.delete(key);
    }
  }

  /** Tries the group of this task again even if nothing becomes free. */
  retry(taskId: Id): void {
    this.retryGroup(this.groupOf.get(taskId) ?? '');
  }

  retryGroup(key: string): void {
    const group = this.groups.get(key);
    if (group !== undefined) {
      group.triedAtEpoch = undefined;
    }
  }

  hasDue(epoch: number): boolean {
    for (const group of this.groups.values()) {
      if (group.triedAtEpoch !== epoch) {
        return true;
      }
    }
    return this.round.size > 0;
  }

  /** The next tasks worth a try, by group. `hasDue` tells whether more are left. */
  takeDue(epoch: number): readonly (readonly Task[])[] {
    if (this.round.size === 0) {
      this.beginRound(epoch);
    }
    const due: Task[][] = [];
    let room = TASKS_PER_PASS;
    for (const [group, ids] of this.round) {
      // A small group is never split, because its tasks with data choose their nodes first.
      const taken = ids.splice(0, TASKS_PER_PASS);
      room -= taken.length;
      due.push(taken.flatMap((id) => group.tasks.get(id) ?? []));
      if (ids.length === 0) {
        this.round.delete(group);
      }
      if (room <= 0) {
        break;
      }
    }
    return due.filter((tasks) => tasks.length > 0);
  }

  private beginRound(epoch: number): void {
    for (const group of this.groups.values()) {
      if (group.triedAtEpoch !== epoch) {
        group.triedAtEpoch = epoch;
        this.round.set(group, [...group.tasks.keys()]);
      }
    }
  }
}
