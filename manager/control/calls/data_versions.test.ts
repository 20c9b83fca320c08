import { expect, test } from 'vitest';
import { dataIdsOf, versionNumber } from '../../../shared/model/secret.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { containerSpec, node, serviceSpec, task, taskSpec } from '../../../test/support/objects.ts';
import { specOfVersion } from '../../../shared/model/rollout.ts';

const specOf = (text: string) => ({ name: 'site', labels: {}, data: Buffer.from(text) });

/** A service with a secret and a config, both `one`. */
async function bed() {
  const { api, store, context, clock } = await harness();
  const { id: secretId } = await api.createSecret({ spec: specOf('one') }, context);
  const { id: configId } = await api.createConfig({ spec: specOf('one') }, context);
  const file = { name: 'site', uid: '0', gid: '0', mode: 0o444 };
  const container = containerSpec({
    secrets: [{ secretId, secretName: 'site', file }],
    configs: [{ configId, configName: 'site', file }],
  });
  const spec = serviceSpec({ name: 'web', task: taskSpec({ container }) });
  let { service } = await api.createService({ spec }, context);
  const ref = { ref: 'site' };
  return {
    api,
    store,
    context,
    configId,
    ref,
    service: () => service,
    async change(text: string) {
      await clock.advance(1);
      const [secret, config] = [await api.getSecret(ref, context), await api.getConfig(ref, context)];
      await api.updateSecret({ ...ref, version: secret.meta.version, spec: specOf(text) }, context);
      return await api.updateConfig({ ...ref, version: config.meta.version, spec: specOf(text) }, context);
    },
    /** Returns the contents that new tasks get. */
    async update(over: Partial<ServiceSpec> = {}, rollback: 'none' | 'previous' = 'none') {
      ({ service } = await api.updateService(
        { ref: 'web', version: service.meta.version, spec: { ...spec, ...over }, rollback },
        context,
      ));
      return (['secret', 'config'] as const)
        .flatMap((kind) =>
          dataIdsOf(service.spec.task.container, kind).map((id) =>
            Buffer.from(store.view.get(kind, id)?.spec.data ?? []),
          ),
        )
        .join();
    },
    history: () => api.listSecrets({ filters: { 'versions-of': ['site'] } }, context),
  };
}

test('clients see one object with the newest data, and no version of a secret', async () => {
  const { api, context, configId, change, history } = await bed();
  await change('two');
  const changed = await change('two');
  expect([changed.id, Buffer.from(changed.spec.data).toString()]).toEqual([configId, 'two']);
  expect(await api.listConfigs({ filters: {} }, context)).toEqual([changed]);
  const versions = await history();
  expect(versions.map(({ spec }) => spec.data.length)).toEqual([0, 0]);
  await expect(api.removeSecret({ ref: versions[1]?.id ?? '' }, context)).rejects.toThrow(
    'is version 2 of secret site',
  );
});

test('one update takes all new versions, a rollback returns to the old ones, and scaling keeps them', async () => {
  const { change, update, service } = await bed();
  await change('two');
  expect([await update(), await update(), service().specVersion]).toEqual(['two,two', 'two,two', 2]);
  expect(await update({}, 'previous')).toBe('one,one');
  expect(await update({ mode: { kind: 'replicated', replicas: 7 } })).toBe('one,one');
  await change('three');
  expect(await update({ mode: { kind: 'replicated', replicas: 8 } })).toBe('three,three');
});

test('a return to a numbered version of the service brings its contents back', async () => {
  const { change, update, service } = await bed();
  const first = service().spec;
  for (let number = 2; number <= 8; number += 1) {
    await change(String(number));
    await (number <= 4 ? update() : undefined);
  }
  expect(await update(specOfVersion(service(), 2))).toBe('2,2');
  expect(await update(specOfVersion(service(), 1))).toBe('one,one');
  expect(service().spec).toEqual(first);
});

test('old versions stay only while a spec or a task names them, and all go with the object', async () => {
  const { api, store, context, ref, change, update, history, service } = await bed();
  for (let number = 2; number <= 11; number += 1) {
    await change(String(number).padEnd(400_000));
    await (number <= 5 ? update() : undefined);
    // Without the service's history, only its two specs and the task keep versions.
    if (number === 5) {
      await store.update((tx) => tx.update('service', { ...service(), history: [] }));
    }
    if (number === 2) {
      await store.update((tx) => tx.create('task', task({ id: 't', spec: service().spec.task })));
    }
  }
  expect((await history()).map(versionNumber)).toEqual([2, 4, 5, 7, 8, 9, 10, 11]);
  await expect(api.removeSecret(ref, context)).rejects.toThrow('in use by the following service: web');
  await api.removeService({ ref: 'web' }, context);
  await api.removeSecret(ref, context);
  expect([...store.view.all('secret')]).toEqual([]);
});

test('changed data is refused until every node knows versions', async () => {
  const { store, change } = await bed();
  await store.update((tx) => tx.create('node', node({ id: 'old' })));
  await change('one');
  await expect(change('two')).rejects.toThrow('needs this release on every node');
});
