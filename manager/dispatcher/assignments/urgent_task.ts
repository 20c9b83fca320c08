// Finds the tasks that replace one of a dead node. Their service lacks a replica, and their spec has passed its checks before.
// So their nodes need not wait a whole interval for the first check. Pure.
import { same } from '../../../shared/model/same.ts';
import { isServing, type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { ReadView } from '../../store/api.ts';

export function isUrgent(view: ReadView, task: Task): boolean {
  if (task.slot === 0 || taskStateRank(task.status.state) >= taskStateRank('running')) {
    return false;
  }
  const others = view.tasksBySlot(task.serviceId, task.slot).filter(({ id }) => id !== task.id);
  const isLost = ({ nodeId }: Task): boolean => view.get('node', nodeId)?.status.state === 'down';
  const [last] = others.sort((a, b) => b.meta.createdAt - a.meta.createdAt);
  return (
    last !== undefined &&
    isServing(last) &&
    // An update would take the early check as proof, and stop a task that still serves.
    others.filter(isServing).every(isLost) &&
    same(last.spec, task.spec)
  );
}
