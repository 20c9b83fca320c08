// Decides where a task must run so that it has all of its data. It does not ask whether that node can take it. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { homeClaims } from './claims.ts';
import { type Group, groupAround } from './group.ts';
import { type HomeSources, type Site, type Whereabouts, whereabouts } from './whereabouts.ts';

export type Destination =
  /** The task depends on no node. */
  | { readonly kind: 'free' }
  | { readonly kind: 'home'; readonly site: Site; readonly data: readonly Whereabouts[] }
  /** No single node has the data. A person must choose. */
  | { readonly kind: 'choice'; readonly data: readonly Whereabouts[] }
  /** The data does not exist yet. The scheduler chooses, near the group if it can. */
  | { readonly kind: 'first'; readonly group: Group; readonly data: readonly Whereabouts[] };

export const FREE: Destination = { kind: 'free' };

/** @param changed the task's service, if that is not stored yet */
export function destinationOf({ view, places }: HomeSources, task: Task, changed?: Service): Destination {
  const claims = homeClaims(view, task, changed?.spec);
  const service = claims.length === 0 ? undefined : (changed ?? view.get('service', task.serviceId))?.spec;
  if (service === undefined) {
    return FREE;
  }
  const find = (role: 'writer' | 'follower') =>
    claims
      .filter((claim) => claim.role === role)
      .map((claim) => whereabouts({ view, places, task, service, changed }, claim));
  const written = find('writer');
  // The data that a task writes counts before the data that it reads.
  const data = written.some(isSomewhere) ? written : [...written, ...find('follower')];
  if (written.some(({ hasMovedOn }) => hasMovedOn)) {
    return { kind: 'choice', data };
  }
  const first = data.find(isSomewhere);
  if (first === undefined) {
    const names = written.length === 0 ? [] : data.map(({ name }) => name);
    return names.length === 0 ? FREE : { kind: 'first', group: groupAround(view, names), data };
  }
  const [site, other] = first.sites.filter((candidate) => data.every((one) => suits(one, candidate)));
  return site === undefined || other !== undefined ? { kind: 'choice', data } : { kind: 'home', site, data };
}

/** False if another task has got a home since the scheduler chose this node. It must then choose again. */
export function stillHolds(now: Destination, planned: Destination, nodeId: Id): boolean {
  return now.kind === 'home' ? now.site.nodeId === nodeId : now.kind === 'free' || same(now, planned);
}

export function isSomewhere({ sites }: Whereabouts): boolean {
  return sites.length > 0;
}

function suits(data: Whereabouts, { nodeId }: Site): boolean {
  const isThere = (site: Site) => site.nodeId === nodeId;
  return isSomewhere(data) ? data.sites.some(isThere) : !data.avoided.some(isThere);
}
