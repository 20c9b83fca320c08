import { expect, it } from 'vitest';
import type { TaskStatus } from '../../../shared/model/task.ts';
import { task } from '../../../test/support/objects.ts';
import { noteRejections, type Rejections } from './rejections.ts';

/** How often the last of these rejections, one task after the other, has come in a row. */
function timesOf(...rejections: readonly Pick<TaskStatus, 'error' | 'errorCode'>[]): number | undefined {
  let noted: Rejections = new Map();
  for (const [at, rejection] of rejections.entries()) {
    const status = {
      state: 'rejected',
      timestamp: 0,
      message: 'preparing',
      ports: [],
      ...rejection,
    } as const;
    const tasks = [task({ id: `t${at}`, status })];
    noted = noteRejections(noted, [{ key: '1', slot: 1, nodeId: '', tasks, leaving: [] }]);
  }
  return noted.get('1')?.times;
}

it('rejections with one error code count together, even if their texts differ', () => {
  const failed = (seconds: number) => ({
    error: `no answer within ${seconds} s`,
    errorCode: 'registry-failed',
  });
  expect(timesOf(failed(5), failed(6), failed(7))).toBe(3);
  expect(timesOf(failed(5), { error: 'No such image', errorCode: 'image-not-found' })).toBe(1);
});

it('rejections without a code count together if their texts are equal', () => {
  expect(timesOf({ error: 'disk full' }, { error: 'disk full' })).toBe(2);
  expect(timesOf({ error: 'disk full' }, { error: 'no route' })).toBe(1);
});
