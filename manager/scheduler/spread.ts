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
}

function rankOf(entry: NodeEntry, demand: Demand, now: number): Rank {
  const { load } = entry;
  return {
    entry,
    penalty: entry.penalty(demand, now),
    serviceLoad: entry.serviceLoad(demand.serviceId),
    load,
  };
}

function compareRanks(a: Rank, b: Rank): number {
  return (
    a.penalty - b.penalty ||
    a.serviceLoad - b.serviceLoad ||
    a.load - b.load ||
    a.entry.tieBreak - b.entry.tieBreak ||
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
  }

  /** The best node, taken out of the set; its branches count the task that goes there. */
  take(): NodeEntry | undefined {
    let branch = this.root;
    while (branch.children.size > 0) {
      branch.available -= 1;
      branch.tasks += 1;
      const next = branch.leastChild();
      if (next === undefined) {
        return undefined;
      }
      branch = next;
    }
    branch.available -= 1;
    branch.tasks += 1;
    return branch.heap.pop()?.entry;
  }

  /** Puts a node that still suits back, with its new load. */
  giveBack(entry: NodeEntry): void {
    for (const branch of this.path(entry)) {
      branch.available += 1;
    }
    this.leafOf(entry).heap.push(rankOf(entry, this.demand, this.now));
  }

  private add(entry: NodeEntry, suitable: boolean): void {
    const load = entry.serviceLoad(this.demand.serviceId);
    for (const branch of this.path(entry)) {
      branch.tasks += load;
      branch.available += suitable ? 1 : 0;
      branch.tieBreak = Math.min(branch.tieBreak, entry.tieBreak);
    }
    if (suitable) {
      this.leafOf(entry).heap.push(rankOf(entry, this.demand, this.now));
    }
  }

  private leafOf(entry: NodeEntry): Branch {
    return this.path(entry).at(-1) ?? this.root;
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

  /** The child with fewest tasks among those that can take one. */
  leastChild(): Branch | undefined {
    let least: Branch | undefined;
    for (const child of this.children.values()) {
      if (child.available === 0) {
        continue;
      }
      const better =
        least === undefined ||
        child.tasks < least.tasks ||
        (child.tasks === least.tasks && child.tieBreak < least.tieBreak);
      least = better ? child : least;
    }
    return least;
  }
}

export type LabelOf = (node: Node) => string;

/** Nodes without the label form their own branch. A preference for a property that no node has is ignored, as in Swarm. */
export function preferenceLabels(demand: Demand): readonly LabelOf[] {
  return (demand.spec.placement?.preferences ?? []).flatMap(
    ({ spreadDescriptor }) => nodeProperty(spreadDescriptor) ?? [],
  );
}
