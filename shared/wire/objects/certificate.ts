// Codec of the certificates of domains, and of their issuers.
import type {
  AcmeAccount,
  AcmeFailure,
  Certificate,
  IssuedCertificate,
  Issuers,
} from '../../model/certificate.ts';
import { decodeTime, encodeTime, integer, nonEmpty } from '../fields.ts';
import type { AcmeAccount__Output } from '../generated/skein/v1/AcmeAccount.ts';
import type { AcmeFailure__Output } from '../generated/skein/v1/AcmeFailure.ts';
import type { Certificate__Output } from '../generated/skein/v1/Certificate.ts';
import type { IssuedCertificate__Output } from '../generated/skein/v1/IssuedCertificate.ts';
import type { Issuers__Output } from '../generated/skein/v1/Issuers.ts';
import type { Encoded } from '../schema.ts';
import { decodeMeta, encodeMeta } from './meta.ts';

export function encodeCertificate(certificate: Certificate): Encoded<Certificate__Output> {
  const { brought, issued, failure, unusedSince } = certificate;
  return {
    id: certificate.id,
    meta: encodeMeta(certificate.meta),
    brought: brought && { ...encodeSigned(brought), secretId: brought.secretId },
    issued: issued && { ...encodeSigned(issued), directory: issued.directory },
    order: certificate.order,
    failure: failure && encodeFailure(failure),
    isRenewalAsked: certificate.isRenewalAsked,
    unusedSinceUs: unusedSince === undefined ? undefined : encodeTime(unusedSince),
  };
}

export function decodeCertificate(wire: Certificate__Output): Certificate {
  const { brought, issued, order, failure, unusedSinceUs } = wire;
  return {
    id: nonEmpty(wire.id, 'Certificate.id'),
    meta: decodeMeta(wire.meta, 'Certificate'),
    ...(brought && { brought: { ...decodeSigned(brought), secretId: brought.secretId } }),
    ...(issued && { issued: { ...decodeSigned(issued), directory: issued.directory } }),
    ...(order && { order: { thumbprint: order.thumbprint, url: order.url, keyPem: order.keyPem } }),
    ...(failure && { failure: decodeFailure(failure) }),
    isRenewalAsked: wire.isRenewalAsked,
    ...(typeof unusedSinceUs === 'number' && {
      unusedSince: decodeTime(unusedSinceUs, 'Certificate.unused_since'),
    }),
  };
}

export function encodeIssuers({ id, meta, localRoot, account, failure }: Issuers): Encoded<Issuers__Output> {
  return {
    id,
    meta: encodeMeta(meta),
    localCertPem: localRoot.certPem,
    localKeyPem: localRoot.keyPem,
    account: account && encodeAccount(account),
    failure: failure && encodeFailure(failure),
  };
}

export function decodeIssuers(wire: Issuers__Output): Issuers {
  return {
    id: nonEmpty(wire.id, 'Issuers.id'),
    meta: decodeMeta(wire.meta, 'Issuers'),
    localRoot: { certPem: wire.localCertPem, keyPem: wire.localKeyPem },
    ...(wire.account && { account: decodeAccount(wire.account) }),
    ...(wire.failure && { failure: decodeFailure(wire.failure) }),
  };
}

type Signed = Omit<IssuedCertificate, 'directory'>;
type SignedWire = Omit<IssuedCertificate__Output, 'directory'>;

function encodeSigned({ pem, issuer, notBefore, notAfter }: Signed): SignedWire {
  return { pem, issuer, notBeforeMs: notBefore, notAfterMs: notAfter };
}

function decodeSigned(wire: SignedWire): Signed {
  return {
    pem: wire.pem,
    issuer: wire.issuer,
    notBefore: integer(wire.notBeforeMs, 'Certificate.not_before'),
    notAfter: integer(wire.notAfterMs, 'Certificate.not_after'),
  };
}

function encodeFailure({ retryAt, ...rest }: AcmeFailure): Encoded<AcmeFailure__Output> {
  return { ...rest, retryAtUs: encodeTime(retryAt) };
}

function decodeFailure(wire: AcmeFailure__Output): AcmeFailure {
  return {
    reason: wire.reason,
    count: integer(wire.count, 'AcmeFailure.count'),
    retryAt: decodeTime(wire.retryAtUs, 'AcmeFailure.retry_at'),
    isImposed: wire.isImposed,
    settings: wire.settings,
  };
}

function encodeAccount({ restedAt, ...rest }: AcmeAccount): Encoded<AcmeAccount__Output> {
  return { ...rest, restedAtUs: encodeTime(restedAt) };
}

function decodeAccount(wire: AcmeAccount__Output): AcmeAccount {
  return {
    directory: wire.directory,
    email: wire.email,
    url: wire.url,
    keyPem: wire.keyPem,
    thumbprint: wire.thumbprint,
    restedAt: decodeTime(wire.restedAtUs, 'AcmeAccount.rested_at'),
  };
}
