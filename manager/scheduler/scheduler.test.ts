import { expect, it } from 'vitest';
import type { Node } from '../../shared/model/node.ts';
import type { ContainerTask, Task } from '../../shared/model/task.ts';
import { silentLogger } from '../../shared/log.ts';
import { SkeinError } from '../../shared/errors.ts';
import { seededRandom } from '../../shared/random.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { node, task, taskSpec } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { Store, WriteTransaction } from '../store/api.ts';
import { VolumePlaces } from '../store/volume_places.ts';
import { Scheduler } from './scheduler.ts';

function pending(id: string, over: Partial<ContainerTask> = {}): Task {
  const base = task({ id, ...over });
  return { ...base, status: { ...base.status, state: 'pending' } };
}

const one = taskSpec({
  resources: {
    limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
    reservations: { nanoCpus: 0, memoryBytes: 2 ** 32, generic: [] },
  },
});

function setUp(wrap: (store: Store) => Store = (store) => store) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  const scheduler = new Scheduler({
    store: wrap(store),
    clock,
    random: seededRandom(1),
    log: silentLogger,
    volumes: new VolumePlaces(),
  });
  const state = (id: string) => {
    const found = store.view.get('task', id);
    return `${found?.status.state} ${found?.nodeId}${found?.status.error}`;
  };
  return { clock, store, scheduler, state };
}

/** `change` comes between the scheduler's first plan and its commit. */
function setUpWith(change: (store: Store) => Promise<unknown>) {
  let isFirst = true;
  return setUp((inner) => ({
    view: inner.view,
    scan: (table, range) => inner.scan(table, range),
    now: () => inner.now(),
    timeOfDay: () => inner.timeOfDay(),
    watch: (listener) => inner.watch(listener),
    update: (write) => {
      if (isFirst) {
        isFirst = false;
        void change(inner);
      }
      return inner.update(write);
    },
  }));
}

it('assigns what waits at its start and what comes later', async () => {
  const { clock, store, scheduler, state } = setUp();
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', pending('early'));
    tx.create('task', task({ id: 'new' }));
    tx.create('task', pending('unwanted', { desiredState: 'shutdown' }));
  });
  await scheduler.start();
  await store.update((tx) => tx.create('task', pending('late')));
  await clock.advance(100);
  expect(['early', 'late', 'new', 'unwanted'].map(state)).toEqual([
    'assigned n1',
    'assigned n1',
    'new ',
    'pending ',
  ]);
  expect(store.view.get('task', 'early')?.status.message).toBe('scheduler assigned task to node');
  await scheduler.stop();
});

it('places a waiting task when another has released its memory, not when it is only told to stop', async () => {
  const { clock, store, scheduler, state } = setUp();
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', pending('first', { spec: one }));
  });
  await scheduler.start();
  await clock.advance(10);
  await store.update((tx) => tx.create('task', pending('second', { spec: one })));
  await clock.advance(10);
  expect(state('second')).toBe('pending no suitable node (insufficient resources on 1 node)');
  const set = (change: (task: Task) => Task) =>
    store.update((tx) => tx.update('task', change(tx.get('task', 'first') as Task)));
  await set((old) => ({ ...old, desiredState: 'shutdown' }));
  await clock.advance(10);
  expect(state('second')).toBe('pending no suitable node (insufficient resources on 1 node)');
  await set((old) => ({ ...old, status: { ...old.status, state: 'shutdown' } }));
  await clock.advance(10);
  expect(state('second')).toBe('assigned n1');
  await scheduler.stop();
});

it('a new task gets the explanation of its group', async () => {
  const { clock, store, scheduler, state } = setUp();
  await store.update((tx) => tx.create('task', pending('a')));
  await scheduler.start();
  await clock.advance(10);
  await store.update((tx) => tx.create('task', pending('b', { slot: 2 })));
  await clock.advance(10);
  expect([state('a'), state('b')]).toEqual(['pending no suitable node', 'pending no suitable node']);
  await scheduler.stop();
});

it('does not use a node that was drained between plan and commit', async () => {
  const { clock, store, scheduler, state } = setUpWith((inner) =>
    inner.update((tx) => {
      const old = tx.get('node', 'n1') as Node;
      tx.update('node', { ...old, spec: { ...old.spec, availability: 'drain' } });
      tx.create('node', node({ id: 'n2' }));
    }),
  );
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', pending('a', { spec: one }));
  });
  await scheduler.start();
  await clock.advance(100);
  expect(state('a')).toBe('assigned n2');
  await scheduler.stop();
});

