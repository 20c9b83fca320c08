// The settings of HTTPS. They stand in labels of the swarm, so that `docker swarm update` keeps them.
type Labels = Readonly<Record<string, string>>;

export const ACME_LABELS = {
  email: 'skein.acme.email',
  directory: 'skein.acme.directory',
  root: 'skein.acme.root',
} as const;

/** One constraint on each line. */
export const ENTRY_LABEL = 'skein.entry-constraints';

/** On a secret that holds a certificate with its chain and key. */
export const CERTIFICATE_LABEL = 'skein.certificate';

const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

export interface AcmeSettings {
  /** May be empty. */
  readonly email: string;
  readonly directory: string;
  /** Verifies the directory's server. Empty: the public roots do. */
  readonly rootPem: string;
}

/** Undefined until the user has set up a CA. */
export function acmeSettings(labels: Labels): AcmeSettings | undefined {
  const email = labels[ACME_LABELS.email] ?? '';
  const directory = labels[ACME_LABELS.directory] ?? '';
  return email === '' && directory === ''
    ? undefined
    : { email, directory: directory || LETS_ENCRYPT, rootPem: labels[ACME_LABELS.root] ?? '' };
}

/** An entry node meets all of them. */
export function entryConstraints(labels: Labels): readonly string[] {
  return (labels[ENTRY_LABEL] ?? '').split('\n').filter((line) => line.trim() !== '');
}

export function isCertificateSecret(labels: Labels): boolean {
  return (labels[CERTIFICATE_LABEL] ?? 'false') !== 'false';
}
