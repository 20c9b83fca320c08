// Says what a task waits for. `advice.ts` says what a person can do about it. Pure.
import { dataText } from '../../../shared/model/volumes/volume.ts';
import { absence } from '../../../shared/task_volumes.ts';
import type { ReadView } from '../../store/api.ts';
import type { Site, Whereabouts } from '../homes/whereabouts.ts';

/** A text names so many nodes or volumes, and counts the rest. */
const MAX_NAMED = 8;

/** @param obstacle why the node refuses the task, although it takes others */
export function homeFact(view: ReadView, site: Site, names: readonly string[], obstacle = ''): string {
  return `${nodeFact(view, site, obstacle)}, the home of ${listed(names.map(dataText))}`;
}

export function foundFact(view: ReadView, site: Site, data: readonly Whereabouts[], obstacle = ''): string {
  return `${nodeFact(view, site, obstacle)}, which has ${listed(data.map(({ name }) => dataText(name)))}`;
}

export function choiceFact(data: readonly Whereabouts[]): string {
  const facts = data.flatMap(({ name, sites, avoided }) => {
    const [verb, where] = sites.length > 0 ? ['is', sites] : ['was left behind', avoided];
    return where.length === 0 ? [] : [`${dataText(name)} ${verb} on ${hostsText(where)}`];
  });
  return `waits for a choice, because ${listed(facts)}`;
}

export function silentWriterFact(view: ReadView, writer: Site): string {
  return `${nodeFact(view, writer, '')}, which may still write to the shared storage`;
}

function nodeFact(view: ReadView, site: Site, obstacle: string): string {
  const node = view.get('node', site.nodeId);
  const state = node === undefined ? 'not in the cluster' : (absence(node) ?? obstacle);
  return `waits for ${hostText(view, site)} (${state})`;
}

/** A new node may have the name of one that is gone. */
export function hostText(view: ReadView, { nodeId, hostname }: Site): string {
  const node = view.get('node', nodeId);
  return node === undefined && view.byName('node', hostname).length > 0
    ? `the former ${hostname}`
    : (node?.description?.hostname ?? hostname);
}

export function hostsText(sites: readonly Site[]): string {
  return listed(sites.map(({ hostname }) => hostname));
}

export function listed(items: readonly string[]): string {
  const more = items.length - MAX_NAMED;
  const all = more > 0 ? [...items.slice(0, MAX_NAMED), `${more} more`] : items;
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}
