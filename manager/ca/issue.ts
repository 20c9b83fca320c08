// Issues a node certificate from the cluster's root and settings. The caller decides whether the node may have one.
import { type Cluster, trustedRoots } from '../../shared/model/cluster.ts';
import type { NodeCertificate } from '../../shared/model/node.ts';
import type { Random } from '../../shared/random.ts';
import {
  BACKDATE_MS,
  type NodeCertificateParameters,
  signNodeCertificate,
} from '../../shared/identity/signing.ts';
import type { CfsslDependencies } from './cfssl.ts';
import { signNodeExternally } from './external.ts';
import { urlsOf } from './root_change.ts';

/** Swarm's minimum for the life of a node certificate. */
export const MIN_CERTIFICATE_LIFE_MS = 60 * 60_000;

/** 9 of the usual 90 days. Much more would bring the next renewal forward. */
const BACKDATED_PART_OF_LIFE = 0.1;

/** Nobody watches a renewal. If the leader's clock is ahead, the certificate must still be valid by the right time. */
export function beginOfRenewed({ spec }: Pick<Cluster, 'spec'>, now: number): number {
  return now - Math.max(BACKDATE_MS, Math.floor(spec.ca.nodeCertExpiryMs * BACKDATED_PART_OF_LIFE));
}

export interface IssueDependencies extends CfsslDependencies {
  readonly random: Random;
}

export interface CertificateRequest extends Omit<NodeCertificateParameters, 'clusterId' | 'lifeMs'> {
  readonly csrPem: string;
}

export interface IssuedCertificate {
  readonly chainPem: string;
  /** The roots that belong to this certificate. */
  readonly rootPem: string;
  readonly facts: NodeCertificate;
}

/**
 * Throws `csr-malformed` and `signer-failed`. The certificate lives as long as the cluster's settings say, but at least
 * an hour. If the root has external CAs, they sign and decide that.
 */
export async function issueNodeCertificate(
  cluster: Pick<Cluster, 'id' | 'spec' | 'rootCa'>,
  { csrPem, ...request }: CertificateRequest,
  dependencies: IssueDependencies,
): Promise<IssuedCertificate> {
  const lifeMs = Math.max(cluster.spec.ca.nodeCertExpiryMs, MIN_CERTIFICATE_LIFE_MS);
  const parameters = { ...request, lifeMs, clusterId: cluster.id };
  const { rootCa } = cluster;
  const issuer = rootCa.rotation ?? rootCa;
  const urls = urlsOf(cluster.spec.ca.externalCas, issuer.certPem);
  const signed =
    urls.length > 0
      ? await signNodeExternally(dependencies, { urls, rootPem: issuer.certPem }, csrPem, parameters)
      : await signNodeCertificate(issuer, csrPem, parameters, dependencies.random);
  return {
    chainPem: signed.certificatePem + (rootCa.rotation?.crossSignedPem ?? ''),
    rootPem: trustedRoots(rootCa),
    facts: { role: request.role, issuedAt: request.now, expiresAt: signed.notAfter, serial: signed.serial },
  };
}
