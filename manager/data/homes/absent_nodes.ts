// Says whether the node of a home is out of reach. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';

export function isLostNode(view: ReadView, nodeId: Id): boolean {
  return clusterOf(view)?.lostNodes?.some((lost) => lost.nodeId === nodeId) === true;
}

export function isNodeAway(view: ReadView, nodeId: Id): boolean {
  return (view.get('node', nodeId)?.status.state ?? 'down') === 'down';
}
