import { afterEach, beforeEach, expect, it } from 'vitest';
import { specOfVersion } from '../../shared/model/rollout.ts';
import { containerSpec } from '../support/objects.ts';
import { policy } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;

const version = (n: number) => ({
  task: OperatedLoops.version(n, { container: containerSpec({ image: `web:${n}` }) }),
});
const scale = (replicas: number) => ({ mode: { kind: 'replicated', replicas } }) as const;
const CANARY = { labels: { 'skein.update.canary': '1' } };
const state = () => `${loops.versions('web')} ${loops.service('web').updateStatus?.state}`;
const promote = () => loops.api.promoteService({ ref: 'web' }, CONTEXT);

beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(2);
  await loops.create('web', { ...scale(3), ...version(1) });
});
afterEach(() => loops.stop());

async function later(): Promise<void> {
  await loops.changeLeader();
  await loops.clock.advance(30_000);
}

it.each(['stop-first', 'start-first'] as const)(
  'a canary waits to be promoted, %s, whoever leads',
  async (order) => {
    await loops.change('web', { ...CANARY, ...version(2), update: policy({ order, parallelism: 0 }) });
    await later();
    // The same stack is deployed again.
    await loops.change('web', {});
    await later();
    expect(state()).toBe('v1:2 v2:1 paused');
    await promote();
    await later();
    expect(state()).toBe('v2:3 completed');
    await loops.change('web', version(3));
    await later();
    expect(state()).toBe('v2:2 v3:1 paused');
  },
);

it('an abort returns to the version before the canary, also after scaling', async () => {
  await loops.change('web', { ...CANARY, ...version(2) });
  await later();
  await loops.change('web', scale(4));
  const { spec, meta } = loops.service('web');
  await loops.api.updateService({ ref: 'web', version: meta.version, spec, rollback: 'previous' }, CONTEXT);
  await later();
  expect(state()).toBe('v1:4 rollback_completed');
});

it('a canary that fails cannot be promoted', async () => {
  loops.behaviour = { ...loops.behaviour, start: () => 'failed' };
  await loops.change('web', { ...CANARY, ...version(2) });
  await later();
  await expect(promote()).rejects.toThrow(/due to failure/);
});

it.each([
  ['stop-first', 'pause', 'v1:2 paused'],
  ['start-first', 'pause', 'v1:3 paused'],
  ['start-first', 'rollback', 'v1:3 rollback_completed'],
] as const)(
  'a task that misses the deadline, %s with %s, leaves %s',
  async (order, failureAction, expected) => {
    loops.behaviour = { ...loops.behaviour, startMs: 3_600_000 };
    await loops.change('web', {
      ...version(2),
      labels: { 'skein.update.deadline': '40s' },
      update: policy({ order, failureAction }),
    });
    await later();
    expect(state()).toMatch(/updating/);
    await later();
    expect(state()).toBe(expected);
  },
);

it('the wait for a slow stop does not count against the deadline', async () => {
  loops.behaviour = { ...loops.behaviour, startMs: 1_000, stopMs: 8_000 };
  await loops.change('web', { ...version(2), labels: { 'skein.update.deadline': '3s' } });
  await later();
  await later();
  expect(state()).toBe('v2:3 completed');
});

it('the history has the last ten versions, and none for scaling or a return', async () => {
  for (const change of [scale(0), ...[2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 5].map(version), scale(1)]) {
    await loops.change('web', change);
  }
  const history = loops
    .service('web')
    .history?.map(({ number, task }) => `${number} ${task.container.image}`);
  expect(history).toEqual([11, 10, 9, 8, 7, 6, 5, 4, 3, 2].map((n) => `${n} web:${n}`));
  expect(specOfVersion(loops.service('web'), 3)).toMatchObject({
    ...scale(1),
    task: { container: { image: 'web:3' } },
  });
  expect(() => specOfVersion(loops.service('web'), 1)).toThrow(/no version 1: it has 11, 10/);
});

it.each([
  [1_000, true],
  [20_000, false],
])('tasks that fail after %i ms back off apart from each other: %s', async (livesMs, backsOff) => {
  loops.behaviour = { ...loops.behaviour, livesMs: () => livesMs };
  await loops.endAll('web', 'failed');
  await loops.clock.advance(250_000);
  const waits = loops
    .tasks('web')
    .flatMap(({ status }) => /^crash loop, next try in (\d+)s: $/.exec(status.error)?.[1] ?? []);
  expect(new Set(waits.filter((seconds) => Number(seconds) >= 50)).size > 1).toBe(backsOff);
  expect(waits.length > 0).toBe(backsOff);
});
