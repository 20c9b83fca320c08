import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { StartLine } from './start_line.ts';

const WANTED = new AbortController().signal;

function setUp(tasks: number, workMs: number) {
  const clock = new VirtualClock();
  const line = new StartLine(clock);
  const begun: number[] = [];
  const all = Array.from({ length: tasks }, (_, task) =>
    line.run(WANTED, async () => {
      begun.push(task);
      await clock.sleep(workMs);
      return task;
    }),
  );
  return { clock, line, begun, all: Promise.all(all) };
}

it('lets the next tasks begin as the first ones end', async () => {
  const { clock, begun, all } = setUp(40, 100);
  await clock.advance(99);
  expect(begun).toHaveLength(24);
  await clock.advance(101);
  expect(await all).toEqual(begun);
});

it('does not hold others up for tasks that wait long', async () => {
  const { clock, begun, all } = setUp(25, 10_000);
  await clock.advance(1_000);
  expect(begun).toHaveLength(25);
  await clock.advance(10_000);
  expect(await all).toEqual(begun);
});

it('does not prepare a task that was told to end while it waited', async () => {
  const { clock, line } = setUp(24, 100);
  const ended = new AbortController();
  const last = line.run(ended.signal, async () => 'prepared').catch((error: unknown) => error);
  ended.abort('told to end');
  await clock.advance(100);
  expect(await last).toBe('told to end');
});
