import { expect, it, vi } from 'vitest';
import type { TaskStatus } from '../../shared/model/task.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import { settle, VirtualClock } from '../../test/support/virtual_clock.ts';
import { StatusPace } from './status_pace.ts';

function update(state: TaskStatus['state'], more: Partial<TaskStatus> = {}, taskId = 't'): StatusUpdate {
  return { taskId, status: { state, timestamp: 0, message: state, error: '', ports: [], ...more } };
}

/** @param waiting tasks that wait for their start */
function setUp(waiting: number) {
  const clock = new VirtualClock();
  const states = new Map(
    Array.from({ length: waiting }, (_, at) => [`t${at}`, update('preparing', {}, `t${at}`)]),
  );
  const present = vi.fn(() => [...states.values()]);
  const unsent: StatusUpdate[] = [];
  const messages: number[] = [];
  const send = () => void messages.push(unsent.splice(0).length);
  const hasData = (taskId: string) => taskId === 'db';
  const pace = new StatusPace({ clock, present, unsent: () => unsent, hasData, send });
  const report = (one: StatusUpdate) => {
    states.set(one.taskId, one);
    unsent.push(one);
    pace.wake();
    return settle();
  };
  return { clock, present, messages, report };
}

it('in a crowd, starts share a message, and the last ones leave at once', async () => {
  const { clock, messages, report } = setUp(8);
  await report(update('running'));
  await clock.advance(150);
  await report(update('running'));
  await clock.advance(50);
  expect(messages).toEqual([2]);
  await report(update('running'));
  await report(update('running', {}, 't0'));
  expect([messages, clock.timers]).toEqual([[2, 2], 0]);
});

it('reads the states of all tasks once for each message', async () => {
  const { present, messages, report } = setUp(100);
  for (let at = 0; at < 93; at += 1) {
    await report(update('running', {}, `t${at}`));
  }
  expect(messages).toEqual([93]);
  expect(present).toHaveBeenCalledOnce();
});

it.each([update('failed'), update('running', { unready: true }), update('running', { error: 'unhealthy' })])(
  'bad news leaves at once, also in a crowd: %j',
  async (bad) => {
    const { messages, report } = setUp(100);
    await report(update('running'));
    await report(bad);
    expect(messages).toEqual([2]);
  },
);

it('a start and its success share a message', async () => {
  const { clock, messages, report } = setUp(0);
  await report(update('starting'));
  await report(update('starting', {}, 'other'));
  expect(messages).toEqual([]);
  await report(update('running'));
  expect([messages, clock.timers]).toEqual([[3], 0]);
});

it('a start that lasts is reported after a moment', async () => {
  const { clock, messages, report } = setUp(0);
  await report(update('starting'));
  await clock.advance(100);
  expect(messages).toEqual([1]);
});

it.each([update('starting', {}, 'db'), update('ready')])(
  'the leader learns at once what it acts on: %j',
  async (news) => {
    const { messages, report } = setUp(0);
    await report(news);
    expect(messages).toEqual([1]);
  },
);
