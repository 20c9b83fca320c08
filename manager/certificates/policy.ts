// Decides which names are ordered by ACME, and when. Pure.
import { createHash } from 'node:crypto';
import type { AcmeSettings } from '../../shared/api/https_labels.ts';
import type { AcmeFailure, CertificateFacts } from '../../shared/model/certificate.ts';

/** Top-level names that are reserved, or that private networks use and ICANN does not give out. */
const PRIVATE_NAME =
  /^[^.]+$|\.(?:localhost|localdomain|local|test|example|invalid|internal|lan|home|corp|arpa|alt|onion)$/;
const LETS_ENCRYPT = /^https:\/\/[^/]+\.letsencrypt\.org\//i;

/** Undefined if the CA may sign the name. Another CA than Let's Encrypt may be a private one. */
export function whyNotOrdered(host: string, { directory }: AcmeSettings): string | undefined {
  if (host.startsWith('*.')) {
    return 'a wildcard cannot be ordered over HTTP: bring its certificate as a secret';
  }
  return LETS_ENCRYPT.test(directory) && PRIVATE_NAME.test(host)
    ? "Let's Encrypt signs only public names, so the local CA signs this one"
    : undefined;
}

export function renewalTime({ notBefore, notAfter }: CertificateFacts): number {
  return Math.round(notBefore + ((notAfter - notBefore) * 2) / 3);
}

/** The failure, unless the user has changed the settings since. */
export function standing(failure: AcmeFailure | undefined, settings: AcmeSettings): AcmeFailure | undefined {
  return failure !== undefined && failure.settings === digestOf(settings) ? failure : undefined;
}

function digestOf({ directory, email, rootPem }: AcmeSettings): string {
  return createHash('sha256').update([directory, email, rootPem].join('\n')).digest('base64url');
}
