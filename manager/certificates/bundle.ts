// Reads a certificate with its chain and key from PEM, and refuses what HAProxy or browsers would refuse.
// No message quotes the input, because it holds a key.
import 'reflect-metadata';
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { X509Certificate as ParsedCertificate } from '@peculiar/x509';
import { errorMessage } from '../../shared/errors.ts';
import type { CertificateFacts } from '../../shared/model/certificate.ts';
import { badCertificate } from './errors.ts';

/** HAProxy takes a certificate in one command, which must fit its buffer. Public chains have half of this. */
const MAX_PEM_BYTES = 15_000;
/** Public chains have up to four. */
const MAX_CHAIN = 8;
const MIN_RSA_BITS = 2048;
const MAX_ISSUER_LENGTH = 100;
/** Chromium takes no other. */
const CURVES = ['prime256v1', 'secp384r1'];
const WEAK_HASH = /md[245]|sha-?1|ripemd/i;
const BLOCK = /-----BEGIN ([A-Z0-9 ]{1,40})-----([^-]*)-----END \1-----/g;

export interface Bundle extends CertificateFacts {
  /** In lower case, perhaps with wildcards. */
  readonly names: readonly string[];
  /** Written anew: the chain in its order, then the key. */
  readonly pem: string;
}

/**
 * The blocks may have any order, and text between them.
 * @throws SkeinError `bad-certificate`
 */
export function readBundle(text: string): Bundle {
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text)) {
    throw badCertificate('its key is encrypted: decrypt it with `openssl pkey -in FILE`');
  }
  const certificates = readCertificates(text);
  const key = readKey(text);
  const leaf = certificates.find((one) => one.checkPrivateKey(key));
  if (leaf === undefined) {
    throw badCertificate('its key does not belong to its certificate');
  }
  const chain = chainOf(leaf, certificates);
  const pem = chain.join('') + key.export({ type: 'pkcs8', format: 'pem' }).toString();
  checkServable(pem, chain);
  const [notBefore, notAfter] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  if (!(notBefore < notAfter)) {
    throw badCertificate('its certificate is valid at no time');
  }
  return { names: namesOf(leaf), pem, issuer: nameIn(leaf.issuer), notBefore, notAfter };
}

/** PEM is ASCII, so this also reads the UTF-16 that PowerShell writes. */
export function readSecret(data: Uint8Array): Bundle {
  return readBundle(Buffer.from(data).toString().replaceAll('\0', ''));
}

/** At least one. @throws SkeinError `bad-certificate` */
export function readCertificates(text: string): readonly X509Certificate[] {
  const blocks = blocksOf(text, 'CERTIFICATE');
  if (blocks.length === 0) {
    throw badCertificate('it has no certificate in PEM form, which begins with -----BEGIN CERTIFICATE-----');
  }
  if (blocks.length > MAX_CHAIN) {
    throw badCertificate(`it has ${blocks.length} certificates, and the limit is ${MAX_CHAIN}`);
  }
  return blocks.map((block, index) => {
    try {
      const certificate = new X509Certificate(block);
      // Node reads the public key only when asked.
      certificate.publicKey.export({ type: 'spki', format: 'der' });
      return certificate;
    } catch {
      throw badCertificate(`its certificate number ${index + 1} is damaged`);
    }
  });
}

/** The names in a certificate that are good for this host, the exact one first. */
export function namesCovering(host: string): readonly string[] {
  return [host, host.replace(/^[^.]+\./, '*.')];
}

function blocksOf(text: string, kind: string): readonly string[] {
  const all = [...text.matchAll(BLOCK)];
  if (all.length * 2 !== (text.match(/--(?:BEGIN|END) /g) ?? []).length) {
    throw badCertificate('one of its PEM blocks is cut off or damaged');
  }
  const blocks = all
    .filter(([, label = '']) => label.endsWith(kind))
    .map(
      ([, label, body = '']) =>
        `-----BEGIN ${label}-----\n${body.replace(/\s/g, '')}\n-----END ${label}-----\n`,
    );
  return [...new Set(blocks)];
}

