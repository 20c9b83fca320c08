// Stopped services and one-off commands: the real control API and loops, with simulated agents on n1, n2 and n3.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { judgeServices } from '../../shared/doctor/service_checks.ts';
import { countTasks } from '../../manager/control/calls/services.ts';
import { hostnamesOf } from '../../manager/dispatcher/views/task_hostname.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import {
  DETACHED_KEPT_MS,
  DETACHED_LABEL,
  ONE_OFF_LABEL,
  ONE_OFF_LEASE_MS,
} from '../../shared/api/one_off.ts';
import { COMPOSE_LABEL, STOPPED_LABEL } from '../../shared/api/stack_labels.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import { DEPENDS_ON_LABEL } from '../../shared/model/dependency.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { serviceSpec, taskSpec } from '../support/objects.ts';
import { Loops } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const JOB = { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 } as const;
const NEVER = { condition: 'none', delayMs: 0, maxAttempts: 0 } as const;
const FILES = { type: 'volume', source: 'data', target: '/files', readOnly: false } as const;
const replicas = (count: number) => ({ mode: { kind: 'replicated', replicas: count } }) as const;
const running = (container: Partial<ContainerSpec>) => ({
  task: taskSpec({ container: { ...taskSpec().container, ...container } }),
});

let loops: OperatedLoops;
beforeEach(async () => {
  loops = new OperatedLoops({ wholePlanReplicas: 3 });
  await loops.start(3);
});
afterEach(() => loops.stop());

const pass = (ms = 10_000) => loops.clock.advance(ms);
const where = (name: string) => loops.running(name).map(({ nodeId }) => nodeId);
const names = () => [...loops.store.view.all('service')].map(({ spec }) => spec.name);

async function stop(name: string): Promise<void> {
  await loops.change(name, { labels: { ...loops.service(name).spec.labels, [STOPPED_LABEL]: 'true' } });
}

async function start(name: string): Promise<void> {
  const { [STOPPED_LABEL]: _, ...labels } = loops.service(name).spec.labels;
  await loops.change(name, { labels });
}

