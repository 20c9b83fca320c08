import { expect, it } from 'vitest';
import { expandSpec } from '../../shared/task_template.ts';
import { fakeImages } from './test/fake_node.ts';
import { sampleTask, taskId } from './test/samples.ts';
import { containerLabels, taskContainer } from './task_container.ts';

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

it('only the containers of a compose file get the labels of Compose', () => {
  const labels = { 'com.docker.stack.namespace': 'shop' };
  const of = (more: object) =>
    containerLabels(sampleTask(taskId(1), { serviceName: 'shop_a-b', labels: { ...labels, ...more } }));
  expect(of({})).not.toHaveProperty(['com.docker.compose.project']);
  expect(of({ 'skein.compose': 'true', 'skein.service-key': 'a.b' })).toMatchObject({
    'com.docker.compose.project': 'shop',
    'com.docker.compose.service': 'a.b',
    'com.docker.compose.container-number': '1',
  });
});

it.each([
  ['host', undefined, 'h1'],
  ['host', 'own', 'own'],
  ['none', undefined, undefined],
])('on the network %s, the hostname %s becomes %s', (target, hostname, expected) => {
  const { spec, ...task } = sampleTask(taskId(1));
  const container = { ...spec.container, ...(hostname && { hostname }) };
  const networks = [{ target, aliases: [], driverOptions: {} }];
  const node = { id: 'n1', hostname: 'h1', os: 'linux', architecture: 'x86_64' };
  expect(expandSpec({ ...task, spec: { ...spec, container, networks } }, node).hostname).toBe(expected);
});