function readKey(text: string): KeyObject {
  const [block, ...more] = blocksOf(text, 'PRIVATE KEY');
  if (block === undefined) {
    throw badCertificate('it has no private key: join both files, as in `cat fullchain.pem privkey.pem`');
  }
  if (more.length > 0) {
    throw badCertificate('it has several private keys: make one secret for each certificate');
  }
  let key: KeyObject;
  try {
    key = createPrivateKey(block);
  } catch {
    throw badCertificate('its private key is damaged');
  }
  const { modulusLength = 0, namedCurve = '' } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === 'rsa' ? modulusLength < MIN_RSA_BITS : !CURVES.includes(namedCurve)) {
    throw badCertificate(
      `its key is too weak or unknown to browsers: use RSA of at least ${MIN_RSA_BITS} bits, or ECDSA with P-256 or P-384`,
    );
  }
  return key;
}

function chainOf(leaf: X509Certificate, all: readonly X509Certificate[]): readonly X509Certificate[] {
  const chain = new Set([leaf]);
  // The loop also visits what it adds.
  for (const signed of chain) {
    for (const issuer of all.filter((one) => signed.checkIssued(one) && signed.verify(one.publicKey))) {
      chain.add(issuer);
    }
  }
  const stray = all.find((one) => !chain.has(one));
  if (stray !== undefined) {
    throw badCertificate(
      `its chain is broken: "${nameIn(stray.subject)}" has signed no part of it. Use the chain that the CA sent`,
    );
  }
  return [...chain];
}

/** Debian's OpenSSL, and so its HAProxy, has security level 2. That refuses SHA-1 and short keys in the whole chain. */
function checkServable(pem: string, chain: readonly X509Certificate[]): void {
  if (pem.length > MAX_PEM_BYTES) {
    throw badCertificate(
      `it has ${pem.length} bytes, and the limit is ${MAX_PEM_BYTES}: leave out the root certificate`,
    );
  }
  // Node's OpenSSL no longer looks at signatures here. Nobody checks that of a root.
  const weak = chain.find((one) => one.issuer !== one.subject && WEAK_HASH.test(signatureOf(one)));
  if (weak !== undefined) {
    throw badCertificate(`a signature in it is too weak (${signatureOf(weak)}): ask the CA for a new one`);
  }
  try {
    createSecureContext({ ciphers: 'DEFAULT:@SECLEVEL=2', cert: pem, key: pem });
  } catch (error) {
    throw badCertificate(
      `OpenSSL refuses it (${errorMessage(error).split(':').at(-1)}): ask the CA for a new one`,
    );
  }
}

/** The name of RSA-PSS does not tell its hash, which is SHA-1 by default. */
function signatureOf({ signatureAlgorithm = '', raw }: X509Certificate): string {
  return signatureAlgorithm === 'rsassaPss'
    ? `RSA-PSS with ${new ParsedCertificate(raw).signatureAlgorithm.hash?.name ?? 'SHA-1'}`
    : signatureAlgorithm;
}

function namesOf(leaf: X509Certificate): readonly string[] {
  // Node escapes a comma within a name.
  const entries = (leaf.subjectAltName ?? '').split(', ');
  const names = entries.flatMap((entry) => /^DNS:([\w.*-]+)$/.exec(entry)?.[1]?.toLowerCase() ?? []);
  if (names.length === 0) {
    throw badCertificate(
      'its certificate has no DNS name in subjectAltName, and browsers ignore the common name',
    );
  }
  return names;
}

/** Node gives undefined for an empty name. */
function nameIn(distinguished = ''): string {
  const parts = [/^O=(.*)$/m, /^CN=(.*)$/m].flatMap((part) => part.exec(distinguished)?.[1] ?? []);
  return parts.join(' ').slice(0, MAX_ISSUER_LENGTH);
}
