// Makes X.509 certificates: the self-signed root of a cluster, and node certificates of the same form as in Swarm
// (CN node id, OU role, O cluster id). manager/ca decides who gets one.
import 'reflect-metadata';
import { KeyObject, X509Certificate as NodeCertificate, createPublicKey, webcrypto } from 'node:crypto';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  Pkcs10CertificateRequest,
  Pkcs10CertificateRequestGenerator,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  AuthorityKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { SkeinError } from '../errors.ts';
import { memoOfText } from '../memo.ts';
import type { Id } from '../model/meta.ts';
import type { NodeRole } from '../model/node.ts';
import type { Random } from '../random.ts';
import { ROLE_UNITS } from './certificate.ts';
import { KEY_ALGORITHM, SIGNATURE_ALGORITHM, createKey, importKey, importRootKey } from './keys.ts';

/** Certificates are valid from this long before their issue, so that nodes with slow clocks accept them. */
export const BACKDATE_MS = 60 * 60_000;
/** Swarm's life of a root: 630720000 s. */
const ROOT_LIFE_MS = 20 * 365 * 24 * 60 * 60_000;
const ROOT_NAME = 'skein-ca';
/** RFC 5280 allows 20 octets; 16 random ones cannot repeat. */
const SERIAL_BYTES = 16;
/** A request for a P-256 key is under 600 bytes. */
const MAX_REQUEST_CHARACTERS = 16 * 1024;

export interface RootPair {
  readonly certPem: string;
  /** PKCS#8. */
  readonly keyPem: string;
}

/** A new self-signed root of 20 years. */
export async function createRoot(
  now: number,
  random: Random,
  name = ROOT_NAME,
  validFrom = now,
): Promise<RootPair> {
  const keyPem = await createKey();
  const keys = await importKey(keyPem);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: newSerial(random),
    name: [{ CN: [name] }],
    notBefore: new Date(Math.min(now, validFrom) - BACKDATE_MS),
    notAfter: new Date(now + ROOT_LIFE_MS),
    keys,
    signingAlgorithm: SIGNATURE_ALGORITHM,
    extensions: [
      new BasicConstraintsExtension(true, 1, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certPem: `${certificate.toString('pem')}\n`, keyPem };
}

export interface NodeCertificateParameters {
  readonly nodeId: Id;
  readonly role: NodeRole;
  readonly clusterId: Id;
  /** When it is issued, epoch milliseconds. */
  readonly now: number;
  /** When its validity begins; an hour before it is issued unless said. */
  readonly notBefore?: number;
  readonly lifeMs: number;
}

/** What the CA remembers of a certificate it made. */
export interface SignedCertificate {
  readonly certificatePem: string;
  readonly notAfter: number;
  readonly serial: string;
}

/**
 * Signs a certificate for the public key of a PKCS#10 request; everything else in the request is ignored.
 * Throws `csr-malformed` (invalid) for a request that does not parse, is not signed by its own key, or
 * holds a key other than ECDSA P-256.
 */
export async function signNodeCertificate(
  root: RootPair,
  csrPem: string,
  parameters: NodeCertificateParameters,
  random: Random,
): Promise<SignedCertificate> {
  const publicKey = await readRequest(csrPem);
  const issuer = await issuerOf(root);
  const { now, lifeMs, notBefore = now - BACKDATE_MS } = parameters;
  const notAfter = now + lifeMs;
  const certificate = await X509CertificateGenerator.create({
    serialNumber: newSerial(random),
    subject: [
      { O: [parameters.clusterId] },
      { OU: [ROLE_UNITS[parameters.role]] },
      { CN: [parameters.nodeId] },
    ],
    issuer: issuer.name,
    notBefore: new Date(notBefore),
    notAfter: new Date(notAfter),
    signingKey: issuer.signingKey,
    signingAlgorithm: SIGNATURE_ALGORITHM,
    publicKey,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension([
        { type: 'dns', value: ROLE_UNITS[parameters.role] },
        { type: 'dns', value: parameters.nodeId },
      ]),
      await SubjectKeyIdentifierExtension.create(publicKey),
      ...issuer.authorityKey,
    ],
  });
  const certificatePem = `${certificate.toString('pem')}\n`;
  const issued = new NodeCertificate(certificatePem);
  return { certificatePem, notAfter: Date.parse(issued.validTo), serial: issued.serialNumber };
}

