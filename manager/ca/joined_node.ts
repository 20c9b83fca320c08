import type { Id } from '../../shared/model/meta.ts';
import type { Node, NodeRole } from '../../shared/model/node.ts';
import type { IssuedCertificate } from './issue.ts';

/** Makes the Node object of a node that joins. Its agent adds the rest when it registers. */
export function joinedNode(
  id: Id,
  role: NodeRole,
  availability: Node['spec']['availability'],
  address: string,
  issued: IssuedCertificate,
): Node {
  return {
    id,
    meta: { version: 0, createdAt: 0, updatedAt: 0 },
    spec: { name: '', labels: {}, desiredRole: role, membership: 'accepted', availability },
    role,
    status: { state: 'unknown', message: '', address },
    certificate: issued.facts,
  };
}
