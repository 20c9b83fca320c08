import { expect, it } from 'vitest';
import { SkeinError } from '../../../shared/errors.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { node } from '../../../test/support/objects.ts';
import { countNodes } from './paged_lists.ts';

const COUNTS = { nodes: 4, managers: 2, reachableManagers: 1 };

const setUp = () =>
  harness((tx) => {
    tx.create('node', node({ id: 'worker' }));
    tx.create('node', node({ id: 'promoted', role: 'manager' }));
    for (const reachability of ['reachable', 'unreachable'] as const) {
      const managerStatus = { raftId: 1, address: '', leader: false, reachability };
      tx.create('node', node({ id: reachability, role: 'manager', managerStatus }));
    }
  });

const failing = (code: string) => () => Promise.reject(new SkeinError('not-implemented', code, code));

it('the leader counts the nodes without a list', async () => {
  const { api, context } = await setUp();
  expect(await countNodes({ ...api, listNodes: failing('listed') }, context)).toEqual(COUNTS);
});

it('the nodes are listed only for a leader of an earlier release', async () => {
  const { api, context } = await setUp();
  expect(await countNodes({ ...api, countNodes: failing('method-not-served') }, context)).toEqual(COUNTS);
  await expect(countNodes({ ...api, countNodes: failing('other') }, context)).rejects.toThrow('other');
});