interface Issuer {
  readonly name: X509Certificate['subjectName'];
  readonly signingKey: webcrypto.CryptoKey;
  readonly authorityKey: readonly AuthorityKeyIdentifierExtension[];
}

/** The root that signed last. Reading it takes as long as signing. */
const readIssuer = memoOfText(0, async (pair): Promise<Issuer> => {
  const { certPem, keyPem }: RootPair = JSON.parse(pair);
  const certificate = new X509Certificate(certPem);
  const { privateKey: signingKey } = await importRootKey(keyPem);
  return { signingKey, name: certificate.subjectName, authorityKey: authorityKeyOf(certificate) };
});

export function issuerOf({ certPem, keyPem }: RootPair): Promise<Issuer> {
  return readIssuer(JSON.stringify({ certPem, keyPem }));
}

/**
 * Signs the name and key of the next root with the present one. A node that knows only the present root then accepts
 * certificates of the next.
 */
export async function crossSign(root: RootPair, nextCertPem: string, random: Random): Promise<string> {
  const issuer = new X509Certificate(root.certPem);
  const next = new X509Certificate(nextCertPem);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: newSerial(random),
    subject: next.subjectName,
    issuer: issuer.subjectName,
    notBefore: next.notBefore,
    notAfter: next.notAfter,
    signingKey: (await importRootKey(root.keyPem)).privateKey,
    signingAlgorithm: SIGNATURE_ALGORITHM,
    publicKey: next.publicKey,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      ...next.getExtensions(SubjectKeyIdentifierExtension),
      ...authorityKeyOf(issuer),
    ],
  });
  return `${certificate.toString('pem')}\n`;
}

/** The request (PEM) with which another CA cross-signs this root. */
export async function crossSignRequest(next: RootPair): Promise<string> {
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: new X509Certificate(next.certPem).subjectName,
    keys: await importRootKey(next.keyPem),
    signingAlgorithm: SIGNATURE_ALGORITHM,
    extensions: [new BasicConstraintsExtension(true, undefined, true)],
  });
  return `${request.toString('pem')}\n`;
}

/** The key of a node's request. Throws `csr-malformed` as `signNodeCertificate` does. */
export async function requestedKey(csrPem: string): Promise<KeyObject> {
  return KeyObject.from(await readRequest(csrPem));
}

/** Copies the issuer's own key id, because tools compute it in different ways. */
function authorityKeyOf(issuer: X509Certificate): readonly AuthorityKeyIdentifierExtension[] {
  return issuer
    .getExtensions(SubjectKeyIdentifierExtension)
    .map(({ keyId }) => new AuthorityKeyIdentifierExtension(keyId));
}

/** The public key of a request that was signed with the private key belonging to it. */
async function readRequest(csrPem: string): Promise<webcrypto.CryptoKey> {
  if (csrPem.length > MAX_REQUEST_CHARACTERS) {
    throw requestMalformed('it is too large');
  }
  let verified: boolean;
  let publicKey: webcrypto.CryptoKey;
  try {
    const request = new Pkcs10CertificateRequest(csrPem);
    const jwk = createPublicKey({
      key: Buffer.from(request.publicKey.rawData),
      format: 'der',
      type: 'spki',
    }).export({
      format: 'jwk',
    });
    publicKey = await webcrypto.subtle.importKey('jwk', jwk, KEY_ALGORITHM, true, ['verify']);
    verified = await request.verify();
  } catch {
    throw requestMalformed('it does not parse as a PKCS#10 request for an ECDSA P-256 key');
  }
  if (!verified) {
    throw requestMalformed('its signature does not fit its key');
  }
  return publicKey;
}

function requestMalformed(reason: string): SkeinError {
  return new SkeinError('invalid', 'csr-malformed', `certificate request refused: ${reason}`);
}

/** Positive, without a leading zero octet, as DER wants it. */
export function newSerial(random: Random): string {
  const bytes = Buffer.from(random.bytes(SERIAL_BYTES));
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}
