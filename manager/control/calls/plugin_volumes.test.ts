// What the leader does about the volumes of plugins.
import { expect, test } from 'vitest';
import type { Mount } from '../../../shared/model/container.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { optionsDigest } from '../../../shared/options_digest.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { containerSpec, serviceSpec, task, taskSpec } from '../../../test/support/objects.ts';
import { tieOf } from '../../data/homes/claims.ts';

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

const RCLONE = { driver: { name: 'rclone', options: {} } };
const OF_STACK = { labels: { [STACK_LABEL]: 'shop' } };

test.each([
  ['the local driver', { driver: { name: 'local', options: {} } }],
  ['a local volume of its stack', OF_STACK],
  ['another plugin', { driver: { name: 'other', options: {} } }],
])('a new service may not give the volume of a plugin %s', async (_, volume) => {
  const { api, context, volumes } = await harness();
  volumes.replace('n1', [REPORTED]);
  await expect(api.createService({ spec: mounting('data', volume) }, context)).rejects.toThrow(
    'keep the driver rclone, or use another name',
  );
});

test.each([
  ['drops its plugin', RCLONE, OF_STACK, 'running', 'keep the driver rclone'],
  ['gets a plugin', {}, RCLONE, 'running', 'keep the driver local'],
  ['corrects its plugin', { driver: { name: 'rclon', options: {} } }, RCLONE, 'pending', 'accepted'],
] as const)(
  'an update in which a mount %s is judged without reports',
  async (_, first, later, state, answer) => {
    const { api, context, store } = await harness();
    const { id, meta, spec } = (await api.createService({ spec: mounting('data', first) }, context)).service;
    const base = task({ id: 't1', serviceId: id, nodeId: 'n1', spec: spec.task });
    const container = { containerId: 'c', pid: 1, exitCode: 0 };
    const status = { ...base.status, state, ...(state === 'running' && { container }) };
    await store.update((tx) => tx.create('task', { ...base, status }));
    const update = {
      ref: id,
      version: meta.version,
      spec: mounting('data', later),
      rollback: 'none',
    } as const;
    expect(await api.updateService(update, context).then(() => 'accepted', String)).toContain(answer);
  },
);

const at = (remote: string) => mounting('data', { driver: { name: 'rclone', options: { remote } } });
const OTHER_OPTIONS =
  'volume data exists with other options, and its plugin rclone cannot change them: keep those of service web, or use another name';
const answerOf = (call: Promise<unknown>) => call.then(() => 'accepted', String);

/** The service web mounts the volume with the remote `secret-c`. */
async function withRemote() {
  const scene = await harness();
  const { api, context, store } = scene;
  const { service } = await api.createService({ spec: at('secret-c') }, context);
  const request = (spec: ServiceSpec, rollback: 'none' | 'previous' = 'none') => {
    const version = store.view.byName('service', spec.name)[0]?.meta.version ?? 0;
    return { ref: spec.name, version, spec, rollback };
  };
  const run = ({ task: spec }: ServiceSpec) => {
    const base = task({ id: 't1', serviceId: service.id, nodeId: 'n1', spec });
    return store.update((tx) => tx.create('task', { ...base, status: { ...base.status, state: 'running' } }));
  };
  return { ...scene, request, run };
}

test.each([
  ['a node reports', 'changes', at('secret-d'), OTHER_OPTIONS],
  ['a task has used', 'changes', at('secret-d'), OTHER_OPTIONS],
  ['a task has used', 'drops', mounting('data', RCLONE), OTHER_OPTIONS],
  ['a task has used', 'keeps', at('secret-c'), 'accepted'],
  ['a task has used', 'leaves to the volume', mounting('data'), 'accepted'],
  ['no node has', 'changes', at('secret-d'), 'accepted'],
])('%s the volume of a plugin, and a spec %s its options', async (evidence, _, spec, expected) => {
  const { api, context, volumes, request, run } = await withRemote();
  volumes.replace('n1', evidence === 'a node reports' ? [REPORTED] : []);
  if (evidence === 'a task has used') {
    await run(at('secret-c'));
  }
  const answers = [
    await answerOf(api.tryUpdateService(request(spec), context)),
    await answerOf(api.updateService(request(spec), context)),
  ];
  expect(answers).toEqual([expect.stringContaining(expected), expect.stringContaining(expected)]);
  expect(answers.join()).not.toContain('secret');
});

test.each([
  ['other options', at('secret-d'), OTHER_OPTIONS],
  ['the same options', at('secret-c'), 'accepted'],
  ['no driver', mounting('data'), 'accepted'],
])('a second service mounts the volume of a plugin with %s', async (_, spec, expected) => {
  const { api, context, volumes } = await withRemote();
  volumes.replace('n1', [REPORTED]);
  expect(await answerOf(api.createService({ spec: { ...spec, name: 'second' } }, context))).toContain(
    expected,
  );
});

test.each([
  ['other options', at('secret-d'), 'cannot change them: keep those that it has on'],
  ['the same options', at('secret-c'), 'accepted'],
  ['no options', mounting('data', RCLONE), 'accepted'],
])('only a node knows the volume of a plugin, and a new service has %s', async (_, spec, expected) => {
  const { api, context, volumes } = await harness();
  volumes.replace('n1', [{ ...REPORTED, optionsDigest: optionsDigest({ remote: 'secret-c' }) ?? '' }]);
  expect(await answerOf(api.createService({ spec }, context))).toContain(expected);
});

test.each([
  ['data', 'data', true],
  ['data-{{.Task.Slot}}', 'data-3', true],
  ['data-{{.Task.ID}}', 'data-3', false],
  ['data', 'other', false],
])('a service that names %s uses the volume %s: %s', async (source, name, isMounted) => {
  const { api, context } = await harness();
  await api.createService({ spec: mounting(source) }, context);
  expect(await api.locateData({ names: [name], asksForUse: true }, context)).toMatchObject({ isMounted });
});

test('a second service follows the corrected options of the first', async () => {
  const { api, context, request, run } = await withRemote();
  await api.createService({ spec: { ...at('secret-c'), name: 'second' } }, context);
  await api.updateService(request(at('secret-d')), context);
  await run(at('secret-d'));
  const update = request({ ...at('secret-d'), name: 'second' });
  expect(await answerOf(api.updateService(update, context))).toBe('accepted');
});

test.each(['previous', 'none'] as const)(
  'a service may return to its last options (rollback: %s)',
  async (way) => {
    const { api, context, request, run } = await withRemote();
    await api.updateService(request(at('secret-d')), context);
    await run(at('secret-d'));
    expect(await answerOf(api.updateService(request(at('secret-c'), way), context))).toBe('accepted');
  },
);

test('a node learns which plugin has a volume', async () => {
  const { api, context, volumes } = await harness();
  volumes.replace('n1', [REPORTED]);
  const { homes } = await api.locateData({ names: ['data', 'other'] }, context);
  expect(homes).toMatchObject([{ name: 'data', nodeId: 'n1', plugin: 'rclone' }]);
});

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
