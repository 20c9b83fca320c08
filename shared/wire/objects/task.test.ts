import { expect, it } from 'vitest';
import { isUnhealthy, type TaskStatus } from '../../model/task.ts';
import type { TaskStatus__Output } from '../generated/skein/v1/TaskStatus.ts';
import { decodeTaskStatus, encodeTaskStatus } from './task.ts';

const RUNNING: TaskStatus = { state: 'running', timestamp: 1, message: 'started', error: '', ports: [] };

it.each([
  ['unhealthy container', true],
  ['', false],
])('a node of an earlier release tells the health by the error "%s"', (error, expected) => {
  const { unhealthy: _newField, ...older } = encodeTaskStatus({ ...RUNNING, error });
  expect(isUnhealthy(decodeTaskStatus(older as TaskStatus__Output))).toBe(expected);
});

it('the field of a node of this release counts, and not the text', () => {
  const wire = encodeTaskStatus({ ...RUNNING, error: 'unhealthy container' });
  expect(isUnhealthy(decodeTaskStatus(wire as TaskStatus__Output))).toBe(false);
});
