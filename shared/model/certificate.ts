// The certificates of domains, and the CAs that issue them. Both hold private keys, so no answer of the API has them.
import type { Id, Meta } from './meta.ts';

export interface CertificateFacts {
  /** The CA's name, for people. */
  readonly issuer: string;
  readonly notBefore: number;
  readonly notAfter: number;
}

export interface IssuedCertificate extends CertificateFacts {
  /** Of the ACME CA. Empty for the local CA. */
  readonly directory: string;
  /** The chain, then the key. */
  readonly pem: string;
  /** A time in the window that the CA advises (RFC 9773). */
  readonly renewAt?: number;
}

/** A checked copy from a secret, so that no reader has to parse it. */
export interface BroughtCertificate extends CertificateFacts {
  /** Of the original, whatever its version. */
  readonly secretId: Id;
  readonly pem: string;
}

/** All that a new leader needs to finish an order. */
export interface OpenOrder {
  /** Of the account that has placed it. */
  readonly thumbprint: string;
  readonly url: string;
  readonly keyPem: string;
  /** Of its challenge over HTTP, which the entry nodes answer. */
  readonly token?: string;
  /** Why it is proven over HTTP although a DNS hook is set up. */
  readonly dnsProblem?: string;
}

export interface AcmeFailure {
  readonly reason: string;
  /** Failures in a row that have doubled the wait. */
  readonly count: number;
  readonly retryAt: number;
  /** The CA has demanded a wait, so a user cannot shorten it. */
  readonly isImposed: boolean;
  /** A digest of the ACME settings. With other settings the failure no longer counts. */
  readonly settings: string;
  /** The CA has not accepted the TXT record, so the next order tries HTTP. */
  readonly isDnsRefused?: boolean;
}

export interface Certificate {
  /** The host name. */
  readonly id: string;
  readonly meta: Meta;
  /** It is served in place of `issued`. */
  readonly brought?: BroughtCertificate | undefined;
  readonly issued?: IssuedCertificate | undefined;
  readonly order?: OpenOrder | undefined;
  readonly failure?: AcmeFailure | undefined;
  readonly isRenewalAsked: boolean;
  /** Since when no service has the name. */
  readonly unusedSince?: number | undefined;
}

export interface AcmeAccount {
  readonly directory: string;
  readonly email: string;
  readonly url: string;
  readonly keyPem: string;
  /** Of the public key (RFC 7638). A proxy needs it to answer a challenge. */
  readonly thumbprint: string;
  /** When the account has its whole allowance of new orders again. */
  readonly restedAt: number;
  /** The key id of the external account that it is bound to. */
  readonly bindingId?: string;
}

/** What users give for ACME, and no answer returns. */
export interface AcmeKeys {
  /** For the DNS hook: lines of `KEY=VALUE`. */
  readonly dns?: string;
  /** The HMAC key of the external account, in base64url. */
  readonly binding?: string;
}

/** A TXT record that may be in the DNS. It is stored before the hook runs, so that any leader can remove it. */
export interface ChallengeRecord {
  readonly host: string;
  /** At the end of any CNAMEs, without the last dot. */
  readonly name: string;
  readonly value: string;
}

/** The id of the only object of its table. */
export const ISSUERS_ID = 'issuers';

/** No part of the cluster object, because each order would then fail a `swarm update` of the same moment. */
export interface Issuers {
  readonly id: string;
  readonly meta: Meta;
  readonly localRoot: { readonly certPem: string; readonly keyPem: string };
  readonly account?: AcmeAccount | undefined;
  /** Why the account could not be opened or changed. */
  readonly failure?: AcmeFailure | undefined;
  /** At most one for each host, and one for each name. Never empty. */
  readonly records?: readonly ChallengeRecord[] | undefined;
}
