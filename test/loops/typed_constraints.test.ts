// Of all changes of constraints, only a typed one gives up a home: the real control API and loops, with simulated agents.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replaceManagers } from '../../manager/data/backups/restore.ts';
import { guardEarlierLeader } from '../../manager/control/earlier_leader.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { node, serviceSpec } from '../support/objects.ts';
import { commandsIn, DataScene, using } from './data_scene.ts';
import { policy } from './harness.ts';
import { CONTEXT } from './operated.ts';

const IN_STACK = { labels: { 'com.docker.stack.namespace': 'app' } };

let scene: DataScene;
beforeEach(async () => {
  scene = new DataScene();
  await scene.start(3);
});
afterEach(() => scene.stop());

const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => expect.fail('the change was accepted'),
    (error: Error) => error.message,
  );

function request(rollback: 'none' | 'previous', over = {}) {
  const { spec, meta } = scene.service('db');
  return { ref: 'db', version: meta.version, spec: { ...spec, ...over }, rollback };
}

/** The previous spec names n1, where an old copy is. */
async function moveAway(): Promise<void> {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  await scene.type('skein volume move data n2');
}

describe.each([
  ['in one release', FEATURE_PLUGINS],
  ['during an upgrade', FEATURE_PLUGINS.filter(({ name }) => name !== 'data-marks')],
])('%s', (_, features) => {
  beforeEach(async () => {
    await scene.store.update((tx) =>
      [...tx.all('node')].map((node) => tx.update('node', { ...node, role: 'manager' })),
    );
    await scene.setFeatures(features);
  });

  it.each([
    ['a deploy', () => scene.api.updateService(request('none', using(['data'], 'node.id==n1')), CONTEXT)],
    ['a dry run', () => scene.api.tryUpdateService(request('none', using(['data'], 'node.id==n1')), CONTEXT)],
    ['a rollback', () => scene.api.updateService(request('previous'), CONTEXT)],
    ['a typed rollback', () => scene.api.updateService({ ...request('previous'), isTyped: true }, CONTEXT)],
  ])('%s that excludes the home is refused, and passes after the move that it names', async (_, change) => {
    await moveAway();
    const refusal = await refusalOf(change());
    await scene.pass();
    expect([scene.where(), commandsIn(refusal)[0]]).toEqual(['n2', 'skein volume move data n1']);
    await scene.type('skein volume move data n1');
    await change();
    await scene.pass();
    expect(scene.where()).toBe('n1');
  });

  it('a typed constraint gives up the home, and its dry run says so', async () => {
    await moveAway();
    const typed = { ...request('none', using(['data'], 'node.id==n3')), isTyped: true } as const;
    expect(await scene.api.tryUpdateService(typed, CONTEXT)).toMatchObject({
      waiting: 0,
      warnings: [expect.stringContaining('starts without it')],
    });
    await scene.api.updateService(typed, CONTEXT);
    await scene.pass();
    expect(scene.copies()).toEqual({ n1: 'left', n2: 'left', n3: 'home' });
    expect('typedConstraints' in scene.service('db')).toBe(features === FEATURE_PLUGINS);
  });

  it('an automatic rollback waits, and does not start on the old copy', async () => {
    const update = policy({ failureAction: 'rollback', monitorMs: 600_000 });
    await scene.create('db', { ...using(['data'], 'node.id==n1'), update });
    const { task } = serviceSpec(using(['data']));
    await scene.change('db', { task: { ...task, forceUpdate: 1 } });
    await scene.type('skein volume move data n2');
    await scene.endAll('db', 'failed');
    await scene.pass();
    expect(scene.service('db').updateStatus?.state).toMatch(/^rollback/);
    expect([scene.where(), scene.copies()]).toEqual(['', { n1: 'left', n2: 'home' }]);
    await scene.type(commandsIn(await scene.waits())[0] ?? '');
    expect(scene.where()).toBe('n2');
  });
});

