// Explains why a task waits, or why it is on its node. No decision is recorded, so the task is weighed against the
// cluster as it is now, as if it held nothing. Pure.
import { counted } from '../../shared/formats/amount_text.ts';
import { nodeProperty } from '../../shared/model/placement/constraint.ts';
import type { Node } from '../../shared/model/node.ts';
import { isTerminal, slotOf, type Task } from '../../shared/model/task.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import type { NodeVerdict, TaskExplanation } from '../../shared/protocol/advice.ts';
import { dataVolumes, ranWithData } from '../../shared/task_volumes.ts';
import { beginningOf } from '../../shared/text.ts';
import { claimsOf } from '../data/homes/claims.ts';
import { destinationOf } from '../data/homes/destination.ts';
import { bindingCopies } from '../data/homes/records.ts';
import { dataWaitOf } from '../data/advice/waiters.ts';
import { DataPlacement, type DataSources } from './data_placement.ts';
import { filtersFor } from './filters.ts';
import { type Demand, demandOf } from './group.ts';
import { HomePlacement } from './home_placement.ts';
import { FAILURE_MEMORY_MS, type NodeEntry } from './node_entry.ts';
import { objections } from './objections.ts';
import { ServiceLoads } from './service_loads.ts';

/** Nodes in one answer. The others have more against them. */
export const MAX_EXPLAINED_NODES = 200;
/** Longest label value that a sentence quotes. */
const MAX_QUOTE_LENGTH = 100;
const VERDICT_ORDER = { chosen: 0, possible: 1, refused: 2 };

export interface Weighed {
  readonly entry: NodeEntry;
  readonly against: readonly string[];
}

interface Question extends DataSources {
  readonly task: Task;
  readonly demand: Demand;
  readonly weighed: readonly Weighed[];
  readonly now: number;
}

export function explainTask(task: Task, sources: DataSources, now: number): TaskExplanation {
  const brief = { taskId: task.id, nodes: [], omittedNodes: 0 };
  const own = sources.resources.get(task.nodeId);
  const { state, error } = task.status;
  const where = own === undefined ? '' : ` on ${hostnameOf(own.node)}`;
  if (isTerminal(state)) {
    return { ...brief, state: 'ended', summary: `Ended${where} as ${state}${error && `: ${error}`}.` };
  }
  if (task.desiredState === 'shutdown' || task.desiredState === 'remove') {
    return { ...brief, state: 'ended', summary: `Is being stopped${where}.` };
  }
  if (task.work === 'address-claim') {
    return { ...brief, state: 'placed', summary: `Holds the address of a plain container${where}.` };
  }
  if (state === 'new') {
    return { ...brief, state: 'waiting', summary: `Waits for its addresses${error && `: ${error}`}.` };
  }
  if (task.nodeId !== '' && own === undefined) {
    return { ...brief, state: 'ended', summary: 'Its node was removed from the cluster.' };
  }
  const wait = dataWaitOf({ ...sources, now }, task);
  if (wait !== undefined && task.nodeId !== '') {
    return { ...brief, state: 'waiting', summary: `It ${wait.text}.` };
  }
  // The scheduler's own bookings must not change.
  const freed = own?.copy(new ServiceLoads());
  freed?.release(task.id);
  const entries = task.slot === 0 && own !== undefined ? [own] : [...sources.resources.nodes()];
  const demand = demandOf(task);
  const weighed = weigh(
    demand,
    entries.map((entry) => (entry === own ? (freed ?? entry) : entry)),
  );
  const question = { ...sources, task, demand, weighed, now };
  const chosen = state === 'pending' ? undefined : freed;
  return {
    taskId: task.id,
    state: chosen === undefined ? 'waiting' : 'placed',
    summary: chosen === undefined ? whyWaiting(question) : whyThere(question, chosen),
    nodes: verdicts(weighed, demand, now, chosen),
    omittedNodes: Math.max(0, weighed.length - MAX_EXPLAINED_NODES),
  };
}

export function hostnameOf(node: Node): string {
  return node.description?.hostname || node.id;
}

export function weigh(demand: Demand, entries: readonly NodeEntry[]): readonly Weighed[] {
  const filters = filtersFor(demand);
  return entries.map((entry) => ({ entry, against: objections(filters, demand, entry) }));
}

