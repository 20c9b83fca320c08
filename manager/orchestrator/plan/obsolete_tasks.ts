// Decides which task objects can be deleted: removed tasks that have ended, and history beyond the limit. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { type Instance, isUnassigned, isWanted, type NodeLookup } from './instance.ts';
import { isRepeated } from './rejections.ts';
import { restartPolicy } from './restart.ts';

/** Swarm's default of `--task-history-limit`. */
export const DEFAULT_HISTORY_LIMIT = 5;

/** True for a task that is being removed and does not run any more. */
export function isRemovable(task: Task, nodes: NodeLookup): boolean {
  if (task.work === 'address-claim') {
    // The task holds addresses for a container until its node returns them, or is removed.
    return isTerminal(task.status.state) || nodes(task.nodeId) === undefined;
  }
  return (
    task.desiredState === 'remove' &&
    (isTerminal(task.status.state) || isUnassigned(task) || nodes(task.nodeId) === undefined)
  );
}

/**
 * Ended tasks of an instance that can be deleted, oldest first: those beyond `limit` tasks, and rejections that a newer task
 * repeats. The newest task always stays, because it shows whether the instance has ended for good. Tasks that the restart
 * policy counts stay too, and so does the task that completed a place of a job.
 * @param limit tasks to keep in all; negative means all of them
 */
export function surplusHistory(instance: Instance, limit: number): readonly Id[] {
  const newest = instance.tasks[0];
  if (newest === undefined || limit < 0) {
    return [];
  }
  const { maxAttempts } = restartPolicy(newest);
  const ended = instance.tasks
    .slice(1)
    .filter((task) => !isWanted(task) && isTerminal(task.status.state))
    .filter((task) => task.jobIteration === undefined || task.status.state !== 'complete')
    .reverse();
  const repeated = maxAttempts > 0 ? [] : ended.filter((task) => isRepeated(task, nextOf(task, instance)));
  const others = ended.filter((task) => !repeated.includes(task));
  const keep = Math.max(limit, maxAttempts > 0 ? maxAttempts + 1 : 0, 1);
  const surplus = Math.max(0, instance.tasks.length - repeated.length - keep);
  return [...repeated, ...others.slice(0, surplus)].map((task) => task.id);
}

function nextOf(task: Task, { tasks }: Instance): Task | undefined {
  return tasks[tasks.indexOf(task) - 1];
}
