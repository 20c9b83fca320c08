// A value that no node can use is refused in a new spec, and gets a warning in a stored one.
import { describe, expect, test } from 'vitest';
import { containerSpec, node, service, serviceSpec, taskSpec } from '../../../test/support/objects.ts';
import { harness } from '../../../test/support/control_harness.ts';
import type { ContainerSpec, Mount } from '../../../shared/model/container.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { ServiceSpec, TaskSpec } from '../../../shared/model/service.ts';

const inTask = (over: Partial<TaskSpec>): ServiceSpec => serviceSpec({ task: taskSpec(over) });
const inContainer = (over: Partial<ContainerSpec>): ServiceSpec => inTask({ container: containerSpec(over) });
const mounted = (over: Partial<Mount>): ServiceSpec =>
  inContainer({ mounts: [{ type: 'volume', source: 'data', target: '/data', readOnly: false, ...over }] });
const limits = (nanoCpus: number): ServiceSpec =>
  inTask({
    resources: {
      limits: { nanoCpus, memoryBytes: 0, pids: 0 },
      reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] },
    },
  });

const REFUSED: readonly (readonly [string, ServiceSpec])[] = [
  ['ContainerSpec: image reference must be provided', inContainer({ image: '' })],
  ['ContainerSpec: "No/Such" is not a valid repository/tag', inContainer({ image: 'No/Such' })],
  ['ContainerSpec: isolation "hyperv" is not available on Linux', inContainer({ isolation: 'hyperv' })],
  [
    'ContainerSpec: invalid template in environment variable H: there is no .Node.hostname. Known are .Service.ID',
    inContainer({ env: ['A=1', 'H={{.Node.hostname}}'] }),
  ],
  [
    'texts with placeholders have 144000 characters together: at most 131072',
    inContainer({ env: ['A', 'B'].map((name) => `${name}=${'{{.Node.ID}}'.repeat(6_000)}`) }),
  ],
  ['invalid template in the hostname: there is no function slot', inContainer({ hostname: 'web-{{slot}}' })],
  ['invalid template in the source of the mount at /data', mounted({ source: '{{.Task.Nr}}' })],
  [
    'invalid mount config for type "volume": /proc/sys belongs to the kernel',
    mounted({ target: '/proc/../proc/sys/' }),
  ],
  ['the path is too long: the kernel takes 255 bytes for a name', mounted({ target: `/${'a'.repeat(256)}` })],
  [
    'invalid volume at /data: missing required option: "device"',
    mounted({ volume: { noCopy: false, labels: {}, driver: { name: '', options: { type: 'nfs' } } } }),
  ],
  [
    'network host makes no interface: leave out the driver option',
    inTask({
      networks: [
        { target: 'host', aliases: [], driverOptions: { 'com.docker.network.endpoint.ifname': 'e' } },
      ],
    }),
  ],
  [
    "unknown log opt 'max-sise' for json-file log driver: known are max-size, max-file",
    inTask({ logDriver: { name: '', options: { 'max-sise': '10m' } } }),
  ],
  [
    'invalid log opt max-size=ten: write a size such as 10m',
    inTask({ logDriver: { name: 'local', options: { 'max-file': '2', 'max-size': 'ten' } } }),
  ],
  [
    'log driver syslog needs this release on every node',
    inTask({ logDriver: { name: 'syslog', options: {} } }),
  ],
  ['log driver "splunk" is not available', inTask({ logDriver: { name: 'splunk', options: {} } })],
  [
    'BindOptions.ReadOnlyForceRecursive needs this release on every node: upgrade',
    mounted({
      type: 'bind',
      source: '/a',
      readOnly: true,
      bind: { nonRecursive: false, createMountpoint: false, readOnlyForceRecursive: true },
    }),
  ],
  ['range of CPUs is from 0.01 to 2.00, as there are only 2 CPUs available', limits(2.5e9)],
];

