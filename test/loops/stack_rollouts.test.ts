// Rollouts of stacks on the real control API and loops. test/sim/operations has them under elections.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { OperationRunner } from '../../manager/operations/runner.ts';
import { RolloutDriver } from '../../manager/rollouts/driver.ts';
import { releasesOf } from '../../manager/stacks/release_configs.ts';
import { neededFeature } from '../../manager/store/newer_state.ts';
import { RELEASE_LABEL, RELEASE_STATE_LABEL } from '../../shared/api/stack_history.ts';
import { STOPPED_LABEL } from '../../shared/api/stack_labels.ts';
import { silentLogger } from '../../shared/log.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { CANARY_LABEL } from '../../shared/model/rollout.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { RolloutWish } from '../../shared/model/stack.ts';
import { isContainerTask, isServing } from '../../shared/model/task.ts';
import type { GetStackRequest } from '../../shared/protocol/stacks.ts';
import { seededRandom } from '../../shared/random.ts';
import { containerSpec, network, node, taskSpec } from '../support/objects.ts';
import { JOB, servicesIn, stackSpec, submission } from '../support/rollouts.ts';
import { policy } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;
let runner: OperationRunner;

beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(2);
  const { store, clock, volumes, progress } = loops;
  const rollout = new RolloutDriver({ store, clock, volumes, progress, random: seededRandom(11) });
  runner = new OperationRunner({ store, clock, progress, log: silentLogger, drivers: { rollout } });
  await runner.start();
  const states = { broken: 'failed', job: 'complete', slow: 'starting' } as const;
  const start = ({ spec }: { spec: ServiceSpec['task'] }) =>
    Reflect.get(states, spec.container.image) ?? 'running';
  loops.behaviour = { start, startMs: 10, stopMs: 10 };
});
afterEach(async () => {
  await runner.stop();
  await loops.stop();
});

const spec = (key: string, image: string, over?: Partial<ServiceSpec>) => stackSpec('s', key, image, over);
const request = (specs: readonly ServiceSpec[], wish?: Partial<RolloutWish>) =>
  submission(loops.store.view, 's', specs, wish);
const services = () => servicesIn(loops.store.view, 's');
const history = () => releasesOf(loops.store.view, 's').map(({ state }) => state);
const idOf = (key: string) => loops.service(`s_${key}`).id;
const rolloutOf = (ref: string) => loops.api.getRollout({ ref }, CONTEXT);
const onPort = (published: number): Partial<ServiceSpec> => ({
  endpoint: { mode: 'vip', ports: [{ name: '', protocol: 'tcp', target: 80, published, mode: 'ingress' }] },
});
const ON_MISSING_NETWORK = {
  task: taskSpec({ networks: [{ target: 'gone', aliases: [], driverOptions: {} }] }),
};

async function deploy(specs: readonly ServiceSpec[], wish?: Partial<RolloutWish>, waitMs = 60_000) {
  const { operationId } = await loops.api.submitRollout(request(specs, wish), CONTEXT);
  await loops.clock.advance(waitMs);
  return operationId;
}

const ask = (fields: Partial<GetStackRequest> = {}) =>
  loops.api.getStack(
    { name: 's', isAwaited: false, place: '', waitedMs: 0, isLeaving: false, ...fields },
    CONTEXT,
  );

/** As a command that waits for its turn. @returns whether the stack is still busy */
async function awaitTurn(seconds: number, meanwhile?: () => Promise<unknown>): Promise<boolean> {
  for (let second = 0; second < seconds; second += 1) {
    await meanwhile?.();
    await ask({ isAwaited: true });
    await loops.clock.advance(1_000);
  }
  return (await ask()).isBusy;
}

it('judges a release that nobody follows, prunes after that, and drops the plan', async () => {
  await deploy([spec('web', 'v1'), spec('old', 'v1')]);
  await deploy([spec('web', 'v2')], { removedLast: [idOf('old')] }, 500);
  expect([history(), services()]).toEqual([
    ['deploying', 'deployed'],
    ['old v1 replicated', 'web v2 replicated'],
  ]);
  await loops.clock.advance(60_000);
  expect([history(), services()]).toEqual([['deployed', 'deployed'], ['web v2 replicated']]);
  expect(loops.store.view.get('stack', 's')?.plan).toBeUndefined();
  expect(neededFeature(loops.store.view)).toBe('operations');
  const [config] = loops.store.view.byName('config', 's.release.2');
  expect(config?.spec.labels).toMatchObject({ [RELEASE_LABEL]: '2', [RELEASE_STATE_LABEL]: 'deployed' });
});

