import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RestartPolicy, ServiceSpec } from '../../shared/model/service.ts';
import { containerSpec, taskSpec } from '../support/objects.ts';
import { policy } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(2, 2);
});
afterEach(() => loops.stop());

const job = (totalCompletions = 1, maxConcurrent = 1) =>
  ({ mode: { kind: 'replicated-job', totalCompletions, maxConcurrent } }) as const;
const restarts = (over: Partial<RestartPolicy>) => ({
  task: taskSpec({ restart: { condition: 'any', delayMs: 0, maxAttempts: 0, ...over } }),
});
const runs = () =>
  (loops.service('j').runs ?? [])
    .map(({ state }) => state)
    .toReversed()
    .join(' ');
const slots = () =>
  loops
    .running('j')
    .map(({ slot }) => slot)
    .sort()
    .join();

describe('a job', () => {
  it('completes every slot once, few at a time, under changing leaders', async () => {
    await loops.create('j', job(5, 2));
    for (const expected of ['1,2', '3,4', '5', '']) {
      expect(slots()).toBe(expected);
      await loops.endAll('j', 'complete');
      await loops.changeLeader();
    }
    const [listed] = await loops.api.listServices({ filters: {}, status: true }, CONTEXT);
    expect(listed?.status).toEqual({ runningTasks: 0, desiredTasks: 2, completedTasks: 5 });
    expect(runs()).toBe('complete');
  });

  it.each([
    [{}, ['failed', 'failed', 'complete'], 'complete'],
    [{ condition: 'none' }, ['failed'], 'failed'],
    [{ maxAttempts: 1 }, ['failed'], 'running'],
    [{ maxAttempts: 1 }, ['failed', 'failed'], 'failed'],
    [{}, ['lost', 'complete'], 'complete'],
    [{ condition: 'none' }, ['lost'], 'failed'],
  ] as const)('with the policy %j, after %j, is %s', async (restart, ends, state) => {
    await loops.create('j', { ...job(), ...restarts(restart) });
    for (const end of ends) {
      await (end === 'lost'
        ? loops.setNode(loops.running('j')[0]?.nodeId ?? '', { state: 'down' })
        : loops.endAll('j', end));
    }
    expect([runs(), slots()]).toEqual([state, state === 'running' ? '1' : '']);
  });

  it('runs again after an update, when the earlier run has stopped', async () => {
    loops.behaviour = { ...loops.behaviour, stopMs: 3_000 };
    await loops.create('j', job());
    await loops.change('j', {});
    expect([runs(), slots()]).toEqual(['replaced running', '']);
    await loops.clock.advance(3_100);
    expect(slots()).toBe('1');
  });

  it('of the global kind runs once on every node, also on a later one', async () => {
    await loops.create('j', { mode: { kind: 'global-job' } });
    await loops.endAll('j', 'complete');
    await loops.setNode('n1', { state: 'down' });
    await loops.setNode('n1', { state: 'ready' });
    expect(runs()).toBe('complete');
    await loops.setNode('n3', {});
    expect([runs(), ...loops.placed('j')]).toEqual(['running', '0@n3 v0']);
  });

  it('is refused with an update config, and while a node has an earlier release', async () => {
    await expect(loops.create('j', { ...job(), update: policy({}) })).rejects.toThrow(/may not have/);
    await loops.setFeatures([]);
    await expect(loops.create('j', job())).rejects.toThrow(/upgrade n1 first/);
  });
});

