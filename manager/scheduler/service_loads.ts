// Counts the wanted tasks of each service on each node. A plan asks all nodes about one service, so the counts are kept by
// service. A table in each node would cost a plan thousands of reads from cold memory.
import { adjust } from '../../shared/model/counts.ts';
import type { Id } from '../../shared/model/meta.ts';

export class ServiceLoads {
  private readonly byService = new Map<Id, Map<object, number>>();

  of(serviceId: Id, node: object): number {
    return this.byService.get(serviceId)?.get(node) ?? 0;
  }

  add(serviceId: Id, node: object, by: number): void {
    const byNode = this.byService.get(serviceId) ?? new Map<object, number>();
    adjust(byNode, node, by);
    if (byNode.size === 0) {
      this.byService.delete(serviceId);
    } else {
      this.byService.set(serviceId, byNode);
    }
  }
}