it.each([
  ['crashes', spec('web', 'broken'), 'failed'],
  ['never gets ready', spec('web', 'slow'), 'late'],
  ['is refused', spec('web', 'v1', ON_MISSING_NETWORK), 'refused'],
  [
    'finds no node',
    spec('web', 'v1', {
      task: taskSpec({
        placement: { constraints: ['node.id==none'], preferences: [], maxReplicas: 0, platforms: [] },
      }),
    }),
    'failed',
  ],
])('a service that %s fails the release, and nothing is pruned', async (_, web, kind) => {
  await deploy([spec('old', 'v1')]);
  const timed = { ...request([web], { removedLast: [idOf('old')] }), timeoutMs: 40_000 };
  const { operationId } = await loops.api.submitRollout(timed, CONTEXT);
  await loops.clock.advance(41_000);
  expect(await rolloutOf(operationId)).toMatchObject({
    faults: [{ kind, subject: 's_web' }],
    isUndone: false,
  });
  expect(history()).toEqual(['failed', 'deployed']);
  expect(services()).toContain('old v1 replicated');
});

it('a service that waits for a slow dependency has not failed', async () => {
  const id = await deploy([spec('db', 'slow'), spec('web', 'v1', { labels: { 'skein.depends-on': 'db' } })]);
  expect(loops.progress.get(id).parts.map(({ state }) => state)).toEqual(['busy', 'busy']);
});

it('says that the services run as before if the only change has returned by itself', async () => {
  const update = policy({ failureAction: 'rollback' });
  await deploy([spec('web', 'v1', { update })]);
  const id = await deploy([spec('web', 'broken', { update })]);
  expect(await rolloutOf(id)).toMatchObject({
    isUndone: true,
    faults: [{ text: expect.stringContaining('rolled back') }],
  });
});

it.each([
  [{}, ['db v1 replicated'], 'has its earlier spec again'],
  [{ mode: JOB }, [], 'is removed'],
])('a refused successor says what became of the service (%#)', async (over, left, text) => {
  await deploy([spec('db', 'mode' in over ? 'job' : 'v1', over)]);
  const id = await deploy([spec('db', 'v2', { ...ON_MISSING_NETWORK, mode: { kind: 'global' } })]);
  expect(services()).toEqual(left);
  expect((await rolloutOf(id)).faults).toMatchObject([{ text: expect.stringContaining(text) }]);
});

it('refuses a plan that another command has overtaken, and one while a manager is older', async () => {
  const stale = request([spec('web', 'v1')]);
  await deploy([spec('web', 'v2')], {}, 100);
  for (const refused of [stale, request([spec('web', 'v3')])]) {
    await expect(loops.api.submitRollout(refused, CONTEXT)).rejects.toMatchObject({ code: 'stack-changed' });
  }
  await loops.store.update((tx) => tx.create('node', node({ id: 'older', role: 'manager' })));
  await expect(loops.api.submitRollout(stale, CONTEXT)).rejects.toThrow('on every manager');
});

it('a rollout gives way only if nobody follows it and another command waits', async () => {
  const ref = await deploy([spec('web', 'slow')]);
  expect(history()).toEqual(['deploying']);
  expect(await awaitTurn(20, () => loops.api.getOperation({ ref, after: '' }, CONTEXT))).toBe(true);
  expect(await awaitTurn(7)).toBe(false);
  expect(history()).toEqual(['interrupted']);
});

async function toCanary() {
  const over = { labels: { [CANARY_LABEL]: '1' }, mode: { kind: 'replicated', replicas: 3 } } as const;
  await deploy([spec('web', 'v1', over), spec('cache', 'v1')]);
  const timed = {
    ...request([spec('web', 'v2', over)], { removedLast: [idOf('cache')] }),
    timeoutMs: 60_000,
  };
  const { operationId } = await loops.api.submitRollout(timed, CONTEXT);
  await loops.clock.advance(200_000);
  expect((await rolloutOf(operationId)).phase).toBe('canary');
  expect([history(), services().length]).toEqual([['deploying', 'deployed'], 2]);
}

