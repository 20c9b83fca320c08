// Finds the services that share data with one, directly or through others, and the nodes where they already are. Pure.
import { isPerNode } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { foldersAbove, sourceOf } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import { isSingle } from './claims.ts';
import { bindingCopies, copiesOf, isOnNode } from './records.ts';

/** The search ends after so many services. The largest groups of published applications have about 20. */
const MAX_GROUP = 500;

export interface Group {
  readonly serviceIds: readonly Id[];
  /** The folders that the group writes. */
  readonly folders: readonly string[];
  /** The homes of the group's data. Without any, the nodes of its tasks. */
  readonly near: readonly Id[];
}

/** @param names the data to begin with */
export function groupAround(view: ReadView, names: readonly string[]): Group {
  const linked = new Set(names);
  const services = new Map<Id, Service>();
  const folders: string[] = [];
  const homes = new Set<Id>();
  for (const name of linked) {
    for (const folder of foldersAbove(name)) {
      linked.add(folder);
    }
    const users = view.servicesByData(name).filter(({ spec }) => !isPerNode(spec.mode));
    const isLocal = copiesOf(view, name).every(({ storage }) => storage === 'local');
    if (!isLocal || !users.some(({ spec }) => isSingle(spec) && namesOf(spec, 'written').includes(name))) {
      continue;
    }
    for (const { nodeId } of bindingCopies(view, name)) {
      homes.add(nodeId);
    }
    if (isFolder(name)) {
      folders.push(name);
      users.push(...view.servicesByData(`${name}/`).filter(({ spec }) => !isPerNode(spec.mode)));
    }
    for (const service of users.filter(({ id }) => !services.has(id)).slice(0, MAX_GROUP - services.size)) {
      services.set(service.id, service);
      for (const other of isSingle(service.spec) ? namesOf(service.spec, 'all') : []) {
        linked.add(other);
      }
    }
  }
  const serviceIds = [...services.keys()];
  const running = () => serviceIds.flatMap((id) => view.tasksByService(id).filter(isOnNode));
  const near = homes.size > 0 ? homes : new Set(running().map(({ nodeId }) => nodeId));
  return { serviceIds, folders, near: [...near].sort() };
}

function namesOf({ task }: ServiceSpec, which: 'all' | 'written'): readonly string[] {
  return task.container.mounts.flatMap((mount) => {
    const source = which === 'written' && mount.readOnly ? undefined : sourceOf(mount);
    return source === undefined || source.isShared || source.name.includes('{{') ? [] : [source.name];
  });
}
