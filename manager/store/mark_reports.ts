// The marks that each node has reported, and the way to its agent for orders. It is in memory only, because nodes report all
// their marks when they register.
import type { Id } from '../../shared/model/meta.ts';
import { MAX_TOLD_MARKS, type MarkOrder, type NodeMark } from '../../shared/model/volumes/mark.ts';

export class MarkReports {
  private readonly byNode = new Map<Id, ReadonlyMap<string, NodeMark>>();
  private readonly onReported: (nodeId: Id) => void;
  private send: (nodeId: Id, orders: readonly MarkOrder[]) => void = () => undefined;

  constructor(onReported: (nodeId: Id) => void) {
    this.onReported = onReported;
  }

  /** @param send may lose the orders */
  connect(send: (nodeId: Id, orders: readonly MarkOrder[]) => void): void {
    this.send = send;
  }

  replace(nodeId: Id, marks: readonly NodeMark[]): void {
    this.byNode.set(nodeId, new Map(marks.map((one) => [one.name, one])));
    this.onReported(nodeId);
  }

  forget(nodeId: Id): void {
    this.byNode.delete(nodeId);
  }

  clear(): void {
    this.byNode.clear();
  }

  /** False for a node before 1.2.0, and for one that has not registered with this leader. */
  hasReported(nodeId: Id): boolean {
    return this.byNode.has(nodeId);
  }

  /** True if the node has no marks but those that it reported. */
  isComplete(nodeId: Id): boolean {
    return (this.byNode.get(nodeId)?.size ?? MAX_TOLD_MARKS) < MAX_TOLD_MARKS;
  }

  get(nodeId: Id, name: string): NodeMark | undefined {
    return this.byNode.get(nodeId)?.get(name);
  }

  on(nodeId: Id): readonly NodeMark[] {
    return [...(this.byNode.get(nodeId)?.values() ?? [])];
  }

  nodesWith(name: string): readonly Id[] {
    return [...this.byNode].filter(([, marks]) => marks.has(name)).map(([nodeId]) => nodeId);
  }

  order(nodeId: Id, orders: readonly MarkOrder[]): void {
    if (orders.length > 0) {
      this.send(nodeId, orders);
    }
  }
}
