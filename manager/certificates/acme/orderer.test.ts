import { expect, it } from 'vitest';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import { OrderError } from '../errors.ts';
import { acmeThumbprint } from '../served.ts';
import { DAY, type FakeCa, STEPS } from '../test/fake_ca.ts';
import { ACME, HOST, scene, upgraded } from '../test/scene.ts';

function failAt(ca: FakeCa, failing: string, error: OrderError): void {
  ca.hook = (step) => step === failing && Promise.reject(error);
}

async function ordering() {
  const made = await scene();
  await made.set(ACME);
  return made;
}

it.each(
  STEPS.flatMap((step) => [
    ['before', step],
    ['after', step],
  ]),
)('one certificate is issued if the leader dies %s the step %s', async (moment, step) => {
  const { ca, stop, lead, route, until, servedBy, status } = await ordering();
  let death: Promise<void> | undefined;
  ca.hook = (...now) => {
    if (death === undefined && now[0] === step && now[1] === moment) {
      death = stop();
      throw new Error('the leader is gone');
    }
  };
  await route(`${HOST}, ${HOST}/api`);
  await until(() => death !== undefined);
  await death;
  expect(status()).toMatchObject({ source: 'local', isOrdering: true });
  expect(status()?.failure).toBeUndefined();
  await lead();
  await servedBy('acme');
  expect([ca.count('check'), ca.count('finalize')]).toEqual([1, 1]);
  // An order whose URL never arrived is left untouched.
  expect(ca.count('order')).toBe(moment === 'after' && step === 'order' ? 2 : 1);
});

it('renews at two thirds of the life', async () => {
  const { ca, route, servedBy, skip, clock, until, pem, status } = await ordering();
  await route();
  await servedBy('acme');
  const [first, dueAt] = [pem(), (status()?.notBefore ?? 0) + 30 * DAY];
  await skip(dueAt - 600_000 - clock.now());
  await clock.advance(599_000);
  expect(ca.count('order')).toBe(1);
  await until(() => pem() !== first);
  expect(status()?.notBefore).toBeGreaterThanOrEqual(dueAt);
  expect([ca.count('account'), ca.count('order')]).toEqual([1, 2]);
});

it('waits for each entry node that can serve', async () => {
  const { ca, store, route, until, status, servedBy, changeNode } = await ordering();
  await store.update((tx) => {
    tx.create('node', upgraded({ id: 'slow' }));
    tx.create('node', upgraded({ id: 'broken', proxy: { problem: 'no HAProxy', thumbprint: '' } }));
    tx.create('node', upgraded({ id: 'dead', status: { state: 'down', message: '', address: '' } }));
  });
  await route();
  await until(() => status()?.failure);
  expect(status()?.failure?.reason).toContain('entry node slow');
  expect(ca.steps).toEqual(['account']);
  await changeNode('slow', { proxy: { problem: '', thumbprint: acmeThumbprint(store.view) } });
  await servedBy('acme');
});

it('asks for the check only when the entry nodes have the token, also as a new leader', async () => {
  const { ca, store, clock, behind, route, until, lead, servedBy } = await ordering();
  const token = () => store.view.get('certificate', HOST)?.order?.token;
  behind.add('h1');
  await route();
  await until(token);
  await lead();
  await clock.advance(10_000);
  expect(ca.count('check')).toBe(0);
  behind.clear();
  await servedBy('acme');
  expect([token(), ca.count('order')]).toEqual([undefined, 1]);
});

it.each([
  ['worker', 'token-0'],
  ['manager', undefined],
] as const)('awaits no token from a %s of 1.1.0, and stores %s', async (role, stored) => {
  const { ca, store, behind, route, servedBy } = await ordering();
  const old = upgraded({ id: 'old', role, proxy: { problem: '', thumbprint: 'account-1' } });
  const plugins = FEATURE_PLUGINS.filter(({ name }) => name !== 'domain-rules');
  const description = old.description && {
    ...old.description,
    engine: { ...old.description.engine, plugins },
  };
  await store.update((tx) => tx.create('node', { ...old, ...(description && { description }) }));
  behind.add('old');
  const tokens = new Set<unknown>();
  ca.hook = (step) => step === 'check' && tokens.add(store.view.get('certificate', HOST)?.order?.token);
  await route();
  await servedBy('acme');
  expect([...tokens]).toEqual([stored]);
});