it('a rollout does not give way to its own command, which still keeps its place', async () => {
  await deploy([spec('web', 'slow')], {}, 0);
  for (let second = 0; second < 20; second += 1) {
    await ask({ place: 'own' });
    await loops.clock.advance(1_000);
  }
  expect(history()).toEqual(['deploying']);
  expect((await ask({ place: 'next' })).isBehind).toBe(true);
  await ask({ place: 'own', isLeaving: true });
  expect((await ask({ place: 'next' })).isBehind).toBe(false);
});

it('a promoted canary ends as a good release', async () => {
  await toCanary();
  await loops.api.promoteService({ ref: 's_web' }, CONTEXT);
  await loops.clock.advance(50_000);
  expect([history(), services()]).toEqual([['deployed', 'deployed'], ['web v2 replicated']]);
});

it('an aborted canary ends as a failed release', async () => {
  await toCanary();
  const { meta, spec } = loops.service('s_web');
  await loops.api.updateService({ ref: 's_web', version: meta.version, spec, rollback: 'previous' }, CONTEXT);
  await loops.clock.advance(50_000);
  expect([history(), services()]).toEqual([
    ['failed', 'deployed'],
    ['cache v1 replicated', 'web v1 replicated'],
  ]);
});

it.each([
  ['a rollback', 'v0', true],
  ['a deploy of the files from before', 'v1', false],
])('%s waits at no canary, and leaves no replica of it', async (_, image, isRollback) => {
  await toCanary();
  const { labels, mode } = loops.service('s_web').spec;
  await deploy([spec('web', image, { labels, mode })], { isRollback });
  expect(history()).toEqual(['deployed', 'interrupted', 'deployed']);
  const running = loops.store.view.tasksByService(idOf('web')).filter(isContainerTask).filter(isServing);
  expect(running.map((task) => task.spec.container.image)).toEqual([image, image, image]);
});

it.each([
  ['stopped', ({ labels }: ServiceSpec) => ({ labels: { ...labels, [STOPPED_LABEL]: 'true' } })],
  ['scaled to 0', () => ({ mode: { kind: 'replicated', replicas: 0 } }) as const],
])('a release whose service is %s before it is ready is not good', async (_, change) => {
  await toCanary();
  const { meta, spec } = loops.service('s_web');
  const halted = { ...spec, ...change(spec) };
  await loops.api.updateService(
    { ref: 's_web', version: meta.version, spec: halted, rollback: 'none' },
    CONTEXT,
  );
  await loops.clock.advance(50_000);
  expect(history()).toEqual(['interrupted', 'deployed']);
});

it('names the dead host of a database that the release leaves alone', async () => {
  const mounts = [{ type: 'volume', source: 'data', target: '/data', readOnly: false }] as const;
  await deploy([spec('db', 'v1', { task: taskSpec({ container: containerSpec({ mounts }) }) })]);
  await loops.setNode(loops.store.view.tasksByService(idOf('db'))[0]?.nodeId ?? '', { state: 'down' });
  const watched = [
    { name: 's_db', isChanged: false },
    { name: 's_web', isChanged: true },
  ];
  const ref = await deploy([spec('web', 'v1')], { watched }, 5_000);
  expect(await loops.api.getOperation({ ref, after: '' }, CONTEXT)).toMatchObject({
    state: 'done',
    parts: [{ text: expect.stringContaining('which is down') }, { text: '1/1 running' }],
  });
});

it('the next deploy ends a canary at once', async () => {
  await toCanary();
  await deploy([spec('web', 'v3')]);
  expect(history()).toEqual(['deployed', 'interrupted', 'deployed']);
});

