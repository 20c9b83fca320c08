import { expect, it, onTestFinished } from 'vitest';
import { assert } from '../../shared/errors.ts';
import { silentLogger } from '../../shared/log.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { Node } from '../../shared/model/node.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { cluster, node, task } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { WriteTransaction } from '../store/api.ts';
import { hasCompactLog } from '../store/commit/siblings.ts';
import { CompactLogSwitch } from './compact_log.ts';

const { description, ...undescribed } = node({ id: 'old' });
assert(description !== undefined, 'the node of the tests is described');
const upgraded = { ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } };
const worker: Node = { ...undescribed, description };
const promoted = { ...worker.spec, desiredRole: 'manager' } as const;

/** A cluster that lacks one task for the switch. The result writes, and tells whether the log is compact afterwards. */
async function clusterWith(other: Node) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create('cluster', cluster());
    tx.create('node', node({ id: 'leader', role: 'manager', description: upgraded }));
    tx.create('node', other);
  });
  const loop = new CompactLogSwitch({ store, clock, log: silentLogger }, { leastTasks: 1 });
  await loop.start();
  onTestFinished(() => loop.stop());
  return async (write: (tx: WriteTransaction) => void) => {
    await store.update(write);
    await clock.advance(10_000);
    return hasCompactLog(store.view);
  };
}

it('switches for good when there are enough tasks, also beside a worker of an earlier release', async () => {
  const isCompactAfter = await clusterWith(worker);
  expect(await isCompactAfter(() => undefined)).toBe(false);
  expect(await isCompactAfter((tx) => tx.create('task', task({ id: 't' })))).toBe(true);
  expect(await isCompactAfter((tx) => tx.remove('task', 't'))).toBe(true);
});

it.each<[string, Node]>([
  ['a manager that is being demoted', { ...worker, role: 'manager' }],
  ['a worker that is being promoted', { ...worker, spec: promoted }],
  ['a manager that is joining', { ...undescribed, spec: promoted }],
  [
    'a member of raft',
    {
      ...worker,
      managerStatus: { raftId: 2, address: 'old:2377', leader: false, reachability: 'reachable' },
    },
  ],
])('waits for the upgrade of %s', async (_who, old) => {
  const isCompactAfter = await clusterWith(old);
  expect(await isCompactAfter((tx) => tx.create('task', task({ id: 't' })))).toBe(false);
  const upgrade = (tx: WriteTransaction) =>
    tx.update('node', { ...(tx.get('node', old.id) ?? old), description: upgraded });
  expect(await isCompactAfter(upgrade)).toBe(true);
});
