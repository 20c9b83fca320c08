// Finds the tasks that wait for their data, and joins the fact and the advice for each. It needs only the store, so every
// manager can answer. Pure.
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { waitsForData } from '../../../shared/model/volumes/volume.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import { isOnDownNode } from '../../store/lost_task.ts';
import { choiceWays, foundWays, homeWays, silentWriterWays, troubleWays, waysText } from './advice.ts';
import type { AdviceSources } from './advice_case.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import { claimsOf, homeClaims, isAtHome, tieOf } from '../homes/claims.ts';
import { destinationOf, isSomewhere } from '../homes/destination.ts';
import { bindingCopies, isOnNode, writerOf } from '../homes/records.ts';
import { choiceFact, foundFact, homeFact, silentWriterFact } from '../words/waits.ts';
import { allows, constraintsOf, type Site, siteOf, type Whereabouts } from '../homes/whereabouts.ts';

export interface DataWait {
  readonly task: Task;
  /** Host name of the awaited node. Empty if there is not exactly one. */
  readonly node: string;
  /** The fact and the advice. */
  readonly text: string;
  /** The advice, best first. */
  readonly ways: readonly Way[];
}

export function replicaName({ serviceName, slot }: Task): string {
  return slot === 0 ? serviceName : `${serviceName}.${slot}`;
}

/** These three are what the scheduler stores in a task that it cannot place. */
export function homeWaitText(
  view: ReadView,
  asker: Task,
  site: Site,
  names: readonly string[],
  obstacle = '',
): string {
  return advised(homeFact(view, site, names, obstacle), homeWays({ view, asker }, site, names));
}

export function foundWaitText(
  view: ReadView,
  task: Task,
  site: Site,
  data: readonly Whereabouts[],
  obstacle = '',
): string {
  const names = data.map(({ name }) => name);
  return advised(foundFact(view, site, data, obstacle), foundWays(view, task, site, names));
}

export function choiceText(view: ReadView, task: Task, data: readonly Whereabouts[]): string {
  return advised(choiceFact(data), choiceWays(view, task, data));
}

/** The advice for a lost node is made for each reader, because it has the age of a backup. */
export function dataWaitOf(sources: AdviceSources, task: Task): DataWait | undefined {
  const { view } = sources;
  const silence = silenceOf(sources, task);
  if (silence !== undefined || !waitsForData(task)) {
    return silence;
  }
  if (isOnNode(task)) {
    const site = siteOf(view, task.nodeId);
    return waitOf(task, site, task.status.error, troubleWays(sources, site, namesAtHome(view, task)));
  }
  const homes = awaitedHomes(view, task);
  const home = homes.find(({ nodeId }) => isNodeAway(view, nodeId)) ?? homes[0];
  const names = homes.filter(({ nodeId }) => nodeId === home?.nodeId).map(({ name }) => name);
  if (home !== undefined && isNodeAway(view, home.nodeId)) {
    return waitOf(task, home, homeFact(view, home, names), homeWays(sources, home, names));
  }
  const text = task.status.error;
  return home !== undefined && names.length === homes.length
    ? { task, node: home.hostname, text, ways: homeWays(sources, home, names) }
    : { task, node: '', text, ways: storedWays(sources, task) };
}

/** The ways that the scheduler has put into the text. Only the leader knows the copies that have no record. */
function storedWays({ view, places }: AdviceSources, task: Task): readonly Way[] {
  const destination = places && destinationOf({ view, places }, task);
  if (destination === undefined || destination.kind === 'free') {
    return [];
  }
  if (destination.kind !== 'home') {
    return choiceWays(view, task, destination.data);
  }
  // A constraint names the node of a copy that is no home any more, as after a release.
  const names = destination.data.filter(isSomewhere).map(({ name }) => name);
  return homeWays({ view, asker: task }, destination.site, names);
}

/** Why a task that has a node does not serve. Undefined unless it waits for a node that is down. */
function silenceOf(sources: AdviceSources, task: Task): DataWait | undefined {
  const { view } = sources;
  const tie = isTerminal(task.desiredState) || !isOnNode(task) ? undefined : tieOf(view, task);
  const isSilent = (one: Task) => isOnNode(one) && isOnDownNode(view, one);
  if (tie === undefined) {
    return undefined;
  }
  if (tie.hasHome && isSilent(task)) {
    const site = siteOf(view, task.nodeId);
    const names = namesAtHome(view, task);
    return waitOf(task, site, homeFact(view, site, names), homeWays(sources, site, names));
  }
  const awaited = task.desiredState === 'ready' ? view.tasksBySlot(task.serviceId, task.slot) : [task];
  const writer = awaited.find((one) => isSilent(one) && tieOf(view, one)?.isExclusive);
  const site = writer && siteOf(view, writer.nodeId);
  return site && waitOf(task, site, silentWriterFact(view, site), silentWriterWays(view, site));
}

/** A task of a global service has no claims. It has the marks that it must find. */
function namesAtHome(view: ReadView, task: Task): readonly string[] {
  const claims = claimsOf(view, task).filter((claim) => isAtHome(view, task, claim));
  return (claims.length > 0 ? claims : (task.data ?? [])).map(({ name }) => name);
}

function waitOf(task: Task, { hostname }: Site, fact: string, ways: readonly Way[]): DataWait {
  return { task, node: hostname, text: advised(fact, ways), ways };
}

function advised(fact: string, ways: readonly Way[]): string {
  return `${fact}: ${waysText(ways)}`;
}

/** The stored homes of a task that has no node. */
export function awaitedHomes(view: ReadView, task: Task): readonly (Site & { readonly name: string })[] {
  return homeClaims(view, task).flatMap(({ name }) => {
    const all = bindingCopies(view, name);
    const own = all.filter((copy) => writerOf(copy, task.serviceName) !== undefined);
    const homes = own.length > 0 ? own : all.filter((copy) => allows(view, constraintsOf(task), copy));
    return homes.map(({ nodeId, hostname }) => ({ name, nodeId, hostname }));
  });
}

/** The tasks with data whose node this change takes down or brings back. The store does not change them. */
export function tasksOfTurnedNode(view: ReadView, change: StoreChange): readonly Task[] {
  const hasTurned =
    change.table === 'node' &&
    change.action === 'update' &&
    (change.previous.status.state === 'down') !== (change.object.status.state === 'down');
  return (hasTurned ? view.tasksByNode(change.object.id) : []).filter(
    (task) => !isTerminal(task.status.state) && tieOf(view, task) !== undefined,
  );
}

/** The waits that begin with this change, or get another reason. */
export function waitsBegunBy(view: ReadView, change: StoreChange): readonly DataWait[] {
  const tasks =
    change.table === 'task' &&
    change.action !== 'remove' &&
    waitsForData(change.object) &&
    (change.action !== 'update' || change.previous.status.error !== change.object.status.error)
      ? [change.object]
      : tasksOfTurnedNode(view, change);
  return tasks.flatMap((task) => dataWaitOf({ view, now: change.object.meta.updatedAt }, task) ?? []);
}
