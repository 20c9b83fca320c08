import { describe, expect, it } from 'vitest';
import type { ContainerTask } from '../../../shared/model/task.ts';
import type { AssignmentChange } from '../../../shared/protocol/dispatcher.ts';
import { MAX_MESSAGE_BYTES } from '../../../shared/rpc/limits.ts';
import { dispatcherMessage } from '../../../shared/wire/calls/dispatcher.ts';
import { status } from '../../../test/support/dispatcher_agent.ts';
import { containerSpec, secret, task, taskSpec } from '../../../test/support/objects.ts';
import { chunks } from './chunks.ts';

describe('messages of a set', () => {
  const secretOf = (id: string, bytes: number): AssignmentChange => ({
    action: 'update',
    item: {
      kind: 'secret',
      secret: secret({ id, spec: { name: id, labels: {}, data: new Uint8Array(bytes) } }),
    },
  });
  const taskOf = (id: string, over: Partial<ContainerTask> = {}): AssignmentChange => ({
    action: 'update',
    item: { kind: 'task', task: task({ id, ...over }) },
  });

  it('a full set has live tasks first, then ended tasks, and continues in further messages', () => {
    const changes = [
      ...Array.from({ length: 10 }, (_, n) => secretOf(`s${n}`, 500_000)),
      taskOf('t1', { status: status('failed') }),
      taskOf('t2'),
    ];
    const { parts } = chunks(changes, 'full');
    expect(parts.map((part) => part.length)).toEqual([6, 4, 2]);
    expect(parts[0]?.slice(0, 2)).toEqual([changes.at(-1), changes.at(-2)]);
    expect(parts.flat()).toHaveLength(12);
  });

  it.each([
    ['environment', { spec: taskSpec({ container: containerSpec({ env: ['E='.padEnd(16_000, 'x')] }) }) }],
    ['labels', { labels: { note: 'ö'.repeat(8_000) } }],
  ])('tasks of much %s are as many messages as a stream can carry', (_what, much) => {
    const changes = Array.from({ length: 1_000 }, (_, n) => taskOf(`t${n}`, much));
    const { parts } = chunks(changes, 'full');
    expect(parts.flat()).toEqual(changes);
    for (const part of parts) {
      const head = { kind: 'assignments', mode: 'full', base: 0, sequence: 1, more: false } as const;
      expect(dispatcherMessage.encode({ ...head, changes: part }).length).toBeLessThan(MAX_MESSAGE_BYTES);
    }
  });

  it('increments have at most a hundred changes, in order', () => {
    const removals = Array.from(
      { length: 250 },
      (_, n): AssignmentChange => ({ action: 'remove', kind: 'task', id: `t${n}` }),
    );
    const { parts } = chunks(removals, 'increment');
    expect(parts.map((part) => part.length)).toEqual([100, 100, 50]);
    expect(parts.flat()).toEqual(removals);
  });

  it('an empty full set is a message too', () => {
    expect(chunks([], 'full').parts).toEqual([[]]);
  });
});
