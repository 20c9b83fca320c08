// Reads a root certificate and key that an operator brings, and writes them in one form, so that texts can be compared.
// No error quotes the input, because a key may be in either field.
import { type KeyObject, type X509Certificate, createPrivateKey } from 'node:crypto';
import { parseCertificates } from '../../shared/identity/certificate.ts';
import { isoTime } from '../../shared/identity/errors.ts';
import type { RootPair } from '../../shared/identity/signing.ts';
import { rootRefused } from './errors.ts';

/** A certificate or key with RSA of 16,384 bits has 13 KiB. Nodes report two certificates in 64 KiB. */
const MAX_PEM_CHARACTERS = 32 * 1024;
const MAX_CERTIFICATE_BYTES = 8 * 1024;
/** Swarm's rule. */
const MIN_ROOT_LIFE_MS = 365 * 24 * 60 * 60_000;
const MIN_RSA_BITS = 2048;
const CURVES = ['prime256v1', 'secp384r1', 'secp521r1'];

/** The key may be empty. @throws SkeinError `root-refused` */
export function readOwnRoot({ certPem, keyPem }: RootPair): RootPair {
  if (certPem === '') {
    throw rootRefused('a CA key needs its certificate: give --ca-cert too');
  }
  const certificate = readCertificate(certPem);
  const key = keyPem === '' ? undefined : readKey(keyPem);
  if (key !== undefined && !certificate.checkPrivateKey(key)) {
    throw rootRefused('the CA key does not belong to the CA certificate');
  }
  return {
    certPem: certificate.toString(),
    keyPem: key?.export({ type: 'pkcs8', format: 'pem' }).toString() ?? '',
  };
}

/** For a root that the cluster does not have yet. @throws SkeinError `root-refused` */
export function checkRootLife(certPem: string, now: number): void {
  const certificate = readCertificate(certPem);
  const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  if (from > now) {
    throw rootRefused(`the CA certificate is not valid before ${isoTime(from)}: compare the clocks`);
  }
  if (to < now + MIN_ROOT_LIFE_MS) {
    throw rootRefused(`the CA certificate expires too soon (${isoTime(to)}): it must last another year`);
  }
}

function readCertificate(pem: string): X509Certificate {
  const [certificate, ...more] = certificatesIn(plain(pem, 'certificate'));
  if (certificate === undefined) {
    throw rootRefused('the CA certificate is no certificate in PEM form');
  }
  if (more.length > 0) {
    throw rootRefused('the CA certificate must be one certificate, not a chain: give only the root');
  }
  if (certificate.raw.length > MAX_CERTIFICATE_BYTES) {
    throw rootRefused(`the CA certificate has more than ${MAX_CERTIFICATE_BYTES} bytes`);
  }
  if (!certificate.ca) {
    throw rootRefused('the CA certificate may not sign others: it needs CA:TRUE and the usage keyCertSign');
  }
  if (!isUsable(certificate)) {
    throw rootRefused(`the CA needs an RSA key of at least ${MIN_RSA_BITS} bits, or P-256, P-384 or P-521`);
  }
  if (certificate.subject !== certificate.issuer || !certificate.verify(certificate.publicKey)) {
    throw rootRefused('the CA certificate is an intermediate: give a root, which has signed itself');
  }
  return certificate;
}

function certificatesIn(pem: string): readonly X509Certificate[] {
  try {
    return parseCertificates(pem);
  } catch {
    return [];
  }
}

function isUsable(certificate: X509Certificate): boolean {
  try {
    const { asymmetricKeyType: type, asymmetricKeyDetails: details } = certificate.publicKey;
    return type === 'rsa'
      ? (details?.modulusLength ?? 0) >= MIN_RSA_BITS
      : type === 'ec' && CURVES.includes(details?.namedCurve ?? '');
  } catch {
    // OpenSSL does not know the type of the key.
    return false;
  }
}

function readKey(text: string): KeyObject {
  const pem = plain(text, 'key');
  if (/BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(pem)) {
    throw rootRefused('the CA key has a passphrase: remove it first, with openssl pkey');
  }
  try {
    return createPrivateKey(pem);
  } catch {
    throw rootRefused('the CA key is no private key in PEM form (PKCS#1, SEC1 or PKCS#8)');
  }
}

/** Without what editors on Windows add. */
function plain(text: string, what: string): string {
  if (text.length > MAX_PEM_CHARACTERS) {
    throw rootRefused(`the CA ${what} has more than ${MAX_PEM_CHARACTERS} characters`);
  }
  return text.replaceAll('\uFEFF', '').replaceAll('\r\n', '\n');
}
