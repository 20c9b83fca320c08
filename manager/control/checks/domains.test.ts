import { expect, it } from 'vitest';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { description } from '../../../test/support/dispatcher_agent.ts';
import {
  containerSpec,
  network,
  node,
  service,
  serviceSpec,
  taskSpec,
} from '../../../test/support/objects.ts';
import type { WriteTransaction } from '../../store/api.ts';

const domain = (label: string) => ({ labels: { 'skein.domain': label } });
const publishing = (published: number, protocol: 'tcp' | 'udp' = 'tcp'): Partial<ServiceSpec> => ({
  endpoint: { mode: 'vip', ports: [{ name: '', protocol, target: 80, published, mode: 'ingress' }] },
});

async function world(seed?: (tx: WriteTransaction) => void) {
  const { api, context } = await harness((tx) => {
    const plain = network({ id: 'ingress' });
    tx.create('network', { ...plain, spec: { ...plain.spec, ingress: true } });
    seed?.(tx);
  });
  return {
    create: (name: string, over: Partial<ServiceSpec>) =>
      api.createService({ spec: serviceSpec({ name, ...over }) }, context),
    update: async (ref: string, over: Partial<ServiceSpec>, rollback: 'none' | 'previous' = 'none') => {
      const { version } = (await api.getService({ ref, insertDefaults: false }, context)).meta;
      return api.updateService(
        { ref, version, spec: serviceSpec({ name: ref, ...over }), rollback },
        context,
      );
    },
    removeIngress: () => api.removeNetwork({ ref: 'ingress' }, context),
  };
}

it.each<[string, Partial<ServiceSpec>]>([
  ['leave out http://', domain('http://b.test')],
  ['a.test belongs to service web', domain('A.test.:81')],
  ['a.test belongs to service web', { task: taskSpec({ container: containerSpec(domain('a.test')) }) }],
  ['port 443 serves the domains of service web', publishing(443)],
  ['a job cannot', { ...domain('b.test'), mode: { kind: 'global-job' } }],
  [
    'on network host',
    {
      ...domain('b.test'),
      task: taskSpec({ networks: [{ target: 'host', aliases: [], driverOptions: {} }] }),
    },
  ],
])('refuses a second service: %s', async (message, over) => {
  const { create } = await world();
  await create('web', domain('a.test:80'));
  await expect(create('other', over)).rejects.toThrow(message);
  await create('other', { ...domain('a.test/api'), ...publishing(443, 'udp') });
});

it('a domain needs port 80 free, and one update may exchange them', async () => {
  const { create, update } = await world();
  await create('old', publishing(80));
  await expect(create('web', domain('a.test'))).rejects.toThrow('service old publishes it');
  await update('old', domain('a.test'));
});

it('a rollback does not take a domain from another service', async () => {
  const { create, update } = await world();
  await create('blue', domain('a.test'));
  await update('blue', {});
  await create('green', domain('a.test'));
  await expect(update('blue', {}, 'previous')).rejects.toThrow('belongs to service green');
});

it('a domain waits for the upgrade of all managers', async () => {
  const { create } = await world((tx) => tx.create('node', node({ id: 'm', role: 'manager', description })));
  await expect(create('web', domain('a.test'))).rejects.toThrow('upgrade host first');
});

it('a stored label that is no domain blocks neither updates nor port 80', async () => {
  const { update } = await world((tx) =>
    tx.create('service', service({ id: 'web', spec: serviceSpec(domain('our shop')) })),
  );
  const { warnings } = await update('web', { ...domain('our shop'), ...publishing(80) });
  expect(warnings).toEqual([expect.stringContaining('kept')]);
});

it('a domain without an overlay needs the ingress network', async () => {
  const { create, update, removeIngress } = await world();
  await create('web', domain('a.test'));
  await expect(removeIngress()).rejects.toThrow('service web depends on it');
  await update('web', {});
  await removeIngress();
  await expect(update('web', domain('a.test'))).rejects.toThrow('needs an overlay');
});
