// Images without a registry in a cluster of two kinds of processors. n1 and n2 are amd64, and n3 is arm64.
import { expect, it, onTestFinished } from 'vitest';
import type { ImagePin } from '../../shared/model/image.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { wantedReplicas } from '../../shared/model/wanted_replicas.ts';
import { serviceSpec, taskSpec } from '../support/objects.ts';
import { DataScene, using } from './data_scene.ts';
import { CONTEXT } from './operated.ts';

const GLOBAL = { mode: { kind: 'global' } } as const;
const SIX = { mode: { kind: 'replicated', replicas: 6 } } as const;

function builtFor(
  architecture: string,
  over: Partial<ServiceSpec> = {},
  more: Partial<ImagePin> = {},
): Partial<ServiceSpec> {
  const task = over.task ?? taskSpec();
  const imagePin = {
    id: architecture,
    likeness: architecture,
    architecture,
    nodeId: 'n1',
    namedAt: 1,
    ...more,
  };
  return { ...over, task: { ...task, container: { ...task.container, image: 'app:1', imagePin } } };
}

function setProcessor(scene: DataScene, id: string, architecture: string): Promise<void> {
  return scene.store.update((tx) => {
    const node = tx.get('node', id);
    if (node?.description !== undefined) {
      tx.update('node', {
        ...node,
        description: { ...node.description, platform: { os: 'linux', architecture } },
      });
    }
  });
}

async function mixed(): Promise<DataScene> {
  const scene = new DataScene();
  await scene.start(3);
  onTestFinished(() => scene.stop());
  await setProcessor(scene, 'n3', 'aarch64');
  return scene;
}

function nodesOf(scene: DataScene, name = 'web'): string {
  return [...new Set(scene.running(name).map(({ nodeId }) => nodeId))].sort().join(' ');
}

it.each([
  ['amd64', 'n1 n2'],
  ['x86_64', 'n1 n2'],
  ['386', 'n1 n2'],
  ['arm64', 'n3'],
  ['aarch64', 'n3'],
  ['', 'n1 n2 n3'],
])('an image for "%s" runs on %s', async (architecture, expected) => {
  const scene = await mixed();
  await scene.create('web', builtFor(architecture, SIX));
  await scene.create('agent', builtFor(architecture, GLOBAL));
  const count = expected.split(' ').length;
  expect([nodesOf(scene), scene.running('web').length]).toEqual([expected, 6]);
  expect([nodesOf(scene, 'agent'), scene.tasks('agent').length]).toEqual([expected, count]);
  expect(wantedReplicas(scene.service('agent'), scene.store.view.all('node'))).toBe(count);
});

it('a dry run names the nodes that cannot run the image, and scaling does not repeat that', async () => {
  const scene = await mixed();
  const run = await scene.api.tryCreateService({ spec: serviceSpec(builtFor('amd64', SIX)) }, CONTEXT);
  expect(run.warnings).toEqual(['image app:1 is for amd64, so it runs on 2 nodes, and not on n3 (arm64)']);
  expect(run.nodes.map(({ nodeId }) => nodeId)).toEqual(['n1', 'n2']);
  await scene.create('web', builtFor('amd64'));
  const { spec, meta } = scene.service('web');
  const scaled = { ref: 'web', version: meta.version, spec: { ...spec, ...SIX }, rollback: 'none' } as const;
  expect((await scene.api.updateService(scaled, CONTEXT)).warnings).toEqual([]);
});

it('a task waits with its reason until a node fits', async () => {
  const scene = await mixed();
  const wanted = builtFor('riscv64');
  expect(await scene.api.tryCreateService({ spec: serviceSpec(wanted) }, CONTEXT)).toMatchObject({
    obstacleKind: 'no-node',
  });
  await scene.create('web', { ...wanted, mode: { kind: 'replicated', replicas: 1 } });
  expect(scene.tasks('web').map(({ status }) => status.error)).toEqual([
    'no suitable node (unsupported platform on 3 nodes: the image is for riscv64)',
  ]);
  await setProcessor(scene, 'n2', 'riscv64');
  await scene.pass();
  expect(nodesOf(scene)).toBe('n2');
});

it('an update that no node can run is refused, and so is such a global service', async () => {
  const scene = await mixed();
  await scene.create('web', builtFor('amd64', SIX));
  await expect(scene.change('web', builtFor('riscv64'))).rejects.toThrow('no node that the service may use');
  await expect(scene.create('agent', builtFor('riscv64', GLOBAL))).rejects.toThrow('n3 (arm64)');
  expect(scene.running('web')).toHaveLength(6);
});

it('a global service follows its image to the other processor', async () => {
  const scene = await mixed();
  await scene.create('web', builtFor('amd64', GLOBAL));
  await scene.change('web', builtFor('arm64'));
  await scene.pass();
  expect(scene.service('web').updateStatus?.state).not.toBe('updating');
  expect(nodesOf(scene)).toBe('n3');
});

it('a node that made the name for its own processor gets a task', async () => {
  const scene = await mixed();
  await scene.create('web', builtFor('amd64', GLOBAL, { ownImageNodeIds: ['n3'] }));
  expect(nodesOf(scene)).toBe('n1 n2 n3');
});

it('a global task that an earlier release started on another processor runs on', async () => {
  const scene = await mixed();
  await scene.create('web', builtFor('amd64', GLOBAL));
  await setProcessor(scene, 'n2', 'aarch64');
  await scene.pass();
  expect(nodesOf(scene)).toBe('n1 n2');
});

it('a database keeps running when its new image is for another processor than its home', async () => {
  const scene = await mixed();
  await scene.create('db', builtFor('arm64', using(['data'])));
  await scene.pass();
  const before = scene.running('db');
  const { spec, meta } = scene.service('db');
  const update = {
    ref: 'db',
    version: meta.version,
    spec: { ...spec, ...builtFor('amd64', using(['data'])) },
    rollback: 'none',
  } as const;
  const refusal = 'image app:1 is for amd64, but volume data has its home on n3 (arm64)';
  await expect(scene.api.tryUpdateService(update, CONTEXT)).rejects.toThrow(refusal);
  await expect(scene.api.updateService(update, CONTEXT)).rejects.toThrow(refusal);
  await expect(scene.type('skein volume move data n1')).rejects.toThrow(
    'n1 is amd64, and cannot run the image of db',
  );
  await scene.pass();
  expect([scene.where(), scene.running('db')]).toEqual(['n3', before]);
});
