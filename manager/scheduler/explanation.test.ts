import { expect, it } from 'vitest';
import type { Node } from '../../shared/model/node.ts';
import type { Placement } from '../../shared/model/service.ts';
import type { ContainerTask, TaskState } from '../../shared/model/task.ts';
import { harness } from '../../test/support/control_harness.ts';
import { containerSpec, node, task, taskSpec } from '../../test/support/objects.ts';

const GIB = 1024 ** 3;

function host(id: string, spec: Partial<Node['spec']> = {}): Node {
  const base = node({ id });
  const resources = { nanoCpus: 2e9, memoryBytes: 4 * GIB, generic: [] };
  return {
    ...base,
    spec: { ...base.spec, ...spec },
    ...(base.description && { description: { ...base.description, resources } }),
  };
}

function replica(id: string, state: TaskState, over: Partial<ContainerTask> = {}): ContainerTask {
  const base = task({ id, ...over });
  const container = { containerId: id, pid: 1, exitCode: 0 };
  return { ...base, status: { ...base.status, state, ...(state !== 'pending' && { container }) } };
}

const placed = (over: Partial<Placement>) => ({
  placement: { constraints: [], preferences: [], maxReplicas: 0, platforms: [], ...over },
});
const reserving = (gib: number) => ({
  resources: {
    limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
    reservations: { nanoCpus: 0, memoryBytes: gib * GIB, generic: [] },
  },
});
const volume = { noCopy: false, labels: { 'skein.wait-for-data': 'true' } };
const withData = taskSpec({
  container: containerSpec({
    mounts: [{ type: 'volume', source: 'data', target: '/d', readOnly: false, volume }],
  }),
});

/** The explanation of the task `t`, a line for each sentence. */
async function explained(nodes: readonly Node[], tasks: readonly ContainerTask[]): Promise<string[]> {
  const { api, context } = await harness((tx) => {
    for (const one of nodes) {
      tx.create('node', one);
    }
    for (const one of tasks) {
      tx.create('task', one);
    }
  });
  const answer = await api.explainTask({ ref: 't' }, context);
  return [
    answer.summary,
    ...answer.nodes.flatMap(({ verdict, nodeId, reasons }) =>
      reasons.map((reason) => `${verdict} ${nodeId} ${reason}`),
    ),
  ];
}

it('a waiting task gets every objection of every node, nearest node first', async () => {
  const spec = taskSpec({
    ...placed({ constraints: ['node.labels.zone==east'], maxReplicas: 1 }),
    ...reserving(3),
  });
  const nodes = [
    host('a', { labels: { zone: 'east' } }),
    host('b', { availability: 'drain' }),
    host('c', { labels: { zone: 'west' } }),
  ];
  expect(
    await explained(nodes, [
      replica('t', 'pending', { spec }),
      replica('u', 'running', { spec, nodeId: 'a', slot: 2 }),
    ]),
  ).toEqual([
    'Waits because none of the 3 nodes can take it.',
    'refused c does not meet node.labels.zone==east (it has west)',
    'refused a has 1 GiB of 4 GiB memory unreserved, and the task reserves 3 GiB',
    'refused a has 1 replica already, and --replicas-max-per-node is 1',
    'refused b is drained',
    'refused b does not meet node.labels.zone==east (not set there)',
  ]);
});

const onA = (over: Partial<ContainerTask> = {}) => replica('t', 'running', { nodeId: 'a', ...over });
const ranOn = (nodeId: string) => replica('old', 'shutdown', { nodeId, spec: withData });

it.each([
  ['because none of the 2 suitable nodes has fewer replicas', [onA({ spec: taskSpec(reserving(3)) })]],
  ['because no other node can take it', [onA({ spec: taskSpec(placed({ constraints: ['node.id!=b'] })) })]],
  ['b has fewer replicas now', [onA(), onA({ id: 'u', slot: 2 })]],
  ['would not take it now', [onA({ nodeId: 'c' })]],
  ['because a global service', [onA({ slot: 0 })]],
  [
    'spread over node.labels.zone',
    [onA({ spec: taskSpec(placed({ preferences: [{ spreadDescriptor: 'node.labels.zone' }] })) })],
  ],
  ['its volume data has its data there', [onA({ spec: withData }), ranOn('a')]],
  ['has its data on c, which is paused', [replica('t', 'pending', { spec: withData }), ranOn('c')]],
  ['Waits because c cannot take it', [replica('t', 'pending', { slot: 0, nodeId: 'c' })]],
  ['Waits for its addresses', [replica('t', 'new')]],
  ['Ended on a as failed', [replica('t', 'failed', { nodeId: 'a' })]],
])('the summary says "%s"', async (words, tasks) => {
  const [summary] = await explained([host('a'), host('b'), host('c', { availability: 'pause' })], tasks);
  expect(summary).toContain(words);
});

it('of many nodes, it names the chosen one and then the first by name', async () => {
  const names = Array.from({ length: 1_000 }, (_, at) => `n${at}`);
  const lines = await explained(
    names.map((_, at) => host(`n${(at * 367) % names.length}`)),
    [onA({ nodeId: 'n999' })],
  );
  expect(lines.slice(1).map((line) => line.split(' ')[1])).toEqual(['n999', ...names.slice(0, 199)]);
});
