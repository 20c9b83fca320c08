// Checks what users give: the settings of HTTPS, and secrets that are certificates.
import {
  ACME_LABELS,
  CERTIFICATE_LABEL,
  ENTRY_LABEL,
  entryConstraints,
  isCertificateSecret,
} from '../../shared/api/https_labels.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { parseConstraints } from '../../shared/model/placement/constraint.ts';
import type { SecretSpec } from '../../shared/model/secret.ts';
import { readCertificates, readSecret } from './bundle.ts';
import { badCertificate } from './errors.ts';

const EMAIL = /^[\w.!$&'*+/=^{|}~-]{1,64}@[a-z0-9-]{1,63}(?:\.[a-z0-9-]{1,63}){1,8}$/i;
const MAX_URL_LENGTH = 2_000;
/** The clock of a CA may be ahead by so much. */
const SKEW_MS = 5 * 60_000;

/** The labels of the swarm that set up HTTPS. */
export function httpsLabels(labels: Labels): Labels {
  return Object.fromEntries(
    Object.entries(labels).filter(([key]) => key === ENTRY_LABEL || key.startsWith('skein.acme.')),
  );
}

/** @throws SkeinError `bad-spec` */
export function checkHttpsSettings(labels: Labels): void {
  for (const [key, value] of Object.entries(httpsLabels(labels))) {
    const problem = value === '' ? undefined : settingProblem(key, value, labels);
    if (problem !== undefined) {
      throw new SkeinError('invalid', 'bad-spec', problem);
    }
  }
}

function settingProblem(key: string, value: string, labels: Labels): string | undefined {
  switch (key) {
    case ACME_LABELS.email:
      return EMAIL.test(value)
        ? undefined
        : 'invalid --acme-email: give one address, such as ops@example.com';
    case ACME_LABELS.directory:
      return /^https:\/\/[^\s/@]+(?:\/\S*)?$/i.test(value) &&
        value.length <= MAX_URL_LENGTH &&
        URL.canParse(value)
        ? undefined
        : 'invalid --acme-directory: give a URL without a password, such as https://ca.example.com/directory';
    case ACME_LABELS.root:
      if (value.includes('PRIVATE KEY')) {
        return 'invalid --acme-root: it holds a private key. Give only the certificate';
      }
      return labels[ACME_LABELS.directory]
        ? failureOf('--acme-root', () => readCertificates(value))
        : '--acme-root needs --acme-directory: give both, or remove the root with --acme-root ""';
    case ENTRY_LABEL:
      return failureOf('--entry-constraint', () => parseConstraints(entryConstraints(labels)));
    default:
      return `unknown label ${key}: use ${Object.values(ACME_LABELS).join(', ')}`;
  }
}

function failureOf(flag: string, read: () => unknown): string | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    return `invalid ${flag}: ${errorMessage(error)}`;
  }
}

/** Passes other secrets. @throws SkeinError `bad-certificate` */
export function checkCertificateSecret(spec: SecretSpec, now: number): void {
  const problem = isCertificateSecret(spec.labels) ? secretProblem(spec, now) : undefined;
  if (problem !== undefined) {
    throw badCertificate(`secret ${spec.name} cannot serve as a certificate: ${problem}`);
  }
}

function secretProblem({ labels, data, templating }: SecretSpec, now: number): string | undefined {
  if (!['', 'true'].includes(labels[CERTIFICATE_LABEL] ?? '')) {
    return `the label ${CERTIFICATE_LABEL} must be true or false. The certificate itself names its domains`;
  }
  try {
    const { notBefore, notAfter } = readSecret(data);
    if (notAfter <= now) {
      return `it expired at ${new Date(notAfter).toISOString()}`;
    }
    if (notBefore > now + SKEW_MS) {
      return `it is not valid before ${new Date(notBefore).toISOString()}`;
    }
    return templating && 'it is a template';
  } catch (error) {
    return errorMessage(error);
  }
}
