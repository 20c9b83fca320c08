import { X509Certificate } from 'node:crypto';
import { describe, expect, it, vi } from 'vitest';
import { NO_META, node } from '../../test/support/objects.ts';
import { readBundle } from './bundle.ts';
import { DAY } from './test/fake_ca.ts';
import { ACME, DNS, HOST, scene, upgraded } from './test/scene.ts';

const textOf = ({ data }: { readonly data: Uint8Array }) => Buffer.from(data).toString();

describe('the local CA', () => {
  it.each([HOST, '*.example.com', `${'a'.repeat(63)}.example.com`])(
    'signs %s, and no other CA is asked',
    async (host) => {
      const { api, context, connect, route, servedBy, pem } = await scene();
      const root = new X509Certificate((await api.getLocalRoot(context)).certPem);
      await route(host);
      await servedBy('local', host);
      expect(new X509Certificate(pem(host)).verify(root.publicKey)).toBe(true);
      expect(readBundle(pem(host)).names).toEqual([host]);
      expect(connect).not.toHaveBeenCalled();
    },
  );

  it('renews after 60 days, and on request', async () => {
    const { api, context, route, servedBy, pem, skip, until } = await scene();
    await route();
    await servedBy('local');
    for (const cause of [
      () => skip(60 * DAY),
      () => api.renewCertificate({ ref: 'Shop.Example.com/a' }, context),
    ]) {
      const before = pem();
      await cause();
      await until(() => pem() !== before);
    }
    await expect(api.renewCertificate({ ref: 'other.test' }, context)).rejects.toThrow('not found');
  });

  it('replaces what it has signed while the clock was ahead, and its root stays valid', async () => {
    const { api, context, clock, route, servedBy, pem, skip, until } = await scene();
    clock.aheadMs = 700 * DAY;
    await route();
    await servedBy('local');
    clock.aheadMs = 0;
    await skip(31_000);
    await until(() => readBundle(pem()).notBefore <= clock.now());
    const root = new X509Certificate((await api.getLocalRoot(context)).certPem);
    expect(Date.parse(root.validFrom)).toBeLessThan(clock.now());
  });

  it('stores nothing until every manager is upgraded', async () => {
    const { api, context, store, stop, lead, clock, route, set, bought, servedBy, changeNode } =
      await scene();
    await store.update((tx) => tx.create('node', node({ id: 'old', role: 'manager' })));
    await route();
    await expect(api.getLocalRoot(context)).rejects.toThrow('upgrade old first');
    await expect(set(ACME)).rejects.toThrow('upgrade old first');
    await expect(api.createSecret({ spec: await bought('own', HOST) }, context)).rejects.toThrow(
      'upgrade old first',
    );
    await clock.advance(3_000);
    await stop();
    expect(store.view.count('issuers') + store.view.count('certificate')).toBe(0);
    await lead();
    const { meta: _, ...fields } = upgraded({ id: 'old', role: 'manager' });
    await changeNode('old', fields);
    await servedBy('local');
  });
});

describe('a brought certificate', () => {
  it('covers one level as a wildcard, yields to an exact name, and saves the order', async () => {
    const { api, context, ca, route, set, bought, servedBy, status } = await scene();
    await set(ACME);
    await api.createSecret({ spec: await bought('all', '*.example.com') }, context);
    await api.createSecret({ spec: await bought('own', HOST, DAY) }, context);
    await route(`${HOST}, a.example.com, b.a.example.com`);
    await servedBy('acme', 'b.a.example.com');
    expect([status()?.secret, status('a.example.com')?.secret]).toEqual(['own', 'all']);
    expect(ca.count('order')).toBe(1);
  });

  it('is replaced only by a good one, and removed only when it is not served', async () => {
    const { api, context, route, bought, servedBy, until, pem } = await scene();
    const ref = 'own';
    const update = async (fields: object) => {
      const { meta, spec } = await api.getSecret({ ref }, context);
      await api.updateSecret({ ref, version: meta.version, spec: { ...spec, ...fields } }, context);
    };
    await route();
    await servedBy('local');
    await api.createSecret({ spec: await bought(ref, '*.example.com') }, context);
    await servedBy('secret');
    await expect(update(await bought(ref, HOST, 91 * DAY))).rejects.toThrow('it expired at');
    await expect(update(await bought(ref, HOST, -DAY))).rejects.toThrow('not valid before');
    await expect(update({ labels: { 'skein.certificate': HOST } })).rejects.toThrow('true or false');
    // More than the store keeps.
    for (let version = 2; version <= 7; version += 1) {
      const next = await bought(ref, HOST);
      await update(next);
      await until(() => pem() === textOf(next));
    }
    await expect(api.removeSecret({ ref }, context)).rejects.toThrow(`certificate of ${HOST}`);
    await expect(api.renewCertificate({ ref: HOST }, context)).rejects.toThrow('secret update own');
    await update({ labels: {} });
    await api.removeSecret({ ref }, context);
    await servedBy('local');
  });

  it('leaves no copy after its service and its secret', async () => {
    const { api, context, route, unroute, bought, servedBy, until, pem } = await scene();
    const spec = await bought('own', HOST);
    await expect(api.createConfig({ spec }, context)).rejects.toThrow('belongs on a secret');
    await api.createSecret({ spec }, context);
    await route();
    await servedBy('secret');
    await unroute();
    await api.removeSecret({ ref: 'own' }, context);
    await until(() => pem() === '');
  });

  it('gives way to ACME when it has expired', async () => {
    const { api, context, route, set, skip, bought, servedBy, status } = await scene();
    await api.createSecret({ spec: await bought('own', HOST) }, context);
    await skip(91 * DAY);
    await route();
    await servedBy('secret');
    await set(ACME);
    await servedBy('acme');
    expect(status()?.issuer).toBe('Fake CA');
  });
});

