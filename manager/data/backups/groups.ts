// Finds the homes that belong to one moment: those of one node that a service uses together, and nested folders. Pure.
import { isPerNode } from '../../../shared/model/job.ts';
import { foldersAbove } from '../../../shared/task_data.ts';
import { nextTask } from '../homes/next_task.ts';
import { type CopyRecord, copyOn, mounts } from '../homes/records.ts';
import type { ReadView } from '../../store/api.ts';

export type HomeGroup = readonly [CopyRecord, ...CopyRecord[]];

export function groupHomes(view: ReadView, homes: readonly CopyRecord[]): readonly HomeGroup[] {
  const byLink = new Map<string, Set<CopyRecord>>();
  for (const home of homes) {
    for (const link of linksOf(view, home)) {
      byLink.set(link, (byLink.get(link) ?? new Set()).add(home));
    }
  }
  const open = new Set(homes);
  const groups: HomeGroup[] = [];
  for (const first of open) {
    open.delete(first);
    const group: [CopyRecord, ...CopyRecord[]] = [first];
    for (const member of group) {
      for (const link of linksOf(view, member)) {
        group.push(...[...(byLink.get(link) ?? [])].filter((other) => open.delete(other)));
        byLink.delete(link);
      }
    }
    groups.push(group);
  }
  return groups;
}

function linksOf(view: ReadView, { spec: { name }, copy }: CopyRecord): readonly string[] {
  const users = view.servicesByData(name).filter(({ spec }) => !isPerNode(spec.mode));
  const around = foldersAbove(name).filter((folder) => copyOn(view, folder, copy.nodeId) !== undefined);
  // A record keeps a writer that no longer mounts the data. One that is gone may come back with all of it.
  const writers = copy.writers.filter(({ service, slot }) =>
    view.byName('service', service).every((one) => mounts(nextTask(view, one, slot), name)),
  );
  return [
    ...[name, ...around].map((data) => `data ${data}`),
    ...users.map(({ id }) => `service ${id}`),
    ...writers.map(({ service, slot }) => `replica ${service}.${slot}`),
  ].map((link) => `${copy.nodeId} ${link}`);
}
