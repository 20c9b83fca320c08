// Says what a replica does after a person has released its home. Pure.
import { suitsTask } from '../../../shared/model/placement/processor.ts';
import type { Task } from '../../../shared/model/task.ts';
import { taskSpecOf } from '../../../shared/model/task_spec.ts';
import { absence } from '../../../shared/task_volumes.ts';
import { releasedWays, waysText } from './advice.ts';
import { destinationOf } from '../homes/destination.ts';
import { choiceText, replicaName } from './waiters.ts';
import type { HomeSources, Site } from '../homes/whereabouts.ts';

export function outlook(sources: HomeSources, task: Task, released: Site): string {
  const name = replicaName(task);
  const destination = destinationOf(sources, task);
  switch (destination.kind) {
    case 'free':
      return `${name} no longer depends on ${released.hostname}.`;
    case 'choice':
      return `${name} ${choiceText(sources.view, task, destination.data)}.`;
    case 'home':
      return destination.site.nodeId === released.nodeId
        ? `${name} stays with its data on ${released.hostname}, because its constraints or its other data keep it there.`
        : `${name} starts on ${destination.site.hostname}, with the data that is there.`;
    case 'first': {
      const old = new Map(
        destination.data.flatMap(({ avoided }) => avoided).map((site) => [site.nodeId, site]),
      );
      const hasNode = [...sources.view.all('node')].some(
        (node) => !old.has(node.id) && absence(node) === undefined && suitsTask(taskSpecOf(task), node),
      );
      if (hasNode) {
        return `${name} starts without the data${old.has(released.nodeId) ? ' on another node' : ''}.`;
      }
      return old.size === 0
        ? `${name} waits, because no other node suits it.`
        : `${name} waits, because no node without an old copy suits it: ${waysText(releasedWays(sources.view, task, destination.data))}.`;
    }
  }
}
