// Gives the nodes of a global service slot numbers, so that a census can treat them like the slots of a replicated one.
// It also remembers the nodes that do not keep a task, which have no facts. Pure.
import type { Id } from '../../../shared/model/meta.ts';

export class NodeSlots {
  /** Nodes that lack a task or must lose one. */
  readonly due = new Set<number>();
  /** Nodes that may have no task, and still have the objects of some. */
  readonly left = new Set<number>();
  private readonly slots = new Map<Id, number>();
  /** By slot. Slots begin at 1. */
  private readonly nodeIds: Id[] = [''];
  private readonly free: number[] = [];

  get all(): Iterable<number> {
    return this.slots.values();
  }

  slotOf(nodeId: Id): number {
    const slot = this.slots.get(nodeId) ?? this.free.pop() ?? this.nodeIds.length;
    this.slots.set(nodeId, slot);
    this.nodeIds[slot] = nodeId;
    return slot;
  }

  nodeOf(slot: number): Id {
    return this.nodeIds[slot] ?? '';
  }

  /** For a node that has left the cluster and has no tasks. */
  release(slot: number): void {
    if (this.slots.delete(this.nodeOf(slot))) {
      this.nodeIds[slot] = '';
      this.free.push(slot);
    }
  }
}
