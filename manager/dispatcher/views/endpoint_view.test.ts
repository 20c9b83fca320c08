import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Task } from '../../../shared/model/task.ts';
import { placed, status } from '../../../test/support/dispatcher_agent.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import {
  cluster,
  containerSpec,
  network,
  node,
  service,
  serviceSpec,
  task,
  taskSpec,
} from '../../../test/support/objects.ts';
import type { ReadView } from '../../store/api.ts';
import { buildView, recipientsOf } from './endpoint_view.ts';
import { NetworkMembers } from './network_members.ts';
import { endpointState } from './task_endpoint.ts';

function built(view: ReadView, networkId: string) {
  const found = view.get('network', networkId) ?? network({ id: networkId });
  const members = new NetworkMembers(found).refresh(view);
  const recipients = recipientsOf(view, found, members);
  return { recipients, content: buildView(view, found, members, recipients) };
}

describe('the state of an endpoint', () => {
  const table: readonly [Task['status']['state'], Task['desiredState'], string | undefined][] = [
    ['pending', 'running', undefined],
    ['assigned', 'running', 'starting'],
    ['preparing', 'ready', 'starting'],
    ['starting', 'running', 'starting'],
    ['running', 'running', 'serving'],
    ['running', 'shutdown', 'draining'],
    ['starting', 'remove', 'draining'],
    ['failed', 'running', undefined],
    ['shutdown', 'shutdown', undefined],
  ];
  it.each(table)('%s, desired %s: %s', (state, desiredState, expected) => {
    expect(endpointState(placed('t1', 'n1', { status: status(state), desiredState }))).toBe(expected);
  });

  it('drains while the task runs and is unhealthy', () => {
    const unhealthy = { ...status('running'), unhealthy: true } as const;
    expect(endpointState(placed('t1', 'n1', { status: unhealthy }))).toBe('draining');
  });

  it('is none without a node', () => {
    expect(endpointState(task({ id: 't', status: status('assigned') }))).toBeUndefined();
  });
});

describe('the view of a network', () => {
  const ready = (id: string, index: number, over: Partial<Node> = {}) =>
    node({ id, overlayIndex: index, vtepAddress: `192.0.2.${index}`, ...over });

  async function setUp() {
    const store = memoryStore();
    const plain = network({ id: 'ingress' });
    const networks = [{ target: 'net', aliases: ['www'], driverOptions: {} }];
    const port = {
      name: '',
      protocol: 'tcp' as const,
      target: 80,
      published: 8080,
      mode: 'ingress' as const,
    };
    await store.update((tx) => {
      tx.create(
        'network',
        network({ id: 'net', vni: 4097, subnets: [{ subnet: '10.0.1.0/24', gateway: '10.0.1.1' }] }),
      );
      tx.create('network', {
        ...plain,
        spec: { ...plain.spec, ingress: true },
        vni: 4096,
        subnets: [{ subnet: '10.0.0.0/24', gateway: '10.0.0.1' }],
      });
      tx.create('node', ready('n1', 1));
      tx.create('node', ready('n2', 2));
      tx.create('node', ready('n3', 3, { status: { state: 'down', message: '', address: '' } }));
      tx.create('node', node({ id: 'n4' }));
      tx.create(
        'service',
        service({
          id: 'web',
          spec: serviceSpec({ name: 'web', task: taskSpec({ networks }) }),
          endpoint: {
            spec: { mode: 'vip', ports: [port] },
            ports: [port],
            virtualIps: [
              { networkId: 'net', address: '10.0.1.2/24' },
              { networkId: 'ingress', address: '10.0.0.2/24' },
            ],
          },
        }),
      );
    });
    return store;
  }

  it('lists services with addresses and aliases, and the endpoints on nodes that are up', async () => {
    const store = await setUp();
    await store.update((tx) => {
      tx.create('task', placed('t1', 'n1', { status: status('running') }));
      tx.create('task', placed('t2', 'n3', { status: status('running') }));
      tx.create('task', placed('t3', 'n4', { status: status('assigned') }));
      tx.create(
        'task',
        placed('t4', 'n2', { status: status('running'), serviceId: 'gone', serviceName: 'old' }),
      );
      tx.create('task', placed('t5', 'n2', { status: status('failed') }));
    });
    expect(built(store.view, 'net').content).toEqual({
      networkId: 'net',
      name: 'net',
      vni: 4097,
      subnets: [{ subnet: '10.0.1.0/24', gateway: '10.0.1.1' }],
      internal: false,
      ingress: false,
      driverOptions: {},
      nodes: [
        { nodeId: 'n1', overlayIndex: 1, vtepAddress: '192.0.2.1' },
        { nodeId: 'n2', overlayIndex: 2, vtepAddress: '192.0.2.2' },
      ],
      services: [
        {
          serviceId: 'gone',
          name: 'old',
          mode: 'vip',
          virtualIps: [],
          aliases: [],
          ports: [],
          endpoints: [expect.objectContaining({ taskId: 't4', state: 'serving', addresses: ['10.0.1.14'] })],
        },
        {
          serviceId: 'web',
          name: 'web',
          mode: 'vip',
          virtualIps: ['10.0.1.2'],
          aliases: ['www'],
          ports: [],
          endpoints: [expect.objectContaining({ taskId: 't1', nodeId: 'n1', slot: 1 })],
        },
      ],
    });
    expect([...built(store.view, 'net').recipients].sort()).toEqual(['n1', 'n2', 'n3', 'n4']);
  });

  it('a removed service has no address that a task or container uses now', async () => {
    const store = await setUp();
    const virtualIps = ['10.0.1.8/24', '10.0.1.9/24'].map((address) => ({ networkId: 'net', address }));
    const endpoint = { spec: { mode: 'vip', ports: [] }, ports: [], virtualIps } as const;
    const networks = [{ networkId: 'net', addresses: ['10.0.1.9/24'], aliases: [] }];
    await store.update((tx) => {
      tx.create('task', placed('t1', 'n1', { serviceId: 'gone', serviceName: 'old', endpoint }));
      tx.create('task', placed('t2', 'n2', { networks }));
    });
    const old = built(store.view, 'net').content?.services.find(({ serviceId }) => serviceId === 'gone');
    expect(old?.virtualIps).toEqual(['10.0.1.8']);
  });

  it('a task has the hostname of its service as a name', async () => {
    const store = await setUp();
    const named = (hostname: string) => taskSpec({ container: containerSpec({ hostname }) });
    await store.update((tx) => {
      tx.create('task', placed('t1', 'n1', { slot: 3, spec: named('n{{.Task.Slot}}-{{.Node.ID}}') }));
      tx.create('task', placed('t2', 'n1', { spec: named('plain') }));
      tx.create('task', placed('t3', 'n1', { spec: named('{{.Stored.Long.Ago}}') }));
      tx.create('task', placed('t4', 'n1'));
    });
    const [web] = built(store.view, 'net').content?.services ?? [];
    expect(web?.endpoints.map(({ aliases }) => aliases)).toEqual([['n3-n1'], ['plain'], [], []]);
  });

  it('of the ingress has every node that is up, and the ports', async () => {
    const store = await setUp();
    const view = built(store.view, 'ingress').content;
    expect(view?.nodes.map(({ nodeId }) => nodeId)).toEqual(['n1', 'n2']);
    expect(view?.services[0]).toMatchObject({ virtualIps: ['10.0.0.2'], ports: [{ published: 8080 }] });
    expect([...built(store.view, 'ingress').recipients]).toEqual(['n1', 'n2', 'n4']);
  });

  it('of the ingress goes to no node of a large cluster that publishes nothing', async () => {
    const store = await setUp();
    await store.update((tx) => {
      for (let index = 10; index < 70; index += 1) {
        tx.create('node', ready(`n${index}`, index));
      }
      for (const { id } of tx.tasksByNetwork('ingress')) {
        tx.remove('task', id);
      }
    });
    expect(built(store.view, 'ingress').recipients.size).toBe(63);
    await store.update((tx) => tx.remove('service', 'web'));
    expect(built(store.view, 'ingress').recipients.size).toBe(0);
  });

  it('of the ingress lists a task’s own ports if its service publishes others now', async () => {
    const store = await setUp();
    const now = store.view.get('service', 'web')?.endpoint;
    const [port] = now?.ports ?? [];
    if (now === undefined || port === undefined) {
      throw new Error('the service publishes nothing');
    }
    const before = { ...now, ports: [{ ...port, target: 8080 }] };
    const networks = [{ networkId: 'ingress', addresses: ['10.0.0.5/24'], aliases: [] }];
    await store.update((tx) => {
      tx.create('task', placed('t1', 'n1', { networks, endpoint: before }));
      tx.create('task', placed('t2', 'n2', { networks, endpoint: now }));
    });
    const [old, young] = built(store.view, 'ingress').content?.services[0]?.endpoints ?? [];
    expect(old).toMatchObject({ taskId: 't1', ports: before.ports });
    expect(young).toMatchObject({ taskId: 't2' });
    expect(young).not.toHaveProperty('ports');
  });

  it('is none before the network is allocated', async () => {
    const store = await setUp();
    await store.update((tx) => tx.create('network', network({ id: 'young' })));
    expect(built(store.view, 'young').content).toBeUndefined();
  });
});