describe('a stopped service', () => {
  it.each<[string, Partial<ServiceSpec>, number]>([
    ['two replicas', replicas(2), 2],
    ['so many replicas that it has a census', replicas(9), 9],
    ['a task on each node', { mode: { kind: 'global' } }, 3],
    ['no restarts', { ...replicas(1), task: taskSpec({ restart: NEVER }) }, 1],
  ])(
    'with %s keeps its tasks for their logs, is no fault, and gets all of them back',
    async (_, spec, count) => {
      await loops.create('web', spec);
      await stop('web');
      await loops.changeLeader();
      await pass();
      const { view } = loops.store;
      expect(loops.tasks('web').map(({ status }) => status.state)).toEqual(Array(count).fill('shutdown'));
      expect(countTasks(view, loops.service('web'))).toMatchObject({ runningTasks: 0, desiredTasks: 0 });
      const [judged] = judgeServices([loops.service('web')], loops.tasks('web'), [...view.all('node')], 0);
      expect(judged?.findings).toEqual([]);
      await start('web');
      await pass();
      expect(loops.running('web')).toHaveLength(count);
    },
  );

  it('keeps its slots and its home', async () => {
    await loops.create('db', { ...replicas(1), ...running({ mounts: [FILES] }) });
    const before = loops.placed('db');
    await stop('db');
    await loops.create('other', replicas(5));
    await start('db');
    await pass();
    expect(loops.placed('db')).toEqual(before);
  });

  it.each([FILES, { ...FILES, source: 'data-{{.Service.Name}}' }])(
    'gets no further replica on the database $source',
    async (mount) => {
      await loops.create('db', { ...replicas(1), ...running({ mounts: [mount] }) });
      const name = mount.source.replace('{{.Service.Name}}', 'db');
      loops.volumes.replace(where('db')[0] ?? '', [
        { name, createdAt: 0, usedAt: 0, isDatabase: true, server: 'db' },
      ]);
      await stop('db');
      await pass();
      await expect(loops.change('db', replicas(2))).rejects.toThrow('a further replica of db');
      await start('db');
      await pass();
      expect(where('db')).toHaveLength(1);
    },
  );

  it('is no version, so a rollback neither stops nor starts it', async () => {
    const rollBack = async () => {
      const { spec, meta } = loops.service('web');
      await loops.api.updateService(
        { ref: 'web', version: meta.version, spec, rollback: 'previous' },
        CONTEXT,
      );
      await pass(30_000);
    };
    await loops.create('web', { ...replicas(1), task: Loops.version(1) });
    await loops.change('web', { task: Loops.version(2) });
    await stop('web');
    await rollBack();
    expect(loops.running('web')).toEqual([]);
    await start('web');
    await pass();
    expect(loops.versions('web')).toBe('v1:1');
    await stop('web');
    await loops.change('web', { labels: {}, task: Loops.version(3) });
    await rollBack();
    expect(loops.versions('web')).toBe('v1:1');
  });

  it('starts after the services that it depends on', async () => {
    await loops.create('db', replicas(1));
    await loops.create('web', {
      ...replicas(1),
      labels: { [COMPOSE_LABEL]: 'true', [DEPENDS_ON_LABEL]: 'db' },
    });
    await stop('web');
    await stop('db');
    await start('web');
    await pass();
    expect(loops.tasks('web').map(({ status }) => status.error)).toContain('waiting for db to be healthy');
    await start('db');
    await pass();
    expect(loops.running('web')).toHaveLength(1);
  });

  it.each(['code that has run', 'new code'])(
    'starts %s after the services behind its completed jobs, unless those stay stopped',
    async (code) => {
      const needing = (names: string) => ({ labels: { [COMPOSE_LABEL]: 'true', [DEPENDS_ON_LABEL]: names } });
      const placed = (...constraints: string[]) => ({
        task: taskSpec({ placement: { constraints, preferences: [], maxReplicas: 0, platforms: [] } }),
      });
      await loops.create('db', replicas(1));
      await loops.create('migrate', { mode: JOB, ...needing('db') });
      await loops.endAll('migrate', 'complete');
      await loops.create('seed', { mode: JOB, ...needing('migrate:completed') });
      await loops.endAll('seed', 'complete');
      await loops.create('web', { ...replicas(1), ...needing('seed:completed') });
      await stop('web');
      await stop('db');
      await start('web');
      await pass();
      expect(where('web')).toHaveLength(1);

      await stop('web');
      // The simulated agents report no container, which is the sign that a task has run.
      await loops.store.update((tx) => {
        for (const task of code === 'new code' ? [] : tx.tasksByService(loops.service('web').id)) {
          const container = { containerId: 'c', pid: 0, exitCode: 0 };
          tx.update('task', { ...task, status: { ...task.status, container } });
        }
      });
      await loops.change('db', { labels: {}, ...placed('node.id==none') });
      await start('web');
      await pass();
      expect(loops.tasks('web').map(({ status }) => status.error)).toContain('waiting for db to be healthy');
      await loops.change('db', placed());
      await pass(30_000);
      expect(where('web')).toHaveLength(1);
    },
  );

  it('runs a job again only if the stop has cut it short', async () => {
    await loops.create('migrate', { mode: JOB });
    await stop('migrate');
    expect(loops.running('migrate')).toEqual([]);
    await start('migrate');
    expect(loops.running('migrate')).toHaveLength(1);
    await loops.endAll('migrate', 'complete');
    await stop('migrate');
    await start('migrate');
    expect(loops.service('migrate').runs?.map(({ state }) => state)).toEqual(['complete', 'replaced']);
  });

  it('leaves out the times of its schedule, and does not make up for them', async () => {
    const labels = { 'skein.schedule': '@every 1m', 'skein.schedule.catch-up': 'once' };
    await loops.create('nightly', { mode: JOB, labels });
    await stop('nightly');
    await pass(300_000);
    await start('nightly');
    await pass();
    expect(loops.service('nightly').runs).toBeUndefined();
    await pass(60_000);
    expect(loops.running('nightly')).toHaveLength(1);
  });

  it('says so when it is scaled', async () => {
    await loops.create('web', replicas(1));
    await stop('web');
    const { spec, meta } = loops.service('web');
    const request = {
      ref: 'web',
      version: meta.version,
      spec: { ...spec, ...replicas(2) },
      rollback: 'none',
    } as const;
    expect((await loops.api.updateService(request, CONTEXT)).warnings.join()).toContain('web is stopped');
  });

  it('is refused while a manager would not act on it', async () => {
    await loops.create('web', replicas(1));
    await loops.store.update((tx) => {
      for (const node of [...tx.all('node')]) {
        tx.update('node', { ...node, role: 'manager' });
      }
    });
    await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'stack-commands'));
    await expect(stop('web')).rejects.toThrow('stopping a service needs this release on every manager');
  });
});

