// Tasks and nodes may be so large that 200 of them do not fit into a raft entry. Every writer of batches must get
// through all the same.
import { describe, expect, it } from 'vitest';
import type { PortConfig } from '../shared/model/networks/endpoint.ts';
import type { ContainerTask } from '../shared/model/task.ts';
import { seededRandom } from '../shared/random.ts';
import { memoryStore } from '../test/support/memory_store.ts';
import { node, service, serviceSpec, task } from '../test/support/objects.ts';
import { hasLiveTasks, orphanTasks } from './control/calls/nodes.ts';
import { writeOrphans, writeUnknown } from './dispatcher/node_writer.ts';
import { applyLasting } from './orchestrator/loops/lasting_steps.ts';
import type { Change, Step } from './orchestrator/plan/plan.ts';

const COUNT = 200;
const numbers = Array.from({ length: COUNT }, (_, at) => at + 1);
/** As many rules of a reverse proxy. */
const labels = Object.fromEntries(
  numbers.map((at) => [`proxy.router${at}.rule`, `Host(www.customer${at}.example.com)`]),
);
const ports = Array.from(
  { length: 500 },
  (_, at): PortConfig => ({
    name: '',
    protocol: 'udp',
    mode: 'ingress',
    target: 10_000 + at,
    published: 10_000 + at,
  }),
);
const random = seededRandom(1);
const stepOf = (change: Change): Step => ({ reason: 'test', changes: [change], isLasting: true });

it('all replicas of a service with long labels are created', async () => {
  const store = memoryStore();
  await store.update((tx) => tx.create('service', service({ id: 'web', spec: serviceSpec({ labels }) })));
  const steps = numbers.map((slot) => stepOf({ kind: 'create', slot, nodeId: '', desiredState: 'running' }));
  await applyLasting({ store, random }, store.view.get('service', 'web'), steps);
  expect(store.view.count('task')).toBe(COUNT);
});

describe.each<[string, Partial<ContainerTask>]>([
  ['long labels', { labels }],
  ['many ports', { endpoint: { spec: { mode: 'vip', ports }, ports, virtualIps: [] } }],
])('all tasks with %s', (_, heavy) => {
  async function filled() {
    const store = memoryStore();
    const status = { ...task({ id: '' }).status, state: 'running' } as const;
    for (const slot of numbers) {
      await store.update((tx) =>
        tx.create('task', task({ id: `t${slot}`, slot, nodeId: 'n1', status, ...heavy })),
      );
    }
    return store;
  }

  it('are stopped', async () => {
    const store = await filled();
    const steps = numbers.map((slot) => stepOf({ kind: 'desire', taskId: `t${slot}`, state: 'shutdown' }));
    await applyLasting({ store, random }, undefined, steps);
    expect(store.view.tasksByNode('n1').map(({ desiredState }) => desiredState)).toEqual(
      numbers.map(() => 'shutdown'),
    );
  });

  it('are orphaned when their node stays down', async () => {
    const store = await filled();
    await writeOrphans(store, 'n1', () => true);
    expect(hasLiveTasks(store.view.tasksByNode('n1'))).toBe(false);
  });

  it('are orphaned in several steps when their node is removed', async () => {
    const store = await filled();
    let steps = 0;
    for (; steps < COUNT && hasLiveTasks(store.view.tasksByNode('n1')); steps += 1) {
      await store.update((tx) => orphanTasks(tx, 'n1'));
    }
    expect(steps).toBeGreaterThan(1);
    expect(steps).toBeLessThan(COUNT);
  });
});

it('a new leader marks all nodes with long labels', async () => {
  const store = memoryStore();
  const ids = numbers.map((at) => `n${at}`);
  for (const id of ids) {
    await store.update((tx) => tx.create('node', node({ id, spec: { ...node({ id }).spec, labels } })));
  }
  await writeUnknown(store, ids);
  expect(ids.map((id) => store.view.get('node', id)?.status.state)).toEqual(ids.map(() => 'unknown'));
});
