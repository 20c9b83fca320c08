// The leader completes the stored specs of stacks with the volumes and hostnames that their tasks have.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { keepingLasting } from '../../manager/data/homes/lasting.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { hostnameLabels, IMAGE_PATHS_LABEL } from '../../shared/api/stack_names.ts';
import { taskContainerId } from '../../shared/ids.ts';
import { unlistedVolumes } from '../../shared/image_volumes.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { nameFor } from '../../shared/task_data.ts';
import { expandSpec } from '../../shared/task_template.ts';
import { OperatedLoops } from './operated.ts';

const DOCKER = { 'com.docker.stack.namespace': 'shop' };
const COMPOSE = { ...DOCKER, 'skein.compose': 'true' };
const ANY_NODE = { id: '', hostname: '', os: '', architecture: '' };

let loops: OperatedLoops;

beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(3);
});
afterEach(() => loops.stop());

const pass = () => loops.clock.advance(20_000);
const specOf = () => loops.store.view.byName('service', 'db')[0]?.spec ?? expect.fail('no service');
const running = () => loops.running('db').toSorted((a, b) => a.slot - b.slot);
const hostnames = () => running().map((task) => expandSpec(task, ANY_NODE).hostname);
const create = (replicas: number, labels: Readonly<Record<string, string>> = COMPOSE) =>
  loops.create('db', { labels, mode: { kind: 'replicated', replicas } });

function volumeOf(task: ContainerTask): string {
  return nameFor(task, unlistedVolumes(task, ['/db'])[0]?.source ?? '') ?? '';
}

async function report(task: ContainerTask, name = volumeOf(task)): Promise<void> {
  const unlisted = { taskId: task.id, target: '/db' };
  loops.volumes.replace(task.nodeId, [{ name, createdAt: 0, usedAt: 0, unlisted }]);
  await pass();
}

it('replicas keep volume, node and hostname, and none restarts for that', async () => {
  await create(2);
  const before = running();
  for (const task of before) {
    await report(task);
  }
  expect(running().map(({ id }) => id)).toEqual(before.map(({ id }) => id));
  for (const task of before) {
    expect(copiesOf(loops.store.view, volumeOf(task))).toMatchObject([
      { state: 'home', nodeId: task.nodeId },
    ]);
    await loops.end(task.id, 'failed');
  }
  await loops.change('db', { mode: { kind: 'replicated', replicas: 3 } });
  await pass();
  expect(
    running()
      .slice(0, 2)
      .map(({ nodeId }) => nodeId),
  ).toEqual(before.map(({ nodeId }) => nodeId));
  expect(hostnames()).toEqual([...before.map(({ id }) => taskContainerId(id).slice(0, 12)), 'db-3']);
});

it('an update that does not know them keeps them', async () => {
  await create(1);
  const earlier = specOf();
  await Promise.all(running().map((task) => report(task)));
  expect(specOf()).not.toEqual(earlier);
  expect(keepingLasting(earlier, specOf())).toEqual(specOf());
  const knowing = { ...earlier, labels: { ...earlier.labels, [IMAGE_PATHS_LABEL]: 'web:2' } };
  expect(keepingLasting(knowing, specOf())).toMatchObject({
    labels: hostnameLabels(specOf().labels),
    task: { container: { mounts: [], hostname: specOf().task.container.hostname } },
  });
});

it('a node cannot give a service a volume of another name', async () => {
  await create(1);
  await Promise.all(running().map((task) => report(task, 'of-another-service')));
  expect(specOf().task.container.mounts).toEqual([]);
});

it('the spec waits for a replica on a node of 1.1.0', async () => {
  await create(2);
  const [first, second] = running();
  const names = running().map(volumeOf);
  const setPlugins = (plugins: typeof FEATURE_PLUGINS) =>
    loops.store.update((tx) => {
      const node = tx.get('node', second?.nodeId ?? '') ?? expect.fail('no node');
      const description = node.description ?? expect.fail('no description');
      tx.update('node', {
        ...node,
        description: { ...description, engine: { ...description.engine, plugins } },
      });
    });
  await setPlugins(FEATURE_PLUGINS.filter(({ name }) => name !== 'stack-data'));
  await report(first ?? expect.fail('no task'));
  expect(specOf().task.container.mounts).toEqual([]);
  await setPlugins(FEATURE_PLUGINS);
  await report(second ?? expect.fail('no task'));
  expect(specOf().task.container.mounts).toMatchObject([{ target: '/db' }]);
  expect(names.flatMap((name) => copiesOf(loops.store.view, name))).toMatchObject([
    { state: 'home' },
    { state: 'home' },
  ]);
});

it('a task of the docker command follows the rules once its stack is taken over', async () => {
  await create(1, DOCKER);
  const [task] = running();
  expect(running().flatMap((one) => unlistedVolumes(one, ['/db']))).toEqual([]);
  await loops.change('db', { labels: COMPOSE });
  await pass();
  expect(running()).toMatchObject([{ id: task?.id, labels: COMPOSE }]);
});
