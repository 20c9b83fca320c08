// Plans where tasks go: an assignment for each task that found a node, and an explanation for each that did not. Planning
// books what it assigns in `NodeResources`, so that groups planned one after another see each other.
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import { type Destination, destinationOf, FREE } from '../data/homes/destination.ts';
import { bindFilters } from './bind_filters.ts';
import { DataPlacement, type DataSources, type Terms, type Wait } from './data_placement.ts';
import { explain, type Filter, filtersFor, NO_NODE, refusal } from './filters.ts';
import { type Demand, demandOf } from './group.ts';
import { HomePlacement } from './home_placement.ts';
import { awaitAnswers, deviceFilters, LOOK_AGAIN_MS } from './host_paths.ts';
import type { NodeResources } from './node_resources.ts';
import type { NodeEntry } from './node_entry.ts';
import { neededVolumes, wishedVolumes } from './plugin_filters.ts';
import { providerFilters } from './provider_filter.ts';
import { compareNodes, Spread } from './spread.ts';

export interface Assignment {
  readonly task: Task;
  readonly nodeId: Id;
  /** What the choice relied on. Absent: the task depended on no node. */
  readonly destination?: Destination;
}

export interface Unplaced extends Wait {
  readonly task: Task;
}

export interface PlacementPlan {
  readonly assignments: readonly Assignment[];
  readonly unplaced: readonly Unplaced[];
}

/**
 * Places tasks of equal demand (see `groupKey`).
 * @param sources absent: no task has data anywhere
 * @param changed the tasks' service, if that is not stored yet
 */
export function placeGroup(
  resources: NodeResources,
  group: readonly Task[],
  now: number,
  sources?: Omit<DataSources, 'resources'>,
  changed?: Service,
): PlacementPlan {
  const first = group[0];
  if (first === undefined) {
    return { assignments: [], unplaced: [] };
  }
  const demand = demandOf(first);
  const devices = sources === undefined ? [] : deviceFilters(sources, demand);
  if (devices === undefined) {
    return { assignments: [], unplaced: group.map((task) => ({ task, ...awaitAnswers(task) })) };
  }
  const changing = [...devices, ...(sources === undefined ? [] : providerFilters(sources, demand))];
  const volumes = sources === undefined ? [] : neededVolumes({ ...sources, resources }, demand.spec);
  const filters = [...filtersFor(demand), ...volumes, ...changing];
  const plan =
    sources === undefined || demand.spec.container.mounts.length === 0
      ? spreadOut(resources, group, { demand, filters, now })
      : placeWithData({ ...sources, resources }, group, { demand, filters, now }, changed);
  return changing.length === 0
    ? plan
    : { ...plan, unplaced: plan.unplaced.map((one) => ({ retryInMs: LOOK_AGAIN_MS, ...one })) };
}

/** Books tasks on the nodes that have their data, and then spreads the others. */
function placeWithData(
  sources: DataSources,
  tasks: readonly Task[],
  terms: Terms,
  changed: Service | undefined,
): PlacementPlan {
  const destinations = new Map(tasks.map((task) => [task, destinationOf(sources, task, changed)]));
  const homeless = [...destinations.values()].filter(({ kind }) => kind === 'free' || kind === 'first');
  const paths = bindFilters(sources, terms, homeless);
  if (paths === undefined) {
    return { assignments: [], unplaced: tasks.map((task) => ({ task, ...awaitAnswers(task) })) };
  }
  const wished = wishedVolumes(sources, terms.demand.spec);
  const withPaths = { ...terms, filters: [...terms.filters, ...wished, ...paths] };
  const homes = new HomePlacement(sources, terms);
  const firstHomes = new HomePlacement(sources, withPaths);
  const copies = new DataPlacement(sources, withPaths);
  const assignments: Assignment[] = [];
  const unplaced: Unplaced[] = [];
  const rest: Task[] = [];
  // Stateful tasks come first, so that no other replica takes their node.
  const ordered = [...destinations].sort(
    (a, b) => Number(a[1].kind === 'free') - Number(b[1].kind === 'free'),
  );
  for (const [task, destination] of ordered) {
    const byHome = destination.kind === 'first' ? firstHomes : homes;
    const found = destination.kind === 'free' ? copies.find(task) : byHome.find(task, destination);
    if (found.kind === 'home') {
      found.entry.book(task, true);
      assignments.push({ task, nodeId: found.entry.node.id });
    } else if (found.kind === 'waits') {
      const { kind: _, ...wait } = found;
      unplaced.push({ task, ...wait });
    } else {
      rest.push(task);
    }
  }
  const others = spreadOut(sources.resources, rest, withPaths);
  return {
    assignments: [...assignments, ...others.assignments].map((one) => ({
      ...one,
      destination: destinations.get(one.task) ?? FREE,
    })),
    unplaced: [...unplaced, ...others.unplaced].map((one) =>
      paths.length === 0 ? one : { retryInMs: LOOK_AGAIN_MS, ...one },
    ),
  };
}

