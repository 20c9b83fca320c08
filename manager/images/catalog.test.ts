// What the catalog says about the nodes, while they change.
import { expect, it } from 'vitest';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { Node } from '../../shared/model/node.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { seededRandom } from '../../shared/random.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { mirrorRecord } from '../../test/support/mirrored_disks.ts';
import { containerSpec, node, task, taskSpec } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { ImageCatalog } from './catalog.ts';

function upgraded(id: string, state: Node['status']['state'] = 'ready'): Node {
  const { description, status } = node({ id });
  return node({
    id,
    status: { ...status, state },
    ...(description && {
      description: { ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } },
    }),
  });
}

function from(nodeId: string): CallContext {
  const peer = { kind: 'node', nodeId, role: 'worker', clusterId: '', address: '' } as const;
  return { peer, signal: new AbortController().signal };
}

/** The node "asker" has a task, and has reported its images. */
async function setUp() {
  const store = memoryStore();
  const catalog = new ImageCatalog({
    store,
    clock: new VirtualClock(),
    random: seededRandom(1),
    selfId: () => '',
  });
  const put = (one: Node) =>
    store.update((tx) => {
      const stored = tx.get('node', one.id);
      tx[stored === undefined ? 'create' : 'update']('node', { ...one, meta: (stored ?? one).meta });
    });
  const own = task({ id: 't', nodeId: 'asker' });
  const name = own.spec.container.image;
  await put(upgraded('asker'));
  await store.update((tx) => tx.create('task', own));
  await catalog.report({ images: [] }, from('asker'));
  return {
    store,
    catalog,
    put,
    remove: (id: string) => store.update((tx) => tx.remove('node', id)),
    isComplete: async () => (await catalog.locate({ name, pinnedId: '' }, from('asker'))).isComplete,
    problem: async () => (await catalog.find({ name })).upgradeProblem,
  };
}

it('a search is incomplete while a living node has not reported its images', async () => {
  const { catalog, put, remove, isComplete } = await setUp();
  const steps = [
    ['a node joins', () => put(upgraded('a')), false],
    ['it is down', () => put(upgraded('a', 'down')), true],
    ['it is back', () => put(upgraded('a')), false],
    ['it reports', () => catalog.report({ images: [] }, from('a')), true],
    ['it changes after its report', () => put(upgraded('a', 'unknown')), true],
    ['a node of an earlier release joins', () => put(node({ id: 'b' })), true],
    ['it is upgraded', () => put(upgraded('b')), false],
    ['it is removed', () => remove('b'), true],
  ] as const;
  for (const [what, step, expected] of steps) {
    await step();
    expect(await isComplete(), what).toBe(expected);
  }
});

it('the catalog names a node of an earlier release until none is left', async () => {
  const { put, remove, problem } = await setUp();
  expect(await problem()).toBe('');
  await put(node({ id: 'a' }));
  await put(node({ id: 'b' }));
  expect(await problem()).toContain('upgrade a first');
  await put(upgraded('a'));
  expect(await problem()).toContain('upgrade b first');
  await remove('b');
  expect(await problem()).toBe('');
});

it('the second node of a mirror may ask for the images that run on it, and for no others', async () => {
  const { store, catalog } = await setUp();
  await store.update((tx) => {
    tx.create('mirror', mirrorRecord());
    for (const source of ['data', 'other']) {
      const mounts = [{ type: 'volume', source, target: '/0', readOnly: false } as const];
      const spec = taskSpec({ container: containerSpec({ image: `${source}:1`, mounts }) });
      tx.create(
        'task',
        task({
          id: source,
          nodeId: 'n1',
          spec,
          status: { ...task({ id: source }).status, state: 'running' },
        }),
      );
    }
  });
  const ask = (nodeId: string, name: string) => catalog.locate({ name, pinnedId: '' }, from(nodeId));
  await ask('n2', 'data:1');
  await expect(ask('n2', 'other:1')).rejects.toMatchObject({ code: 'image-not-yours' });
  await expect(ask('n3', 'data:1')).rejects.toMatchObject({ code: 'image-not-yours' });
});
