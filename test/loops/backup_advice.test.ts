// The advice follows what the backups hold, and each way is typed: the real control API and loops, with simulated agents.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkBackups } from '../../shared/doctor/backup_checks.ts';
import { checkData, waitCommands } from '../../shared/doctor/data_checks.ts';
import { dataJobs } from '../../manager/data/backups/backup_plan.ts';
import { noteRestore } from '../../manager/data/backups/records.ts';
import { planRestore } from '../../manager/data/backups/restore_plan.ts';
import { backupStatus } from '../../manager/data/backup_status/backups.ts';
import { copyOn } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { dataWaitOf } from '../../manager/data/advice/waiters.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { Way } from '../../shared/protocol/data.ts';
import { node, serviceSpec } from '../support/objects.ts';
import { checkUsage, commandsIn, DataScene, using } from './data_scene.ts';
import { CONTEXT } from './operated.ts';

const DUMP = { 'skein.backup.dump': 'pg_dumpall' };
const SAVE = 'skein volume restore --stdout data > db.dump';
const PORT = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'ingress' } as const;
const PUBLISHED = { endpoint: { mode: 'vip', ports: [PORT] } } as const;

let scene: DataScene;
beforeEach(async () => {
  scene = new DataScene();
  await scene.start(3);
});
afterEach(() => scene.stop());

function ways(): readonly Way[] {
  const sources = { view: scene.store.view, places: scene.volumes, now: scene.store.now() };
  return scene.tasks('db').flatMap((task) => dataWaitOf(sources, task)?.ways ?? []);
}

const kinds = () => ways().map(({ kind }) => kind);
const wayOf = (kind: Way['kind']) => ways().find((way) => way.kind === kind) ?? expect.fail(`no ${kind}`);
const copies = async () => (await scene.api.listData({ node: '' }, CONTEXT)).copies;
const status = () => backupStatus(scene.store.view);
const loseHome = () => scene.setNode(scene.where(), { state: 'down' });
const pin = (from: string, to: string) =>
  scene.type(`skein service update --constraint-rm node.id==${from} --constraint-add node.id==${to} db`);

function onNetworks(spec: Partial<ServiceSpec>, ...targets: readonly string[]): Partial<ServiceSpec> {
  const networks = targets.map((target) => ({ target, aliases: [], driverOptions: {} }));
  return { ...spec, task: { ...serviceSpec(spec).task, networks } };
}

describe('the advice follows what the last backup holds', () => {
  it.each([
    ['files, after the label was added', {}, DUMP, 'restore'],
    ['a dump, after the label was removed', DUMP, {}, 'dump'],
  ])('%s', async (_, before, after, kind) => {
    await scene.create('db', { ...using(['data']), labels: before });
    await scene.backUp('data');
    await scene.change('db', { labels: after });
    await loseHome();
    expect(kinds()).toEqual(['return', kind, 'give-up']);
  });

  it('files, because the service did not run', async () => {
    await scene.create('db', { ...using(['data']), labels: DUMP });
    await scene.type('skein service scale db=0', 'skein backup now', 'skein service scale db=1');
    await loseHome();
    await scene.type(...wayOf('restore').commands);
    expect(scene.where()).not.toBe('');
  });

  it('a dump of earlier data, for which the doctor says to stop the application', async () => {
    await scene.create('db', { ...using(['data']), labels: DUMP });
    await scene.backUp('data');
    await scene.change('db', { labels: {} });
    await scene.type('skein volume release data');
    const problems = Array.from(checkBackups(status(), scene.store.now()), ({ problem }) => problem);
    expect(problems).toEqual([expect.stringMatching(/restore --stdout.*Stop the application/)]);
  });
});

describe('the way by a dump', () => {
  it.each([
    ['is down', (home: string) => scene.setNode(home, { state: 'down' })],
    ['was lost with the cluster', (home: string) => loseWithCluster(home)],
  ])('also restores the files of a service whose home %s', async (_, lose) => {
    const { task } = serviceSpec(using(['data', 'uploads'], 'node.id==n2'));
    const mounts = task.container.mounts.map((mount) =>
      mount.source === 'data' ? { ...mount, volume: { noCopy: false, labels: DUMP } } : mount,
    );
    const spec = { ...using([]), task: { ...task, container: { ...task.container, mounts } } };
    await scene.createUnchecked('db', onNetworks(spec, 'back'));
    await scene.createUnchecked('web', onNetworks({ ...using([]), ...PUBLISHED }, 'back'));
    await scene.backUp('data', 'uploads');
    await lose('n2');
    const [save = '', stop, ...rest] = wayOf('dump').commands;
    expect([kinds().includes('restore'), save, stop]).toEqual([false, SAVE, 'skein service scale web=0']);
    expect(rest).toEqual([
      'skein service update -d --constraint-rm node.id==n2 db',
      'skein volume release data',
      'skein volume restore uploads',
    ]);
    await checkUsage(save.split(' ').slice(1, -2));
    await scene.change('db', onNetworks(spec));
    await scene.type(...rest);
    expect(scene.copies('uploads')[scene.where()]).toBe('home');
  });

  describe("in the doctor's line", () => {
    const lines = async () => waitCommands('db', await copies()).otherwise;
    beforeEach(async () => {
      await scene.createUnchecked('db', onNetworks({ ...using(['data']), labels: DUMP }, 'back'));
      await scene.backUp('data');
    });

    it('stops an application that visitors reach through a proxy', async () => {
      await scene.createUnchecked('app', onNetworks(using([]), 'back', 'front'));
      await scene.createUnchecked('proxy', onNetworks({ ...using([]), ...PUBLISHED }, 'front'));
      await loseHome();
      expect(await lines()).toEqual([`${SAVE} && skein service scale app=0 && skein volume release data`]);
    });

    it('starts no empty database unless it can stop the application', async () => {
      await scene.createUnchecked('app', onNetworks({ mode: { kind: 'global' }, ...PUBLISHED }, 'back'));
      await loseHome();
      expect(await lines()).toEqual([SAVE]);
      expect(await scene.waits()).toMatch(/stop its application.*`skein volume release data`/);
    });
  });
});

