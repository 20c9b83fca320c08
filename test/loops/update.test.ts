import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ServiceSpec, UpdateConfig } from '../../shared/model/service.ts';
import { serviceSpec } from '../support/objects.ts';
import { Loops, policy } from './harness.ts';

let loops: Loops;

beforeEach(() => {
  loops = new Loops();
});

afterEach(() => loops.stop());

async function web(replicas: number, over: Partial<ServiceSpec> = {}): Promise<void> {
  await loops.start(3);
  await loops.create('web', { task: Loops.version(1), mode: { kind: 'replicated', replicas }, ...over });
}

const versions = (): string => loops.versions('web');

describe('a rolling update', () => {
  it('replaces in batches with the delay between them, then watches for the monitor period', async () => {
    await web(6);
    const update = policy({ parallelism: 2, delayMs: 10_000 });
    await loops.change('web', { task: Loops.version(2), update });
    const seen = [versions()];
    for (let round = 0; round < 2; round += 1) {
      await loops.clock.advance(9_000);
      seen.push(versions());
      await loops.clock.advance(1_100);
      seen.push(versions());
    }
    expect(seen).toEqual(['v1:4 v2:2', 'v1:4 v2:2', 'v1:2 v2:4', 'v1:2 v2:4', 'v2:6']);
    expect(loops.store.view.get('service', 'web')?.updateStatus).toMatchObject({
      state: 'updating',
      message: 'update in progress',
    });
    await loops.clock.advance(5_100);
    expect(loops.store.view.get('service', 'web')?.updateStatus).toMatchObject({
      state: 'completed',
      message: 'update completed',
      startedAt: expect.any(Number),
      completedAt: expect.any(Number),
    });
  });

  it('waits for the new task before it goes on', async () => {
    await web(3);
    loops.behaviour = { ...loops.behaviour, startMs: 4_000 };
    await loops.change('web', { task: Loops.version(2), update: policy({ parallelism: 1 }) });
    await loops.clock.advance(3_000);
    expect(versions()).toBe('v1:2');
    await loops.clock.advance(30_000);
    expect(versions()).toBe('v2:3');
  });

  it('replaces all at once when parallelism is 0', async () => {
    await web(5);
    await loops.change('web', { task: Loops.version(2), update: policy({ parallelism: 0 }) });
    expect(versions()).toBe('v2:5');
  });

  it('replaces all at once even if they need several transactions', async () => {
    await web(110);
    loops.behaviour = { ...loops.behaviour, startMs: 5_000 };
    await loops.change('web', {
      task: Loops.version(2),
      update: policy({ parallelism: 0, delayMs: 60_000 }),
    });
    await loops.clock.advance(6_000);
    expect(versions()).toBe('v2:110');
  });

  it('never lets two tasks of a slot run when it stops first', async () => {
    await web(2);
    loops.behaviour = { ...loops.behaviour, stopMs: 2_000 };
    await loops.change('web', { task: Loops.version(2), update: policy({ parallelism: 0 }) });
    expect(loops.tasks('web').filter((task) => task.desiredState === 'ready')).toHaveLength(2);
    expect(versions()).toBe('');
    await loops.clock.advance(2_100);
    expect(versions()).toBe('v2:2');
  });

  it('goes on under a new leader, with the same parallelism', async () => {
    await web(4);
    loops.behaviour = { ...loops.behaviour, startMs: 3_000 };
    await loops.change('web', { task: Loops.version(2), update: policy({ parallelism: 1 }) });
    await loops.clock.advance(4_000);
    await loops.changeLeader();
    expect(loops.running('web').length).toBeGreaterThanOrEqual(3);
    await loops.clock.advance(40_000);
    expect(versions()).toBe('v2:4');
    expect(loops.updateState('web')).toBe('completed');
  });

  it('is superseded by the next one', async () => {
    await web(4);
    const update = policy({ parallelism: 1, delayMs: 60_000 });
    await loops.change('web', { task: Loops.version(2), update });
    expect(versions()).toBe('v1:3 v2:1');
    await loops.change('web', { task: Loops.version(3), update: policy({ parallelism: 0 }) });
    expect(versions()).toBe('v3:4');
    await loops.clock.advance(6_000);
    expect(loops.updateState('web')).toBe('completed');
  });

  it('replaces tasks whose published ports changed, but not for a change of update policy', async () => {
    await web(1);
    const [before] = loops.running('web');
    await loops.change('web', { update: policy({ delayMs: 1 }) });
    expect(loops.running('web')[0]?.id).toBe(before?.id);
    expect(loops.updateState('web')).toBeUndefined();
    const port = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'ingress' } as const;
    await loops.change('web', { endpoint: { mode: 'vip', ports: [port] } });
    expect(loops.running('web').map((task) => task.id)).not.toContain(before?.id);
    expect(loops.updateState('web')).toBe('updating');
  });

  it('does not move a task whose node satisfies the new constraint', async () => {
    await web(3);
    const before = loops.running('web');
    const placement = { constraints: ['node.id != n9'], preferences: [], maxReplicas: 0, platforms: [] };
    await loops.change('web', { task: { ...Loops.version(1), placement } });
    expect(loops.running('web').map((task) => task.id)).toEqual(before.map((task) => task.id));
    const strict = { ...placement, constraints: ['node.id == n2'] };
    await loops.change('web', { task: { ...Loops.version(1), placement: strict } });
    await loops.clock.advance(30_000);
    expect(loops.running('web').map((task) => task.nodeId)).toEqual(['n2', 'n2', 'n2']);
  });
});

