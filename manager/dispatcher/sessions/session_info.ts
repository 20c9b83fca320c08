// Reads from the store what a session tells its agent about the cluster and the node.
import { type Cluster, trustedRoots } from '../../../shared/model/cluster.ts';
import type { Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { DispatcherMessage, ManagerPeer } from '../../../shared/protocol/dispatcher.ts';
import type { ReadView } from '../../store/api.ts';
import { retentionOf } from '../../../shared/logging/log_retention.ts';

/** Managers that an agent may dial, by node id. */
export function managersOf(view: ReadView): readonly ManagerPeer[] {
  const managers: ManagerPeer[] = [];
  for (const node of view.managers()) {
    if (node.managerStatus !== undefined && node.managerStatus.address !== '') {
      managers.push({ nodeId: node.id, address: node.managerStatus.address });
    }
  }
  return managers;
}

/** `overlayIndex` is 0 until the allocator has given the node one. */
export function sessionInfo(
  node: Node,
  cluster: Cluster,
  managers: readonly ManagerPeer[],
): DispatcherMessage & { readonly kind: 'session' } {
  return {
    kind: 'session',
    managers,
    desiredRole: node.spec.desiredRole,
    availability: node.spec.availability,
    overlayIndex: node.overlayIndex ?? 0,
    ...factsOf(cluster),
  };
}

function factsOf(cluster: Cluster) {
  const logRetention = retentionOf(cluster.spec.labels);
  return {
    dataPathPort: cluster.dataPathPort,
    rootCertPem: trustedRoots(cluster.rootCa),
    ...(logRetention && { logRetention }),
  };
}

/** Whether agents would see no difference. Each removal of a node changes the cluster. */
export function tellsTheSame(one: Cluster, other: Cluster): boolean {
  return same(factsOf(one), factsOf(other));
}
