// A new leader reads the store in slices, and commits come in between. Here each slice is a single step.
import { expect, it } from 'vitest';
import { silentLogger as log } from '../../shared/log.ts';
import type { Task } from '../../shared/model/task.ts';
import { seededRandom } from '../../shared/random.ts';
import { placed, setUpCluster, status, TestAgent } from '../support/dispatcher_agent.ts';
import { memoryStore } from '../support/memory_store.ts';
import { node, task, taskSpec } from '../support/objects.ts';
import { settle, VirtualClock } from '../support/virtual_clock.ts';
import { overlay, serviceOn, setUp, stopAll, taskOf } from '../../manager/allocator/test/scene.ts';
import { Scheduler } from '../../manager/scheduler/scheduler.ts';
import { VolumePlaces } from '../../manager/store/volume_places.ts';

it('the scheduler places nothing before it knows all bookings', async ({ onTestFinished }) => {
  const clock = new VirtualClock();
  clock.sliceMs = 0;
  const store = memoryStore({ clock });
  const spec = taskSpec({ placement: { constraints: [], preferences: [], maxReplicas: 1, platforms: [] } });
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', task({ id: 'a-waits', spec, status: status('pending') }));
    tx.create('task', task({ id: 'z-runs', spec, slot: 2, nodeId: 'n1', status: status('running') }));
  });
  const scheduler = new Scheduler({
    store,
    clock,
    log,
    random: seededRandom(1),
    volumes: new VolumePlaces(),
  });
  onTestFinished(() => scheduler.stop());
  await scheduler.start();
  await clock.advance(100);
  expect(store.view.get('task', 'a-waits')?.status.error).toContain('max replicas');
});

it('the allocator follows the commits that came while it read', async ({ onTestFinished }) => {
  onTestFinished(stopAll);
  const { clock, view, write, start, allocator } = await setUp();
  await write((tx) => {
    // Five addresses: one for the service, and four for tasks.
    tx.create('network', overlay('net', [{ subnet: '10.7.0.0/29' }]));
    tx.create('service', serviceOn('web', ['net']));
    for (const id of ['t1', 't2', 't3', 't4']) {
      tx.create('task', taskOf(id, 'web', 'net'));
    }
  });
  const addressOf = (id: string) => view.get('task', id)?.networks[0]?.addresses[0];
  const freed = addressOf('t1');
  await allocator.stop();
  clock.sliceMs = 0;
  await start();
  await write((tx) => {
    tx.remove('task', 't1');
    tx.create('task', taskOf('t5', 'web', 'net'));
    tx.create('task', taskOf('t6', 'web', 'net'));
  });
  expect(addressOf('t5')).toBeUndefined();
  await clock.advance(100);
  expect(freed).toBeDefined();
  expect([addressOf('t5'), addressOf('t6')]).toEqual([freed, undefined]);
});

it('the dispatcher sends no task before the view of its network', async () => {
  const { clock, store, dispatcher } = await setUpCluster(3);
  const agents = ['n1', 'n2', 'n3'].map((id) => new TestAgent(dispatcher, id).register());
  await clock.advance(100);
  clock.sliceMs = 0;
  const create = (tasks: readonly Task[]) => store.update((tx) => tasks.map((one) => tx.create('task', one)));
  await create([1, 2, 3].map((number) => placed(`t${number}`, `n${number}`, { networks: [] })));
  await settle();
  await create([placed('t4', 'n3')]);
  await clock.advance(100);
  expect(agents[2]?.transcript().at(-1)).toBe('increment: +view net, +task t3, +task t4');
});
