import { expect, it } from 'vitest';
import type { ContainerTask } from '../../../shared/model/task.ts';
import { placed, setUpCluster, status } from '../../../test/support/dispatcher_agent.ts';
import { node, taskSpec } from '../../../test/support/objects.ts';

it.each<[string, boolean, readonly Partial<ContainerTask>[]]>([
  ['a running task of a dead node', true, [{}]],
  ['no task', false, []],
  ['a task of a living node', false, [{ nodeId: 'n1' }]],
  ['a lost task that never passed its check', false, [{ status: status('starting') }]],
  ['a lost task of another spec', false, [{ spec: taskSpec({ forceUpdate: 1 }) }]],
  ['a replacement that failed', false, [{}, { nodeId: 'n1', status: status('failed') }]],
  ['a lost task beside one that still serves', false, [{ nodeId: 'n1' }, {}]],
])('a task that follows %s is urgent: %s', async (_what, isUrgent, earlier) => {
  const { write, connect, clock } = await setUpCluster(1);
  await write((tx) =>
    tx.create('node', node({ id: 'dead', status: { state: 'down', message: '', address: '' } })),
  );
  for (const [at, over] of earlier.entries()) {
    await write((tx) => tx.create('task', placed(`t${at}`, 'dead', { status: status('running'), ...over })));
    await clock.advance(10);
  }
  await write((tx) => tx.create('task', placed('t9', 'n1')));
  const item = (await connect('n1')).set.get('task t9');
  expect(item).toEqual({ kind: 'task', task: expect.anything(), ...(isUrgent && { isUrgent }) });
});
