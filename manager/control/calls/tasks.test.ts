// Filters of tasks that read only a part of the table, and those that Docker lacks.
import { expect, test } from 'vitest';
import { taskContainerId } from '../../../shared/ids.ts';
import type { Filters, Page } from '../../../shared/protocol/control.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { node, task } from '../../../test/support/objects.ts';

async function lister() {
  const { api, context } = await harness((tx) => {
    tx.create('task', task({ id: 't1', serviceId: 'web', slot: 2, nodeId: 'n2' }));
    tx.create('node', node({ id: 'n1' }));
    tx.create('node', node({ id: 'n2' }));
    tx.create('task', task({ id: 't2', serviceId: 'web', slot: 1, desiredState: 'shutdown' }));
    tx.create('task', task({ id: 't3', serviceId: 'web', slot: 1 }));
    tx.create('task', task({ id: 't4', serviceId: 'web', slot: 11 }));
    tx.create('task', task({ id: 't5', serviceId: 'global', slot: 0, nodeId: 'n1' }));
  });
  return async (filters: Filters, page: Page = {}) =>
    (await api.listTasks({ filters, ...page }, context)).map(({ id }) => id);
}

test('tasks are filtered by their slots, in the order of ids', async () => {
  const ids = await lister();
  const slot = ['global.n1', 'web.1', 'web.2', 'web.1', 'removed.1'];
  expect(await ids({ slot })).toEqual(['t1', 't2', 't3', 't5']);
  expect(await ids({ slot }, { after: 't1', limit: 2 })).toEqual(['t2', 't3']);
  expect(await ids({ slot: ['web.1'], 'desired-state': ['running'] })).toEqual(['t3']);
});

test('tasks of several nodes or services come once each, in the order of ids', async () => {
  const ids = await lister();
  expect(await ids({ node: ['n1', 'n2', 'n1'] })).toEqual(['t1', 't5']);
  expect(await ids({ node: ['n1', 'n2'], service: ['web'] })).toEqual(['t1']);
  expect(await ids({ service: ['global', 'web', 'web'] }, { after: 't3' })).toEqual(['t4', 't5']);
});

test('a malformed slot and too many slots are refused', async () => {
  const ids = await lister();
  await expect(ids({ slot: ['web'] })).rejects.toThrow("invalid filter 'slot=web': use SERVICE_ID.SLOT");
  await expect(ids({ slot: new Array(1_001).fill('web.1') })).rejects.toThrow('at most 1000 values');
});

test('tasks are filtered by the id of their container', async () => {
  const ids = await lister();
  expect(await ids({ container: [taskContainerId('t3').slice(0, 12)] })).toEqual(['t3']);
  expect(await ids({ container: ['abcdef'] })).toEqual([]);
});

test('a task is found by its whole name, and not by another name with its id', async () => {
  const { api, context } = await harness((tx) => tx.create('task', task({ id: 't1', name: 'web.2.t1' })));
  expect((await api.getTask({ ref: 'web.2.t1' }, context)).id).toBe('t1');
  await expect(api.getTask({ ref: 'web.3.t1' }, context)).rejects.toThrow('web.3.t1 not found');
});

test('few large tasks are no short list, and come in slices that fit into an answer', async () => {
  const labels = { rules: 'x'.repeat(200_000) };
  const { api, store, context } = await harness();
  for (let slot = 100; slot < 200; slot += 1) {
    await store.update((tx) => tx.create('task', task({ id: `t${slot}`, slot, labels })));
  }
  await expect(api.listTasks({ filters: {}, most: 1_000 }, context)).rejects.toMatchObject({
    code: 'list-too-long',
  });
  const lengths: number[] = [];
  for await (const slice of api.streamTasks({ filters: {} }, context)) {
    lengths.push(slice.length);
  }
  expect(lengths).toEqual(new Array(50).fill(2));
});
