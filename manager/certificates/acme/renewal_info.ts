// The two formats of RFC 9773: the name of a certificate, and the CA's window. Pure.
import 'reflect-metadata';
import { X509Certificate as NodeCertificate } from 'node:crypto';
import { AuthorityKeyIdentifierExtension, X509Certificate } from '@peculiar/x509';
import { OrderError } from '../errors.ts';
import type { RenewalWindow } from '../policy.ts';

/** Undefined if the certificate does not name its issuer's key. @param pem begins with the certificate */
export function certificateId(pem: string): string | undefined {
  const { raw, serialNumber } = new NodeCertificate(pem);
  const keyId = new X509Certificate(raw).getExtension(AuthorityKeyIdentifierExtension)?.keyId;
  // The bytes of a DER integer, which has a zero before a high bit.
  const serial = /^[89a-f]/i.test(serialNumber) ? `00${serialNumber}` : serialNumber;
  return keyId && [keyId, serial].map((hex) => Buffer.from(hex, 'hex').toString('base64url')).join('.');
}

export function readWindow(answer: unknown): RenewalWindow {
  const window: unknown = Reflect.get(Object(answer), 'suggestedWindow');
  const timeOf = (name: string) => Date.parse(String(Reflect.get(Object(window), name)));
  const [start, end] = [timeOf('start'), timeOf('end')];
  if (!(start < end)) {
    throw new OrderError('unavailable', 'the CA names no window for the renewal');
  }
  return { start, end };
}