describe('an update that fails', () => {
  const failing = (version: number) => ({
    ...loops.behaviour,
    start: (task: { spec: { forceUpdate: number } }) =>
      task.spec.forceUpdate === version ? ('failed' as const) : ('running' as const),
  });
  const failFirstOf = (version: number) => {
    let victim: string | undefined;
    loops.behaviour = {
      ...loops.behaviour,
      start: (task) => {
        victim ??= task.spec.forceUpdate === version ? task.id : undefined;
        return task.id === victim ? 'failed' : 'running';
      },
    };
  };

  it('pauses and names the task', async () => {
    await web(4);
    loops.behaviour = failing(2);
    await loops.change('web', { task: Loops.version(2), update: policy({}) });
    await loops.clock.advance(3_000);
    expect(versions()).toBe('v1:3');
    const failed = loops.tasks('web').filter((task) => task.spec.forceUpdate === 2);
    const status = loops.store.view.get('service', 'web')?.updateStatus;
    expect(status?.state).toBe('paused');
    expect(
      failed.map((task) => `update paused due to failure or early termination of task ${task.id}`),
    ).toContain(status?.message);
    await loops.changeLeader();
    await loops.clock.advance(30_000);
    expect(versions()).toBe('v1:3');
  });

  it('goes on after a pause when the spec is changed again', async () => {
    await web(4);
    loops.behaviour = failing(2);
    await loops.change('web', { task: Loops.version(2), update: policy({}) });
    await loops.clock.advance(10_000);
    await loops.change('web', { task: Loops.version(3) });
    await loops.clock.advance(30_000);
    expect(versions()).toBe('v3:4');
    expect(loops.updateState('web')).toBe('completed');
  });

  it('counts a task that ends within the monitor period', async () => {
    await web(2);
    await loops.change('web', { task: Loops.version(2), update: policy({ delayMs: 20_000 }) });
    await loops.clock.advance(4_000);
    const fresh = loops.running('web').find((task) => task.spec.forceUpdate === 2);
    await loops.end(fresh?.id ?? '', 'failed');
    expect(loops.updateState('web')).toBe('paused');
  });

  it('counts a task that becomes unhealthy within it, even if it stops later', async () => {
    await web(2);
    await loops.change('web', { task: Loops.version(2), update: policy({ delayMs: 20_000 }) });
    await loops.clock.advance(4_000);
    const fresh = loops.running('web').find((task) => task.spec.forceUpdate === 2);
    await loops.sicken(fresh?.id ?? '');
    expect(loops.updateState('web')).toBe('paused');
  });

  it('does not count one that is moved because its node changed', async () => {
    const placement = {
      constraints: ['node.labels.zone != west'],
      preferences: [],
      maxReplicas: 0,
      platforms: [],
    };
    await web(2);
    const task = { ...Loops.version(2), placement };
    await loops.change('web', { task, update: policy({ delayMs: 20_000 }) });
    await loops.clock.advance(4_000);
    const fresh = loops.running('web').find((one) => one.spec.forceUpdate === 2);
    loops.behaviour = { ...loops.behaviour, stopMs: 3_000 };
    await loops.setNode(fresh?.nodeId ?? '', { labels: { zone: 'west' } });
    await loops.clock.advance(1_000);
    expect(loops.running('web').map(({ id }) => id)).not.toContain(fresh?.id);
    expect(loops.updateState('web')).toBe('updating');
  });

  it('does not count one that ends later', async () => {
    await web(2);
    await loops.change('web', { task: Loops.version(2), update: policy({ delayMs: 20_000 }) });
    await loops.clock.advance(6_000);
    const fresh = loops.running('web').find((task) => task.spec.forceUpdate === 2);
    await loops.end(fresh?.id ?? '', 'failed');
    await loops.clock.advance(60_000);
    expect(versions()).toBe('v2:2');
    expect(loops.updateState('web')).toBe('completed');
  });

  describe('under a new leader', () => {
    /** One of four is new, and has run for longer than it is watched. */
    const longAfterTheFirst = async (over: Partial<UpdateConfig> = {}) => {
      await web(4);
      await loops.change('web', { task: Loops.version(2), update: policy({ delayMs: 60_000, ...over }) });
      await loops.clock.advance(20_000);
    };
    const endTheNew = () =>
      loops.end(loops.running('web').find((task) => task.spec.forceUpdate === 2)?.id ?? '', 'failed');
    const sickenTheNew = () =>
      loops.sicken(loops.running('web').find((task) => task.spec.forceUpdate === 2)?.id ?? '');

    it.each([
      ['before the change', () => endTheNew().then(() => loops.changeLeader())],
      [
        'between the leaders',
        () =>
          loops
            .stop()
            .then(endTheNew)
            .then(() => loops.changeLeader()),
      ],
      ['after the change', () => loops.changeLeader().then(endTheNew)],
      ['after it became unhealthy before', () => sickenTheNew().then(() => loops.changeLeader())],
    ])('does not count a task that ran for long and ended %s', async (_name, crash) => {
      await longAfterTheFirst();
      await crash();
      await loops.clock.advance(300_000);
      expect([versions(), loops.updateState('web')]).toEqual(['v2:4', 'completed']);
    });

    it('still counts what failed early and was tolerated', async () => {
      failFirstOf(2);
      await longAfterTheFirst({ maxFailureRatio: 0.25 });
      await loops.changeLeader();
      await loops.clock.advance(61_000);
      expect([versions(), loops.updateState('web')]).toEqual(['v1:2 v2:2', 'updating']);
      const newest = loops.running('web').reduce((a, b) => (a.meta.createdAt > b.meta.createdAt ? a : b));
      await loops.end(newest.id, 'failed');
      expect(loops.updateState('web')).toBe('paused');
    });
  });

  it.each(['failed', 'rejected'] as const)('goes on when told to continue: %s', async (state) => {
    await web(3);
    loops.behaviour = {
      ...loops.behaviour,
      start: ({ spec }) => (spec.forceUpdate === 2 ? state : 'running'),
    };
    await loops.change('web', { task: Loops.version(2), update: policy({ failureAction: 'continue' }) });
    await loops.clock.advance(30_000);
    expect(versions()).toBe('');
    expect(loops.updateState('web')).toBe('completed');
  });

  it('tolerates the allowed share of failures', async () => {
    await web(4);
    failFirstOf(2);
    await loops.change('web', { task: Loops.version(2), update: policy({ maxFailureRatio: 0.25 }) });
    await loops.clock.advance(30_000);
    expect(loops.tasks('web').filter((task) => task.status.state === 'failed')).toHaveLength(1);
    expect(versions()).toBe('v2:4');
    expect(loops.updateState('web')).toBe('completed');
  });

  it('rolls back to the spec before', async () => {
    await web(4);
    loops.behaviour = failing(2);
    const untouched = loops.running('web').map((task) => task.id);
    await loops.change('web', { task: Loops.version(2), update: policy({ failureAction: 'rollback' }) });
    await loops.clock.advance(1_000);
    expect(loops.updateState('web')).toBe('rollback_started');
    expect(versions()).toBe('v1:4');
    expect(loops.tasks('web').filter((task) => task.spec.forceUpdate === 2)).toHaveLength(1);
    await loops.clock.advance(30_000);
    expect(loops.running('web').filter((task) => untouched.includes(task.id))).toHaveLength(3);
    const service = loops.store.view.get('service', 'web');
    expect(service?.updateStatus).toMatchObject({
      state: 'rollback_completed',
      message: 'rollback completed',
    });
    expect(service?.spec.task).toEqual(serviceSpec({ task: Loops.version(1) }).task);
    expect(service?.previousSpec).toBeUndefined();
  });

  it('carries out a rollback that the operator asked for', async () => {
    await web(3);
    await loops.change('web', { task: Loops.version(2), update: policy({ parallelism: 0 }) });
    await loops.clock.advance(10_000);
    await loops.store.update((tx) => {
      const service = tx.get('service', 'web');
      if (service?.previousSpec === undefined) {
        throw new Error('nothing to roll back to');
      }
      const { previousSpec, previousSpecVersion: _old, ...rest } = service;
      const updateStatus = { state: 'rollback_started', message: 'manually requested rollback' } as const;
      tx.update('service', { ...rest, spec: previousSpec, specVersion: 3, updateStatus });
    });
    await loops.clock.advance(30_000);
    expect(versions()).toBe('v1:3');
    expect(loops.updateState('web')).toBe('rollback_completed');
  });

  it('pauses a rollback that fails itself, and never calls it completed', async () => {
    await web(3);
    await loops.change('web', {
      task: Loops.version(2),
      update: policy({ failureAction: 'rollback', parallelism: 0 }),
    });
    loops.behaviour = { ...loops.behaviour, start: () => 'failed' };
    for (const task of loops.running('web')) {
      await loops.end(task.id, 'failed');
    }
    await loops.clock.advance(60_000);
    expect(loops.updateState('web')).toBe('rollback_paused');
  });
});

