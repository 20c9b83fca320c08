// Checks what users give: the settings of HTTPS, and secrets that are certificates.
import { isIP } from 'node:net';
import { readDnsKeys } from '../../shared/api/acme_keys.ts';
import {
  ACME_LABELS,
  acmeSettings,
  CERTIFICATE_LABEL,
  ENTRY_LABEL,
  entryConstraints,
  isCertificateSecret,
} from '../../shared/api/https_labels.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { AcmeKeys } from '../../shared/model/certificate.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { parseConstraints } from '../../shared/model/placement/constraint.ts';
import type { SecretSpec } from '../../shared/model/secret.ts';
import { readCertificates, readSecret } from './bundle.ts';
import { badCertificate } from './errors.ts';
import { isLetsEncrypt } from './policy.ts';

const EMAIL = /^[\w.!$&'*+/=^{|}~-]{1,64}@[a-z0-9-]{1,63}(?:\.[a-z0-9-]{1,63}){1,8}$/i;
/** Let's Encrypt opens no account with these. */
const EXAMPLE_EMAIL = /@example\.(?:com|net|org)$/i;
const MAX_URL_LENGTH = 2_000;
const HOOK = /^(?:\w{1,64}|\/\P{Cc}{1,1000})$/u;
const BINDING_ID = /^[!-~]{1,500}$/;
const BINDING_KEY = /^[\w+/-]{16,1000}={0,2}$/;
/** The clock of a CA may be ahead by so much. */
const SKEW_MS = 5 * 60_000;

/** The labels of the swarm that set up HTTPS. */
export function httpsLabels(labels: Labels): Labels {
  return Object.fromEntries(
    Object.entries(labels).filter(([key]) => key === ENTRY_LABEL || key.startsWith('skein.acme.')),
  );
}

/**
 * @param before the labels until now
 * @throws SkeinError `bad-spec`
 */
export function checkHttpsSettings(labels: Labels, keys: AcmeKeys = {}, before: Labels = {}): void {
  const problems = [
    ...Object.entries(httpsLabels(labels)).map(([key, value]) =>
      value === '' ? undefined : settingProblem(key, value, labels),
    ),
    exampleProblem(labels, before),
    dnsKeysProblem(labels, keys),
    bindingProblem(labels, keys),
  ];
  const problem = problems.find((one) => one !== undefined);
  if (problem !== undefined) {
    throw new SkeinError('invalid', 'bad-spec', problem);
  }
}

/**
 * A stored key stays until it is replaced, or its setting goes. An empty one is removed.
 * @throws SkeinError `bad-spec`
 */
export function keysAfter(labels: Labels, stored: AcmeKeys = {}, given: AcmeKeys = {}): AcmeKeys | undefined {
  const dns = given.dns === undefined ? labels[ACME_LABELS.dns] && stored.dns : storedForm(given.dns);
  const binding = given.binding ?? (labels[ACME_LABELS.bindingId] && stored.binding);
  return dns || binding ? { ...(dns && { dns }), ...(binding && { binding }) } : undefined;
}

function storedForm(file: string): string {
  const { stored, problem } = readDnsKeys(file);
  if (stored === undefined) {
    throw new SkeinError('invalid', 'bad-spec', `invalid --acme-dns-keys-file: ${problem}`);
  }
  return stored;
}

function exampleProblem(labels: Labels, before: Labels): string | undefined {
  const settings = acmeSettings(labels);
  const isNew = settings !== undefined && settings.email !== before[ACME_LABELS.email];
  return isNew && isLetsEncrypt(settings) && EXAMPLE_EMAIL.test(settings.email)
    ? `invalid --acme-email: Let's Encrypt refuses addresses at ${settings.email.split('@')[1]}. Give your own`
    : undefined;
}

function dnsKeysProblem(labels: Labels, { dns }: AcmeKeys): string | undefined {
  return dns === undefined || labels[ACME_LABELS.dns] ? undefined : '--acme-dns-keys-file needs --acme-dns';
}

function bindingProblem(labels: Labels, { binding }: AcmeKeys): string | undefined {
  if (Boolean(labels[ACME_LABELS.bindingId]) !== (binding !== undefined)) {
    return 'an external account needs both --acme-eab-kid and --acme-eab-key-file';
  }
  return binding === undefined || BINDING_KEY.test(binding)
    ? undefined
    : 'invalid --acme-eab-key-file: it must hold only the HMAC key, in base64url as the CA shows it';
}

function settingProblem(key: string, value: string, labels: Labels): string | undefined {
  switch (key) {
    case ACME_LABELS.email:
      return EMAIL.test(value)
        ? undefined
        : 'invalid --acme-email: give one address of your own, as NAME@DOMAIN';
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
    case ACME_LABELS.dns:
      return HOOK.test(value)
        ? needsCa('--acme-dns', labels)
        : 'invalid --acme-dns: give a hook of acme.sh, such as dns_cf, or the absolute path of a program';
    case ACME_LABELS.resolver:
      if (!isServer(value)) {
        return 'invalid --acme-dns-resolver: give an IP address, such as 192.0.2.53 or [2001:db8::53]:5353';
      }
      return labels[ACME_LABELS.dns] ? undefined : '--acme-dns-resolver needs --acme-dns';
    case ACME_LABELS.bindingId:
      return BINDING_ID.test(value)
        ? needsCa('--acme-eab-kid', labels)
        : 'invalid --acme-eab-kid: give the key id as the CA shows it';
    case ENTRY_LABEL:
      return failureOf('--entry-constraint', () => parseConstraints(entryConstraints(labels)));
    default:
      return `unknown label ${key}: use ${Object.values(ACME_LABELS).join(', ')}`;
  }
}

function needsCa(flag: string, labels: Labels): string | undefined {
  return acmeSettings(labels) ? undefined : `${flag} needs --acme-email or --acme-directory`;
}

function isServer(text: string): boolean {
  const [, v6, v4, port = '53'] = /^(?:\[(.+)\]|([\d.]+)):(\d{1,5})$/.exec(text) ?? [];
  const isAddress = v6 === undefined ? isIP(v4 ?? text) !== 0 : isIP(v6) === 6;
  return isAddress && !text.includes('%') && Number(port) > 0 && Number(port) < 65_536;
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