describe('the view of an encrypted network', () => {
  const keys = [1, 2].map((epoch) => ({ epoch, secret: Uint8Array.of(epoch) }));
  const incarnation = '00000000000000a1';

  async function setUp(networkKeys: Cluster['networkKeys']) {
    const store = memoryStore();
    const plain = network({
      id: 'net',
      vni: 4097,
      subnets: [{ subnet: '10.0.1.0/24', gateway: '10.0.1.1' }],
    });
    const attachments = [{ networkId: 'net', addresses: ['10.0.1.5/24'], aliases: [] }];
    await store.update((tx) => {
      tx.create('cluster', cluster(networkKeys === undefined ? {} : { networkKeys }));
      tx.create('network', { ...plain, spec: { ...plain.spec, driverOptions: { encrypted: '' } } });
      tx.create('network', { ...plain, id: 'open', vni: 4098, spec: { ...plain.spec, name: 'open' } });
      for (const [index, id] of ['n1', 'n2'].entries()) {
        const encryption = { incarnation, epoch: 2 };
        const own = { overlayIndex: index + 1, vtepAddress: `192.0.2.${index + 1}` };
        tx.create('node', node({ id, ...own, ...(id === 'n1' ? { encryption } : {}) }));
        tx.create('task', placed(`t-${id}`, id, { networks: attachments }));
      }
    });
    return store.view;
  }

  it('is told with the keys, and who can encrypt', async () => {
    const view = await setUp({ keys, sending: 1, rotatedAt: 5 });
    const content = built(view, 'net').content;
    expect(content?.encryption).toEqual({ keys, sending: 1 });
    expect(content?.nodes.map((one) => [one.nodeId, one.incarnation])).toEqual([
      ['n1', incarnation],
      ['n2', undefined],
    ]);
  });

  it('does not exist before there are keys, so no node uses the network in clear text', async () => {
    expect(built(await setUp(undefined), 'net').content).toBeUndefined();
  });

  it('alone has keys', async () => {
    const view = await setUp({ keys, sending: 1, rotatedAt: 5 });
    expect(built(view, 'open').content).not.toHaveProperty('encryption');
  });
});
