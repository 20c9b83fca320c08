import { expect, it } from 'vitest';
import type { TaskStatus } from '../../shared/model/task.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import { settle, VirtualClock } from '../../test/support/virtual_clock.ts';
import { StatusPace } from './status_pace.ts';

function update(state: TaskStatus['state'], more: Partial<TaskStatus> = {}): StatusUpdate {
  return { taskId: 't', status: { state, timestamp: 0, message: state, error: '', ports: [], ...more } };
}

/** @param waiting tasks that wait for their start */
function setUp(waiting: number) {
  const clock = new VirtualClock();
  const present = Array.from({ length: waiting }, () => update('preparing'));
  const unsent: StatusUpdate[] = [];
  const messages: number[] = [];
  const send = () => void messages.push(unsent.splice(0).length);
  const pace = new StatusPace({ clock, present: () => present, unsent: () => unsent, send });
  const report = (one: StatusUpdate) => {
    unsent.push(one);
    pace.wake();
    return settle();
  };
  return { clock, present, messages, report };
}

it('in a crowd, starts share a message, and the last ones leave at once', async () => {
  const { clock, present, messages, report } = setUp(8);
  await report(update('running'));
  await clock.advance(150);
  await report(update('running'));
  await clock.advance(50);
  expect(messages).toEqual([2]);
  await report(update('running'));
  present.pop();
  await report(update('running'));
  expect([messages, clock.timers]).toEqual([[2, 2], 0]);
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