it('keeps the back-off for a new leader and a new service, until the user ends it', async () => {
  const { api, context, ca, clock, route, unroute, until, status, lead, servedBy } = await ordering();
  failAt(ca, 'check', new OrderError('refused', 'no\naddress'));
  await route();
  await until(() => status()?.failure);
  await unroute();
  await lead();
  await route();
  await clock.advance(100_000);
  expect(status()).toMatchObject({ source: 'local', failure: { reason: 'no address' } });
  expect(ca.count('order')).toBe(1);
  ca.hook = () => undefined;
  await api.renewCertificate({ ref: HOST }, context);
  expect(status()?.failure?.retryAt).toBe(clock.now());
  await servedBy('acme');
  expect(ca.count('order')).toBe(2);
});

it.each(['account', 'finalize'])('obeys Retry-After at the step %s, and loses no order', async (step) => {
  const { api, context, ca, clock, route, until, status, skip, servedBy } = await ordering();
  failAt(ca, step, new OrderError('unavailable', 'a limit', 2 * DAY));
  await route();
  await until(() => status()?.failure);
  expect(status()?.failure?.retryAt).toBeGreaterThan(clock.now() + 1.9 * DAY);
  await expect(api.renewCertificate({ ref: HOST }, context)).rejects.toThrow('takes no order before');
  ca.hook = () => undefined;
  await skip(2 * DAY);
  await servedBy('acme');
  expect(ca.count('order')).toBe(1);
});

it('opens a new account when the CA has lost the old one', async () => {
  const { ca, route, servedBy } = await ordering();
  ca.hook = (step) =>
    step === 'read' && ca.count('account') === 1 && Promise.reject(new OrderError('no-account', 'gone'));
  await route();
  await servedBy('acme');
  expect(ca.count('account')).toBe(2);
});

it('backs off if a new certificate is old already', async () => {
  const { ca, route, until, status } = await ordering();
  ca.lagMs = 40 * DAY;
  await route();
  await until(() => status()?.failure?.reason.includes('check the clocks'));
  expect(ca.count('order')).toBe(1);
});

it('orders anew from another CA, and keeps that certificate to its end without ACME', async () => {
  const { api, context, ca, store, route, set, skip, until, servedBy, status } = await ordering();
  await route();
  await servedBy('acme');
  await set({ ...ACME, 'skein.acme.email': 'ops@example.com' });
  expect(status()?.isOrdering).toBe(false);
  await api.renewCertificate({ ref: HOST }, context);
  await servedBy('acme');
  await set({ 'skein.acme.directory': 'https://other.test/dir' });
  await servedBy('acme');
  await set({});
  await until(() => acmeThumbprint(store.view) === '');
  expect(status()).toMatchObject({ source: 'acme', renewAt: status()?.notAfter });
  await skip(45 * DAY);
  await servedBy('local');
  expect([ca.count('account'), ca.count('email'), ca.count('order')]).toEqual([2, 1, 3]);
});

it('reuses the certificate of a removed service, and drops it at its end', async () => {
  const { ca, store, route, unroute, skip, until, servedBy, pem } = await ordering();
  const unusedSince = () => store.view.get('certificate', HOST)?.unusedSince;
  await route();
  await servedBy('acme');
  const first = pem();
  await unroute();
  await until(unusedSince);
  await skip(20 * DAY);
  await route();
  await until(() => !unusedSince());
  expect(pem()).toBe(first);
  await unroute();
  await until(unusedSince);
  await skip(26 * DAY);
  await until(() => store.view.count('certificate') === 0);
  expect(ca.count('order')).toBe(1);
});

it('orders four names at a time with one account, and counts them', async () => {
  const { ca, store, route, set, until } = await scene();
  const open: number[] = [];
  ca.hook = () => open.push(ca.count('order') - ca.count('download'));
  await set({ 'skein.acme.email': 'ops@mail.example.com' });
  const begunAt = store.now();
  await route(Array.from({ length: 9 }, (_, at) => `h${at}.example.com`).join());
  await until(() => ca.count('download') === 9);
  expect(Math.max(...open)).toBeLessThanOrEqual(4);
  expect([ca.count('account'), ca.count('order')]).toEqual([1, 9]);
  expect(store.view.get('issuers', 'issuers')?.account?.restedAt).toBeGreaterThanOrEqual(
    begunAt + 9 * 36_000,
  );
});

it.each(['localhost', 'a.localhost', 'a.test', 'db.internal', '*.example.com'])(
  "does not ask Let's Encrypt for %s, and says so",
  async (host) => {
    const { connect, clock, route, set, servedBy, status } = await scene();
    await set({ 'skein.acme.email': 'ops@mail.example.com' });
    await route(host);
    await servedBy('local', host);
    await clock.advance(120_000);
    expect(status(host)?.note).toMatch(/only public names|wildcard/);
    expect(connect).not.toHaveBeenCalled();
  },
);
