// Errors for a manager that joins or leaves raft.
import { SkeinError } from '../../shared/errors.ts';
import type { Node } from '../../shared/model/node.ts';

/** The leader cannot reach the address of the new manager. Such a member would only cost quorum. */
export function unreachableMember(address: string, cause: unknown): SkeinError {
  return new SkeinError(
    'unavailable',
    'member-unreachable',
    `could not connect to the new manager at its advertised address ${address}: check --advertise-addr and that port is open between managers. Behind NAT, advertise the outer address and forward the port`,
    { data: { address }, cause, retryable: false },
  );
}

/** The manager at the address did not make this call, or has made a later one. */
export function outdatedJoin(address: string): SkeinError {
  return new SkeinError(
    'conflict',
    'outdated-join',
    `the manager at ${address} does not wait for this call to join: check --advertise-addr and try again`,
  );
}

/** The node's release cannot read the cluster's compact log. A node without a description has just tried `swarm join`. */
export function earlierRelease({ id, description }: Node): SkeinError {
  const advice =
    description === undefined
      ? `run "skein node rm --force ${id}" on a manager, upgrade this node, and join again`
      : `upgrade ${description.hostname} first`;
  return new SkeinError(
    'invalid',
    'earlier-release',
    `the log of this cluster needs a later release on every manager: ${advice}`,
  );
}

/** A node may only make membership calls for itself. */
export function notYourNode(nodeId: string): SkeinError {
  return new SkeinError('denied', 'not-your-node', `this certificate may not speak for node ${nodeId}`);
}

/** The node should be a worker, or is not known. */
export function notAManager(nodeId: string): SkeinError {
  return new SkeinError(
    'denied',
    'not-a-manager',
    `node ${nodeId} is no manager: promote it first (skein node promote ${nodeId})`,
  );
}
