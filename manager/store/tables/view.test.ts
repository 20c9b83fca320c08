import { expect, test } from 'vitest';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { node } from '../../../test/support/objects.ts';
import type { ReadView } from '../api.ts';

test('a node counts as a manager from its promotion until it has left raft', async () => {
  const store = memoryStore();
  const worker = node({ id: 'n1' });
  const managerStatus = { raftId: 1, address: '', leader: false, reachability: 'reachable' } as const;
  const steps = [
    [{ spec: { ...worker.spec, desiredRole: 'manager' } }, ['n1']],
    [{ role: 'manager' }, ['n1']],
    [{ managerStatus }, ['n1']],
    [{}, []],
  ] as const;
  const managers = (view: ReadView) => view.managers().map(({ id }) => id);
  await store.update((tx) => tx.create('node', worker));
  for (const [change, expected] of steps) {
    const uncommitted = await store.update((tx) => {
      tx.update('node', { ...worker, ...change, meta: (tx.get('node', 'n1') ?? worker).meta });
      return managers(tx);
    });
    expect([uncommitted, managers(store.view)]).toEqual([expected, expected]);
  }
});
