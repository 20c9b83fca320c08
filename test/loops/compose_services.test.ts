// What the managers do for the patterns of compose files: folders and devices of hosts, ports on one address, `restart: no`.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { excludesEarlierManagers } from '../../manager/store/newer_state.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { Node } from '../../shared/model/node.ts';
import type { ServiceSpec, TaskSpec } from '../../shared/model/service.ts';
import { CONTAINER_LOST } from '../../shared/model/task.ts';
import { node, taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

const NODES = ['n1', 'n2', 'n3'];
const COMPOSE = { 'skein.compose': 'true', 'com.docker.stack.namespace': 'shop' };

const FILE = 'a file';

let loops: OperatedLoops;
/** The `dataId` of each `NODE:PATH` that exists, or `FILE`. */
let disks: Record<string, string>;

beforeEach(async () => {
  disks = {};
  loops = new OperatedLoops();
  await loops.start(3);
  loops.volumes.paths.connect((path) => {
    const asked = NODES.filter((id) => loops.store.view.get('node', id)?.status.state !== 'down');
    for (const id of asked) {
      const dataId = disks[`${id}:${path}`];
      loops.clock.after(1, () =>
        loops.volumes.paths.answer(id, {
          path,
          exists: dataId !== undefined,
          dataId: dataId === FILE ? '' : (dataId ?? ''),
          ...(dataId === '' && { isEmptyFolder: true }),
        }),
      );
    }
    return asked;
  });
});
afterEach(() => loops.stop());

const pass = () => loops.clock.advance(20_000);
const where = (name = 'db') =>
  loops
    .running(name)
    .map(({ nodeId }) => nodeId)
    .sort()
    .join();
const errors = () =>
  loops
    .tasks('db')
    .map(({ status }) => status.error)
    .join('');
const single = (container: Partial<ContainerSpec>, task: Partial<TaskSpec> = {}): Partial<ServiceSpec> => ({
  labels: COMPOSE,
  mode: { kind: 'replicated', replicas: 1 },
  task: taskSpec({ container: { ...taskSpec().container, ...container }, ...task }),
});
const binding = (source: string, task: Partial<TaskSpec> = {}, readOnly = false) =>
  single({ mounts: [{ type: 'bind', source, target: '/data', readOnly }] }, task);
const on = (id: string) => ({
  placement: { constraints: [`node.id==${id}`], preferences: [], maxReplicas: 0, platforms: [] },
});
const publishing = (name: string, mode: 'ingress' | 'host' = 'ingress'): Partial<ServiceSpec> => ({
  endpoint: { mode: 'vip', ports: [{ name, protocol: 'udp', target: 80, published: 8080, mode }] },
});
const drained = (one: Node): Node => ({ ...one, spec: { ...one.spec, availability: 'drain' } });
const down = (one: Node): Node => ({ ...one, status: { ...one.status, state: 'down' } });
const changeNode = (id: string, change: (one: Node) => Node) =>
  loops.store.update((tx) => tx.update('node', change(tx.get('node', id) ?? node({ id }))));

it.each(NODES)('the folder with files on %s goes before empty ones', async (id) => {
  disks = Object.fromEntries(NODES.map((one) => [`${one}:/srv/db`, one === id ? 'files' : '']));
  await loops.create('db', binding('/srv/db'));
  expect(where()).toBe(id);
});

it.each(['a constraint', 'a removal'])('with files on two nodes, a task waits for %s', async (way) => {
  disks = { 'n2:/srv/db': 'one', 'n3:/srv/db': 'other' };
  await loops.create('db', binding('/srv/db'));
  await pass();
  expect(errors()).toContain('waits for a choice');
  if (way === 'a removal') {
    disks = { 'n3:/srv/db': 'other' };
  } else {
    await loops.change('db', binding('/srv/db', on('n3')));
  }
  await pass();
  expect(where()).toBe('n3');
});

it('a folder that two nodes see needs no choice', async () => {
  disks = { 'n2:/srv/db': 'same', 'n3:/srv/db': 'same' };
  await loops.create('db', binding('/srv/db'));
  expect(where()).toMatch(/n[23]/);
});

it('a task waits for the drained node with its files', async () => {
  disks = { 'n2:/srv/db': 'files' };
  await changeNode('n2', drained);
  await loops.create('db', binding('/srv/db'));
  expect(errors()).toContain('which has folder /srv/db');
});

it('a node that does not answer holds a task only for a while', async () => {
  loops.volumes.paths.connect(() => NODES);
  await loops.create('db', binding('/srv/db'));
  expect(where()).toBe('');
  await pass();
  expect(NODES).toContain(where());
});

it.each([
  ['/srv/app', '/srv/app/up/loads', false, true],
  ['/srv/app', '/srv/app/uploads', true, true],
  ['/srv/app/uploads', '/srv/app', false, true],
  ['/srv/app', '/srv/apple', false, false],
])('%s and %s (read-only: %s) run together: %s', async (first, second, readOnly, areTogether) => {
  await loops.create('db', binding(first));
  await loops.create('web', binding(second, {}, readOnly));
  expect(NODES).toContain(where('web'));
  expect(where('web') === where()).toBe(areTogether);
});

it.each(NODES)('new data waits for its named group, which needs %s', async (id) => {
  await loops.create('db', {
    ...binding('/srv/app/db'),
    labels: { ...COMPOSE, 'skein.data-group': 'db,web' },
  });
  await pass();
  await loops.create('web', binding('/srv/app', on(id)));
  expect([where(), where('web')]).toEqual([id, id]);
});

it.each([
  ['/srv/app.conf', FILE, true],
  ['/etc/app.conf', FILE, false],
  ['/etc/letsencrypt', 'files', true],
  ['/mnt/media', 'files', true],
])(
  '%s (%s, read-only: %s) leads all replicas to its node, past an empty folder',
  async (path, content, readOnly) => {
    disks = { [`n1:${path}`]: '', [`n3:${path}`]: content };
    await loops.create('db', { ...binding(path, {}, readOnly), mode: { kind: 'replicated', replicas: 2 } });
    expect(where()).toBe('n3,n3');
  },
);

it.each([
  ['drained', drained],
  ['down', down],
])('a task waits while the only node with its file is %s', async (_, change) => {
  disks = { 'n2:/srv/app.conf': FILE };
  await loops.create('db', binding('/srv/app.conf', {}, true));
  await pass();
  await changeNode('n2', change);
  await pass();
  expect(errors()).toContain('/srv/app.conf is missing or empty on 2 nodes');
  disks = { ...disks, 'n3:/srv/app.conf': FILE };
  await pass();
  expect(where()).toContain('n3');
});

it.each([
  ['a constraint excludes its node', '/srv/app.conf', on('n1')],
  ['it is the time zone', '/etc/timezone', {}],
])('a file does not lead a task if %s', async (_, path, task) => {
  disks = { [`n2:${path}`]: FILE };
  await loops.create('db', { ...binding(path, task, true), mode: { kind: 'replicated', replicas: 3 } });
  expect(where()).toContain('n1');
});

it.each([true, false])(
  'the users of a folder of the system run together (the reader first: %s)',
  async (isReaderFirst) => {
    await loops.create('db', binding('/run/app', {}, isReaderFirst));
    await loops.create('web', binding('/run/app/sockets', {}, !isReaderFirst));
    expect(NODES).toContain(where());
    expect(where('web')).toBe(where());
  },
);

it.each(NODES)('new data goes to %s, where a service of its group has its file', async (id) => {
  disks = { [`${id}:/etc/web.conf`]: FILE };
  const volume = { type: 'volume', source: 'both', target: '/both', readOnly: false } as const;
  const file = { type: 'bind', source: '/etc/web.conf', target: '/web.conf', readOnly: true } as const;
  await loops.create('db', {
    ...single({ mounts: [volume] }),
    labels: { ...COMPOSE, 'skein.data-group': 'db,web' },
  });
  await loops.create('web', single({ mounts: [volume, file] }));
  await pass();
  expect([where(), where('web')]).toEqual([id, id]);
});

it('a task waits until a node has its device', async () => {
  await loops.store.update((tx) => {
    for (const one of [...tx.all('cluster')]) {
      tx.update('cluster', {
        ...one,
        spec: { ...one.spec, labels: { 'skein.privileges.devices': 'allow' } },
      });
    }
  });
  await loops.create('db', single({ labels: { 'skein.devices': '/dev/ttyUSB0', 'skein.shm-size': '1g' } }));
  expect(errors()).toContain('device /dev/ttyUSB0 is missing on 3 nodes');
  disks = { 'n3:/dev/ttyUSB0': '' };
  await pass();
  expect(where()).toBe('n3');
  disks = { 'n3:/dev/nvidiactl': FILE };
  await loops.create('web', single({ labels: { 'skein.devices': 'nvidia.com/gpu=all' } }));
  expect(where('web')).toBe('n3');
});

const reboot = () =>
  loops.store.update((tx) => {
    for (const task of loops.running('db')) {
      tx.update('task', { ...task, status: { ...task.status, state: 'failed', errorCode: CONTAINER_LOST } });
    }
  });

it.each([
  ['a drain', () => changeNode(where(), drained), 1],
  ['the loss of its node', () => changeNode(where(), down), 1],
  ['a reboot', reboot, 1],
  ['a crash', () => loops.endAll('db', 'failed'), 0],
])('without restarts, a service after %s', async (_event, happen, replacements) => {
  await loops.create('db', single({}, { restart: { condition: 'none', delayMs: 0, maxAttempts: 0 } }));
  await happen();
  await pass();
  expect(loops.tasks('db')).toHaveLength(1 + replacements);
});

it('a port keeps its address until a request names all addresses', async () => {
  const name = () => loops.service('db').spec.endpoint?.ports[0]?.name;
  await loops.create('db', publishing('sql@127.0.0.1'));
  await loops.change('db', publishing(''));
  expect(name()).toBe('@127.0.0.1');
  expect(excludesEarlierManagers(loops.store.view)).toBe(true);
  await loops.change('db', publishing('@0.0.0.0'));
  expect(name()).toBe('');
});

it.each(['@127.0.0', '@127.0.0.1 }', '@[::1]', '@0::1'])('a UDP port named %s is refused', async (name) => {
  await expect(loops.create('db', publishing(name))).rejects.toThrow('127.0.0.1');
});

it('an older node gets no task with a host port on one address, and prevents new such ports', async () => {
  await loops.create('db', { ...publishing('@127.0.0.1', 'host'), mode: { kind: 'global' } });
  await loops.store.update((tx) => tx.create('node', node({ id: 'old' })));
  await pass();
  expect(where()).toBe(NODES.join());
  expect(errors()).toContain('too old');
  await expect(loops.create('web', publishing('@127.0.0.1', 'host'))).rejects.toThrow('upgrade');
});

const guestOf = (provider: string) =>
  single(
    { labels: { 'skein.network-of': provider } },
    { networks: [{ target: 'none', aliases: [], driverOptions: {} }] },
  );

it.each(['service:vpn', 'container:tunnel'])(
  'a guest of %s follows it from node to node',
  async (provider) => {
    const vpn = (id: string) => ({ ...single({}, on(id)), labels: { 'skein.container-name': 'tunnel' } });
    await loops.create('vpn', vpn('n2'));
    await loops.create('db', guestOf(provider));
    expect(where()).toBe('n2');
    await changeNode('n2', drained);
    await pass();
    expect([where(), errors()]).toEqual(['', expect.stringContaining('waiting for the network of')]);
    await loops.change('vpn', vpn('n3'));
    await pass();
    expect(where()).toBe('n3');
  },
);

it.each(['service:vpn', 'container:tunnel'])(
  '%s gets no second replica while it has a guest',
  async (provider) => {
    const two = { mode: { kind: 'replicated', replicas: 2 } } as const;
    await loops.create('vpn', { ...single({}), labels: { 'skein.container-name': 'tunnel' } });
    await loops.create('db', guestOf(provider));
    await expect(loops.change('vpn', two)).rejects.toThrow('db uses the network of vpn');
    await loops.change('db', single({}));
    await loops.change('vpn', two);
    await pass();
    expect(loops.running('vpn')).toHaveLength(2);
  },
);

it.each([
  ['no service has the container_name', guestOf('container:nobody')],
  ['write service:NAME', guestOf('vpn')],
  ['has no network of its own', guestOf('service:db')],
  ['only the network none', single({ labels: { 'skein.network-of': 'service:vpn' } })],
  ['invalid hooks', single({ labels: { 'skein.pre-stop': '[{"command":[]}]' } })],
  [
    'does not allow privileged',
    single({ labels: { 'skein.pre-stop': '[{"command":["a"],"privileged":true}]' } }),
  ],
])('a spec is refused with "%s"', async (text, spec) => {
  await expect(loops.create('db', spec)).rejects.toThrow(text);
});

it('a guest is refused until its provider has one replica', async () => {
  await loops.create('vpn', { ...single({}), mode: { kind: 'replicated', replicas: 2 } });
  await expect(loops.create('db', guestOf('service:vpn'))).rejects.toThrow('`skein service scale vpn=1`');
  await loops.change('vpn', { mode: { kind: 'replicated', replicas: 1 } });
  await loops.create('db', guestOf('service:vpn'));
  await pass();
  expect(loops.running('db')).toHaveLength(1);
});

it('an older node gets no task with hooks, and prevents new ones', async () => {
  const hooked = single({ labels: { 'skein.post-start': '[{"command":["ls"]}]' } });
  await loops.create('db', { ...hooked, mode: { kind: 'global' } });
  await loops.store.update((tx) => tx.create('node', node({ id: 'old' })));
  await pass();
  expect([where(), errors()]).toEqual([NODES.join(), expect.stringContaining('too old')]);
  await expect(loops.create('web', hooked)).rejects.toThrow('upgrade');
});

it.each(NODES)(
  'new data waits for the update of an older member of its group, which has its home on %s',
  async (id) => {
    const volume = (source: string) =>
      ({ type: 'volume', source, target: `/${source}`, readOnly: false }) as const;
    await loops.create('db', single({ mounts: [volume('old')] }, on(id)));
    await pass();
    await loops.create('vpn', {
      ...single({ mounts: [volume('new')] }),
      labels: { ...COMPOSE, 'skein.data-group': 'vpn,db' },
    });
    await loops.change('db', single({ mounts: [volume('old'), { ...volume('new'), readOnly: true }] }));
    await pass();
    expect([where(), where('vpn')]).toEqual([id, id]);
  },
);
