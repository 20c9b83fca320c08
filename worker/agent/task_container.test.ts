import { expect, it } from 'vitest';
import { fakeImages } from './test/fake_node.ts';
import { sampleTask, taskId } from './test/samples.ts';
import { taskContainer } from './task_container.ts';

it('a container finds its reserved resources in its environment, as with Docker', async () => {
  const { spec, ...task } = sampleTask(taskId(1));
  const reservations = { nanoCpus: 0, memoryBytes: 0, generic: [{ kind: 'gpu', value: 2 }] };
  const resources = { limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 }, reservations };
  const desired = taskContainer({
    task: { ...task, spec: { ...spec, resources } },
    spec: { ...spec.container, env: ['A=1'] },
    image: await fakeImages([], []).ensure('busybox:latest', { signal: new AbortController().signal }),
    sandbox: { netnsPath: '', resolvConf: '', hostsLines: [], ports: [] },
    lowerDirs: [],
    mounts: [],
    secrets: [],
    configs: [],
  });
  expect(desired.spec.env).toEqual(['A=1', 'DOCKER_RESOURCE_GPU=2']);
});
