// Tells people about the certificate of a host. The answer has no key.
import { type CertificateFacts, ISSUERS_ID } from '../../shared/model/certificate.ts';
import type { ReadView } from '../store/api.ts';
import { localSigningTime, renewalTime, standing, whyNotOrdered } from './policy.ts';
import { settingsOf } from './served.ts';
import { coveringWildcard } from './wildcards.ts';

export interface CertificateStatus extends CertificateFacts {
  /** Of the certificate that is served now. */
  readonly source: 'local' | 'acme' | 'secret';
  /** Its name, for the source `secret`. */
  readonly secret?: string;
  /** Absent for the source `secret`. */
  readonly renewAt?: number;
  /** A certificate of the ACME CA is awaited. */
  readonly isOrdering: boolean;
  /** Why the name is not ordered although ACME is set up. */
  readonly note?: string;
  readonly failure?: { readonly reason: string; readonly retryAt: number };
}

/** Undefined for a moment after the host got its first route. */
export function certificateStatus(view: ReadView, host: string): CertificateStatus | undefined {
  const certificate = view.get('certificate', host);
  if (certificate?.brought !== undefined) {
    const { brought } = certificate;
    const secret = view.get('secret', brought.secretId)?.spec.name ?? brought.secretId;
    return { ...factsOf(brought), source: 'secret', secret, isOrdering: false };
  }
  if (certificate?.issued === undefined) {
    return undefined;
  }
  const { issued } = certificate;
  const served: CertificateStatus = {
    ...factsOf(issued),
    source: issued.directory === '' ? 'local' : 'acme',
    renewAt: localSigningTime(issued),
    isOrdering: false,
  };
  const settings = settingsOf(view);
  if (settings === undefined) {
    return served;
  }
  const note = whyNotOrdered(host, settings);
  if (note !== undefined) {
    return { ...served, note };
  }
  const ordered = view.get('certificate', coveringWildcard(view, host) ?? host) ?? certificate;
  const { order, isRenewalAsked } = ordered;
  const failure =
    standing(view.get('issuers', ISSUERS_ID)?.failure, settings) ?? standing(ordered.failure, settings);
  return {
    ...served,
    renewAt: renewalTime(issued),
    isOrdering: issued.directory !== settings.directory || isRenewalAsked || (order ?? failure) !== undefined,
    ...(failure && { failure: { reason: failure.reason, retryAt: failure.retryAt } }),
  };
}

function factsOf({ issuer, notBefore, notAfter }: CertificateFacts): CertificateFacts {
  return { issuer, notBefore, notAfter };
}
