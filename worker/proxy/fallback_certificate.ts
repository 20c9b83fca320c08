// The certificate for clients that send no name, or one without a certificate. It names no domain, and nobody trusts it.
// It is encoded here, because the X.509 library would stay in the memory of every skeind that serves domains.
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';

const TAG = { integer: 2, bits: 3, oid: 6, text: 12, shortTime: 23, time: 24, sequence: 48, set: 49 };
const ECDSA_WITH_SHA256 = '2a8648ce3d040302';
const COMMON_NAME = '550403';

/** A self-signed certificate that never expires (RFC 5280, 4.1.2.5), and its key, in PEM. */
export function fallbackCertificate(): string {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = der(TAG.sequence, der(TAG.oid, Buffer.from(ECDSA_WITH_SHA256, 'hex')));
  const commonName = der(
    TAG.sequence,
    der(TAG.oid, Buffer.from(COMMON_NAME, 'hex')),
    der(TAG.text, Buffer.from('no certificate for this name')),
  );
  const name = der(TAG.sequence, der(TAG.set, commonName));
  const validity = der(
    TAG.sequence,
    der(TAG.shortTime, Buffer.from('200101000000Z')),
    der(TAG.time, Buffer.from('99991231235959Z')),
  );
  const key = publicKey.export({ type: 'spki', format: 'der' });
  // Browsers refuse two certificates with the same issuer and serial number.
  const serial = der(TAG.integer, Buffer.of(1), key.subarray(-15));
  const body = der(TAG.sequence, serial, algorithm, name, validity, name, key);
  const signature = der(TAG.bits, Buffer.of(0), sign('sha256', body, privateKey));
  const certificate = new X509Certificate(der(TAG.sequence, body, algorithm, signature));
  return `${certificate.toString()}${privateKey.export({ type: 'pkcs8', format: 'pem' })}`;
}

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const digits = length < 256 ? [length] : [length >> 8, length & 255];
  return Buffer.concat([
    Buffer.from(length < 128 ? [tag, length] : [tag, 128 + digits.length, ...digits]),
    content,
  ]);
}
