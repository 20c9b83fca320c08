// The settings of ACME that come with keys, through the control API.
import { expect, it } from 'vitest';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { neededFeature } from '../store/newer_state.ts';
import { checkHttpsSettings } from './checks.ts';
import { ACME, DNS, scene, upgraded } from './test/scene.ts';

const BOUND = { ...ACME, 'skein.acme.eab-kid': 'first' };
const KEY = 'a2V5IG9mIHRoZSBhY2NvdW50';

it.each([
  [ACME, { dns: 'A=b' }, 'needs --acme-dns'],
  [DNS, { dns: 'LD_PRELOAD=/x.so' }, 'line 1 sets LD_PRELOAD'],
  [ACME, { binding: KEY }, 'needs both'],
  [BOUND, { binding: `key: ${KEY}` }, 'only the HMAC key'],
])('the settings %j with the keys %j are refused', async (labels, keys, message) => {
  await expect((await scene()).set(labels, keys)).rejects.toThrow(message);
});

it('an address at example.com that is set already hinders no other change', () => {
  const before = { 'skein.acme.email': 'ops@example.com' };
  expect(() => checkHttpsSettings({ ...before, 'skein.acme.dns': 'cf' }, {}, before)).not.toThrow();
});

it('a hook needs this release on every manager, also on later ones', async () => {
  const { store, set } = await scene();
  const { description, ...old } = upgraded({ id: 'old', role: 'manager' });
  const plugins = FEATURE_PLUGINS.filter(({ name }) => name !== 'domain-rules');
  await store.update((tx) =>
    tx.create('node', {
      ...old,
      ...(description && { description: { ...description, engine: { ...description.engine, plugins } } }),
    }),
  );
  await expect(set(DNS)).rejects.toThrow('upgrade old first');
  await expect(set(BOUND, { binding: KEY })).rejects.toThrow('upgrade old first');
  await store.update((tx) => tx.remove('node', 'old'));
  await set(DNS);
  expect(neededFeature(store.view)).toBe('domain-rules');
});

it('another external account gets another ACME account', async () => {
  const { api, context, ca, set, route, servedBy } = await scene();
  await route();
  await servedBy('local');
  for (const id of ['first', 'first', 'second']) {
    await set({ ...BOUND, 'skein.acme.eab-kid': id }, { binding: KEY });
    await api.renewCertificate({ ref: 'shop.example.com' }, context);
    await servedBy('acme');
  }
  expect(ca.count('account')).toBe(2);
});