it('a manager passes only a typed change on to a leader that would give up the home for any', async () => {
  await moveAway();
  await scene.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-marks'));
  const reached = () => Promise.reject(new Error('the leader was asked'));
  const control = guardEarlierLeader(
    { ...scene.api, createService: reached, updateService: reached },
    { store: scene.store, leaderNodeId: () => 'n1' },
  );
  const deploy = request('none', using(['data'], 'node.id==n1'));
  for (const call of [
    () => control.updateService(deploy, CONTEXT),
    () => control.updateService(request('previous'), CONTEXT),
    () => control.createService(deploy, CONTEXT),
  ]) {
    expect(await refusalOf(call())).toContain('skein volume move data n1');
  }
  expect(await refusalOf(control.updateService({ ...deploy, isTyped: true }, CONTEXT))).toContain('asked');
});

it('a later update does not end the wait that an automatic rollback began', async () => {
  await moveAway();
  await scene.store.update((tx) => {
    const stored = scene.service('db');
    tx.update('service', { ...stored, spec: stored.previousSpec ?? stored.spec, specVersion: 9 });
  });
  await scene.pass();
  await scene.type('skein service update --constraint-add node.role==worker db');
  expect([scene.where(), scene.copies()]).toEqual(['', { n1: 'left', n2: 'home' }]);
});

it('after an automatic rollback of a typed constraint, the task waits, and a person can choose the copy that it left', async () => {
  const update = policy({ failureAction: 'rollback', monitorMs: 600_000 });
  await scene.create('db', { ...using(['data'], 'node.id==n1'), update });
  await scene.type('skein service update --constraint-rm node.id==n1 --constraint-add node.id==n2 db');
  await scene.endAll('db', 'failed');
  await scene.pass();
  expect(scene.where()).toBe('');
  await scene.type('skein volume use data');
  expect(scene.where()).toBe('n1');
});

it('a typed constraint that was taken back counts no more', async () => {
  await scene.create('db', using(['data']));
  await scene.type(
    'skein service update --constraint-add node.hostname==typo db',
    'skein service update --constraint-rm node.hostname==typo db',
  );
  expect(scene.service('db').typedConstraints).toBeUndefined();
  expect(await refusalOf(scene.api.updateService(request('previous'), CONTEXT))).toContain(
    'the constraints exclude',
  );
});

it('a typed constraint that no task had followed gives up nothing in a restored state', async () => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.setNode('n2', { availability: 'drain' });
  await scene.type('skein service update --constraint-rm node.id==n1 --constraint-add node.id==n2 db');
  await replaceManagers(scene.store, node({ id: 'restored' }));
  await scene.setNode('n2', { availability: 'active' });
  await scene.pass();
  expect([scene.where(), scene.copies()]).toEqual(['', { n1: 'home' }]);
});

it('a removed service that never started keeps no home when its successor is sent away', async () => {
  const { behaviour } = scene;
  scene.behaviour = { ...behaviour, start: () => 'preparing' };
  await scene.create('first', using(['data'], 'node.id==n1'));
  await scene.remove('first');
  scene.behaviour = behaviour;
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.pass();
  await scene.type('skein service update --constraint-rm node.id==n1 --constraint-add node.id==n2 db');
  expect(scene.copies()).toEqual({ n1: 'left', n2: 'home' });
});

it('the refusal first frees the service of its old constraint', async () => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  const deploy = () => scene.change('db', using(['data'], 'node.id==n3'));
  await scene.type(...commandsIn(await refusalOf(deploy())).slice(0, 2));
  await deploy();
  expect([scene.where(), scene.copies()]).toEqual(['n3', { n1: 'left', n3: 'home' }]);
});