it.each([
  [{ 'skein.acme.email': 'a@example.com, b@example.com' }, 'give one address'],
  [{ 'skein.acme.directory': 'http://ca.test' }, 'invalid --acme-directory'],
  [{ 'skein.acme.directory': 'https://me:word@ca.test/' }, 'without a password'],
  [{ 'skein.acme.root': 'text' }, 'needs --acme-directory'],
  [{ ...ACME, 'skein.acme.root': 'text' }, 'no certificate in PEM'],
  [{ ...ACME, 'skein.acme.root': 'BEGIN PRIVATE KEY' }, 'holds a private key'],
  [{ 'skein.acme.email': 'ops@Example.com' }, "Let's Encrypt refuses addresses at Example.com"],
  [{ 'skein.acme.dns': 'dns_cf' }, 'needs --acme-email'],
  [{ ...ACME, 'skein.acme.dns': '../hook' }, 'absolute path'],
  [{ ...ACME, 'skein.acme.dns-resolver': '192.0.2.1' }, 'needs --acme-dns'],
  [{ ...DNS, 'skein.acme.dns-resolver': 'ns.test:53' }, 'give an IP address'],
  [{ ...DNS, 'skein.acme.dns-resolver': '192.0.2.1:0' }, 'give an IP address'],
  [{ ...ACME, 'skein.acme.eab-kid': 'kid' }, 'needs both'],
  [{ 'skein.acme.mail': 'a@example.com' }, 'unknown label'],
  [{ 'skein.entry-constraints': 'node.role==worker\nedge' }, 'invalid --entry-constraint'],
])('the settings %j are refused', async (labels, message) => {
  await expect((await scene()).set(labels)).rejects.toThrow(message);
});

it('a new domain among 1,000 reads no other certificate', async () => {
  const { store, clock, stop, lead, route, set, servedBy } = await scene();
  const hosts = Array.from({ length: 1_000 }, (_, at) => `h${at}.example.com`);
  await set(ACME);
  await route();
  await servedBy('acme');
  await stop();
  const issued = store.view.get('certificate', HOST)?.issued;
  await store.update((tx) => {
    for (const id of hosts) {
      tx.create('certificate', { id, meta: NO_META, issued, isRenewalAsked: false });
    }
  });
  await route(hosts.join(), 'many');
  // The loops' periodic looks are no cost of the change.
  const after = clock.after.bind(clock);
  vi.spyOn(clock, 'after').mockImplementation((ms, callback) =>
    ms < 30_000 ? after(ms, callback) : { cancel: () => undefined },
  );
  await lead();
  await clock.advance(1_000);
  const [get, all] = [vi.spyOn(store.view, 'get'), vi.spyOn(store.view, 'all')];
  await route('new.example.com', 'new');
  await servedBy('acme', 'new.example.com');
  expect(new Set(get.mock.calls.filter(([table]) => table === 'certificate').map(([, id]) => id))).toEqual(
    new Set(['new.example.com']),
  );
  expect(all).not.toHaveBeenCalledWith('certificate');
});
