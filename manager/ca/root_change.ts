// Decides what an update does to the root and to its external signers. Certificates are compared as texts, so the caller
// brings them into one form. An empty key means that only an external CA can sign. Pure.
import type { RootPair } from '../../shared/identity/signing.ts';
import type { ExternalCa, RootCa } from '../../shared/model/cluster.ts';

export interface Refusal {
  readonly action: 'refuse';
  readonly problem: string;
}

export type RootChange =
  /** No rotation begins. A key may have come or gone, or a rotation was called off. */
  | { readonly action: 'keep'; readonly rootCa: RootCa }
  /** Replaces a rotation under way. Without `next` the leader makes a root. */
  | { readonly action: 'rotate'; readonly next?: RootPair }
  | Refusal;

export function decideRootChange(
  rootCa: RootCa,
  { isForced, own }: { readonly isForced: boolean; readonly own: RootPair | undefined },
): RootChange {
  const { rotation, ...present } = rootCa;
  if (own === undefined) {
    return isForced ? { action: 'rotate' } : { action: 'keep', rootCa };
  }
  if (own.certPem === present.certPem) {
    return { action: 'keep', rootCa: { ...present, keyPem: own.keyPem } };
  }
  if (own.certPem === rotation?.certPem) {
    return { action: 'keep', rootCa: { ...present, rotation: { ...rotation, keyPem: own.keyPem } } };
  }
  if (own.keyPem === '' && present.keyPem === '') {
    // A request for cross-signing needs the new key.
    return refuse(
      'one external CA cannot replace another directly: run skein swarm ca --rotate without flags first',
    );
  }
  return { action: 'rotate', next: own };
}

export interface SignerRequest {
  /** The root that nodes trust. */
  readonly rootPem: string;
  /** The root that issues certificates after this update. */
  readonly issuer: RootPair;
  readonly stored: readonly ExternalCa[];
  /** One without a certificate is for the issuer. */
  readonly asked: readonly ExternalCa[];
}

/** The external CAs to store. Clients send the stored ones back, so those of a root that is given up are dropped. */
export function decideSigners({
  rootPem,
  issuer,
  stored,
  asked,
}: SignerRequest): { readonly action: 'store'; readonly signers: readonly ExternalCa[] } | Refusal {
  const bound = asked.map(({ url, caCertPem }) => ({ url, caCertPem: caCertPem || issuer.certPem }));
  const signers = bound.filter(({ caCertPem }) => caCertPem === rootPem || caCertPem === issuer.certPem);
  const foreign = bound.find(
    (signer) => !signers.includes(signer) && !urlsOf(stored, signer.caCertPem).includes(signer.url),
  );
  if (foreign !== undefined) {
    return refuse(
      `the external CA ${foreign.url} has another root than this cluster: ` +
        'change to it with skein swarm ca --rotate --ca-cert FILE --external-ca …',
    );
  }
  if (issuer.keyPem === '' && urlsOf(signers, issuer.certPem).length === 0) {
    return refuse('nothing could sign with this CA certificate: give --ca-key or --external-ca');
  }
  return { action: 'store', signers };
}

/** Where that root signs, in the order in which to ask. */
export function urlsOf(signers: readonly ExternalCa[] | undefined, certPem: string): readonly string[] {
  const urls = (signers ?? []).filter(({ caCertPem }) => caCertPem === certPem).map(({ url }) => url);
  return [...new Set(urls)];
}

function refuse(problem: string): Refusal {
  return { action: 'refuse', problem };
}
