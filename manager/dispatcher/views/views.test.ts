// Views that follow the commits are the same as views that are built from all tasks.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Endpoint } from '../../../shared/model/service.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { revisedView } from '../../../shared/model/networks/view_revision.ts';
import { placed, status } from '../../../test/support/dispatcher_agent.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { network, node, service, serviceSpec } from '../../../test/support/objects.ts';
import type { TableName, Tables, WriteTransaction } from '../../store/api.ts';
import { Views } from './views.ts';

const NETWORKS = ['net', 'ingress'];

function endpoint(port: number): Endpoint {
  const ports = [{ name: '', protocol: 'tcp', target: port, published: 80, mode: 'ingress' } as const];
  const virtualIps = NETWORKS.map((networkId) => ({ networkId, address: `10.0.1.${port}/24` }));
  return { spec: { mode: 'vip', ports }, ports, virtualIps };
}

type Write = (tx: WriteTransaction) => unknown;

function put<T extends TableName>(table: T, object: Tables[T]): Write {
  return (tx) => {
    const known = tx.get(table, object.id);
    return known === undefined ? tx.create(table, object) : tx.update(table, { ...object, meta: known.meta });
  };
}

function removal(table: TableName, id: string): Write {
  return (tx) => tx.get(table, id) && tx.remove(table, id);
}

const small = fc.integer({ min: 1, max: 3 });
const slot = fc.integer({ min: 1, max: 12 });

const taskWrite = fc
  .record({
    slot,
    on: small,
    port: small,
    state: fc.constantFrom('pending', 'assigned', 'running', 'failed'),
    desiredState: fc.constantFrom('running', 'shutdown'),
    networks: fc.subarray(NETWORKS),
  })
  .map(({ slot, on, port, state, desiredState, networks }) =>
    put(
      'task',
      placed(`t${slot}`, `n${on}`, {
        serviceId: `s${(slot % 3) + 1}`,
        status: status(state),
        desiredState,
        endpoint: endpoint(port),
        networks: networks.map((networkId) => ({ networkId, addresses: [`10.0.1.${slot}/24`], aliases: [] })),
      }),
    ),
  );

const write = fc.oneof(
  { arbitrary: taskWrite, weight: 6 },
  slot.map((number) => removal('task', `t${number}`)),
  small.map((number) => removal('service', `s${number}`)),
  small.map((number) => removal('node', `n${number}`)),
  fc.tuple(small, small).map(([number, port]) => {
    const id = `s${number}`;
    return put('service', service({ id, spec: serviceSpec({ name: id }), endpoint: endpoint(port) }));
  }),
  {
    weight: 3,
    arbitrary: fc.tuple(small, fc.constantFrom('ready', 'ready', 'down')).map(([number, state]) => {
      const tunnel = { overlayIndex: number, vtepAddress: `10.99.0.${number}` };
      return put('node', node({ id: `n${number}`, ...tunnel, status: { state, message: '', address: '' } }));
    }),
  },
);

async function setUp() {
  const store = memoryStore();
  await store.update((tx) =>
    NETWORKS.map((id, at) => {
      const plain = network({
        id,
        vni: 4096 + at,
        subnets: [{ subnet: '10.0.1.0/24', gateway: '10.0.1.254' }],
      });
      return tx.create('network', { ...plain, spec: { ...plain.spec, name: id, ingress: id === 'ingress' } });
    }),
  );
  const views = new Views(store);
  store.watch((event) => {
    for (const change of event.kind === 'commit' ? event.commit.changes : []) {
      views.follow(change);
    }
  });
  return { store, views };
}

/** What each node gets, but for the version. */
function built(views: Views, storeVersion: number) {
  for (const networkId of views.marked) {
    views.rebuild(networkId, storeVersion);
  }
  return NETWORKS.flatMap((networkId) =>
    ['n1', 'n2', 'n3']
      .map((nodeId) => views.viewFor(nodeId, networkId))
      .map((view) => view && { ...view, version: 0 }),
  );
}

it('a followed view equals a new one, and its revisions lead to it', async () => {
  const step = fc.record({ write, readsAhead: fc.nat(3), builds: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 50 }), async (steps) => {
      const { store, views } = await setUp();
      let known: NetworkView | undefined;
      for (const { write, readsAhead, builds } of steps) {
        await store.update(write);
        const ahead = views.readAhead('net');
        Array.from({ length: readsAhead }, () => ahead.next());
        if (builds) {
          expect(built(views, store.version)).toEqual(built(new Views(store), store.version));
          const view = views.viewFor('n1', 'ingress');
          const revision = known && view && views.revisionOf(known);
          expect(known && revision ? revisedView(known, revision) : view).toEqual(view);
          known = view;
        }
      }
    }),
    { seed: 1, numRuns: 60 },
  );
});

it('reads only the task that changed', async () => {
  const { store, views } = await setUp();
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1', overlayIndex: 1, vtepAddress: '10.99.0.1' }));
    for (let number = 0; number < 100; number += 1) {
      tx.create('task', placed(`t${number}`, 'n1'));
    }
  });
  expect([...views.readAhead('net')]).toHaveLength(100);
  built(views, store.version);
  await store.update(put('task', placed('t7', 'n1', { status: status('running') })));
  expect([...views.readAhead('net')]).toHaveLength(1);
});
