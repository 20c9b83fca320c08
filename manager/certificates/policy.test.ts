import { expect, it } from 'vitest';
import type { AcmeAccount, AcmeFailure, IssuedCertificate } from '../../shared/model/certificate.ts';
import { NO_META } from '../../test/support/objects.ts';
import { OrderError, type Setback } from './errors.ts';
import { afterOrder, attemptTime, nextFailure, retryTime } from './policy.ts';

const HOUR = 3_600_000;
const SETTINGS = { email: '', directory: 'https://acme-v02.api.letsencrypt.org/directory', rootPem: '' };
const ONE_DAY = { directory: SETTINGS.directory, pem: '', issuer: '', notBefore: 0, notAfter: 24 * HOUR };

function minutesAfter(setbacks: readonly Setback[], issued?: IssuedCertificate): readonly number[] {
  let failure: AcmeFailure | undefined;
  return setbacks.map((setback) => {
    failure = nextFailure({ failure, issued }, new OrderError(setback, ''), SETTINGS, 0);
    return failure.retryAt / 60_000;
  });
}

it('a refused name is tried five times in the first hour, and at last once a day', () => {
  expect(minutesAfter(Array(12).fill('refused'))).toEqual([
    2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 1440, 1440,
  ]);
});

it('a short-lived certificate gets several tries before its end', () => {
  expect(minutesAfter(Array(12).fill('refused'), ONE_DAY).at(-1)).toBe(60);
});

it('a long outage of the CA does not bring a long wait after it', () => {
  expect(minutesAfter([...Array(50).fill('unavailable'), 'refused']).at(-1)).toBe(64);
});

it("new names share the account's allowance, and renewals pass them", () => {
  const now = 20 * HOUR;
  let account: AcmeAccount = { ...SETTINGS, url: '', keyPem: '', thumbprint: 't', restedAt: 0 };
  for (let order = 0; order < 1_000; order += 1) {
    account = afterOrder(account, now) ?? account;
  }
  const issuers = { id: '', meta: NO_META, localRoot: { certPem: '', keyPem: '' }, account };
  const fresh = { id: 'example.com', meta: NO_META, isRenewalAsked: false };
  expect(account.restedAt).toBe(now + 250 * 36_000);
  expect(attemptTime(fresh, issuers, SETTINGS, now)).toBe(now + 36_000);
  expect(attemptTime({ ...fresh, issued: ONE_DAY }, issuers, SETTINGS, now)).toBe(16 * HOUR);
});

it('a wait that began while the clock was ahead is over after its repair', () => {
  const failure = nextFailure({}, new Error('no answer'), SETTINGS, 8 * HOUR);
  expect(retryTime(failure, SETTINGS, 8 * HOUR - 60_000)).toBe(failure.retryAt);
  expect(retryTime(failure, SETTINGS, 0)).toBe(0);
});
