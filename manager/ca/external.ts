// What the leader orders from an external CA, and what it accepts as an answer: node certificates, and the cross-signed
// certificate of the next root.
import { X509Certificate, createPublicKey } from 'node:crypto';
import { ROLE_UNITS, checkValidity, readFacts } from '../../shared/identity/certificate.ts';
import {
  type NodeCertificateParameters,
  type RootPair,
  type SignedCertificate,
  crossSignRequest,
  requestedKey,
} from '../../shared/identity/signing.ts';
import { askSigners, type CfsslDependencies, type SignOrder } from './cfssl.ts';

type Signers = Pick<SignOrder, 'urls' | 'rootPem'>;

/** Swarm orders cross-signed roots with this profile, so signers that were set up for Swarm have it. */
const CA_PROFILE = 'CA';

/** The signer decides how long the certificate lives. Throws `csr-malformed` and `signer-failed`. */
export async function signNodeExternally(
  dependencies: CfsslDependencies,
  signers: Signers,
  csrPem: string,
  { nodeId, role, clusterId }: Pick<NodeCertificateParameters, 'nodeId' | 'role' | 'clusterId'>,
): Promise<SignedCertificate> {
  const key = await requestedKey(csrPem);
  const unit = ROLE_UNITS[role];
  const certificate = await askSigners(dependencies, {
    ...signers,
    body: {
      certificate_request: csrPem,
      subject: { CN: nodeId, names: [{ O: clusterId, OU: unit }] },
      hosts: [unit, nodeId],
    },
    check: (answer) => {
      // The node wrote the request. A careless signer may have copied its name or its extensions.
      const facts = readFacts(answer);
      if (facts.nodeId !== nodeId || facts.role !== role || facts.clusterId !== clusterId) {
        throw new Error('its certificate names another node, role or cluster');
      }
      if (answer.ca) {
        throw new Error('its certificate could sign others');
      }
      if (!answer.publicKey.equals(key)) {
        throw new Error('its certificate is for another key');
      }
      checkValidity(facts, dependencies.clock.now());
    },
  });
  const { notAfter, serial } = readFacts(certificate);
  return { certificatePem: certificate.toString(), notAfter, serial };
}

/** Like `crossSign`, for a present root whose key only the signers have. Throws `signer-failed`. */
export async function crossSignExternally(
  dependencies: CfsslDependencies,
  signers: Signers,
  next: RootPair,
): Promise<string> {
  const certificate = await askSigners(dependencies, {
    ...signers,
    // An empty subject keeps the name in the request.
    body: { certificate_request: await crossSignRequest(next), subject: {}, profile: CA_PROFILE },
    check: (answer) => {
      if (!answer.ca) {
        throw new Error(`it did not sign the new root as a CA: it needs a profile ${CA_PROFILE} that does`);
      }
      const isSame = answer.subject === new X509Certificate(next.certPem).subject;
      if (!isSame || !answer.publicKey.equals(createPublicKey(next.keyPem))) {
        throw new Error('its certificate has another name or key than the new root');
      }
    },
  });
  return certificate.toString();
}
