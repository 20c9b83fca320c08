import { expect, it } from 'vitest';
import { Coalescer } from './coalescer.ts';

/** More than two runs take. */
const MICROTASKS = 30;

it('a request at any moment waits for a later run, and runs never overlap', async () => {
  for (let delay = 0; delay < MICROTASKS; delay += 1) {
    const runs = { begun: 0, ended: 0, most: 0 };
    const coalescer = new Coalescer(async () => {
      runs.begun += 1;
      runs.most = Math.max(runs.most, runs.begun - runs.ended);
      await (runs.begun === 1 ? undefined : new Promise(setImmediate));
      runs.ended += 1;
    });
    const earlier = [coalescer.request(), coalescer.request()];
    for (let waited = 0; waited < delay; waited += 1) {
      await Promise.resolve();
    }
    const { begun } = runs;
    await coalescer.request();
    expect(runs.ended).toBeGreaterThan(begun);
    await Promise.all(earlier);
    expect(runs.most, `after ${delay} microtasks`).toBe(1);
    expect(coalescer.isIdle).toBe(true);
  }
});
