// Plans the moves that spread a service's replicas as evenly as the scheduler would place them. A replica only leaves a branch
// of the placement preferences, or a node, that has at least two more than its target. So no plan undoes another.
import { filtered, type Sliced } from '../../shared/async/slices.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import type { Id } from '../../shared/model/meta.ts';
import { immobility } from '../../shared/model/move.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Move } from '../../shared/model/service_progress.ts';
import { isTerminal, type Task, taskStateRank } from '../../shared/model/task.ts';
import { absence, dataVolumes } from '../../shared/task_volumes.ts';
import { filtersFor, refusal } from './filters.ts';
import { demandOf } from './group.ts';
import type { NodeEntry } from './node_entry.ts';
import type { NodeResources } from './node_resources.ts';
import { ServiceLoads } from './service_loads.ts';
import { type LabelOf, preferenceLabels } from './spread.ts';

/** Moves of one rebalance. Each costs a pass over the nodes, and the service stores them all. */
export const MAX_MOVES = 100;

/** A node, or the nodes that have the same value of a placement preference. */
interface Branch {
  readonly children: Map<string, Branch>;
  readonly parent: Branch | undefined;
  /** Set for a node. */
  entry?: NodeEntry;
  /** A copy of the entry with the bookings of this plan, which the scheduler must not see. */
  planned?: NodeEntry;
  replicas: number;
  /** Replicas below that may move, and nodes below that can take one. */
  movable: number;
  open: number;
}

/** @returns the moves, or why the service cannot be rebalanced now. The bookings are left as they were. */
export function* planRebalance(
  service: Service,
  all: Iterable<Task>,
  resources: NodeResources,
  now: number,
): Sliced<readonly Move[] | string> {
  const tasks = yield* filtered(
    all,
    (task) => taskStateRank(task.desiredState) <= taskStateRank('running') && !isTerminal(task.status.state),
  );
  const obstacle = yield* obstacleOf(service, tasks, resources);
  if (obstacle !== undefined || tasks[0] === undefined) {
    return obstacle ?? [];
  }
  const demand = { ...demandOf(tasks[0]), spec: service.spec.task, specVersion: service.specVersion };
  const filters = filtersFor(demand);
  const suits = (entry: NodeEntry) =>
    refusal(filters, demand, entry) === undefined && entry.penalty(demand, now) === 0;
  const onNode = yield* tasksByNode(tasks);
  const root = newBranch();
  const labels = preferenceLabels(demand);
  // Of equal nodes the first is chosen, so that a dry run shows what the real one does.
  for (const entry of byLoad(resources)) {
    const replicas = onNode.get(entry.node.id)?.length ?? 0;
    add(leafOf(root, entry, labels), {
      replicas,
      movable: absence(entry.node) === undefined ? replicas : 0,
      open: Number(suits(entry)),
    });
  }
  const moves: Move[] = [];
  while (moves.length < MAX_MOVES) {
    const [from, to] = unevenPair(root) ?? [];
    const task = onNode.get(from?.entry?.node.id ?? '')?.pop();
    if (from === undefined || to?.entry === undefined || task === undefined) {
      break;
    }
    to.planned ??= to.entry.copy(new ServiceLoads());
    to.planned.book(task, true);
    add(from, { replicas: -1, movable: -1, open: 0 });
    add(to, { replicas: 1, movable: 0, open: suits(to.planned) ? 0 : -1 });
    moves.push({ taskId: task.id, slot: task.slot, fromNodeId: task.nodeId, toNodeId: to.entry.node.id });
    yield;
  }
  return moves.sort((a, b) => a.slot - b.slot);
}

/** Each list is in the order of slots. */
function* tasksByNode(tasks: readonly Task[]): Sliced<ReadonlyMap<Id, Task[]>> {
  const onNode = new Map<Id, Task[]>();
  for (const task of tasks) {
    onNode.getOrInsert(task.nodeId, []).push(task);
    yield;
  }
  for (const ofNode of onNode.values()) {
    ofNode.sort((a, b) => a.slot - b.slot);
    yield;
  }
  return onNode;
}

/** The emptiest node first, then by id. */
function byLoad(resources: NodeResources): readonly NodeEntry[] {
  return [...resources.nodes()].sort((a, b) => a.load - b.load || (a.node.id < b.node.id ? -1 : 1));
}

function* obstacleOf(
  service: Service,
  tasks: readonly Task[],
  resources: NodeResources,
): Sliced<string | undefined> {
  const fixed = immobility(service.spec);
  if (fixed !== undefined) {
    return fixed;
  }
  const [volume] = tasks.slice(0, 1).flatMap(dataVolumes);
  if (volume !== undefined) {
    return `a replica would leave the data of volume ${volume.name} behind`;
  }
  const running = new Set<number>();
  for (const task of tasks) {
    if (isDirty(service, task, (id) => resources.get(id)?.node)) {
      return 'its update has not completed';
    }
    if (task.status.state === 'running') {
      running.add(task.slot);
    }
    yield;
  }
  return running.size === tasks.length ? undefined : 'some of its replicas are starting or moving';
}

function newBranch(parent?: Branch): Branch {
  return { children: new Map(), parent, replicas: 0, movable: 0, open: 0 };
}

function leafOf(root: Branch, entry: NodeEntry, labels: readonly LabelOf[]): Branch {
  let branch = root;
  for (const value of [...labels.map((label) => label(entry.node)), entry.node.id]) {
    const child = branch.children.get(value) ?? newBranch(branch);
    branch.children.set(value, child);
    branch = child;
  }
  branch.entry = entry;
  return branch;
}

function add(leaf: Branch, counts: Pick<Branch, 'replicas' | 'movable' | 'open'>): void {
  for (let branch: Branch | undefined = leaf; branch !== undefined; branch = branch.parent) {
    branch.replicas += counts.replicas;
    branch.movable += counts.movable;
    branch.open += counts.open;
  }
}

/** The nodes of the next move. Upper levels are evened out first. */
function unevenPair(branch: Branch): readonly [from: Branch, to: Branch] | undefined {
  const [from, to] = [fullest(branch), emptiest(branch)];
  if (from === undefined || to === undefined) {
    return undefined;
  }
  if (from.replicas - to.replicas >= 2) {
    return [descend(from, fullest), descend(to, emptiest)];
  }
  for (const child of branch.children.values()) {
    const pair = unevenPair(child);
    if (pair !== undefined) {
      return pair;
    }
  }
  return undefined;
}

function descend(branch: Branch, choose: (branch: Branch) => Branch | undefined): Branch {
  const child = choose(branch);
  return child === undefined ? branch : descend(child, choose);
}

function fullest({ children }: Branch): Branch | undefined {
  let found: Branch | undefined;
  for (const child of children.values()) {
    found = child.movable > 0 && child.replicas >= (found?.replicas ?? 0) ? child : found;
  }
  return found;
}

function emptiest({ children }: Branch): Branch | undefined {
  let found: Branch | undefined;
  for (const child of children.values()) {
    found = child.open > 0 && (found === undefined || child.replicas < found.replicas) ? child : found;
  }
  return found;
}