describe('after a return to a left copy', () => {
  const shown = () => status().Data.map(({ GoodAt, EarlierAt }) => [GoodAt, EarlierAt]);

  it('the backup of the data in between is called that of other data', async () => {
    await scene.create('db', using(['data'], 'node.id==n1'));
    await pin('n1', 'n2');
    await scene.backUp('data');
    await pin('n2', 'n1');
    await loseHome();
    expect(wayOf('restore').text).toMatch(/^restore other data of that name, whose last backup/);
  });

  it('the age is that of the backup of these files, also if the record has none', async () => {
    await scene.create('db', using(['data'], 'node.id==n1'));
    const mark = { id: 'x', generation: 1, origin: 'n1' };
    const home = () => copyOn(scene.store.view, 'data', 'n1') ?? expect.fail('no home');
    await scene.store.update((tx) => putCopy(tx, 'data', { ...home(), nextMark: mark }));
    await scene.backUp('data');
    const time = scene.store.now();
    await pin('n1', 'n2');
    await scene.backUp('data');
    await pin('n2', 'n1');
    const { backup: _, ...unsaved } = home();
    const nextMark = { ...mark, generation: 3 };
    await scene.store.update((tx) =>
      putCopy(tx, 'data', { ...unsaved, nextMark, lineage: [nextMark, mark] }),
    );
    expect(shown()).toEqual([[time, undefined]]);
    await scene.backUp();
    expect(shown()).toEqual([[time, undefined]]);
  });

  it('files that were not the ones last written have no backup', async () => {
    await scene.create('db', using(['data'], 'node.id==n1'));
    await scene.backUp('data');
    const time = scene.store.now();
    await scene.store.update((tx) =>
      putCopy(tx, 'data', { ...(copyOn(tx, 'data', 'n1') ?? expect.fail('no home')), trouble: 'other' }),
    );
    await scene.type('skein volume release data');
    expect([scene.where(), shown()]).toEqual(['n1', [[0, time]]]);
  });
});

async function loseWithCluster(nodeId: string): Promise<void> {
  const lost = scene.store.view.get('node', nodeId) ?? expect.fail('no node');
  await scene.store.update((tx) => noteRestore(tx, 'next', [lost]));
  await scene.type(`skein node rm --force ${nodeId}`);
}

it.each(['data', '/srv/data'])(
  'a new host with the name of the lost home of %s is not taken for it',
  async (name) => {
    await scene.create('db', using([name]));
    await scene.backUp(name);
    const { id, description = expect.fail('no name') } =
      scene.store.view.get('node', scene.where()) ?? expect.fail('no node');
    await loseWithCluster(id);
    await scene.store.update((tx) => tx.create('node', node({ id: 'new', description })));
    await scene.pass();
    expect(await scene.waits()).toContain(
      `waits for the former ${description.hostname} (not in the cluster)`,
    );
    expect(kinds()).toEqual(['restore', 'give-up']);
    expect(dataJobs(scene.store.view)[0]?.obstacle).toMatch(/^the former /);
  },
);

it('a bound folder on a drained node goes to the node to which a person has copied it', async () => {
  await scene.create('db', using(['/srv/data'], 'node.id==n2'));
  await scene.change('db', using(['/srv/data']));
  await scene.setNode('n2', { availability: 'drain' });
  await scene.pass();
  const { text } = wayOf('move');
  expect(checkData(await copies()).map(({ problem }) => problem)).toContainEqual(
    expect.stringContaining(text),
  );
  scene.files.set('n3 /srv/data', 'files');
  await scene.type(...commandsIn(text.replace('NODE', 'n3')));
  expect(scene.copies('/srv/data')).toEqual({ n2: 'left', n3: 'home' });
});

it('the restore of a cluster first removes a constraint that names a lost node', async () => {
  await scene.create('db', using(['data'], 'node.id==n2'));
  await scene.backUp('data');
  await loseWithCluster('n2');
  await scene.pass();
  const [free = '', restore] = wayOf('restore').commands;
  const obstacle = () => planRestore(scene.store.view, { names: [], node: '', as: '' })[0]?.obstacle;
  expect(commandsIn(obstacle() ?? '')).toEqual([free]);
  await scene.type(free);
  expect([restore, obstacle()]).toEqual(['skein backup restore', '']);
});

it('a restore on a node that the constraints exclude names the command that allows it', async () => {
  await scene.create('db', using(['data'], 'node.id==n2'));
  await scene.backUp('data');
  const noteFor = (node: string, as = '') =>
    planRestore(scene.store.view, { names: ['data'], node, as })[0]?.note;
  expect([noteFor('n2'), noteFor('n3', 'copy')]).toEqual([undefined, undefined]);
  const note = noteFor('n3') ?? '';
  await scene.type('skein volume restore --node n3 data');
  expect(scene.where()).toBe('');
  await scene.type(...commandsIn(note));
  expect(scene.where()).toBe('n3');
});
