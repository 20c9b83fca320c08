import { expect, test } from 'vitest';
import { lastFailures, type TaskFacts } from './last_failures.ts';

test.each<[string, Partial<TaskFacts>[], number[]]>([
  ['the newest failure of each replica counts', [{ at: 2 }, { at: 1 }, { place: 'b' }], [0, 2]],
  ['a rejection counts', [{ state: 'rejected', desiredState: 'running' }], [0]],
  ['the next task hides it', [{ at: 2 }, { state: 'ready', desiredState: 'ready' }], []],
  ['a task on a lost node does not hide it', [{ at: 2 }, { state: 'running' }], [0]],
  ['a later good end hides it', [{}, { state: 'complete', at: 1 }], []],
  ['a replica that was scaled away does not count', [{ desiredState: 'remove' }], []],
])('%s', (_title, tasks, expected) => {
  const found = lastFailures([...tasks.keys()], (index) => ({
    place: 'a',
    state: 'failed',
    desiredState: 'shutdown',
    at: 0,
    ...tasks[index],
  }));
  expect(found).toEqual(expected);
});
