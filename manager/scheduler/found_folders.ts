// Decides where a task belongs whose folders have no home yet, from what the nodes have at their paths. Pure.
import type { Task } from '../../shared/model/task.ts';
import { dataUses } from '../../shared/task_data.ts';
import { isSomewhere } from '../data/homes/destination.ts';
import {
  allows,
  constraintsOf,
  homesAround,
  type Site,
  siteOf,
  type Whereabouts,
} from '../data/homes/whereabouts.ts';
import type { ReadView } from '../store/api.ts';
import type { Findings } from '../store/path_survey.ts';

export interface FoundFolders {
  /** The folders that the task writes and that exist somewhere. If there is none, any node will do. */
  readonly data: readonly Whereabouts[];
  /** The nodes that see all of them. Empty when a person must choose. */
  readonly sites: readonly Site[];
}

export function foundFolders(
  view: ReadView,
  task: Task,
  homeless: readonly Whereabouts[],
  found: ReadonlyMap<string, Findings>,
): FoundFolders {
  const written = new Set(dataUses(task).flatMap(({ name, isWritten }) => (isWritten ? name : [])));
  const data = homeless
    // A released folder begins anew.
    .filter(({ name, avoided }) => written.has(name) && avoided.length === 0)
    .map((one) => {
      const holders = [...(found.get(one.name) ?? [])]
        .flatMap(([nodeId, { dataId }]) => (dataId === '' ? [] : nodeId))
        .sort()
        .map((nodeId) => siteOf(view, nodeId))
        .filter((site) => allows(view, constraintsOf(task), site));
      return { ...one, sites: holders.length > 0 ? holders : homesAround(view, task, one.name) };
    })
    .filter(isSomewhere);
  const common = (data[0]?.sites ?? []).filter(({ nodeId }) =>
    data.every(({ sites }) => sites.some((site) => site.nodeId === nodeId)),
  );
  const copies = new Set(
    common.map(({ nodeId }) => data.map(({ name }) => found.get(name)?.get(nodeId)?.dataId || nodeId).join()),
  );
  return { data, sites: copies.size === 1 ? common : [] };
}