it('rolls the whole stack back with its ports and networks, and runs no job again', async () => {
  const on = (target: string) => ({
    task: taskSpec({ networks: [{ target, aliases: [], driverOptions: {} }] }),
  });
  const named = (name: string) => ({ ...network({ id: name }).spec, name });
  const first = [
    spec('a', 'v1', onPort(81)),
    spec('b', 'v1', onPort(82)),
    spec('c', 'v1', on('one')),
    spec('gone', 'v1', onPort(83)),
  ];
  await deploy([...first, spec('job', 'job', { mode: JOB })], { networks: [named('one')] });
  const before = services();
  const second = [
    spec('a', 'v2', onPort(82)),
    spec('b', 'v2', onPort(81)),
    spec('c', 'v2', on('two')),
    spec('new', 'broken', onPort(83)),
  ];
  const id = await deploy(
    [...second, spec('job', 'job', { mode: JOB })],
    {
      removedFirst: [idOf('gone'), idOf('c')],
      displacedNetworks: loops.store.view.byName('network', 'one').map((one) => one.id),
      networks: [named('two')],
      handovers: ['a', 'b'].map((key) => ({ action: 'update', id: idOf(key), spec: spec(key, 'v1') })),
      services: request([...second, spec('job', 'job', { mode: JOB })]).wish.services.map((one) =>
        one.spec.name === 's_c' ? { ...one, action: 'replace' } : one,
      ),
      rollsBackOnFailure: true,
    },
    120_000,
  );
  expect(loops.store.view.get('operation', id)).toMatchObject({
    state: 'failed',
    notes: [],
    rollout: { isUndone: true },
  });
  expect([history(), services()]).toEqual([['failed', 'deployed'], before]);
  expect(
    ['a', 'b', 'gone'].map((key) => loops.service(`s_${key}`).spec.endpoint?.ports[0]?.published),
  ).toEqual([81, 82, 83]);
  expect([...loops.store.view.all('network')].map((one) => one.spec.name)).toEqual(['one']);
  expect(loops.service('s_job').runs).toHaveLength(2);
});

it('brings nothing back if a person has removed a service of the rollout', async () => {
  await deploy([spec('web', 'v1')]);
  await deploy([spec('web', 'slow')], { rollsBackOnFailure: true }, 1_000);
  await loops.remove('s_web');
  await loops.clock.advance(10_000);
  expect([history(), services()]).toEqual([['failed', 'deployed'], []]);
});

it('on the way back, a folder that has become data stays data', async () => {
  const shipping = (image: string, labels: Record<string, string>) => {
    const mount = { type: 'volume', source: 's_site', target: '/site', readOnly: false } as const;
    const container = containerSpec({ mounts: [{ ...mount, volume: { noCopy: false, labels } }] });
    return spec('web', image, { mode: { kind: 'replicated', replicas: 0 }, task: taskSpec({ container }) });
  };
  await deploy([shipping('v1', { 'skein.files': 'one' })]);
  const data = shipping('v2', { 'skein.files': 'two', 'skein.files.data': 'up' });
  await deploy([data, spec('new', 'broken')], { rollsBackOnFailure: true });
  expect(loops.service('s_web').spec.task.container.mounts).toMatchObject([
    { volume: { labels: { 'skein.files': 'one', 'skein.files.data': 'up' } } },
  ]);
});

it.each([
  ['v1', 2],
  ['broken', 1],
])('a config that keeps its name gets its data only after a success (%s)', async (image, byte) => {
  const create = (name: string, data: number) =>
    loops.api.createConfig(
      { spec: { name, labels: { [STACK_LABEL]: 's' }, data: Uint8Array.of(data) } },
      CONTEXT,
    );
  const kept = await create('kept', 1);
  const next = await create('next', 2);
  await deploy([spec('web', image)], {
    data: [{ kind: 'config', id: kept.id, sourceId: next.id, labels: {} }],
  });
  expect([...(await loops.api.getConfig({ ref: 'kept' }, CONTEXT)).spec.data]).toEqual([byte]);
  expect(loops.store.view.get('config', next.id)).toBeUndefined();
});

it('writes the plan once, and several services in each transaction', async () => {
  const writes = { stack: 0, operation: 0 };
  loops.store.watch((event) => {
    for (const { table } of event.kind === 'commit' ? event.commit.changes : []) {
      writes.stack += Number(table === 'stack');
      writes.operation += Number(table === 'operation');
    }
  });
  await deploy(
    Array.from({ length: 100 }, (_, index) => spec(`n${index}`, 'v1')),
    {},
    5_000,
  );
  expect([history(), writes]).toEqual([['deployed'], { stack: 2, operation: 7 }]);
});

