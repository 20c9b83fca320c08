import { expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { status } from '../../test/support/dispatcher_agent.ts';
import { containerSpec, task, taskSpec } from '../../test/support/objects.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';
import { containerFilter } from '../api/containers/container_filter.ts';
import { writeContainer } from '../api/containers/json/container_view.ts';
import { TaskContainers } from './task_containers.ts';

/** What filters refer to. */
const NOTHING = {
  imageOf: () => undefined,
  imageId: () => undefined,
  find: () => expect.fail('no filter names a container'),
  now: () => 0,
};

/** SHA-256 of `running1`. */
const RUNNING1 = 'e8aee76b1d0a551197868ac3bc589a7df637cfa2ba54a088d3425fee740a37df';
const mounted = { readOnly: false, propagation: 'rprivate', recursive: true } as const;

/** A runtime that has the containers of `running` and `ended`, and knows of no other. */
const runtime: Pick<ContainerRuntime, 'get'> = {
  get: (id) => {
    const mounts = [
      { ...mounted, source: '/srv', target: '/data' },
      { ...mounted, source: '/var/lib/skein/volumes/cache-1/_data', target: '/cache' },
    ];
    const probes = [{ startedAt: 6, endedAt: 7, exitCode: 1, output: 'no answer' }];
    const info = { id, startedAt: 5, stopSignal: 'SIGTERM', cleaned: false, mounts } as const;
    const exit = { code: 3, oomKilled: false, error: '', at: 9 };
    return id === 'running1'
      ? { ...info, phase: 'running', pid: 42, health: { status: 'unhealthy', failingStreak: 3, probes } }
      : id === 'ended1'
        ? { ...info, phase: 'exited', pid: 0, exit }
        : undefined;
  },
};

const spec = taskSpec({
  container: containerSpec({
    hostname: '{{.Node.Hostname}}-{{.Task.Slot}}',
    mounts: [
      { type: 'bind', source: '/srv', target: '/data', readOnly: false },
      { type: 'volume', source: 'cache-{{.Task.Slot}}', target: '/cache', readOnly: false },
      { type: 'tmpfs', source: '', target: '/run', readOnly: false },
    ],
  }),
});
const networks = [{ networkId: 'net1abcdef', addresses: ['10.0.1.3/24'], aliases: [] }];

const containers = new TaskContainers({
  clock: systemClock,
  runtime: runtime as ContainerRuntime,
  images: { heldBy: () => undefined },
  tasks: () =>
    ['running1', 'ended1', 'elsewhere'].map((id) => task({ id, status: status('running'), spec, networks })),
  describe: () => ({ hostname: 'h1', platform: { os: 'linux', architecture: 'x86_64' } }),
  addressesOn: () => new Map(),
  startTask: () => undefined,
  networkName: (networkId) => (networkId === 'net1abcdef' ? 'shop_default' : undefined),
});

it('containers of tasks look like plain ones, with the names of their tasks', () => {
  expect(containers.list()).toMatchObject([
    { taskId: 'running1', record: { id: RUNNING1, name: 'web.1.running1' }, status: 'running', pid: 42 },
    { taskId: 'ended1', record: { exitCode: 3, finishedAt: 9 }, status: 'exited', pid: 0 },
  ]);
});

it('they are found by name, by an id like Docker’s, and by the task’s id as in earlier releases', () => {
  const found = (reference: string) => containers.find(reference)?.view().taskId;
  expect([RUNNING1, RUNNING1.slice(0, 12), 'running1', 'run', 'web.1.running1'].map(found)).toEqual(
    Array(5).fill('running1'),
  );
  expect(['', 'elsewhere', RUNNING1.slice(1)].map(found)).toEqual([undefined, undefined, undefined]);
  const [view] = containers.list();
  const passes = (id: string) => view && containerFilter({ id: [id] }, NOTHING)(view);
  expect([RUNNING1.slice(0, 4), 'running', 'ended'].map(passes)).toEqual([true, true, false]);
});

it('they show their networks by name, and what is mounted', () => {
  const [view] = containers.list();
  expect(view && writeContainer(view, undefined)).toMatchObject({
    Config: { Hostname: 'h1-1' },
    State: { Health: { Status: 'unhealthy', Log: [{ ExitCode: 1, Output: 'no answer' }] } },
    NetworkSettings: { Networks: { shop_default: { NetworkID: 'net1abcdef', IPAddress: '10.0.1.3' } } },
    Mounts: [
      { Type: 'bind', Source: '/srv', Destination: '/data' },
      { Type: 'volume', Name: 'cache-1', Destination: '/cache' },
      { Type: 'tmpfs', Destination: '/run' },
    ],
  });
  const found = (network: string) => view && containerFilter({ network: [network] }, NOTHING)(view);
  expect(['shop_default', 'net1', 'shop'].map(found)).toEqual([true, true, false]);
});

it('the filter is-task tells them from plain ones', () => {
  const [view] = containers.list();
  const labels = view?.record.config.spec.labels;
  expect(labels).toMatchObject({ 'com.docker.swarm.task.id': 'running1' });
  const { taskId, ...plain } = view ?? expect.fail('there is one');
  const passing = (wanted: string) =>
    [view, plain].map((one) => one !== undefined && containerFilter({ 'is-task': [wanted] }, NOTHING)(one));
  expect([passing('true'), passing('false')]).toEqual([
    [true, false],
    [false, true],
  ]);
});
