import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import { Search, type SeedResult, type Share, type Thread } from './search.ts';

const NO_STATS = { restMs: 5, events: 2 } as SeedResult['stats'];

class SimulatedThread extends EventEmitter implements Thread {
  async terminate(): Promise<number> {
    return 1;
  }
}

/** Runs the share like a worker. `fate` says what happens at each seed: nothing, a violation, or a crash. */
function simulate(share: Share, fate: (seed: number) => SeedResult['violation'] | Error): Thread {
  const thread = new SimulatedThread();
  setImmediate(() => {
    for (let seed = share.from; seed < share.end; seed += 1) {
      const violation = fate(seed);
      if (violation instanceof Error) {
        violation.stack = share.again && seed === share.from ? `${violation.message} at line 7` : '';
        thread.emit('error', violation);
        thread.emit('exit', 1);
        return;
      }
      thread.emit('message', { seed, stats: NO_STATS, violation });
    }
    thread.emit('exit', 0);
  });
  return thread;
}

it('a search names every failing seed, and continues after a crash', async () => {
  const lines: string[] = [];
  const search = new Search({
    print: (text) => lines.push(text),
    startThread: (share) =>
      simulate(share, (seed) => {
        if (seed === 13 || seed === 16) {
          return { rule: 'linearizable', message: 'linearizable: no order explains it' };
        }
        return seed === 14 ? new Error('nobody expected this') : undefined;
      }),
  });
  await search.run(11, 10, 2);
  expect(lines.toSorted()).toEqual([
    'seed 13: linearizable: no order explains it',
    'seed 14: NOT A VIOLATION: nobody expected this at line 7',
    'seed 16: linearizable: no order explains it',
  ]);
  expect(search.seeds).toBe(9);
  expect(search.totals.get('events')).toBe(18);
});

it('a search ends early when nearly every seed fails', async () => {
  const startThread = (share: Share) => simulate(share, () => new Error('broken'));
  const search = new Search({ print: () => undefined, startThread });
  await search.run(1, 1_000, 2);
  expect(search.failures.length).toBeLessThan(25);
});