it('a removal cancels the rollout, so that no service comes back', async () => {
  await deploy([spec('db', 'v1')]);
  loops.behaviour = { ...loops.behaviour, stopMs: 2_000 };
  await deploy([spec('db', 'v2', { mode: { kind: 'global' } })], {}, 500);
  await loops.api.removeStack({ name: 's', author: 'root', isUnderWay: true }, CONTEXT);
  expect(await awaitTurn(5)).toBe(true);
  expect([history(), services()]).toEqual([['interrupted', 'deployed'], []]);
  await loops.api.removeStack({ name: 's', author: 'root', isUnderWay: false }, CONTEXT);
  expect((['stack', 'release', 'config'] as const).map((table) => loops.store.view.count(table))).toEqual([
    0, 0, 0,
  ]);
});

it('takes turns with the command of 1.1.0, which knows only configs', async () => {
  const labels = { [STACK_LABEL]: 's', [RELEASE_LABEL]: '4', [RELEASE_STATE_LABEL]: 'deploying' };
  await loops.api.createConfig({ spec: { name: 's.release.4', labels, data: Uint8Array.of(1) } }, CONTEXT);
  await expect(deploy([spec('web', 'slow')])).rejects.toMatchObject({ code: 'stack-changed' });
  expect(await awaitTurn(11)).toBe(false);
  await deploy([spec('web', 'slow')]);
  expect(history()).toEqual(['deploying', 'interrupted']);

  const { id, meta, spec: record } = await loops.api.getConfig({ ref: 's.release.5' }, CONTEXT);
  const takeover = { ref: id, version: meta.version, spec: record };
  await expect(loops.api.updateConfig(takeover, CONTEXT)).rejects.toThrow('out of sequence');
  await loops.clock.advance(1_000);
  expect(history()).toEqual(['interrupted', 'interrupted']);

  const running = await deploy([spec('web', 'slow')], {}, 100);
  await loops.api.removeConfig({ ref: 's.release.6' }, CONTEXT);
  await loops.clock.advance(1_000);
  expect([loops.store.view.get('operation', running)?.state, history().length]).toEqual(['cancelled', 2]);
});

describe('the commits of a stack', () => {
  const [A, B, C] = ['a'.repeat(12), 'b'.repeat(12), 'c'.repeat(12)];
  const commits = () => releasesOf(loops.store.view, 's').map((release) => release.commits);

  async function push(image: string, commit: string, sent: readonly string[], waitMs = 60_000) {
    const { release, ...rest } = request([spec('web', image)]);
    const origin = { folder: '', repository: '', commit, isModified: false };
    const named = release && { release: { ...release, origin } };
    await loops.api.submitRollout({ ...rest, ...named, commits: sent }, CONTEXT);
    await loops.clock.advance(waitMs);
  }

  function confirm(sent: readonly string[]) {
    const { release: _, ...watch } = request([]);
    return loops.api.submitRollout({ ...watch, commits: sent }, CONTEXT);
  }

  it('follow a deploy that changes nothing, without a release or a restart', async () => {
    await push('v1', A, [A]);
    const tasks = loops.tasks('s_web');
    await confirm([C, B, A]);
    await confirm([]);
    await loops.clock.advance(60_000);
    expect(commits()).toEqual([[C, B, A]]);
    expect(history()).toEqual(['deployed']);
    expect(loops.tasks('s_web')).toEqual(tasks);
  });

  it('stay those of a deploy that has begun meanwhile', async () => {
    await push('v1', A, [A]);
    await push('slow', C, [C, B, A], 1_000);
    await confirm([B, A]);
    expect(commits()).toEqual([[C, B, A], [A]]);
  });

  it('return with a rollback', async () => {
    await push('v1', B, [B, A]);
    await push('v2', C, [C, B, A]);
    await push('v1', B, []);
    expect(commits()[0]).toEqual([B, A]);
  });

  it('are not stored while a manager is older', async () => {
    await loops.store.update((tx) => {
      for (const one of [...tx.all('node')]) {
        const { description } = one;
        const plugins = FEATURE_PLUGINS.filter(({ name }) => name !== 'release-commits');
        const older = description && {
          description: { ...description, engine: { ...description.engine, plugins } },
        };
        tx.update('node', { ...one, ...older, role: 'manager' });
      }
    });
    await push('v1', A, [A]);
    await confirm([B, A]);
    expect(commits()).toEqual([undefined]);
  });

  it('are ids, and not too many', async () => {
    await expect(confirm(['--all'])).rejects.toThrow('hexadecimal digits');
    await expect(confirm(Array(251).fill(A))).rejects.toThrow('at most 250 commits');
  });
});
