// Says which node a task waits for, and what a person can type. Pure.
import type { Node } from '../../shared/model/node.ts';
import { isTerminal, type Task } from '../../shared/model/task.ts';
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import { absence } from '../../shared/task_volumes.ts';
import { shellWord } from '../../shared/text.ts';
import type { ReadView } from '../store/api.ts';
import { claimsOf, isAtHome, tieOf } from './claims.ts';
import { isOnNode } from './records.ts';
import { type Site, siteOf, type Whereabouts } from './whereabouts.ts';

/** A text names so many nodes or volumes, and counts the rest. */
const MAX_NAMED = 8;

/** @param obstacle why the node refuses the task, although it takes others */
export function homeWaitText(view: ReadView, site: Site, names: readonly string[], obstacle = ''): string {
  const node = view.get('node', site.nodeId);
  const host = node?.description?.hostname ?? site.hostname;
  const state = node === undefined ? 'not in the cluster' : (absence(node) ?? obstacle);
  const release = `skein volume release ${names.slice(0, MAX_NAMED).map(shellWord).join(' ')}`;
  const mayMove = node?.status.state === 'ready' && !names.some(isFolder);
  const move = mayMove ? `, move the data with \`skein volume move ${names[0]} NODE\`` : '';
  return `waits for ${host} (${state}), the home of ${listed(names.map(dataText))}: ${remedy(node, host)}${move}, or give up the data with \`${release}\``;
}

/** For folders that are no home yet, so that there is nothing to release. */
export function foundWaitText(
  view: ReadView,
  { nodeId, hostname }: Site,
  data: readonly Whereabouts[],
  obstacle = 'not in the cluster',
): string {
  const node = view.get('node', nodeId);
  const state = (node && absence(node)) ?? obstacle;
  return `waits for ${hostname} (${state}), which has ${listed(data.map(({ name }) => dataText(name)))}: ${remedy(node, hostname)}, or name another node in a constraint`;
}

export function choiceText({ serviceName }: Task, data: readonly Whereabouts[]): string {
  const facts = data.flatMap(({ name, sites, avoided }) => {
    const [verb, where] = sites.length > 0 ? ['is', sites] : ['was left behind', avoided];
    return where.length === 0 ? [] : [`${dataText(name)} ${verb} on ${hostsText(where)}`];
  });
  return `waits for a choice, because ${listed(facts)}: name the node with \`skein service update --constraint-add node.hostname==NODE ${serviceName}\`, or remove the copies that it should not use`;
}

/** Why a task that has a node does not serve; undefined unless it waits for a node that is down. */
export function silenceText(view: ReadView, task: Task): string | undefined {
  const tie = isTerminal(task.desiredState) || !isOnNode(task) ? undefined : tieOf(view, task);
  const isSilent = (one: Task) => isOnNode(one) && view.get('node', one.nodeId)?.status.state === 'down';
  if (tie === undefined) {
    return undefined;
  }
  if (tie.hasHome && isSilent(task)) {
    const names = claimsOf(view, task)
      .filter((claim) => isAtHome(view, task, claim))
      .map(({ name }) => name);
    return homeWaitText(view, siteOf(view, task.nodeId), names);
  }
  const awaited = task.desiredState === 'ready' ? view.tasksBySlot(task.serviceId, task.slot) : [task];
  const writer = awaited.find((one) => isSilent(one) && tieOf(view, one)?.isExclusive);
  const host = writer && siteOf(view, writer.nodeId).hostname;
  return (
    host &&
    `waits for ${host} (down), which may still write to the shared storage: bring it back, or switch it off and run \`skein node rm --force ${shellWord(host)}\``
  );
}

export function hostsText(sites: readonly Site[]): string {
  return listed(sites.map(({ hostname }) => hostname));
}

function remedy(node: Node | undefined, host: string): string {
  if (node === undefined) {
    return 'let it join again under that name';
  }
  if (node.status.state !== 'ready') {
    return 'bring it back';
  }
  return node.spec.availability === 'active'
    ? 'change the node or the service'
    : `run \`skein node update --availability active ${shellWord(host)}\``;
}

export function listed(items: readonly string[]): string {
  const more = items.length - MAX_NAMED;
  const all = more > 0 ? [...items.slice(0, MAX_NAMED), `${more} more`] : items;
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}
