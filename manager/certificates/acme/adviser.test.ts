import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { OrderError } from '../errors.ts';
import { advisedTime } from '../policy.ts';
import { DAY } from '../test/fake_ca.ts';
import { ACME, scene } from '../test/scene.ts';

const HOUR = DAY / 24;

async function issued() {
  const made = await scene();
  await made.set(ACME);
  await made.route();
  await made.servedBy('acme');
  return made;
}

it('renews inside the window, also as a new leader, and names what it replaces', async () => {
  const { ca, clock, skip, until, status, pem } = await issued();
  const [first, start] = [pem(), clock.now() + 10 * DAY];
  ca.advice = { start, end: start + DAY, retryAfterMs: 0 };
  await clock.advance(HOUR + 1_000);
  const renewAt = status()?.renewAt ?? 0;
  expect(renewAt - start).toSatisfy((ms: number) => ms >= 0 && ms <= DAY);
  await skip(renewAt - clock.now() - 120_000);
  await clock.advance(119_000);
  expect([ca.count('advice'), ca.count('order')]).toEqual([2, 1]);
  await until(() => pem() !== first);
  expect(ca.orders.map(({ replacedPem }) => replacedPem)).toEqual([undefined, first]);
});

it('a window in the past brings a renewal at once, and the next one after an hour', async () => {
  const { ca, clock, until, pem } = await issued();
  const first = pem();
  ca.advice = { start: 0, end: 1, retryAfterMs: 0 };
  await clock.advance(HOUR);
  await until(() => pem() !== first);
  await clock.advance(HOUR - 60_000);
  expect(ca.count('order')).toBe(2);
});

it.each([
  [0, 12],
  [6 * HOUR, 6],
  [1_000, 1],
  [30 * DAY, 24],
])('after a Retry-After of %i ms it asks again in %i hours', async (retryAfterMs, hours) => {
  const { ca, clock } = await issued();
  ca.advice = { start: clock.now() + 20 * DAY, end: clock.now() + 21 * DAY, retryAfterMs };
  await clock.advance((1 + hours) * HOUR - 60_000);
  expect(ca.count('advice')).toBe(1);
  await clock.advance(120_000);
  expect(ca.count('advice')).toBe(2);
});

it('a CA that fails to advise causes no fault', async () => {
  const { ca, clock, status } = await issued();
  const before = status();
  ca.hook = (_, moment) => moment === 'after' && Promise.reject(new OrderError('unavailable', 'away'));
  await clock.advance(2 * HOUR + 60_000);
  expect([ca.count('advice'), status()]).toEqual([2, before]);
});

it('the time is in the window, unless too little life would be left', async () => {
  const time = fc.integer({ min: 0, max: 1_500 });
  await fc.assert(
    fc.property(fc.string(), time, time, (pem, start, length) => {
      const end = start + length;
      const at = advisedTime(
        { pem, issuer: '', directory: '', notBefore: 0, notAfter: 1_200 },
        { start, end },
      );
      expect(at).toBeGreaterThanOrEqual(Math.min(start, 1_100));
      expect(at).toBeLessThanOrEqual(Math.min(end, 1_100));
    }),
    { seed: 9773 },
  );
});
