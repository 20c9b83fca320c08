// What the leader sends to entry nodes, and what a stop waits for.
import { expect, it, vi } from 'vitest';
import { ENTRY_LABEL } from '../../../shared/api/https_labels.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import {
  description,
  placed,
  setUpCluster,
  status,
  type TestAgent,
} from '../../../test/support/dispatcher_agent.ts';
import {
  containerSpec,
  network,
  NO_META,
  service,
  serviceSpec,
  taskSpec,
} from '../../../test/support/objects.ts';
import type { TableName, Tables } from '../../store/api.ts';

const domain = (label: string) => ({ labels: { 'skein.domain': label } });
const RUNNING = { serviceId: 'web', status: status('running') };

/** `web` has a domain, and a task on n1. n3 runs an earlier release. */
async function world() {
  const cluster = await setUpCluster(3);
  const [one, two, old] = [
    await cluster.connect('n1'),
    await cluster.connect('n2'),
    await cluster.connect('n3'),
  ];
  for (const agent of [one, two]) {
    const engine = { ...description.engine, plugins: FEATURE_PLUGINS };
    agent.say({ kind: 'describe', description: { ...description, engine } });
  }
  const pass = () => cluster.clock.advance(100);
  const edit = async <T extends TableName>(
    table: T,
    id: string,
    over: (now: Tables[T]) => Partial<Tables[T]>,
  ) => {
    const now = cluster.view.get(table, id) as Tables[T];
    await cluster.write((tx) => tx.update(table, { ...now, ...over(now) }));
    await pass();
  };
  const add = async <T extends TableName>(table: T, object: Tables[T]) => {
    await cluster.write((tx) => tx.create(table, object));
    await pass();
  };
  const issued = { issuer: '', notBefore: 0, notAfter: 1, directory: '', pem: 'key' };
  await add('certificate', { id: 'a.test', meta: NO_META, issued, isRenewalAsked: false });
  await add('task', placed('t1', 'n1', RUNNING));
  expect(two.has()).toEqual([]);
  await edit('service', 'web', ({ spec }) => ({ spec: { ...spec, ...domain('a.test:80') } }));
  return { ...cluster, one, two, old, pass, edit, add };
}

function replicasAt({ set }: TestAgent): readonly string[] {
  const item = set.get('entry web');
  const groups = item?.kind === 'entry' && item.entry.kind === 'service' ? item.entry.groups : [];
  return groups.flatMap(({ replicas }) => replicas.map(({ address, port }) => `${address}:${port}`));
}

it('only entry nodes get routes, keys and the view', async () => {
  const { one, two, old, edit } = await world();
  expect(two.has()).toEqual(['entry certificate a.test', 'entry web', 'view net']);
  expect(old.has()).toEqual([]);
  await edit('cluster', 'cluster', ({ spec }) => ({
    spec: { ...spec, labels: { [ENTRY_LABEL]: 'node.id==n1' } },
  }));
  expect(two.has()).toEqual([]);
  expect(replicasAt(one)).toEqual(['10.0.1.11:80']);
});

it('one change among 1,000 domains reads and sends one service', async () => {
  const { two, write, pass, add, view } = await world();
  await write((tx) => {
    for (let at = 0; at < 1_000; at += 1) {
      tx.create(
        'service',
        service({ id: `s${at}`, spec: serviceSpec({ name: `s${at}`, ...domain(`s${at}.test`) }) }),
      );
    }
  });
  await pass();
  expect(two.has()).toHaveLength(1_003);
  two.transcript();
  const reads = vi.spyOn(view, 'tasksByService');
  await add('task', placed('t2', 'n1', RUNNING));
  expect(two.transcript()).toEqual(['increment: ~view net, +entry web']);
  expect(new Set(reads.mock.calls.flat())).toEqual(new Set(['web']));
});

it.each(['releases the task', 'dies'])('a stop waits until the last entry node %s', async (event) => {
  const { one, two, edit, pass, dispatcher } = await world();
  await edit('task', 't1', () => ({ desiredState: 'shutdown' as const }));
  expect(replicasAt(two)).toEqual([]);
  expect(one.set.get('task t1')).toMatchObject({ isRouted: true });
  one.applyViews().say({ kind: 'released', taskIds: ['t1'] });
  // Without its skeind, a proxy serves on.
  event === 'dies' ? two.cut() : two.applyViews();
  await pass();
  expect(one.transcript()).not.toContain('drained: t1');
  event === 'dies' ? dispatcher.loseHost('n2') : two.say({ kind: 'released', taskIds: ['t1'] });
  await pass();
  expect(one.transcript()).toContain('drained: t1');
});

it('the replicas of a silent host leave, and so do those of a dead one', async () => {
  const { two, add, pass, dispatcher } = await world();
  await add('task', placed('t3', 'n3', RUNNING));
  dispatcher.avoidHost('n1', true);
  await pass();
  expect(replicasAt(two)).toEqual(['10.0.1.13:80']);
  dispatcher.loseHost('n3');
  await pass();
  expect(replicasAt(two)).toEqual(['10.0.1.11:80']);
});

it('a corrected port holds at once, and a task that will be replaced keeps its port', async () => {
  const { two, edit, add } = await world();
  await edit('service', 'web', ({ spec }) => ({
    previousSpec: spec,
    spec: { ...spec, ...domain('a.test:81') },
  }));
  expect(replicasAt(two)).toEqual(['10.0.1.11:81']);
  const task = taskSpec({ container: containerSpec({ image: 'web:2' }) });
  await edit('service', 'web', ({ spec }) => ({
    previousSpec: spec,
    spec: { ...spec, task, ...domain('a.test:82') },
  }));
  await add('task', placed('t2', 'n1', { ...RUNNING, spec: task }));
  expect(replicasAt(two)).toEqual(['10.0.1.11:81', '10.0.1.12:82']);
});

it('requests take the encrypted network of a task', async () => {
  const { two, edit, add } = await world();
  const plain = network({ id: 'safe' });
  await add('network', { ...plain, spec: { ...plain.spec, driverOptions: { encrypted: '' } } });
  await edit('task', 't1', ({ networks }) => ({
    networks: [...networks, { networkId: 'safe', addresses: ['10.0.2.5/24'], aliases: [] }],
  }));
  expect(replicasAt(two)).toEqual(['10.0.2.5:80']);
});

it('entry nodes get the tokens of open challenges, unless a manager is of an earlier release', async () => {
  const { two, add, edit } = await world();
  const account = { directory: '', email: '', url: '', keyPem: '', thumbprint: 'thumb', restedAt: 0 };
  const item = { kind: 'account', id: 'account', thumbprint: 'thumb' };
  const sent = () => Reflect.get(two.set.get('entry account') ?? {}, 'entry');
  await add('issuers', { id: 'issuers', meta: NO_META, localRoot: { certPem: '', keyPem: '' }, account });
  await edit('certificate', 'a.test', () => ({ order: { ...account, token: 'open' } }));
  expect(sent()).toEqual({ ...item, tokens: ['open'] });
  await edit('certificate', 'a.test', () => ({ order: undefined }));
  expect(sent()).toEqual({ ...item, tokens: [] });
  await edit('node', 'n3', () => ({ role: 'manager' as const }));
  expect(sent()).toEqual(item);
});
