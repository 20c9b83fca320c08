// Lets a manager issue itself a certificate when its own has expired. If all managers were off for that long, none
// can renew another's certificate, but each has the root key. The new certificate only serves to reach the others.
// The daemon then has the leader renew it at once, because the leader knows the present role of the node.
import { factsOf, parseCertificates } from '../../shared/identity/certificate.ts';
import { isRevoked } from '../../shared/model/cluster.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { BACKDATE_MS } from '../../shared/identity/signing.ts';
import type { ReadView } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { type IssueDependencies, issueNodeCertificate } from './issue.ts';
import { decideRole } from './role.ts';

/**
 * It has expired, or a clock that was ahead has signed it. Before the root's begin it is this clock that is wrong, as
 * after a boot in 1970.
 */
export function needsOwnCertificate(held: Identity, now: number): boolean {
  const { notBefore, notAfter } = factsOf(held);
  const isRootValid = () =>
    parseCertificates(held.rootPem).every(({ validFrom }) => Date.parse(validFrom) <= now);
  return now > notAfter || (now < notBefore && isRootValid());
}

/**
 * Returns the same node and role with a new key. Returns undefined when the store does not list the node as a
 * manager. The certificate is valid now and for the time of the old one, because the clock of this machine may be
 * the wrong one.
 */
export async function certifyOneself(
  view: ReadView,
  held: Identity,
  now: number,
  dependencies: IssueDependencies,
): Promise<Identity | undefined> {
  const { nodeId } = held;
  const cluster = clusterOf(view);
  const node = view.get('node', nodeId);
  if (cluster === undefined || node === undefined || isRevoked(cluster, nodeId)) {
    return undefined;
  }
  const decision = decideRole(node, now);
  if (decision.kind === 'wait' || decision.role !== 'manager' || held.role !== 'manager') {
    return undefined;
  }
  const keyPem = await createKey();
  const csrPem = await createRequest(keyPem);
  const { notBefore } = factsOf(held);
  const request = {
    csrPem,
    nodeId,
    role: held.role,
    now: Math.max(now, notBefore + BACKDATE_MS),
    notBefore: Math.min(notBefore, now),
  };
  const { chainPem, rootPem } = await issueNodeCertificate(cluster, request, dependencies);
  return { ...held, certificateChainPem: chainPem, keyPem, rootPem };
}
