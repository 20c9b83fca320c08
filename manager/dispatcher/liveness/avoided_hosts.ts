// Keeps new connections away from hosts that do not answer probes. Their open connections stay, because the host may
// be back in a moment. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { ViewEndpoint, ViewService } from '../../../shared/model/networks/view.ts';

/** A service that serves nowhere else stays as it is, because a connection that waits may still succeed. */
export function avoiding(service: ViewService, nodeIds: ReadonlySet<Id>): ViewService {
  const isAvoided = ({ state, nodeId }: ViewEndpoint) => state === 'serving' && nodeIds.has(nodeId);
  const isLeft = ({ state, nodeId }: ViewEndpoint) => state === 'serving' && !nodeIds.has(nodeId);
  if (nodeIds.size === 0 || !service.endpoints.some(isAvoided) || !service.endpoints.some(isLeft)) {
    return service;
  }
  return {
    ...service,
    endpoints: service.endpoints.map((one) => (isAvoided(one) ? { ...one, state: 'draining' } : one)),
  };
}
