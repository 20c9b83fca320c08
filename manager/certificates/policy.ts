// Decides which names are ordered by ACME, and when certificates are ordered, signed and removed. Pure.
import { createHash } from 'node:crypto';
import type { AcmeSettings } from '../../shared/api/https_labels.ts';
import { errorMessage } from '../../shared/errors.ts';
import type {
  AcmeAccount,
  AcmeFailure,
  Certificate,
  IssuedCertificate,
  Issuers,
} from '../../shared/model/certificate.ts';
import { beginningOf } from '../../shared/text.ts';
import { DnsRefusal, OrderError, type Setback } from './errors.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** Each failure doubles the wait, so many times. Failures beyond that are not counted. */
const BACK_OFF: Readonly<Record<Setback, { readonly firstMs: number; readonly doublings: number }>> = {
  // Let's Encrypt allows a name five failed checks in an hour, and one a day for ever.
  refused: { firstMs: 120_000, doublings: 10 },
  unavailable: { firstMs: 10_000, doublings: 5 },
  'no-account': { firstMs: 10_000, doublings: 10 },
  'not-served': { firstMs: 1_000, doublings: 0 },
};
/** A renewal should get eight tries before the certificate ends. */
const LONGEST_WAIT = { partOfLife: 1 / 24, leastMs: HOUR_MS / 4, mostMs: DAY_MS };
/** The longest window among the limits of Let's Encrypt. */
const MAX_IMPOSED_MS = 7 * DAY_MS;
/** Let's Encrypt allows an account 300 new orders at once, and then one in 36 s. */
const ALLOWANCE = { orders: 250, refillMs: 36_000 };
/** A service that comes back within this time finds its back-off, and its ACME certificate while that is valid. */
const KEPT_UNUSED = { leastMs: 7 * DAY_MS, mostMs: 90 * DAY_MS };
/** Room for the problems of both challenges. */
const MAX_REASON_LENGTH = 1_000;
/** Whatever the CA advises, so much of a certificate's life is left for retries. */
const RESERVED_PART_OF_LIFE = 1 / 12;
/** A clock that goes back by less than this ends no wait. */
const CLOCK_STEP_MS = 5 * 60_000;
/** The resolvers of Let's Encrypt remember a record so long. */
const RECORD_CACHE_MS = 60_000;
/** The leader sees only the nearest site of an anycast name server, and a CA asks from several regions. */
const RECORD_SPREAD = { firstMs: 30_000, mostMs: 300_000 };

/** Top-level names that are reserved, or that private networks use and ICANN does not give out. */
const PRIVATE_NAME =
  /^[^.]+$|\.(?:localhost|localdomain|local|test|example|invalid|internal|lan|home|corp|arpa|alt|onion)$/;
const LETS_ENCRYPT = /^https:\/\/[^/]+\.letsencrypt\.org\//i;

/** Undefined if the CA may sign the name. Another CA than Let's Encrypt may be a private one. */
export function whyNotOrdered(host: string, { directory, dns }: AcmeSettings): string | undefined {
  if (host.startsWith('*.') && dns === undefined) {
    return 'a wildcard needs the DNS challenge: give --acme-dns, or bring its certificate as a secret';
  }
  return LETS_ENCRYPT.test(directory) && PRIVATE_NAME.test(host)
    ? "Let's Encrypt signs only public names, so the local CA signs private ones"
    : undefined;
}

export function isOrdered(host: string, settings: AcmeSettings | undefined): boolean {
  return settings !== undefined && whyNotOrdered(host, settings) === undefined;
}

export function isLetsEncrypt({ directory }: AcmeSettings): boolean {
  return LETS_ENCRYPT.test(directory);
}

/** How long an order waits after another one has used the name of its record. */
export function recordCacheMs(settings: AcmeSettings): number {
  return isLetsEncrypt(settings) ? RECORD_CACHE_MS : 0;
}

/**
 * How long a record must have shown before the CA is asked. Every failure doubles it, because the failure that is stored
 * may be that of HTTP, which follows a refused record.
 */
export function recordSpreadMs(failure: AcmeFailure | undefined, settings: AcmeSettings): number {
  const failures = standing(failure, settings)?.count ?? 0;
  return Math.min(RECORD_SPREAD.firstMs * 2 ** failures, RECORD_SPREAD.mostMs);
}

export function renewalTime({ notBefore, notAfter, renewAt }: IssuedCertificate): number {
  return renewAt ?? Math.round(notBefore + ((notAfter - notBefore) * 2) / 3);
}

export interface RenewalWindow {
  readonly start: number;
  readonly end: number;
}

/** Certificates spread evenly over the window, and each keeps its place when the CA is asked again. */
export function advisedTime(
  { pem, notBefore, notAfter }: IssuedCertificate,
  { start, end }: RenewalWindow,
): number {
  const place = createHash('sha256').update(pem).digest().readUInt32BE() / 2 ** 32;
  const latest = Math.min(end, notAfter - (notAfter - notBefore) * RESERVED_PART_OF_LIFE);
  return Math.round(Math.max(notBefore, Math.min(start + (latest - start) * place, latest)));
}

/** The local CA replaces another CA's certificate only at its end, because fewer clients trust the local one. */
export function localSigningTime(issued: IssuedCertificate | undefined): number {
  return issued?.directory === '' ? renewalTime(issued) : (issued?.notAfter ?? 0);
}

