// Gives a task its named resources, in the transaction that assigns it. The placement has only counted them.
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import { chooseNames, lacksNames } from '../../shared/model/placement/named_resources.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Task } from '../../shared/model/task.ts';
import type { ReadView } from '../store/api.ts';

/** A manager of a release before 1.0.0 would forget the names. Until it is upgraded, the task gets none and its node rejects it. */
export function withNames(task: Task, node: Node, view: ReadView): Task {
  const offered = node.description?.resources.generic ?? [];
  if (
    offered.length === 0 ||
    !lacksNames(task, offered) ||
    managerUpgradeProblem(view.managers(), 'named-resources', '') !== undefined
  ) {
    return task;
  }
  const namedResources = chooseNames(task, offered, view.tasksByNode(node.id));
  return namedResources.length === 0 ? task : { ...task, namedResources };
}
