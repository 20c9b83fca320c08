import { afterEach, beforeEach, expect, it } from 'vitest';
import { resourceVariables } from '../../shared/model/placement/named_resources.ts';
import { NO_RESOURCES } from '../../shared/model/placement/resource_math.ts';
import { taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

let loops: OperatedLoops;

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(1);
});
afterEach(() => loops.stop());

async function offer(...names: readonly string[]): Promise<void> {
  const resources = { ...NO_RESOURCES, generic: names.map((value) => ({ kind: 'gpu', value })) };
  await loops.store.update((tx) => {
    for (const { description = expect.unreachable(), ...node } of [...tx.all('node')]) {
      tx.update('node', { ...node, role: 'manager', description: { ...description, resources } });
    }
  });
  await loops.clock.advance(10_000);
}

const reservations = { ...NO_RESOURCES, generic: [{ kind: 'gpu', value: 2 }] };
const task = taskSpec({ resources: { limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 }, reservations } });
const told = () => loops.running('train').flatMap(resourceVariables).sort();

it('each task holds names of its own, whoever leads, until its node loses one', async () => {
  await offer(...'abcde');
  await loops.create('train', { task, mode: { kind: 'replicated', replicas: 3 } });
  expect(told()).toEqual(['DOCKER_RESOURCE_GPU=a,b', 'DOCKER_RESOURCE_GPU=c,d']);
  await loops.changeLeader();
  await offer(...'bcde');
  expect(told()).toEqual(['DOCKER_RESOURCE_GPU=b,e', 'DOCKER_RESOURCE_GPU=c,d']);
});

it('no names are stored while a manager would forget them', async () => {
  await offer(...'ab');
  await loops.setFeatures([]);
  await loops.create('train', { task });
  expect(loops.tasks('train').map(({ namedResources }) => namedResources)).toEqual([undefined]);
});

it('a task that asks for a name gets that one, or waits', async () => {
  await offer(...'abc');
  const asking = (value: string) => {
    const wanted = { ...NO_RESOURCES, generic: [{ kind: 'gpu', value }] };
    return taskSpec({
      resources: { limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 }, reservations: wanted },
    });
  };
  await loops.create('train', { task: asking('b'), mode: { kind: 'replicated', replicas: 2 } });
  await loops.create('absent', { task: asking('x') });
  expect(told()).toEqual(['DOCKER_RESOURCE_GPU=b']);
  expect(loops.running('absent')).toEqual([]);
  await loops.setFeatures([]);
  await expect(loops.create('late', { task: asking('c') })).rejects.toThrow('gpu=c needs this release');
});