/** A clock that was ahead has signed one that is not valid yet. Another CA has its own clock, and this one may be behind. */
export function needsLocalSigning(issued: IssuedCertificate | undefined, now: number): boolean {
  const isSignedAhead = issued?.directory === '' && now < issued.notBefore;
  return isSignedAhead || now >= localSigningTime(issued);
}

export function removalTime(issued: IssuedCertificate | undefined, unusedSince: number): number {
  const usefulMs = issued?.directory ? issued.notAfter - unusedSince : 0;
  return unusedSince + Math.min(Math.max(usefulMs, KEPT_UNUSED.leastMs), KEPT_UNUSED.mostMs);
}

/** When to order for this host, unless a wildcard covers it. Undefined: never. */
export function attemptTime(
  certificate: Certificate,
  issuers: Issuers,
  settings: AcmeSettings,
  now: number,
): number | undefined {
  const { id, brought, issued, order, unusedSince, isRenewalAsked } = certificate;
  if (brought !== undefined || unusedSince !== undefined || !isOrdered(id, settings)) {
    return undefined;
  }
  const account = issuers.account?.directory === settings.directory ? issuers.account : undefined;
  const isSettled = issued?.directory === settings.directory && !isRenewalAsked && order === undefined;
  const isLimited =
    account !== undefined && order?.thumbprint !== account.thumbprint && usesAllowance(certificate, settings);
  return Math.max(
    isSettled ? renewalTime(issued) : 0,
    isLimited ? allowanceTime(account, now) : 0,
    retryTime(certificate.failure, settings, now),
    retryTime(issuers.failure, settings, now),
  );
}

/** Let's Encrypt does not count renewals. Other CAs tell their limits by Retry-After. */
export function usesAllowance({ issued }: Certificate, { directory }: AcmeSettings): boolean {
  return LETS_ENCRYPT.test(directory) && issued?.directory !== directory;
}

/** The account with one more order counted. Undefined if it has to wait. */
export function afterOrder(account: AcmeAccount, now: number): AcmeAccount | undefined {
  return allowanceTime(account, now) > now
    ? undefined
    : { ...account, restedAt: Math.max(restedTime(account, now), now) + ALLOWANCE.refillMs };
}

function allowanceTime(account: AcmeAccount, now: number): number {
  return restedTime(account, now) - (ALLOWANCE.orders - 1) * ALLOWANCE.refillMs;
}

function restedTime({ restedAt }: AcmeAccount, now: number): number {
  return unlessOfWrongClock(restedAt, now + ALLOWANCE.orders * ALLOWANCE.refillMs);
}

/** When the wait after a failure ends. 0 if there is none. */
export function retryTime(stored: AcmeFailure | undefined, settings: AcmeSettings, now: number): number {
  const failure = standing(stored, settings);
  if (failure === undefined) {
    return 0;
  }
  const ownMs = Math.max(...Object.values(BACK_OFF).map(({ firstMs }) => firstMs)) * 2 ** failure.count;
  const longestMs = failure.isImposed ? MAX_IMPOSED_MS : Math.min(ownMs, LONGEST_WAIT.mostMs);
  return unlessOfWrongClock(failure.retryAt, now + longestMs);
}

/** A wait that ends later than any wait can was begun while a clock was ahead. It is over. */
export function unlessOfWrongClock(endsAt: number, latestEnd: number): number {
  return endsAt > latestEnd + CLOCK_STEP_MS ? 0 : endsAt;
}

export function nextFailure(
  { failure: before, issued, order }: Pick<Certificate, 'failure' | 'issued' | 'order'>,
  error: unknown,
  settings: AcmeSettings,
  now: number,
): AcmeFailure {
  const { setback, message, retryAfterMs } =
    error instanceof OrderError
      ? error
      : new OrderError('unavailable', `the exchange with the CA failed (${errorMessage(error)})`);
  const { firstMs, doublings } = BACK_OFF[setback];
  const { partOfLife, leastMs, mostMs } = LONGEST_WAIT;
  const byLifeMs = issued ? Math.round((issued.notAfter - issued.notBefore) * partOfLife) : mostMs;
  const earlier = standing(before, settings)?.count ?? 0;
  const ownMs = Math.min(firstMs * 2 ** Math.min(earlier, doublings), Math.max(byLifeMs, leastMs), mostMs);
  const reason = order?.dnsProblem ? `${order.dnsProblem}. Over HTTP, ${message}` : message;
  return {
    reason: beginningOf(reason.replace(/\p{Cc}+/gu, ' '), MAX_REASON_LENGTH),
    count: earlier < doublings ? earlier + 1 : earlier,
    retryAt: now + Math.max(ownMs, Math.min(retryAfterMs, MAX_IMPOSED_MS)),
    isImposed: retryAfterMs > 0,
    settings: digestOf(settings),
    ...(error instanceof DnsRefusal && { isDnsRefused: true }),
  };
}

/** The failure, unless the user has changed the settings since. */
export function standing(failure: AcmeFailure | undefined, settings: AcmeSettings): AcmeFailure | undefined {
  return failure !== undefined && failure.settings === digestOf(settings) ? failure : undefined;
}

function digestOf({ directory, email, rootPem, dns, binding }: AcmeSettings): string {
  // Without the later settings, it is the digest that 1.1.0 makes.
  const later = dns || binding ? [JSON.stringify([dns, binding])] : [];
  return createHash('sha256')
    .update([directory, email, rootPem, ...later].join('\n'))
    .digest('base64url');
}
