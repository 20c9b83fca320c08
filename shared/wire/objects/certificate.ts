// Codec of the certificates of domains, and of their issuers.
import type {
  AcmeAccount,
  AcmeFailure,
  AcmeKeys,
  Certificate,
  IssuedCertificate,
  Issuers,
  OpenOrder,
} from '../../model/certificate.ts';
import { decodeTime, encodeTime, integer, nonEmpty } from '../fields.ts';
import type { AcmeAccount__Output } from '../generated/skein/v1/AcmeAccount.ts';
import type { AcmeFailure__Output } from '../generated/skein/v1/AcmeFailure.ts';
import type { AcmeKeys__Output } from '../generated/skein/v1/AcmeKeys.ts';
import type { Certificate__Output } from '../generated/skein/v1/Certificate.ts';
import type { IssuedCertificate__Output } from '../generated/skein/v1/IssuedCertificate.ts';
import type { Issuers__Output } from '../generated/skein/v1/Issuers.ts';
import type { OpenOrder__Output } from '../generated/skein/v1/OpenOrder.ts';
import type { Encoded } from '../schema.ts';
import { decodeMeta, encodeMeta } from './meta.ts';

export function encodeCertificate(certificate: Certificate): Encoded<Certificate__Output> {
  const { brought, issued, order, failure, unusedSince } = certificate;
  return {
    id: certificate.id,
    meta: encodeMeta(certificate.meta),
    brought: brought && { ...encodeSigned(brought), secretId: brought.secretId },
    issued: issued && { ...encodeSigned(issued), directory: issued.directory, renewAtMs: issued.renewAt },
    order: order && { ...order, token: order.token, dnsProblem: order.dnsProblem },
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
    ...(issued && { issued: decodeIssued(issued) }),
    ...(order && { order: decodeOrder(order) }),
    ...(failure && { failure: decodeFailure(failure) }),
    isRenewalAsked: wire.isRenewalAsked,
    ...(typeof unusedSinceUs === 'number' && {
      unusedSince: decodeTime(unusedSinceUs, 'Certificate.unused_since'),
    }),
  };
}

export function encodeIssuers(issuers: Issuers): Encoded<Issuers__Output> {
  const { id, meta, localRoot, account, failure, records = [] } = issuers;
  return {
    id,
    meta: encodeMeta(meta),
    localCertPem: localRoot.certPem,
    localKeyPem: localRoot.keyPem,
    account: account && encodeAccount(account),
    records,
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
    ...(wire.records.length > 0 && {
      records: wire.records.map(({ host, name, value }) => ({ host, name, value })),
    }),
  };
}

export function encodeAcmeKeys({ dns, binding }: AcmeKeys): Encoded<AcmeKeys__Output> {
  return { dns, binding };
}

export function decodeAcmeKeys({ dns, binding }: AcmeKeys__Output): AcmeKeys {
  return {
    ...(typeof dns === 'string' && { dns }),
    ...(typeof binding === 'string' && { binding }),
  };
}

function decodeIssued(wire: IssuedCertificate__Output): IssuedCertificate {
  return {
    ...decodeSigned(wire),
    directory: wire.directory,
    ...(typeof wire.renewAtMs === 'number' && { renewAt: integer(wire.renewAtMs, 'Certificate.renew_at') }),
  };
}

function decodeOrder({ thumbprint, url, keyPem, token, dnsProblem }: OpenOrder__Output): OpenOrder {
  return {
    thumbprint,
    url,
    keyPem,
    ...(typeof token === 'string' && { token }),
    ...(typeof dnsProblem === 'string' && { dnsProblem }),
  };
}

type Signed = Omit<IssuedCertificate, 'directory' | 'renewAt'>;
type SignedWire = Pick<IssuedCertificate__Output, 'pem' | 'issuer' | 'notBeforeMs' | 'notAfterMs'>;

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

function encodeFailure({ retryAt, isDnsRefused, ...rest }: AcmeFailure): Encoded<AcmeFailure__Output> {
  return { ...rest, isDnsRefused, retryAtUs: encodeTime(retryAt) };
}

function decodeFailure(wire: AcmeFailure__Output): AcmeFailure {
  return {
    reason: wire.reason,
    count: integer(wire.count, 'AcmeFailure.count'),
    retryAt: decodeTime(wire.retryAtUs, 'AcmeFailure.retry_at'),
    isImposed: wire.isImposed,
    settings: wire.settings,
    ...(typeof wire.isDnsRefused === 'boolean' && { isDnsRefused: wire.isDnsRefused }),
  };
}

function encodeAccount({ restedAt, bindingId, ...rest }: AcmeAccount): Encoded<AcmeAccount__Output> {
  return { ...rest, bindingId, restedAtUs: encodeTime(restedAt) };
}

function decodeAccount(wire: AcmeAccount__Output): AcmeAccount {
  return {
    directory: wire.directory,
    email: wire.email,
    url: wire.url,
    keyPem: wire.keyPem,
    thumbprint: wire.thumbprint,
    restedAt: decodeTime(wire.restedAtUs, 'AcmeAccount.rested_at'),
    ...(typeof wire.bindingId === 'string' && { bindingId: wire.bindingId }),
  };
}
