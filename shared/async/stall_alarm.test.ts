import { expect, it, onTestFinished } from 'vitest';
import { type Clock, systemClock } from '../clock.ts';
import { silentLogger } from '../log.ts';
import { namedWork, StallAlarm } from './stall_alarm.ts';

/** A process whose time passes without its timers, as during a stall. */
function stalledProcess() {
  const state = { now: 0, spent: 0, tick: (): void => undefined, warnings: [] as object[] };
  const clock: Clock = {
    ...systemClock,
    monotonic: () => state.now,
    after: (_ms, tick) => {
      state.tick = tick;
      return { cancel: () => undefined };
    },
  };
  const log = {
    ...silentLogger,
    warn: (fields: object, text: string) => state.warnings.push({ ...fields, text }),
  };
  const alarm = new StallAlarm({ clock, log, processorMs: () => state.spent });
  alarm.start();
  onTestFinished(() => alarm.stop());
  const compute = (ms: number): void => {
    state.now += ms;
    state.spent += ms;
  };
  return Object.assign(state, { compute });
}

it.each([false, true])(
  'names the work that blocked (after a wait: %s), and not its neighbours',
  async (waits) => {
    const { compute, tick, warnings } = stalledProcess();
    await namedWork('before', async () => compute(1));
    await namedWork('scheduler', async () => (waits ? Promise.resolve(598).then(compute) : compute(598)));
    await namedWork('after', async () => compute(1));
    tick();
    expect(warnings).toMatchObject([{ delayMs: 500, work: ['scheduler'] }]);
  },
);

it('blames the machine when the process did not run, once in a while', () => {
  const stalled = stalledProcess();
  for (const ms of [120, 3_100, 1_000]) {
    stalled.now += ms;
    stalled.tick();
  }
  expect(stalled.warnings).toMatchObject([{ delayMs: 3_000, text: expect.stringContaining('no processor') }]);
});