describe('the next update after an update that was rolled back', () => {
  /** All of version 2 run; then one fails, and the rollback takes its time. */
  const rollingBack = async () => {
    await web(4, { rollback: policy({ delayMs: 20_000 }) });
    const update = policy({ failureAction: 'rollback', parallelism: 0 });
    await loops.change('web', { task: Loops.version(2), update });
    await loops.end(loops.running('web')[0]?.id ?? '', 'failed');
    expect(loops.updateState('web')).toBe('rollback_started');
  };

  it('replaces tasks that the rollback had not reached', async () => {
    await rollingBack();
    expect(versions()).toContain('v2:');
    await loops.change('web', { task: Loops.version(3) });
    await loops.clock.advance(30_000);
    expect([versions(), loops.updateState('web')]).toEqual(['v3:4', 'completed']);
  });

  it('replaces tasks that a paused rollback left', async () => {
    await rollingBack();
    const restored = loops.running('web').find((task) => task.spec.forceUpdate === 1);
    await loops.end(restored?.id ?? '', 'failed');
    expect([versions(), loops.updateState('web')]).toEqual(['v2:3', 'rollback_paused']);
    await loops.change('web', { task: Loops.version(3) });
    await loops.clock.advance(30_000);
    expect([versions(), loops.updateState('web')]).toEqual(['v3:4', 'completed']);
  });
});