describe('a one-off command', () => {
  async function run(container: Partial<ContainerSpec>, name = 'db-run'): Promise<string> {
    const spec = serviceSpec({ name, mode: JOB, labels: { [ONE_OFF_LABEL]: 'db' }, ...running(container) });
    const { warnings } = await loops.api.createService({ spec }, CONTEXT);
    await loops.settle();
    return warnings.join();
  }
  async function createDatabase(): Promise<void> {
    await loops.create('db', { ...replicas(1), ...running({ mounts: [FILES] }) });
    loops.volumes.replace(where('db')[0] ?? '', [
      { name: 'data', createdAt: 0, usedAt: 0, isDatabase: true, server: 'db' },
    ]);
  }
  const isReadOnly = (name = 'db-run') => loops.running(name)[0]?.spec.container.mounts[0]?.readOnly;

  it('runs at the home of its data, and leaves no trace in that record', async () => {
    await loops.create('db', { ...replicas(1), ...running({ mounts: [FILES] }) });
    const before = copiesOf(loops.store.view, 'data');
    await run({ mounts: [FILES], args: ['ls'], hostname: 'db' });
    expect([where('db-run'), isReadOnly()]).toEqual([where('db'), false]);
    expect(copiesOf(loops.store.view, 'data')).toEqual(before);
    expect(loops.running('db-run').map((task) => hostnamesOf(loops.store.view, task))).toEqual([[]]);
  });

  it.each([
    [{}, 'none'],
    [{ [DETACHED_LABEL]: 'true' }, 'local'],
  ])('with the labels %j has the log driver %s', async (more, name) => {
    const task = { ...running({}).task, logDriver: { name: 'local', options: {} } };
    const spec = serviceSpec({ name: 'db-run', mode: JOB, labels: { [ONE_OFF_LABEL]: 'db', ...more }, task });
    await loops.api.createService({ spec }, CONTEXT);
    await loops.settle();
    expect(loops.running('db-run')[0]?.logDriver?.name).toBe(name);
  });

  it("gets the registry login of its service, unless that is another stack's", async () => {
    await loops.create('db', running({ registryAuth: 'login' }));
    await run({});
    await loops.create('spy', {
      mode: JOB,
      labels: { [ONE_OFF_LABEL]: 'db', 'com.docker.stack.namespace': 'shop' },
    });
    const loginOf = (name: string) =>
      loops.store.view.byName('service', name)[0]?.spec.task.container.registryAuth;
    expect([loginOf('db-run'), loginOf('spy')]).toEqual(['login', undefined]);
  });

  it('gives no home to the data of several replicas', async () => {
    await loops.create('db', { ...replicas(3), ...running({ mounts: [FILES] }) });
    await run({ mounts: [FILES], args: ['ls'] });
    expect([where('db-run').length, copiesOf(loops.store.view, 'data')]).toEqual([1, []]);
  });

  it('can only read a live database, and is refused if it is the server', async () => {
    await createDatabase();
    await expect(run({ mounts: [FILES] })).rejects.toThrow('would be a second server');
    expect(await run({ mounts: [FILES], args: ['mysqld'], image: 'newer:1' })).toContain('can only read it');
    expect([where('db-run'), isReadOnly()]).toEqual([where('db'), true]);
  });

  it('writes a stopped database, which a second command can then only read', async () => {
    await createDatabase();
    const home = where('db');
    await stop('db');
    await run({ mounts: [FILES], args: ['repair'] });
    await run({ mounts: [FILES], args: ['look'] }, 'second');
    expect([where('db-run'), isReadOnly(), isReadOnly('second')]).toEqual([home, false, true]);
  });

  it('needs no client if it is detached and runs, and goes an hour after its end', async () => {
    const labels = { [ONE_OFF_LABEL]: 'db', [DETACHED_LABEL]: 'true' };
    const placement = { constraints: ['node.id==none'], preferences: [], maxReplicas: 0, platforms: [] };
    await loops.create('db-run', { mode: JOB, labels });
    await loops.create('never', { mode: JOB, labels, task: taskSpec({ placement }) });
    await pass(3 * ONE_OFF_LEASE_MS);
    expect(names()).toEqual(['db-run']);
    await loops.endAll('db-run', 'complete');
    await pass(DETACHED_KEPT_MS - 1_000);
    expect(names()).toEqual(['db-run']);
    await pass();
    expect(names()).toEqual([]);
  });

  it('lives while its client renews it, runs only once, and goes with its secrets when the client has gone', async () => {
    const data = Buffer.from('x');
    await loops.api.createSecret(
      { spec: { name: 'key', labels: { [ONE_OFF_LABEL]: 'db-run' }, data } },
      CONTEXT,
    );
    const secrets = () => [...loops.store.view.all('secret')];
    const file = { name: 'key', uid: '0', gid: '0', mode: 0o444 };
    await run({ secrets: secrets().map(({ id }) => ({ secretId: id, secretName: 'key', file })) });
    await loops.endAll('db-run', 'complete');
    for (let round = 0; round < 3; round += 1) {
      await pass(ONE_OFF_LEASE_MS - 1_000);
      await loops.change('db-run', {});
    }
    await pass(ONE_OFF_LEASE_MS - 1_000);
    await loops.changeLeader();
    await pass(ONE_OFF_LEASE_MS - 1_000);
    expect([loops.tasks('db-run').length, secrets().length]).toEqual([1, 1]);
    await pass();
    expect([names(), secrets(), [...loops.store.view.all('task')]]).toEqual([[], [], []]);
  });
});
