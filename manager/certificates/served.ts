// Reads from the store what the entry nodes serve.
import { type AcmeSettings, acmeSettings } from '../../shared/api/https_labels.ts';
import { memo } from '../../shared/memo.ts';
import { ISSUERS_ID } from '../../shared/model/certificate.ts';
import type { SecretSpec } from '../../shared/model/secret.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { ReadView } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { type Bundle, readBundle } from './bundle.ts';

/** The chain and the key, without empty lines. Undefined for a moment after the host got its first route. */
export function servedPem(view: ReadView, host: string): string | undefined {
  const certificate = view.get('certificate', host);
  const secret = view.get('secret', certificate?.secretId ?? '');
  return ((secret && readSecret(secret.spec).bundle) ?? certificate?.issued)?.pem;
}

/** Empty without an ACME account. */
export function acmeThumbprint(view: ReadView): string {
  return view.get('issuers', ISSUERS_ID)?.account?.thumbprint ?? '';
}

export function settingsOf(view: ReadView): AcmeSettings | undefined {
  return acmeSettings(clusterOf(view)?.spec.labels ?? {});
}

export const readSecret = memo(
  ({ data }: SecretSpec): { readonly bundle?: Bundle; readonly problem?: string } => {
    try {
      // PEM is ASCII, so this also reads the UTF-16 that PowerShell writes.
      return { bundle: readBundle(Buffer.from(data).toString().replaceAll('\0', '')) };
    } catch (error) {
      return { problem: errorMessage(error) };
    }
  },
);
