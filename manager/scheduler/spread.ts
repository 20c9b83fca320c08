// The order in which suitable nodes are filled. Placement preferences make a tree of label values, and tasks are spread
// evenly at each level. Within the last level the order is: fewest failures, fewest tasks of the service, fewest tasks.
import { nodeProperty } from '../../shared/model/placement/constraint.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Task } from '../../shared/model/task.ts';
import type { Demand } from './group.ts';
import { Heap } from './heap.ts';
import type { NodeEntry } from './node_entry.ts';

/** What decides a node's place in the order. It is read once, because a heap compares each node several times. */
interface Rank {
  readonly entry: NodeEntry;
  readonly penalty: number;
  readonly serviceLoad: number;
  readonly load: number;
  readonly tieBreak: number;
}

function rankOf(entry: NodeEntry, demand: Demand, now: number): Rank {
  const { load, tieBreak } = entry;
  return {
    entry,
    penalty: entry.penalty(demand, now),
    serviceLoad: entry.serviceLoad(demand.serviceId),
    load,
    tieBreak,
  };
}

function compareRanks(a: Rank, b: Rank): number {
  return (
    a.penalty - b.penalty ||
    a.serviceLoad - b.serviceLoad ||
    a.load - b.load ||
    a.tieBreak - b.tieBreak ||
    (a.entry.node.id < b.entry.node.id ? -1 : 1)
  );
}

/** Negative when `a` is the better node. */
export function compareNodes(demand: Demand, now: number): (a: NodeEntry, b: NodeEntry) => number {
  return (a, b) => compareRanks(rankOf(a, demand, now), rankOf(b, demand, now));
}

/** Chooses the nodes for the tasks of one group. Only its own bookings may change while it is in use. */
export class Spread {
  private readonly root = newBranch();
  private readonly demand: Demand;
  private readonly suits: (entry: NodeEntry) => boolean;
  private readonly now: number;

  /**
   * @param entries all nodes, because the tasks on unsuitable ones count in their branches too
   * @param suits asked only when a node's turn comes. Most nodes of a large cluster get no turn
   */
  constructor(
    demand: Demand,
    entries: Iterable<NodeEntry>,
    suits: (entry: NodeEntry) => boolean,
    now: number,
  ) {
    this.demand = demand;
    this.suits = suits;
    this.now = now;
    const labels = preferenceLabels(demand);
    for (const entry of entries) {
      addNode(this.root, rankOf(entry, demand, now), labels);
    }
  }

  /** Books the task on the best node. Undefined when no node suits. */
  book(task: Task): NodeEntry | undefined {
    return this.bookBelow(this.root, task);
  }

  private bookBelow(branch: Branch, task: Task): NodeEntry | undefined {
    if (branch.children === undefined) {
      branch.openNodes ??= new Heap(branch.ranks, compareRanks);
      return this.bookOnNode(branch.openNodes, task);
    }
    branch.openChildren ??= new Heap([...branch.children.values()], compareBranches);
    const open = branch.openChildren;
    for (let child = open.pop(); child !== undefined; child = open.pop()) {
      const entry = this.bookBelow(child, task);
      if (entry !== undefined) {
        child.tasks += 1;
        open.push(child);
        return entry;
      }
    }
    return undefined;
  }

  private bookOnNode(open: Heap<Rank>, task: Task): NodeEntry | undefined {
    for (let entry = open.pop()?.entry; entry !== undefined; entry = open.pop()?.entry) {
      if (this.suits(entry)) {
        entry.book(task, true);
        open.push(rankOf(entry, this.demand, this.now));
        return entry;
      }
    }
    return undefined;
  }
}

/** The nodes that have the same label values. A branch of the last level has nodes, and the others have children. */
interface Branch {
  /** Tasks of the service below. */
  tasks: number;
  tieBreak: number;
  readonly ranks: Rank[];
  children?: Map<string, Branch>;
  /** The nodes or children that have refused no task yet. They are ordered when the first task comes here. */
  openNodes?: Heap<Rank>;
  openChildren?: Heap<Branch>;
}

function newBranch(): Branch {
  return { tasks: 0, tieBreak: 1, ranks: [] };
}

function addNode(root: Branch, rank: Rank, labels: readonly LabelOf[]): void {
  let branch = root;
  for (const label of labels) {
    const value = label(rank.entry.node);
    branch.children ??= new Map();
    const child = branch.children.get(value) ?? newBranch();
    branch.children.set(value, child);
    child.tasks += rank.serviceLoad;
    child.tieBreak = Math.min(child.tieBreak, rank.tieBreak);
    branch = child;
  }
  branch.ranks.push(rank);
}

function compareBranches(a: Branch, b: Branch): number {
  return a.tasks - b.tasks || a.tieBreak - b.tieBreak;
}

export type LabelOf = (node: Node) => string;

/** Nodes without the label form their own branch. A preference for a property that no node has is ignored, as in Swarm. */
export function preferenceLabels(demand: Demand): readonly LabelOf[] {
  return (demand.spec.placement?.preferences ?? []).flatMap(
    ({ spreadDescriptor }) => nodeProperty(spreadDescriptor) ?? [],
  );
}
