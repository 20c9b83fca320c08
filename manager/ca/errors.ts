// The error codes of the certificate authority.
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeRole } from '../../shared/model/node.ts';

/** `token-missing` (denied): the caller has neither a certificate nor a token. */
export function tokenMissing(): SkeinError {
  return new SkeinError(
    'denied',
    'token-missing',
    'a join token is needed: ask a manager for one with skein swarm join-token worker (or manager)',
  );
}

/** `token-refused` (denied): the token is not one of the two valid ones. */
export function tokenRefused(): SkeinError {
  return new SkeinError(
    'denied',
    'token-refused',
    'the join token is not valid here: it was rotated, or its secret is wrong. ' +
      'Ask a manager for the present one: skein swarm join-token worker (or manager)',
  );
}

/** `node-removed` (denied): the certificate's node is no longer part of the cluster. */
export function nodeRemoved(nodeId: Id): SkeinError {
  return new SkeinError(
    'denied',
    'node-removed',
    `node ${nodeId} was removed from the cluster: leave it (skein swarm leave --force) and join again with a token`,
    { data: { nodeId } },
  );
}

/** `demotion-pending` (unavailable): the node becomes a worker when it has left raft. */
export function demotionPending(nodeId: Id): SkeinError {
  return new SkeinError(
    'unavailable',
    'demotion-pending',
    `node ${nodeId} is still a member of raft: it gets its worker certificate when it has left`,
    { data: { nodeId } },
  );
}

/** `role-changing` (unavailable): the desired role changed several times while the certificate was made. */
export function roleChanging(nodeId: Id, role: NodeRole): SkeinError {
  return new SkeinError('unavailable', 'role-changing', `the role of node ${nodeId} is changing: try again`, {
    data: { nodeId, role },
  });
}

/** `no-cluster` (unavailable): this manager has not received the cluster's state yet. */
export function noCluster(): SkeinError {
  return new SkeinError('unavailable', 'no-cluster', 'this manager does not know the cluster yet: try again');
}

/** `too-many-requests` (exhausted): the manager signs as many certificates as it can at a time. */
export function tooManyRequests(limit: number): SkeinError {
  return new SkeinError(
    'exhausted',
    'too-many-requests',
    `more than ${limit} certificates are being made: try again`,
    {
      retryable: true,
    },
  );
}

/** `cert-expiry-too-short` (invalid). */
export function certExpiryTooShort(minimumMs: number): SkeinError {
  return new SkeinError(
    'invalid',
    'cert-expiry-too-short',
    `node certificates must live at least ${minimumMs / 3_600_000} h: set a longer --cert-expiry`,
  );
}

/**
 * `renewal-under-way` (exhausted): the node's last request is not answered yet, or it had too many certificates
 * lately.
 */
export function renewalUnderWay(nodeId: Id): SkeinError {
  return new SkeinError(
    'exhausted',
    'renewal-under-way',
    `a certificate for node ${nodeId} is being made already, or it had too many lately: try again`,
    { retryable: true },
  );
}

/** `root-refused` (invalid): the certificate, key or external CA that an operator gave cannot work. */
export function rootRefused(problem: string): SkeinError {
  return new SkeinError('invalid', 'root-refused', problem);
}

/** `signer-failed` (unavailable): no external CA gave a good certificate. */
export function signerFailed(reasons: string): SkeinError {
  return new SkeinError('unavailable', 'signer-failed', `no external CA signed the certificate: ${reasons}`, {
    retryable: false,
  });
}
