// The DNS challenge in the leader's loops, with a fake CA and a fake provider.
import { expect, it } from 'vitest';
import { OrderError } from '../errors.ts';
import { DNS, HOST, scene } from '../test/scene.ts';

const WILDCARD = '*.example.com';

async function withHook() {
  const made = await scene();
  const { store, dns, until } = made;
  await made.set(DNS, { dns: 'KEY=first' });
  const tidied = () =>
    until(() => dns.records.size === 0 && store.view.get('issuers', 'issuers')?.records === undefined);
  return { ...made, tidied };
}

it('a name and its wildcard take turns at their record, and need no entry node', async () => {
  const { ca, dns, behind, route, servedBy, tidied } = await withHook();
  behind.add('h1');
  await route(`example.com, ${WILDCARD}`);
  await servedBy('acme', WILDCARD);
  await servedBy('acme', 'example.com');
  await tidied();
  expect(ca.orders.map(({ provenBy }) => provenBy)).toEqual(['dns', 'dns']);
  expect(dns.calls.map((call) => call.split(' ')[0])).toEqual(['present', 'cleanup', 'present', 'cleanup']);
});

it.each(['present', 'check', 'finalize', 'download', 'cleanup'])(
  'one certificate is issued and no record stays if the leader dies after the step %s',
  async (last) => {
    const { ca, dns, stop, lead, route, until, servedBy, tidied } = await withHook();
    let death: Promise<void> | undefined;
    const die = (step: string) => {
      if (death === undefined && step === last) {
        death = stop();
        throw new Error('the leader is gone');
      }
    };
    ca.hook = (step, moment) => moment === 'after' && die(step);
    dns.afterHook = die;
    await route(WILDCARD);
    await until(() => death !== undefined);
    await death;
    await lead();
    await servedBy('acme', WILDCARD);
    await tidied();
    expect([ca.count('order'), ca.count('check')]).toEqual([1, 1]);
    expect(dns.calls.filter((call) => call.startsWith('present'))).toHaveLength(1);
  },
);

it('a new leader removes the record of a domain that is gone', async () => {
  const { dns, stop, lead, route, unroute, until, tidied } = await withHook();
  dns.sighting = 'missing';
  await route(WILDCARD);
  await until(() => dns.records.size > 0);
  await stop();
  await unroute();
  await lead();
  await tidied();
  expect(dns.calls.at(-1)).toContain('cleanup');
});

it('the old keys remove the record when ACME is turned off', async () => {
  const { dns, store, set, route, until, tidied } = await withHook();
  dns.sighting = 'missing';
  await route(WILDCARD);
  await until(() => dns.records.size > 0);
  await set({});
  await tidied();
  expect(dns.calls).toEqual(['present KEY=first', 'cleanup KEY=first']);
  expect([...store.view.all('cluster')][0]?.acmeKeys).toBeUndefined();
});

it('the CA is not asked before the name servers show the record, and the wait ends', async () => {
  const { ca, dns, clock, route, until, status } = await withHook();
  dns.sighting = 'missing';
  await route(WILDCARD);
  await until(() => dns.records.size > 0);
  await clock.advance(598_000);
  await until(() => status(WILDCARD)?.failure);
  expect(status(WILDCARD)?.failure?.reason).toContain(
    'do not show the TXT record _acme-challenge.example.com',
  );
  expect(ca.count('check')).toBe(0);
});

it('the CA is asked after a minute if no name server answers the leader', async () => {
  const { ca, dns, clock, route, until, servedBy } = await withHook();
  dns.sighting = 'unknown';
  await route(WILDCARD);
  await until(() => dns.records.size > 0);
  await clock.advance(55_000);
  expect(ca.count('check')).toBe(0);
  await servedBy('acme', WILDCARD);
});

it.each([
  ['shop.example.com', 20_000, 1],
  [WILDCARD, 20_000, 1],
  [WILDCARD, 100_000, 3],
])(
  '%s gets its certificate if the CA sees each record %i ms after the leader',
  async (host, lagMs, orders) => {
    const { ca, dns, clock, route, until, skip, status } = await withHook();
    let setAt = 0;
    dns.afterHook = () => {
      setAt = clock.monotonic();
    };
    ca.recordsOf = (name) => (clock.monotonic() - setAt >= lagMs ? dns.recordsOf(name) : []);
    await route(host);
    for (let failures = 1; failures < orders; failures += 1) {
      await until(() => ca.count('check') === failures && dns.records.size === 0);
      await skip(120_000 * 2 ** (failures - 1));
    }
    await until(() => status(host)?.source === 'acme');
    expect(ca.orders.map(({ provenBy }) => provenBy)).toEqual([...Array(orders - 1).fill(undefined), 'dns']);
  },
);

it('the wait for the record begins anew if a name server lacks it again, and under a new leader', async () => {
  const { ca, dns, clock, lead, route, until, servedBy } = await withHook();
  const pass = (ms: number) => {
    const end = clock.monotonic() + ms;
    return until(() => clock.monotonic() >= end);
  };
  await route(WILDCARD);
  await until(() => dns.records.size > 0);
  await pass(20_000);
  dns.sighting = 'missing';
  await pass(3_000);
  dns.sighting = undefined;
  await pass(20_000);
  await lead();
  await pass(20_000);
  expect(ca.count('check')).toBe(0);
  await servedBy('acme', WILDCARD);
});

it('a host outside the account is proven over HTTP, in the same order', async () => {
  const { ca, route, servedBy, tidied } = await withHook();
  await route('other.test');
  await servedBy('acme', 'other.test');
  await tidied();
  expect(ca.orders).toMatchObject([{ provenBy: 'http' }]);
});

it('a failure of both challenges names both', async () => {
  const { ca, route, until, status } = await withHook();
  ca.hook = (step) => step === 'check' && Promise.reject(new OrderError('refused', 'port 80 is closed'));
  await route('other.test');
  await until(() => status('other.test')?.failure);
  expect(status('other.test')?.failure?.reason).toBe(
    'the hook knows no such zone. Over HTTP, port 80 is closed',
  );
});

it('the next order tries HTTP if the CA does not see the record', async () => {
  const { ca, route, until, status, skip, servedBy, tidied } = await withHook();
  ca.recordsOf = () => [];
  await route(HOST);
  await until(() => status()?.failure);
  await tidied();
  await skip(120_000);
  await servedBy('acme');
  expect(ca.orders.map(({ provenBy }) => provenBy)).toEqual([undefined, 'http']);
});

it('new keys end the wait after a failure, and other updates keep them', async () => {
  const { api, context, dns, set, route, until, status, servedBy } = await withHook();
  dns.zone = 'other.test';
  await route(WILDCARD);
  await until(() => status(WILDCARD)?.failure);
  dns.zone = 'example.com';
  await set(DNS, { dns: 'KEY=second' });
  expect(status(WILDCARD)?.failure).toBeUndefined();
  await set({ ...DNS, site: 'north' });
  await servedBy('acme', WILDCARD);
  expect(dns.calls).toContain('present KEY=second');
  expect(JSON.stringify(await api.getCluster(context))).not.toContain('second');
});
