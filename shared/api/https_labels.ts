// The settings of HTTPS. They stand in labels of the swarm, so that `docker swarm update` keeps them.
type Labels = Readonly<Record<string, string>>;

export const ACME_LABELS = {
  email: 'skein.acme.email',
  directory: 'skein.acme.directory',
  root: 'skein.acme.root',
  dns: 'skein.acme.dns',
  resolver: 'skein.acme.dns-resolver',
  bindingId: 'skein.acme.eab-kid',
} as const;

/** One constraint on each line. */
export const ENTRY_LABEL = 'skein.entry-constraints';

/** On a secret that holds a certificate with its chain and key. */
export const CERTIFICATE_LABEL = 'skein.certificate';

const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

export interface DnsSettings {
  /** A hook of acme.sh, or the absolute path of a program. */
  readonly hook: string;
  /** An address, perhaps with a port. Empty: the resolvers of the leader's host. */
  readonly resolver: string;
  /** Lines of `KEY=VALUE`. */
  readonly keys: string;
}

export interface AcmeSettings {
  /** May be empty. */
  readonly email: string;
  readonly directory: string;
  /** Verifies the directory's server. Empty: the public roots do. */
  readonly rootPem: string;
  readonly dns?: DnsSettings;
  /** The external account. */
  readonly binding?: { readonly id: string; readonly key: string };
}

/**
 * Undefined until the user has set up a CA.
 * @param keys stand in no label, and only managers have them
 */
export function acmeSettings(
  labels: Labels,
  keys: { readonly dns?: string; readonly binding?: string } = {},
): AcmeSettings | undefined {
  const email = labels[ACME_LABELS.email] ?? '';
  const directory = labels[ACME_LABELS.directory] ?? '';
  if (email === '' && directory === '') {
    return undefined;
  }
  const hook = labels[ACME_LABELS.dns];
  const id = labels[ACME_LABELS.bindingId];
  return {
    email,
    directory: directory || LETS_ENCRYPT,
    rootPem: labels[ACME_LABELS.root] ?? '',
    ...(hook && { dns: { hook, resolver: labels[ACME_LABELS.resolver] ?? '', keys: keys.dns ?? '' } }),
    ...(id && { binding: { id, key: keys.binding ?? '' } }),
  };
}

/** An entry node meets all of them. */
export function entryConstraints(labels: Labels): readonly string[] {
  return (labels[ENTRY_LABEL] ?? '').split('\n').filter((line) => line.trim() !== '');
}

export function isCertificateSecret(labels: Labels): boolean {
  return (labels[CERTIFICATE_LABEL] ?? 'false') !== 'false';
}