describe('a schedule', () => {
  const every = (period: string, more = {}) => ({
    ...job(),
    labels: { 'skein.schedule': `@every ${period}`, ...more },
  });

  it('starts one run for each time, whoever leads, and keeps few tasks', async () => {
    await loops.create('j', every('10s'));
    for (const end of ['complete', 'failed', 'complete', 'complete'] as const) {
      await loops.clock.advance(10_000);
      await loops.endAll('j', end);
      await loops.changeLeader();
    }
    expect(runs()).toBe('complete failed complete complete');
    expect(loops.tasks('j')).toHaveLength(2);
  });

  it.each([
    ['skip', 1, 1],
    ['replace', 12, 1],
    ['allow', 10, 10],
  ])('with overlap %s makes %i runs of 12 times, and %i go on', async (overlap, made, open) => {
    await loops.create('j', every('1s', { 'skein.schedule.overlap': overlap }));
    await loops.clock.advance(12_300);
    expect([loops.service('j').runs?.length, loops.running('j').length]).toEqual([made, open]);
  });

  it.each([
    ['none', 630, ['schedule'], false],
    ['none', 900, [], true],
    ['none', 1_830, ['schedule'], true],
    ['once', 2_100, ['catch-up'], false],
  ])('with catch-up %s, after %i s without a leader, starts %j', async (catchUp, seconds, causes, missed) => {
    await loops.create('j', every('10m', { 'skein.schedule.catch-up': catchUp }));
    await loops.stop();
    await loops.clock.advance(seconds * 1_000);
    await loops.changeLeader();
    const { runs: made = [], schedule } = loops.service('j');
    expect([made.map(({ cause }) => cause), schedule?.missedAt !== undefined]).toEqual([causes, missed]);
  });

  it('runs for no update but a forced one, and ends with its label', async () => {
    await loops.create('j', every('1h'));
    await loops.change('j', every('10s'));
    expect(runs()).toBe('');
    await loops.change('j', { task: OperatedLoops.version(1) });
    await loops.endAll('j', 'complete');
    await loops.change('j', { labels: {} });
    await loops.clock.advance(30_000);
    expect(runs()).toBe('complete');
  });
});

describe('the labels of swarm-cronjob', () => {
  const labelled = (more = {}): Partial<ServiceSpec> => ({
    ...restarts({ condition: 'none' }),
    mode: { kind: 'replicated', replicas: 0 },
    labels: { 'swarm.cronjob.enable': 'true', 'swarm.cronjob.schedule': '*/10 * * * * *', ...more },
  });

  it.each([
    [{}, true, 'v2:1'],
    [{}, false, 'v2:1'],
    [{ 'swarm.cronjob.skip-running': 'true' }, false, 'v1:1'],
    [{ 'swarm.cronjob.replicas': '3' }, true, 'v2:3'],
    [{ 'swarm.cronjob.enable': 'false' }, false, ''],
  ])('with %j, first run failed: %s, give %s', async (more, ends, versions) => {
    await loops.create('j', labelled(more));
    await loops.clock.advance(13_000);
    if (ends) {
      await loops.endAll('j', 'failed');
    }
    await loops.clock.advance(10_000);
    expect(loops.versions('j')).toBe(versions);
  });

  it('are left to swarm-cronjob while it is a service', async () => {
    await loops.create('j', labelled());
    await loops.create('cron', {
      task: taskSpec({ container: containerSpec({ image: 'crazymax/swarm-cronjob:1' }) }),
    });
    await loops.clock.advance(30_000);
    await loops.remove('cron');
    expect(loops.versions('j')).toBe('');
    await loops.clock.advance(13_000);
    expect(loops.versions('j')).toBe('v1:1');
  });

  it('are left to a swarm-cronjob elsewhere while its updates come', async () => {
    await loops.create('j', labelled());
    let forceUpdate = 0;
    for (let time = 0; time < 4; time += 1) {
      await loops.clock.advance(10_000);
      const { spec, meta } = loops.service('j');
      expect(spec.task.forceUpdate).toBe(forceUpdate);
      forceUpdate = meta.version;
      await loops.change('j', { task: { ...spec.task, forceUpdate } });
    }
    await loops.clock.advance(23_000);
    expect(loops.service('j').spec.task.forceUpdate).toBe(forceUpdate + 1);
  });
});
