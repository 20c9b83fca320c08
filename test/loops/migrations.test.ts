// A release and its migration, deployed in either order. The image tells the release.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { containerSpecOf } from '../../shared/model/task_spec.ts';
import { taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const STACK = { 'com.docker.stack.namespace': 'shop' };

function release(image: string, condition: 'any' | 'none') {
  return taskSpec({
    container: { ...taskSpec().container, image },
    restart: { condition, delayMs: 0, maxAttempts: 0 },
  });
}
const app = (image: string, labels = {}): Partial<ServiceSpec> => ({
  task: release(image, 'any'),
  mode: { kind: 'replicated', replicas: 2 },
  labels: { ...STACK, 'skein.depends-on': 'migrate:completed', ...labels },
});
const migration = (image: string): Partial<ServiceSpec> => ({
  task: release(image, 'none'),
  mode: { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 },
  labels: { ...STACK, 'com.docker.stack.image': image },
});

describe.each([
  ['a small service', {}],
  ['a service with a census', { wholePlanReplicas: 0 }],
])('%s', (_kind, options) => {
  let loops: OperatedLoops;
  const pass = (ms = 60_000) => loops.clock.advance(ms);
  const images = (name = 'web') =>
    loops
      .running(name)
      .map((task) => containerSpecOf(task).image)
      .join();
  const ids = (name = 'web') => loops.running(name).map(({ id }) => id);

  async function end(name: string, state: 'complete' | 'failed'): Promise<void> {
    await loops.endAll(name, state);
    await pass();
  }

  async function deployFailing(image: string): Promise<void> {
    await loops.change('migrate', migration(image));
    await loops.change('web', app(image));
    await end('migrate', 'failed');
  }

  beforeEach(async () => {
    loops = new OperatedLoops(options);
    await loops.start(2);
    await loops.create('migrate', migration('v1'));
    await loops.create('web', app('v1', { 'com.docker.stack.image': 'v1' }));
    await end('migrate', 'complete');
  });
  afterEach(() => loops.stop());

  it.each([2_000, 20_000])('waits for a migration that is updated %i ms later', async (laterMs) => {
    const before = ids();
    await loops.change('web', app('v2', { 'com.docker.stack.image': laterMs > 3_000 ? 'v2' : 'v1' }));
    await pass(laterMs);
    await loops.change('migrate', migration('v2'));
    await loops.changeLeader();
    await pass();
    expect(ids()).toEqual(before);
    await end('migrate', 'complete');
    expect(images()).toBe('v2,v2');
    expect(loops.service('web').updateStatus?.state).toBe('completed');
  });

  it('waits as a new service, and behind a service that waits', async () => {
    const behind = { 'skein.depends-on': 'web' };
    await loops.create('front', app('v1', behind));
    await loops.change('front', app('v2', behind));
    await loops.create('worker', app('v2'));
    await loops.change('web', app('v2'));
    await loops.change('migrate', migration('v2'));
    await pass();
    expect([images('front'), images('worker')]).toEqual(['v1,v1', '']);
    await end('migrate', 'complete');
    expect([images('front'), images('worker')]).toEqual(['v2,v2', 'v2,v2']);
  });

  it('restarts and scales the old release after failed migrations, and goes on after a good one', async () => {
    await deployFailing('v2');
    await deployFailing('v3');
    expect(loops.service('web').updateStatus).toMatchObject({
      state: 'paused',
      message: expect.stringContaining('migrate'),
    });
    await end('web', 'failed');
    await loops.change('web', { mode: { kind: 'replicated', replicas: 3 } });
    expect(images()).toBe('v1,v1,v1');
    await loops.change('migrate', {});
    await end('migrate', 'complete');
    expect(images()).toBe('v3,v3,v3');
  });

  it('rolls back to the release that runs, and not forward past the migration', async () => {
    const before = ids();
    await deployFailing('v2');
    await deployFailing('v3');
    for (const image of ['v1', 'v3']) {
      const { spec, meta } = loops.service('web');
      await loops.api.updateService(
        { ref: 'web', version: meta.version, spec, rollback: 'previous' },
        CONTEXT,
      );
      await pass();
      expect(loops.service('web').spec.task.container.image).toBe(image);
      expect(ids()).toEqual(before);
    }
  });

  it('keeps the old release behind a service that has returned to its last spec', async () => {
    const compose = { 'skein.compose': 'true' };
    const behind = { ...compose, 'skein.depends-on': 'web' };
    await loops.create('front', app('v1', behind));
    await loops.change('migrate', migration('v2'));
    await loops.change('web', app('v2', compose));
    await loops.change('front', app('v2', behind));
    const { spec, meta } = loops.service('web');
    await loops.api.updateService({ ref: 'web', version: meta.version, spec, rollback: 'previous' }, CONTEXT);
    await end('migrate', 'complete');
    expect([images(), images('front')]).toEqual(['v1,v1', 'v1,v1']);
    expect(loops.service('front').updateStatus?.state).toBe('paused');
    await loops.change('front', app('v2', behind));
    await pass();
    expect(images('front')).toBe('v2,v2');
  });

  it('restarts when only the migration was updated and has failed', async () => {
    await loops.change('migrate', migration('v2'));
    await end('migrate', 'failed');
    await end('web', 'failed');
    expect(images()).toBe('v1,v1');
  });

  it('is updated alone, and at once if its deploy keeps the order', async () => {
    await loops.change('web', app('v2'));
    await pass();
    expect(images()).toBe('v2,v2');
    await loops.change('web', app('v3', { 'skein.compose': 'true' }));
    expect(images()).toContain('v3');
  });

  it('keeps the run of a job in an unchanged deploy', async () => {
    await loops.change('migrate', migration('v2'));
    const before = ids('migrate');
    await loops.change('migrate', migration('v2'));
    expect(before).toHaveLength(1);
    expect(ids('migrate')).toEqual(before);
  });
});
