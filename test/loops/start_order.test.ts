import { afterEach, beforeEach, expect, it } from 'vitest';
import { taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

let loops: OperatedLoops;

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(1);
});
afterEach(() => loops.stop());

const after = (others: string) => ({
  labels: { 'skein.depends-on': others, 'com.docker.stack.namespace': 'shop' },
});
const web = () =>
  loops
    .tasks('web')
    .map(({ status }) => status.error || status.state)
    .join();

it('a task waits with the reason until a service of its stack is healthy, whoever leads', async () => {
  loops.behaviour = { ...loops.behaviour, startMs: 1_000 };
  await loops.create('web', after('db'));
  expect(web()).toBe('waiting for db: no such service');
  await loops.create('shop_db', {});
  expect(web()).toBe('waiting for shop_db to be healthy');
  await loops.changeLeader();
  await loops.clock.advance(2_100);
  expect(web()).toBe('running');
});

const JOB = { kind: 'global-job' } as const;
const ONCE = { kind: 'replicated', replicas: 2 } as const;

it.each([
  [JOB, 'complete', 'running'],
  [JOB, 'failed', 'waiting for migrate to be completed'],
  [ONCE, 'complete', 'running'],
  [ONCE, 'failed', 'waiting for migrate to be completed'],
] as const)('after %j has ended as %s, the task is %s', async (mode, end, expected) => {
  await loops.create('migrate', {
    mode,
    task: taskSpec({ restart: { condition: 'none', delayMs: 0, maxAttempts: 0 } }),
  });
  await loops.create('web', after('migrate:completed, migrate:started'));
  expect(web()).toMatch(/waiting/);
  await loops.endAll('migrate', end);
  expect(web()).toBe(expected);
});

it('a task stops waiting when the label goes', async () => {
  await loops.create('web', after('db'));
  await loops.change('web', { labels: {} });
  expect(web()).toBe('running');
});

it.each([
  ['web', /db -> web -> db/],
  ['db', /itself/],
  ['cache:ready', /SERVICE:healthy/],
  ['a,,b', /SERVICE:healthy/],
])('depending on %s is refused', async (others, problem) => {
  await loops.create('web', after('db'));
  await expect(loops.create('db', after(others))).rejects.toThrow(problem);
});
