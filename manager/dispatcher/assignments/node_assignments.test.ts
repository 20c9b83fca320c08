import { expect, it } from 'vitest';
import { assert } from '../../../shared/errors.ts';
import type { OwnPart } from '../../../shared/model/task_parts.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { task } from '../../../test/support/objects.ts';
import { Marks, NodeAssignments } from './node_assignments.ts';

const status = { state: 'assigned', timestamp: 0, message: '', error: '', ports: [] } as const;

async function assigned() {
  const store = memoryStore();
  await store.update((tx) => tx.create('task', task({ id: 't', nodeId: 'n', status })));
  const [assignments, marks] = [new NodeAssignments('n'), new Marks()];
  marks.tasks.add('t');
  assignments.changes(marks, {
    view: store.view,
    viewFor: () => undefined,
    entryFor: () => undefined,
    recognise: () => undefined,
    revisionOf: () => undefined,
  });
  const sent = store.view.get('task', 't');
  assert(sent !== undefined, 'the task is stored');
  return { assignments, sent };
}

it.each<[string, boolean, Partial<OwnPart>]>([
  ['a report of progress', true, { status: { ...status, state: 'running' } }],
  ['the end of a task, which frees its secrets', false, { status: { ...status, state: 'failed' } }],
  ['an order to stop', false, { desiredState: 'shutdown' }],
  ['a task of another node', false, { nodeId: 'other' }],
])('absorbs %s: %s', async (_what, isAbsorbed, change) => {
  const { assignments, sent } = await assigned();
  expect(assignments.absorb(sent, { ...sent, ...change })).toBe(isAbsorbed);
});

it('absorbs no report while an order is unsent', async () => {
  const { assignments, sent } = await assigned();
  const stopped = { ...sent, desiredState: 'shutdown' } as const;
  assignments.absorb(sent, stopped);
  expect(assignments.absorb(stopped, { ...stopped, status: { ...status, state: 'running' } })).toBe(false);
});
