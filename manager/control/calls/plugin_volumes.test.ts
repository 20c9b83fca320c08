// What the leader does about the volumes of plugins.
import { expect, test } from 'vitest';
import type { Mount } from '../../../shared/model/container.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { containerSpec, serviceSpec, task, taskSpec } from '../../../test/support/objects.ts';
import { tieOf } from '../../homes/claims.ts';

const REPORTED = { name: 'data', storage: 'shared', plugin: 'rclone', createdAt: 1, usedAt: 1 } as const;

function mounting(source: string, volume?: Partial<Mount['volume']>): ServiceSpec {
  const mount: Mount = {
    type: 'volume',
    source,
    target: '/data',
    readOnly: false,
    ...(volume && { volume: { noCopy: false, labels: {}, ...volume } }),
  };
  return serviceSpec({ task: taskSpec({ container: containerSpec({ mounts: [mount] }) }) });
}

const driverOf = ({ task }: ServiceSpec) => task.container.mounts[0]?.volume?.driver?.name;

test.each([
  ['no driver', mounting('data'), 'rclone'],
  ['the local driver', mounting('data', { driver: { name: 'local', options: {} } }), 'local'],
  ['a volume of its stack', mounting('data', { labels: { [STACK_LABEL]: 'shop' } }), undefined],
  ['another volume', mounting('other'), undefined],
])('a node reports the volume of a plugin, and a new service names %s', async (_, spec, driver) => {
  const { api, context, volumes } = await harness();
  volumes.replace('n1', [REPORTED]);
  expect(driverOf((await api.createService({ spec }, context)).service.spec)).toBe(driver);
});

test.each([
  ['a plugin', [REPORTED], [], 'rclone'],
  ['the local driver', [], [REPORTED], undefined],
])(
  'a mount of %s keeps its kind in an update, whatever nodes report then',
  async (_, first, later, driver) => {
    const { api, context, volumes } = await harness();
    const spec = mounting('data');
    volumes.replace('n1', first);
    const { id, meta } = (await api.createService({ spec }, context)).service;
    volumes.replace('n1', later);
    const { service } = await api.updateService(
      { ref: id, version: meta.version, spec, rollback: 'none' },
      context,
    );
    expect(driverOf(service.spec)).toBe(driver);
  },
);

test('a node learns whether a service mounts a volume, also under a name with placeholders', async () => {
  const { api, context } = await harness();
  await api.createService({ spec: mounting('data-{{.Task.Slot}}') }, context);
  const ask = async (name: string) =>
    (await api.locateData({ names: [name], asksForUse: true }, context)).isMounted;
  expect([await ask('data-2'), await ask('data')]).toEqual([true, false]);
});

test.each([
  [{}, { hasHome: false, isExclusive: true, mayOverlap: false }],
  [{ 'skein.wait-for-data': 'false' }, undefined],
])('the only writer of a volume of a plugin with the labels %j is tied by %j', async (labels, tie) => {
  const { store } = await harness();
  const spec = mounting('data', { labels, driver: { name: 'rclone', options: { type: 'tmpfs' } } });
  expect(tieOf(store.view, task({ id: 't1', spec: spec.task }), spec)).toEqual(tie);
});
