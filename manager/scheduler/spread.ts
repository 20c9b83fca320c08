// The order in which suitable nodes are filled. Placement preferences make a tree of label values, and tasks are spread
// evenly at each level. Within the last level the order is: fewest failures, fewest tasks of the service, fewest tasks.
import { nodeProperty } from '../../shared/model/constraint.ts';
import type { Node } from '../../shared/model/node.ts';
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

/** A set of nodes from which the best one is taken and to which it may be given back. */
export class Spread {
  private readonly root: Branch;
  private readonly labels: readonly LabelOf[];
  private readonly demand: Demand;
  private readonly now: number;

  /**
   * @param suitable nodes to choose from. Their bookings may change only while they are taken out
   * @param others nodes that cannot be chosen but whose tasks count in their branches
   */
  constructor(demand: Demand, suitable: readonly NodeEntry[], others: Iterable<NodeEntry>, now: number) {
    this.demand = demand;
    this.now = now;
    this.labels = preferenceLabels(demand);
    if (this.labels.length === 0) {
      this.root = new Branch(suitable.map((entry) => rankOf(entry, demand, now)));
      return;
    }
    this.root = new Branch([]);
    for (const entry of suitable) {
      this.add(entry, true);
    }
    for (const entry of others) {
      this.add(entry, false);
    }
    this.root.order();
  }

  /** The best node, taken out of the set; its branches count the task that goes there. */
  take(): NodeEntry | undefined {
    return this.root.take();
  }

  /** Puts a node that still suits back, with its new load. */
  giveBack(entry: NodeEntry): void {
    let parent: Branch | undefined;
    for (const branch of this.path(entry)) {
      branch.available += 1;
      if (branch.available === 1) {
        parent?.open.push(branch);
      }
      parent = branch;
    }
    parent?.heap.push(rankOf(entry, this.demand, this.now));
  }

  private add(entry: NodeEntry, suitable: boolean): void {
    const load = entry.serviceLoad(this.demand.serviceId);
    const path = this.path(entry);
    for (const branch of path) {
      branch.tasks += load;
      branch.available += suitable ? 1 : 0;
      branch.tieBreak = Math.min(branch.tieBreak, entry.tieBreak);
    }
    if (suitable) {
      path.at(-1)?.heap.push(rankOf(entry, this.demand, this.now));
    }
  }

  private path(entry: NodeEntry): readonly Branch[] {
    const path = [this.root];
    let branch = this.root;
    for (const label of this.labels) {
      branch = branch.child(label(entry.node));
      path.push(branch);
    }
    return path;
  }
}

class Branch {
  readonly children = new Map<string, Branch>();
  /** The children that can take a task. A child's counts change only while it is taken out. */
  readonly open = new Heap<Branch>([], compareBranches);
  readonly heap: Heap<Rank>;
  /** Tasks of the service below. */
  tasks = 0;
  /** Nodes below that can be taken. */
  available: number;
  tieBreak = 1;

  constructor(ranks: Rank[]) {
    this.available = ranks.length;
    this.heap = new Heap(ranks, compareRanks);
  }

  child(value: string): Branch {
    let child = this.children.get(value);
    if (child === undefined) {
      child = new Branch([]);
      this.children.set(value, child);
    }
    return child;
  }

  /** Call it once, when all nodes are added. */
  order(): void {
    for (const child of this.children.values()) {
      if (child.available > 0) {
        child.order();
        this.open.push(child);
      }
    }
  }

  take(): NodeEntry | undefined {
    const child = this.open.pop();
    const entry = child === undefined ? this.heap.pop()?.entry : child.take();
    if (child !== undefined && child.available > 0) {
      this.open.push(child);
    }
    if (entry !== undefined) {
      this.available -= 1;
      this.tasks += 1;
    }
    return entry;
  }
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