it('frees what it had planned when a commit fails, and tries again', async () => {
  let failures = 1;
  const { clock, store, scheduler, state } = setUp((inner) => ({
    view: inner.view,
    scan: (table, range) => inner.scan(table, range),
    now: () => inner.now(),
    timeOfDay: () => inner.timeOfDay(),
    watch: (listener) => inner.watch(listener),
    update: (write) => {
      failures -= 1;
      return failures >= 0
        ? Promise.reject(new SkeinError('unavailable', 'proposal-dropped', 'no quorum'))
        : inner.update(write);
    },
  }));
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', pending('a', { spec: one }));
  });
  await scheduler.start();
  await clock.advance(500);
  expect(state('a')).toBe('pending ');
  await clock.advance(1_000);
  expect(state('a')).toBe('assigned n1');
  await scheduler.stop();
});

it.each([
  ['was gone', '', (tx: WriteTransaction) => tx.remove('task', 'a')],
  [
    'was no longer wanted on its node',
    'n1',
    (tx: WriteTransaction) =>
      tx.update('task', { ...(tx.get('task', 'a') as Task), desiredState: 'shutdown' }),
  ],
])('offers to others what a task had been given that %s by the commit', async (_how, nodeId, change) => {
  const { clock, store, scheduler, state } = setUpWith((inner) => inner.update(change));
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', pending('a', { spec: one, nodeId }));
    tx.create('task', pending('b', { spec: one, serviceId: 'other' }));
  });
  await scheduler.start();
  await clock.advance(100);
  expect(state('b')).toBe('assigned n1');
  await scheduler.stop();
});

it('a task that cannot be planned says why, and the others are placed', async () => {
  const { clock, store, scheduler, state } = setUp();
  const placement = { constraints: ['nonsense'], preferences: [], maxReplicas: 0, platforms: [] };
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', pending('a', { spec: taskSpec({ placement }) }));
    tx.create('task', pending('b', { serviceId: 'other' }));
  });
  await scheduler.start();
  await clock.advance(100);
  expect(state('a')).toMatch(/^pending cannot be placed: invalid constraint 'nonsense'/);
  expect(state('b')).toBe('assigned n1');
  await scheduler.stop();
});

it('confirms the node of a global task or explains', async () => {
  const { clock, store, scheduler, state } = setUp();
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('node', node({ id: 'n2', status: { state: 'unknown', message: '', address: '' } }));
    tx.create('task', pending('a', { nodeId: 'n1', slot: 0 }));
    tx.create('task', pending('b', { nodeId: 'n2', slot: 0 }));
  });
  await scheduler.start();
  await clock.advance(10);
  expect(state('a')).toBe('assigned n1');
  expect(state('b')).toBe('pending n2no suitable node (1 node not available for new tasks)');
  await store.update((tx) => {
    const old = tx.get('node', 'n2');
    if (old !== undefined) {
      tx.update('node', { ...old, status: { ...old.status, state: 'ready' } });
    }
  });
  await clock.advance(10);
  expect(state('b')).toBe('assigned n2');
  await scheduler.stop();
});

it('lets commits in between the groups of a pass, and books nothing for a task that went meanwhile', async () => {
  const { clock, store, scheduler, state } = setUp();
  clock.sliceMs = 0;
  const spec = taskSpec({ placement: { constraints: [], preferences: [], maxReplicas: 1, platforms: [] } });
  await scheduler.start();
  await store.update((tx) => tx.create('node', node({ id: 'n1' })));
  await clock.advance(100);
  let turns = 0;
  const removed = new Promise((resolve) => {
    const inTurn = () => {
      turns += 1;
      return turns < 5 ? clock.after(0, inTurn) : resolve(store.update((tx) => tx.remove('task', 't29')));
    };
    const unwatch = store.watch(() => {
      unwatch();
      clock.after(0, inTurn);
    });
  });
  await store.update((tx) => {
    for (let at = 10; at < 30; at += 1) {
      tx.create('task', pending(`t${at}`, { serviceId: `s${at}`, spec }));
    }
  });
  const before = removed.then(() => state('t10'));
  await clock.advance(100);
  expect([await before, state('t10')]).toEqual(['pending ', 'assigned n1']);
  await store.update((tx) => tx.create('task', pending('next', { serviceId: 's29', spec })));
  await clock.advance(100);
  expect(state('next')).toBe('assigned n1');
  await scheduler.stop();
});

it('assigns no task to a node that lost its label after the plan', async () => {
  const plain = node({ id: 'n1' });
  const { clock, store, scheduler, state } = setUpWith((inner) =>
    inner.update((tx) => tx.update('node', { ...plain, meta: tx.get('node', 'n1')?.meta ?? plain.meta })),
  );
  const placement = { constraints: ['node.labels.gpu==yes'], preferences: [], maxReplicas: 0, platforms: [] };
  await store.update((tx) => {
    tx.create('node', { ...plain, spec: { ...plain.spec, labels: { gpu: 'yes' } } });
    tx.create('task', pending('t1', { spec: taskSpec({ placement }) }));
  });
  await scheduler.start();
  await clock.advance(100);
  expect(state('t1')).toBe(
    'pending no suitable node (scheduling constraints not satisfied on 1 node): needs node.labels.gpu==yes',
  );
  await scheduler.stop();
});