function spreadOut(
  resources: NodeResources,
  tasks: readonly Task[],
  { demand, filters, now }: Terms,
): PlacementPlan {
  if (tasks.length === 0) {
    return { assignments: [], unplaced: [] };
  }
  // Waiting tasks are tried at every change of a node. Mostly no node suits, and none has to be ranked.
  const before = explain(filters, demand, resources.nodes());
  if (before !== undefined) {
    return { assignments: [], unplaced: tasks.map((task) => ({ task, explanation: before })) };
  }
  const next = chooser(resources, demand, filters, tasks.length, now);
  const assignments: Assignment[] = [];
  for (const task of tasks) {
    const entry = next(task);
    if (entry === undefined) {
      break;
    }
    assignments.push({ task, nodeId: entry.node.id });
  }
  const rest = tasks.slice(assignments.length);
  const explanation = rest.length === 0 ? '' : (explain(filters, demand, resources.nodes()) ?? NO_NODE);
  return { assignments, unplaced: rest.map((task) => ({ task, explanation })) };
}

/** A task of a global service has its node already. The filters decide whether it may run there now. */
export function confirmNode(
  resources: NodeResources,
  task: Task,
  sources?: Omit<DataSources, 'resources'>,
): PlacementPlan {
  const entry = resources.get(task.nodeId);
  if (entry === undefined) {
    return { assignments: [], unplaced: [{ task, explanation: NO_NODE }] };
  }
  const demand = demandOf(task);
  const volumes = sources === undefined ? [] : neededVolumes({ ...sources, resources }, demand.spec);
  const explanation = explain([...filtersFor(demand), ...volumes], demand, [entry]);
  if (explanation !== undefined) {
    return { assignments: [], unplaced: [{ task, explanation }] };
  }
  entry.book(task, true);
  return { assignments: [{ task, nodeId: entry.node.id }], unplaced: [] };
}

/** Filters that may refuse a node only because the slot's old task still runs there. */
const HELD_BY_PREDECESSOR: ReadonlySet<string> = new Set(['host-port', 'max-replicas']);

/**
 * Finds the old task that keeps this one from a node, because it holds a port of the host or is the last replica that the
 * node may have. This task could run there if the old one had ended.
 * @param before older tasks of the same slot
 */
export function blockerOf(resources: NodeResources, task: Task, before: readonly Task[]): Id | undefined {
  const demand = demandOf(task);
  const filters = filtersFor(demand);
  const blocker = before.find((other) => {
    const entry = resources.get(other.nodeId);
    const reason = entry && refusal(filters, demand, entry)?.name;
    return (
      entry !== undefined &&
      reason !== undefined &&
      HELD_BY_PREDECESSOR.has(reason) &&
      entry.without(other.id, () => refusal(filters, demand, entry) === undefined)
    );
  });
  return blocker?.id;
}

/** Books one task after another on the best node left. */
type Chooser = (task: Task) => NodeEntry | undefined;

function chooser(
  resources: NodeResources,
  demand: Demand,
  filters: readonly Filter[],
  tasks: number,
  now: number,
): Chooser {
  const hasPreferences = (demand.spec.placement?.preferences.length ?? 0) > 0;
  if (tasks === 1 && !hasPreferences) {
    return (task) => bookBest(resources, demand, filters, task, now);
  }
  const suits = (entry: NodeEntry): boolean => refusal(filters, demand, entry) === undefined;
  const spread = new Spread(demand, resources.nodes(), suits, now);
  return (task) => spread.book(task);
}

/** For a single task, one pass over the nodes is cheaper than sorting them. */
function bookBest(
  resources: NodeResources,
  demand: Demand,
  filters: readonly Filter[],
  task: Task,
  now: number,
): NodeEntry | undefined {
  const compare = compareNodes(demand, now);
  let best: NodeEntry | undefined;
  for (const entry of resources.nodes()) {
    const better = best === undefined || compare(entry, best) < 0;
    if (better && refusal(filters, demand, entry) === undefined) {
      best = entry;
    }
  }
  best?.book(task, true);
  return best;
}