export function verdicts(
  weighed: readonly Weighed[],
  demand: Demand,
  now: number,
  chosen?: NodeEntry,
): readonly NodeVerdict[] {
  const { compare } = new Intl.Collator('en', { numeric: true });
  const ranked = weighed.map(({ entry, against }) => {
    const verdict: NodeVerdict['verdict'] =
      entry === chosen ? 'chosen' : against.length === 0 ? 'possible' : 'refused';
    const flaws = against.length || Math.min(entry.penalty(demand, now), 1);
    return { entry, against, verdict, flaws, hostname: hostnameOf(entry.node) };
  });
  ranked.sort(
    (a, b) =>
      VERDICT_ORDER[a.verdict] - VERDICT_ORDER[b.verdict] ||
      a.flaws - b.flaws ||
      compare(a.hostname, b.hostname),
  );
  return ranked.slice(0, MAX_EXPLAINED_NODES).map(({ entry, against, verdict, hostname }) => {
    const reasons = against.length > 0 ? against : standing(entry, demand, now);
    return { nodeId: entry.node.id, hostname, verdict, reasons };
  });
}

/** The facts by which suitable nodes are ordered. */
function standing(entry: NodeEntry, demand: Demand, now: number): readonly string[] {
  const replicas = entry.serviceLoad(demand.serviceId);
  const failures = entry.penalty(demand, now);
  return [
    `has ${counted(replicas, 'other replica')} and ${counted(entry.load - replicas, 'task')} of other services`,
    ...spreadKeys(demand).map((key) => {
      const value = beginningOf(nodeProperty(key)?.(entry.node) ?? '', MAX_QUOTE_LENGTH);
      return value === '' ? `has no ${key}` : `has ${key}=${value}`;
    }),
    ...(failures === 0
      ? []
      : [
          `comes last because ${failures} replicas failed there within ${FAILURE_MEMORY_MS / 60_000} minutes`,
        ]),
  ];
}

function spreadKeys({ spec }: Demand): readonly string[] {
  const keys = (spec.placement?.preferences ?? []).map(({ spreadDescriptor }) => spreadDescriptor);
  return keys.filter((key) => nodeProperty(key) !== undefined);
}

function whyWaiting(question: Question): string {
  const { task, demand, weighed, now } = question;
  const terms = { demand, filters: filtersFor(demand), now };
  if (task.status.blockedBy !== undefined) {
    return 'Waits until the task that it replaces has ended.';
  }
  const destination = destinationOf(question, task);
  const found =
    destination.kind === 'free' ? undefined : new HomePlacement(question, terms).find(task, destination);
  if (found?.kind === 'waits') {
    return found.code === undefined
      ? `Is ${found.explanation}.`
      : `It ${dataWaitOf(question, task)?.text ?? found.explanation}.`;
  }
  if (weighed.every(({ against }) => against.length > 0)) {
    const only = weighed.length === 1 ? weighed[0] : undefined;
    return only === undefined
      ? `Waits because none of the ${weighed.length} nodes can take it.`
      : `Waits because ${hostnameOf(only.entry.node)} cannot take it.`;
  }
  const home = new DataPlacement(question, terms).find(task);
  return home.kind === 'waits'
    ? `Waits for the node with its data: ${home.explanation}.`
    : 'Waits for the next pass of the scheduler. A node can take it.';
}

function whyThere({ task, demand, weighed, view, now }: Question, own: NodeEntry): string {
  const there = `Is on ${hostnameOf(own.node)}`;
  if (task.slot === 0) {
    return `${there} because a global service has a task on every suitable node.`;
  }
  const claim = claimsOf(view, task).find(
    ({ name, role }) =>
      role !== 'cache' && bindingCopies(view, name).some(({ nodeId }) => nodeId === task.nodeId),
  );
  if (claim !== undefined) {
    return `${there} because that is the home of ${dataText(claim.name)}.`;
  }
  const suitable = weighed.filter(({ against }) => against.length === 0).map(({ entry }) => entry);
  if (!suitable.includes(own)) {
    return `${there}, which suited it when it was placed and would not take it now.`;
  }
  if (suitable.length === 1) {
    return `${there} because no other node can take it.`;
  }
  const volumes = dataVolumes(task);
  const before = ranWithData(task, volumes, view.tasksBySlot(task.serviceId, slotOf(task)));
  if (before.some(({ nodeId }) => nodeId === task.nodeId)) {
    return `${there} because its volume ${volumes[0]?.name} has its data there.`;
  }
  const keys = spreadKeys(demand);
  if (keys.length > 0) {
    return `${there}, one of ${suitable.length} suitable nodes. Replicas are spread over ${keys.join(', then ')}.`;
  }
  const emptier = suitable.filter(
    (entry) => entry.serviceLoad(task.serviceId) < own.serviceLoad(task.serviceId),
  );
  if (emptier.length === 0) {
    return `${there} because none of the ${suitable.length} suitable nodes has fewer replicas.`;
  }
  const better = emptier.find((entry) => entry.penalty(demand, now) === 0);
  return better === undefined
    ? `${there} because the service keeps failing on the nodes with fewer replicas.`
    : `${there} because placed tasks stay where they are. ${hostnameOf(better.node)} has fewer replicas now.`;
}