describe('a deploy with a constraint for another node than that of a bound folder', () => {
  const FOLDER = '/srv/db';
  const STOPPED = { mode: { kind: 'replicated', replicas: 0 } } as const;
  const deploy = (to = 'n3') => scene.answered(() => scene.change('db', using([FOLDER], `node.id==${to}`)));

  beforeEach(() => scene.create('db', using([FOLDER], 'node.id==n1')));

  it.each(['none', 'empty'] as const)(
    'is refused while that node has %s, and passes right after the copy',
    async (found) => {
      await scene.change('db', STOPPED);
      await scene.pass();
      scene.files.set(`n3 ${FOLDER}`, found);
      expect(await refusalOf(deploy())).toContain('the constraints exclude');
      scene.files.set(`n3 ${FOLDER}`, 'files');
      await deploy();
      await scene.pass();
      expect([scene.where(), scene.copies(FOLDER)]).toEqual(['n3', { n1: 'left', n3: 'home' }]);
    },
  );

  it('follows a copy also if the service was removed', async () => {
    await scene.remove('db');
    await scene.pass();
    scene.files.set(`n3 ${FOLDER}`, 'files');
    await scene.answered(() => scene.create('db', using([FOLDER], 'node.id==n3')));
    await scene.pass();
    expect(scene.where()).toBe('n3');
  });

  it('is refused while the service runs, and passes after the choice that it names', async () => {
    scene.files.set(`n3 ${FOLDER}`, 'files');
    await scene.type(...commandsIn(await refusalOf(deploy()), 'First').slice(0, 2));
    await deploy();
    expect(scene.where()).toBe('n3');
  });

  it('does not lead back to the files that were left behind', async () => {
    await scene.type('skein service update --constraint-rm node.id==n1 --constraint-add node.id==n3 db');
    await scene.change('db', STOPPED);
    await scene.pass();
    expect(await refusalOf(deploy('n1'))).toContain(`skein volume use --node n1 ${FOLDER}`);
  });

  it('passes when the data is given up as the refusal says', async () => {
    await scene.type(...commandsIn(await refusalOf(deploy()), 'give up'));
    await deploy();
    await scene.pass();
    expect(scene.where()).toBe('n3');
  });
});

it('the refusal for a dead home names the restore on a node that suits', async () => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.backUp('data');
  await scene.setNode('n1', { state: 'down' });
  const deploy = () => scene.change('db', using(['data'], 'node.id==n3'));
  await scene.type(...commandsIn(await refusalOf(deploy()), 'First').slice(0, 2));
  await deploy();
  expect(scene.where()).toBe('n3');
});

it.each([
  ['under its old name', 'db'],
  ['under a new name in a stack', 'renamed'],
])('a service that is created %s is refused away from its data', async (_, name) => {
  await scene.create('db', { ...using(['data'], 'node.id==n1'), ...IN_STACK });
  await scene.pass();
  await scene.remove('db');
  const create = () => scene.create(name, { ...using(['data'], 'node.id==n3'), ...IN_STACK });
  await scene.type(commandsIn(await refusalOf(create()))[0] ?? '');
  await create();
  await scene.pass();
  expect([scene.where(name), scene.copies()]).toEqual(['n3', { n1: 'left', n3: 'home' }]);
});

it('a renamed service of a stack inherits both homes of data with two histories', async () => {
  await scene.create('db', { ...using(['data'], 'node.id==n1'), ...IN_STACK });
  await scene.pass();
  await scene.remove('db');
  await scene.fork('data', 'n1', 'n2');
  const create = scene.create('renamed', { ...using(['data'], 'node.id==n3'), ...IN_STACK });
  expect(await refusalOf(create)).toContain('the constraints exclude');
});

it('a renamed service of a stack has the home before its first start', async () => {
  await scene.create('db', { ...using(['data'], 'node.id==n1'), ...IN_STACK });
  await scene.pass();
  await scene.setNode('n1', { state: 'down' });
  await scene.remove('db');
  await scene.create('renamed', { ...using(['data']), ...IN_STACK });
  await scene.type('skein service update -d --constraint-add node.id==n3 renamed');
  await scene.pass();
  expect([scene.where('renamed'), scene.copies()]).toEqual(['n3', { n1: 'left', n3: 'home' }]);
});

it('a service that waits for a changed label still takes new code', async () => {
  await scene.setNode('n1', { labels: { db: 'yes' } });
  await scene.create('db', using(['data'], 'node.labels.db==yes'));
  await scene.setNode('n1', { labels: {} });
  await scene.change('db', { labels: { release: '2' } });
  expect(scene.service('db').spec.labels).toEqual({ release: '2' });
});

it('a service that waited for a node begins no twin of data whose writer has gone meanwhile', async () => {
  await scene.setNode('n2', { availability: 'drain' });
  await scene.create('db', { ...using(['data'], 'node.id==n2'), ...IN_STACK });
  await scene.create('other', using(['data'], 'node.id==n1'));
  await scene.pass();
  await scene.remove('other');
  await scene.pass();
  await scene.setNode('n2', { availability: 'active' });
  await scene.pass();
  expect(scene.copies()).toEqual({ n1: 'home' });
  await scene.type(commandsIn(scene.tasks('db')[0]?.status.error ?? '')[0] ?? '');
  await scene.pass();
  expect(scene.where()).toBe('n1');
});
