import { expect, it } from 'vitest';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { cluster, node } from '../../../test/support/objects.ts';

const FLAGS = { rotateWorkerToken: false, rotateManagerToken: false, rotateUnlockKey: false };
const { spec } = cluster();

it.each([
  ['a forced rotation', { spec: { ...spec, ca: { ...spec.ca, forceRotate: 1 } } }],
  ['an own root', { spec, signingCa: { certPem: 'c', keyPem: 'k' } }],
  ['an external CA', { spec: { ...spec, ca: { ...spec.ca, externalCas: [{ url: 'u', caCertPem: '' }] } } }],
])('%s names the node of an earlier release', async (_name, change) => {
  const description = node({ id: 'n7' }).description ?? expect.fail();
  const plugins = FEATURE_PLUGINS.filter(({ name }) => name !== 'root-rotation');
  const earlier = { ...description, hostname: 'h7', engine: { ...description.engine, plugins } };
  const { api, context } = await harness((tx) => tx.create('node', node({ id: 'n7', description: earlier })));
  const { version } = (await api.getCluster(context)).meta;
  await expect(api.updateCluster({ version, ...FLAGS, ...change }, context)).rejects.toThrow(
    'upgrade h7 first',
  );
});

it('the key of the next root stays in the store', async () => {
  const { api, context, store } = await harness();
  const rotation = { certPem: 'N', keyPem: 'next key', crossSignedPem: 'X' };
  await store.update((tx) => {
    const [present = expect.fail()] = tx.all('cluster');
    tx.update('cluster', { ...present, rootCa: { ...present.rootCa, rotation } });
  });
  const shown = await api.getCluster(context);
  const updated = await api.updateCluster({ version: shown.meta.version, spec, ...FLAGS }, context);
  expect(JSON.stringify([shown, updated])).not.toContain('next key');
  expect([...store.view.all('cluster')][0]?.rootCa.rotation).toEqual(rotation);
});
