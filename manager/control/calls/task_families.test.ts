import { expect, it } from 'vitest';
import type { Task } from '../../../shared/model/task.ts';
import { MAX_FAMILIES } from '../../../shared/protocol/task_stream.ts';
import { task } from '../../../test/support/objects.ts';
import { TaskFamilies } from './task_families.ts';

const [web, db] = [task({ id: 't', serviceId: 'web' }), task({ id: 't', serviceId: 'db' })];
const large = task({ id: 't', labels: { rules: 'x'.repeat(200_000) } });

function listed(families: TaskFamilies, tasks: readonly Task[]): string[] {
  return [...families.messagesOf(tasks)].flat().map(({ kind, family }) => `${kind} ${family}`);
}

it('sends the first task of a family whole, and a moving task always', () => {
  const families = new TaskFamilies({ takesFamilies: true });
  expect(listed(families, [web, db, web])).toEqual(['whole 1', 'whole 2', 'sibling 1']);
  expect(listed(families, [db, { ...db, replaces: 'old' }])).toEqual(['sibling 2', 'whole 0']);
});

it('sends an earlier release only whole tasks', () => {
  expect(listed(new TaskFamilies({}), [web, web])).toEqual(['whole 0', 'whole 0']);
});

it('puts few large siblings into a message', () => {
  const messages = new TaskFamilies({ takesFamilies: true }).messagesOf(new Array(6).fill(large));
  expect([...messages].map(({ length }) => length)).toEqual([2, 2, 2]);
});

it.each([
  ['many', web, MAX_FAMILIES],
  ['large', large, 200],
])('begins no further family after %s ones', (_what, one, count) => {
  const families = new TaskFamilies({ takesFamilies: true });
  listed(
    families,
    Array.from({ length: count }, (_, at) => ({ ...one, serviceId: `s${at}` })),
  );
  expect(listed(families, [one, one])).toEqual(['whole 0', 'whole 0']);
});