const world = (spec?: ServiceSpec, previousSpec?: ServiceSpec) =>
  harness((tx) => {
    tx.create('node', node({ id: 'n1' }));
    if (spec !== undefined) {
      tx.create('service', service({ id: 'web', spec, ...(previousSpec && { previousSpec }) }));
    }
  });

describe('a value that no node could work with', () => {
  test.each(REFUSED)('%s', async (problem, spec) => {
    const at = await world();
    await expect(at.api.createService({ spec }, at.context)).rejects.toThrow(problem);
    expect(at.store.view.count('service')).toBe(0);
  });

  test.each(REFUSED)('stored by an older manager it stays, with a warning: %s', async (problem, spec) => {
    const at = await world(spec);
    const scaled: ServiceSpec = { ...spec, mode: { kind: 'replicated', replicas: 3 } };
    const change = (next: ServiceSpec, rollback: 'none' | 'previous' = 'none') => {
      const version = at.store.view.get('service', 'web')?.meta.version ?? 0;
      return at.api.updateService({ ref: 'web', version, spec: next, rollback }, at.context);
    };
    const warned = [expect.stringContaining(problem)];
    expect(await change(scaled)).toMatchObject({ warnings: warned, service: { spec: scaled } });
    const mended = serviceSpec({ labels: { mended: 'yes' } });
    expect((await change(mended)).warnings).toEqual([]);
    expect(await change(mended, 'previous')).toMatchObject({ warnings: warned, service: { spec: scaled } });
    // A docker command older than the rollback call sends the previous spec.
    await change(mended);
    expect((await change(scaled)).warnings).toEqual(warned);
  });

  test('is refused beside a stored one of its kind', async () => {
    const at = await world(inContainer({ env: ['OLD={{.Old}}'] }));
    const { meta } = at.store.view.get('service', 'web') ?? expect.fail('it was just made');
    const change = (...env: readonly string[]) =>
      at.api.updateService(
        { ref: 'web', version: meta.version, spec: inContainer({ env }), rollback: 'none' },
        at.context,
      );
    await expect(change('NEW={{.New}}', 'OLD={{.Old}}')).rejects.toThrow('variable NEW: there is no .New');
    await expect(change('OLD={{.Older}}')).rejects.toThrow('variable OLD: there is no .Older');
    expect((await change('A=1', 'OLD={{.Old}}')).warnings).toHaveLength(1);
  });
});

test.each([
  [inContainer({ image: '0a'.repeat(32) }), undefined],
  [inContainer({ env: ['A={{"{{"}}'], hostname: '{{.Service.Name}}-{{.Task.Slot}}' }), undefined],
  [mounted({ target: '/proc/meminfo' }), undefined],
  [limits(2e9), undefined],
  [inTask({ placement: spreading('node.labels.zone') }), undefined],
  [inTask({ placement: spreading('node.hostname') }), undefined],
  [inTask({ placement: spreading('com.x') }), "placement preference 'spread=com.x' has no effect"],
])('accepted: %j', async (spec, warning) => {
  const at = await world();
  const { warnings } = await at.api.createService({ spec }, at.context);
  expect(warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
  const { id, meta } = [...at.store.view.all('service')][0] ?? expect.fail('it was just made');
  const again = { ref: id, version: meta.version, spec, rollback: 'none' } as const;
  expect((await at.api.updateService(again, at.context)).warnings).toEqual([]);
});

test('a field that earlier releases ignore is accepted once every node knows it', async () => {
  const { description = expect.fail('nodes of tests have one'), ...rest } = node({ id: 'n1' });
  const engine = { ...description.engine, plugins: FEATURE_PLUGINS };
  const at = await harness((tx) => tx.create('node', { ...rest, description: { ...description, engine } }));
  const bind = { nonRecursive: false, createMountpoint: false, readOnlyNonRecursive: true };
  const spec = mounted({ type: 'bind', source: '/a', readOnly: true, bind });
  expect((await at.api.createService({ spec }, at.context)).service.spec).toEqual(spec);
});

function spreading(spreadDescriptor: string) {
  return { constraints: [], preferences: [{ spreadDescriptor }], maxReplicas: 0, platforms: [] };
}
