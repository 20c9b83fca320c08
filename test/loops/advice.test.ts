// Each way that skein advises is typed, and must do what it says: the real control API and loops, with simulated agents.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkCluster } from '../../shared/doctor/cluster_checks.ts';
import { planRestore } from '../../manager/data/backups/restore_plan.ts';
import { backupStatus } from '../../manager/data/backup_status/backups.ts';
import { beginMove } from '../../manager/data/move_plan/move_steps.ts';
import { stopUsers } from '../../manager/data/homes/release.ts';
import { copyOn } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { dataWaitOf } from '../../manager/data/advice/waiters.ts';
import { siteOf } from '../../manager/data/homes/whereabouts.ts';
import { clusterOf } from '../../manager/store/the_cluster.ts';
import { WAITS_FOR_DATA } from '../../shared/model/volumes/volume.ts';
import type { Way } from '../../shared/protocol/data.ts';
import { node, serviceSpec } from '../support/objects.ts';
import { checkUsage, commandsIn, DataScene, using } from './data_scene.ts';
import { CONTEXT } from './operated.ts';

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
const commandsOf = (kind: Way['kind']) => ways().find((way) => way.kind === kind)?.commands ?? [];
const tell = (nodeId: string, name = 'data') =>
  scene.volumes.replace(nodeId, [{ name, createdAt: 0, usedAt: 0 }]);

async function findings(check = 'data') {
  const { view } = scene.store;
  const cluster = {
    nodes: [...view.all('node')],
    services: [...view.all('service')],
    tasks: await scene.api.listTasks({ filters: {} }, CONTEXT),
    copies: (await scene.api.listData({ node: '' }, CONTEXT)).copies,
  };
  return checkCluster(cluster, scene.clock.now()).filter((finding) => finding.check === check);
}

async function note(about: string): Promise<string> {
  return (await findings()).find(({ problem }) => problem.includes(about))?.problem ?? '';
}

/** Its home is n2, which its constraint names. n1 has a copy, and the backup is newer than that. */
async function database(): Promise<void> {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  await scene.type('skein volume move data n2');
  await scene.change('db', using(['data'], 'node.id==n2'));
  await scene.backUp('data');
  await scene.pass();
}

describe.each([
  ['is down', () => scene.setNode('n2', { state: 'down' })],
  ['was removed', () => scene.type('skein node rm --force n2')],
])('when the home %s', (_, lose) => {
  beforeEach(async () => {
    await database();
    await lose();
  });

  it('the task waits, and names giving up last', async () => {
    expect(kinds()).toEqual(['return', 'restore', 'give-up']);
    expect(await scene.waits()).toMatch(/^waits for \S+ \(.*\), the home of volume data: .* minutes? old/);
    expect(backupStatus(scene.store.view).Data).toMatchObject([{ Name: 'data', GoodAt: expect.any(Number) }]);
  });

  it('the restore starts it, and no message calls its data empty or older', async () => {
    await scene.type(...commandsOf('restore'));
    expect(scene.where()).not.toBe('');
    const tasks = await scene.api.listTasks({ filters: {} }, CONTEXT);
    expect(tasks.map(({ status }) => status.error).join('')).toBe('');
  });

  it('the release names the restore before it gives up', async () => {
    const { notes } = await scene.api.releaseData({ names: ['data'], node: '', dryRun: true }, CONTEXT);
    expect(notes.join()).toContain('`skein volume restore data`');
    await scene.type(...commandsOf('give-up'));
    expect([kinds(), scene.where()]).toEqual([[], 'n3']);
  });

  it('the doctor offers the restore, and neither gives up nor deletes', async () => {
    const all = await findings();
    const lines = all.flatMap(({ command, otherwise = [] }) => [command, ...otherwise]);
    expect(lines).toContain(commandsOf('restore').join(' && '));
    expect(lines.join()).not.toContain('release');
    expect(await note('left behind')).toContain('It may have data that no other copy has');
  });
});

it('the doctor first starts a node that is down, and does not say that its removal gives up a saved home', async () => {
  await database();
  await scene.setNode('n2', { state: 'down' });
  expect(await findings()).toContainEqual(
    expect.objectContaining({ severity: 'critical', command: expect.stringContaining('systemctl start') }),
  );
  expect((await findings('nodes')).map(({ problem }) => problem).join()).not.toContain('gives up');
});

it('each way out first cancels a move that waits for the lost home', async () => {
  await database();
  await scene.setNode('n2', { state: 'down' });
  const [from, to] = [siteOf(scene.store.view, 'n2'), siteOf(scene.store.view, 'n3')];
  await scene.store.update((tx) => beginMove(tx, 'move', { names: ['data'], from, to }));
  const cancel = 'skein volume move --cancel data';
  expect(ways().map(({ commands }) => commands[0])).toEqual([undefined, cancel, cancel]);
});

it.each([
  ['is down', () => scene.setNode('n2', { state: 'down' })],
  ['was removed', () => scene.type('skein node rm --force n2')],
])('when the home %s, a copy that is newer than the backup is the second way', async (_, lose) => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  await scene.backUp('data');
  await scene.pass();
  await scene.type('skein volume move data n2');
  await scene.change('db', using(['data'], 'node.id==n2'));
  await lose();
  expect(kinds()).toEqual(['return', 'copy', 'give-up']);
  await scene.type(...commandsOf('copy'));
  expect([scene.where(), scene.copies()['n1']]).toEqual(['n1', 'home']);
});

it.each(['return', 'move'] as const)('for a drained home, the way "%s" keeps the data', async (kind) => {
  await database();
  await scene.setNode('n2', { availability: 'drain' });
  expect(kinds()).toEqual(['return', 'move', 'give-up']);
  await scene.type(...commandsOf(kind).map((line) => line.replace('NODE', 'n3')));
  expect(scene.where()).toBe(kind === 'move' ? 'n3' : 'n2');
  expect((await findings('services')).length).toBe(0);
});

it('for data that is missing on its node, the disk comes first, and the restore works', async () => {
  await database();
  scene.behaviour = { ...scene.behaviour, start: () => 'preparing' };
  await scene.endAll('db', 'failed');
  await scene.pass();
  await scene.store.update((tx) => {
    const copy = copyOn(tx, 'data', 'n2') ?? expect.fail('no home');
    putCopy(tx, 'data', { ...copy, trouble: 'missing' });
    for (const task of scene.tasks('db').filter(({ desiredState }) => desiredState === 'running')) {
      tx.update('task', {
        ...task,
        status: { ...task.status, error: 'the fact', errorCode: WAITS_FOR_DATA },
      });
    }
  });
  expect(await scene.waits()).toMatch(/^the fact: bring its disk/);
  expect(kinds()).toEqual(['return', 'restore', 'give-up']);
  expect(await note('left behind')).not.toContain('volume rm');
  const commands = commandsOf('restore');
  expect(commands).toEqual(['skein volume restore data']);
  const known = new Set(scene.tasks('db').map(({ id }) => id));
  scene.behaviour = { ...scene.behaviour, start: ({ id }) => (known.has(id) ? 'preparing' : 'running') };
  await scene.type(...commands);
  expect(scene.where()).toBe('n2');
});

it('a dump is saved, and the application stopped, before the database starts empty', async () => {
  const networks = [{ target: 'net', aliases: [], driverOptions: {} }];
  const port = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'ingress' } as const;
  const { task } = serviceSpec(using(['data']));
  await scene.createUnchecked('db', {
    ...using(['data']),
    labels: { 'skein.backup.dump': 'pg_dumpall' },
    task: { ...task, networks },
  });
  await scene.createUnchecked('web', {
    mode: { kind: 'replicated', replicas: 2 },
    task: { ...serviceSpec(using([])).task, networks },
    endpoint: { mode: 'vip', ports: [port] },
  });
  await scene.backUp('data');
  await scene.type(`skein node rm --force ${scene.where()}`);
  const [save, ...rest] = commandsOf('dump');
  expect([kinds(), save, rest]).toEqual([
    ['return', 'dump', 'give-up'],
    'skein volume restore --stdout data > db.dump',
    ['skein service scale web=0', 'skein volume release data'],
  ]);
  await checkUsage(save?.split(' ').slice(1, -2) ?? []);
  await scene.type(...rest.slice(1));
  expect(scene.where()).not.toBe('');
});

it.each(['n2', 'n3'])('of two homes of a constrained service, a person can choose %s', async (chosen) => {
  await scene.create('db', using(['data'], 'node.id==n2'));
  await scene.pass();
  await scene.store.update((tx) => {
    const home = copyOn(tx, 'data', 'n2');
    stopUsers(tx, ['data'], 'n2');
    return home && putCopy(tx, 'data', { ...home, ...siteOf(tx, 'n3') });
  });
  await scene.pass();
  await scene.type(...(ways().find(({ text }) => text.includes(`on ${chosen} by`))?.commands ?? []));
  await scene.pass();
  expect(scene.where()).toBe(chosen);
});

it('data with two homes is moved together', async () => {
  await scene.create('other', using(['log'], 'node.id==n2'));
  await scene.remove('other');
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  await scene.change('db', using(['data', 'log']));
  await scene.pass();
  await scene.type(commandsIn(await scene.waits())[0] ?? '');
  expect([scene.where(), scene.copies('log')]).toEqual(['n1', { n1: 'home', n2: 'left' }]);
});

it('of two homes of one name, the advice moves the right one, and offers no copy of the other', async () => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.create('other', using(['data'], 'node.id==n2'));
  await scene.change('db', using(['data']));
  await scene.change('other', using(['data'], 'node.id!=n1'));
  await scene.setNode('n2', { availability: 'drain' });
  await scene.pass();
  const [move = ''] = commandsIn(await scene.waits('other'), 'move the data');
  await scene.type(move.replace('NODE', 'n3'));
  await scene.setNode('n2', { availability: 'active' });
  expect(scene.copies('data')).toEqual({ n1: 'home', n2: 'left', n3: 'home' });
  await scene.setNode('n1', { state: 'down' });
  await scene.pass();
  expect(await scene.waits()).toMatch(/^(?!.*with the copy).*waits for/);
});

describe('the removal of a node', () => {
  beforeEach(async () => {
    await scene.create('db', using(['data'], 'node.id==n1'));
    await scene.change('db', using(['data']));
    await scene.setNode('n1', { state: 'down' });
  });

  it('gives up data without a backup or a copy', async () => {
    await scene.type('skein node rm n1');
    expect(['n2', 'n3']).toContain(scene.where());
  });

  it('keeps data that began anew after its last backup', async () => {
    await scene.backUp();
    await scene.store.update((tx) => {
      const { backups, ...cluster } = clusterOf(tx) ?? expect.fail('no cluster');
      const saved = [{ name: 'data', time: tx.now }];
      tx.update('cluster', { ...cluster, ...(backups && { backups: { ...backups, saved } }) });
    });
    await scene.type('skein node rm n1');
    expect(kinds()).toEqual(['return', 'restore', 'give-up']);
  });

  it('keeps data of which a node reports a copy', async () => {
    tell('n3');
    await scene.type('skein node rm n1');
    expect(scene.where()).toBe('');
    await scene.type(...commandsOf('copy'));
    expect(scene.where()).toBe('n3');
  });

  it('leads to a host that has joined again with its data', async () => {
    const { description } = scene.store.view.get('node', 'n1') ?? expect.fail('no node');
    await scene.store.update((tx) =>
      tx.create('node', node({ id: 'again', ...(description && { description }) })),
    );
    tell('again');
    await scene.pass();
    expect((await findings('nodes')).map(({ problem }) => problem).join()).not.toContain('gives up');
    await scene.type(...commandsOf('copy'));
    expect(scene.where()).toBe('again');
  });
});

it('a task whose constraint names the dead node of released data is told to drop that constraint', async () => {
  await scene.create('db', using(['data'], 'node.id==n2'));
  await scene.setNode('n2', { state: 'down' });
  await scene.type('skein volume release data');
  expect(commandsOf('give-up')).toEqual(['skein service update -d --constraint-rm node.id==n2 db']);
  await scene.type(...commandsOf('give-up'));
  expect(scene.where()).toMatch(/^n[13]$/);
});

describe('the doctor offers to delete a left copy', () => {
  it('after moves, while the home is up', async () => {
    await database();
    await scene.type('skein service update --constraint-rm node.id==n2 db', 'skein volume move data n3');
    const offers = (await findings()).flatMap(({ problem }) => commandsIn(problem));
    expect(offers).toEqual(Array(2).fill(expect.stringMatching(/^skein volume rm --node \S+ data$/)));
  });

  it.each([
    ['a release', ['skein service update --constraint-rm node.id==n2 db', 'skein volume release data']],
    [
      'a restore',
      ['skein service update --constraint-rm node.id==n2 db', 'skein volume restore --node n3 data'],
    ],
    ['a return to it', ['skein service update --constraint-rm node.id==n2 --constraint-add node.id==n1 db']],
  ])('but not after %s', async (_, lines) => {
    await database();
    await scene.type(...lines);
    expect(await note('left behind')).not.toBe('');
    expect((await findings()).flatMap(({ problem }) => commandsIn(problem))).toEqual([]);
  });
});

it('the doctor names the copies that were set aside', async () => {
  tell('n1', 'data.before-abcd1234');
  expect(await note('set aside')).toContain('data.before-abcd1234');
});

describe.each(['older', 'other'] as const)('for data that is %s on its node', (trouble) => {
  it('a way goes on with the files that are there', async () => {
    await scene.create('db', using(['data'], 'node.id==n2'));
    await scene.change('db', using(['data']));
    await scene.store.update((tx) =>
      putCopy(tx, 'data', { ...(copyOn(tx, 'data', 'n2') ?? expect.fail('no home')), trouble }),
    );
    const { copies } = await scene.api.listData({ node: '' }, CONTEXT);
    expect(copies[0]?.ways?.map(({ commands }) => commands)).toEqual([
      [],
      ['skein volume use --node n2 data'],
      ['skein volume release data'],
    ]);
    await scene.type('skein volume use --node n2 data');
    expect([scene.where(), copyOn(scene.store.view, 'data', 'n2')?.trouble]).toEqual(['n2', undefined]);
  });
});

it('a constraint for a second node names the command that removes the first', async () => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  const { spec, meta } = scene.service('db');
  const changed = { ...spec, ...using(['data'], 'node.id==n1', 'node.id==n2') };
  const request = {
    ref: 'db',
    version: meta.version,
    spec: changed,
    rollback: 'none',
    isTyped: true,
  } as const;
  const [warning = ''] = (await scene.api.updateService(request, CONTEXT)).warnings;
  expect(warning).toContain('db stops and waits');
  await scene.type(commandsIn(warning).at(-1) ?? '');
  expect(scene.where()).toBe('n2');
});

it('a copy that is newer than the backup comes first, also after a move back', async () => {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  await scene.type('skein volume move data n2');
  await scene.backUp('data');
  await scene.pass();
  await scene.type('skein volume move data n1');
  await scene.setNode('n1', { state: 'down' });
  expect(kinds()).toEqual(['return', 'copy', 'give-up']);
});

it('nothing is given up while a new leader has not heard of the home', async () => {
  await database();
  await scene.setNode('n2', { state: 'unknown' });
  await scene.endAll('db', 'failed');
  await scene.pass();
  expect(kinds()).toEqual(['return']);
});

it('a restore right after a scale to 0 awaits the end of the task, and one beside a running task does not', async () => {
  await database();
  const plan = () => planRestore(scene.store.view, { names: ['data'], node: '', as: '' })[0];
  expect([plan()?.obstacle, plan()?.isStopping]).toEqual([expect.stringContaining('in use'), undefined]);
  scene.behaviour = { ...scene.behaviour, stopMs: 5_000 };
  await scene.change('db', { mode: { kind: 'replicated', replicas: 0 } });
  expect(plan()?.isStopping).toBe(true);
  await scene.pass();
  expect(plan()?.obstacle).toBe('');
});

describe('a database that has become a global service at its home', () => {
  const names = ['data', 'log'];
  const homes = () =>
    names.map((name) => Object.entries(scene.copies(name)).find(([, is]) => is === 'home')?.[0]);
  const adviceOf = async (kind: Way['kind']) => {
    const { copies } = await scene.api.listData({ node: 'n1' }, CONTEXT);
    return copies[0]?.ways?.find((way) => way.kind === kind)?.commands ?? expect.fail(`no ${kind}`);
  };
  const refusalOf = (call: Promise<unknown>) => call.then(String, (error: Error) => error.message);

  beforeEach(async () => {
    await scene.create('db', using(names, 'node.id==n1'));
    scene.volumes.replace(
      'n1',
      names.map((name) => ({ name, createdAt: 0, usedAt: 0, isDatabase: true })),
    );
    await scene.pass();
    await scene.remove('db');
    await scene.create('db', { ...using(names, 'node.id==n1'), mode: { kind: 'global' } });
    await scene.backUp(...names);
    await scene.pass();
  });

  it('waits for a dead host in the doctor, whose restore starts it with all its data', async () => {
    await scene.setNode('n1', { state: 'down' });
    const [wait] = await findings();
    expect(wait).toMatchObject({
      severity: 'critical',
      problem: expect.stringMatching(/^db waits for \S+ \(down/),
    });
    await scene.type(...(wait?.otherwise?.[0]?.split(' && ') ?? []));
    expect([scene.where(), ...homes()]).toEqual(['n2', 'n2', 'n2']);
    expect((await findings()).filter(({ severity }) => severity !== 'note')).toEqual([]);
  });

  it('starts elsewhere when the data is given up', async () => {
    await scene.setNode('n1', { state: 'down' });
    await scene.type(...(await adviceOf('give-up')));
    expect(scene.where()).toBe('n2');
  });

  it('follows the note of a restore', async () => {
    await scene.setNode('n1', { state: 'down' });
    const [group] = planRestore(scene.store.view, { names, node: 'n3', as: '' });
    await scene.type('skein volume restore --node n3 data', ...commandsIn(group?.note ?? ''));
    expect(scene.where()).toBe('n3');
  });

  it('is stopped by the advice of a restore in place', async () => {
    const refusal = await refusalOf(scene.type('skein volume restore data'));
    await scene.type(...commandsIn(refusal), 'skein volume restore data');
    expect([scene.where(), ...homes()]).toEqual(['', 'n1', 'n1']);
  });

  it('moves from a drained node', async () => {
    await scene.setNode('n1', { availability: 'drain' });
    await scene.type(...(await adviceOf('move')));
    expect([scene.where(), ...homes()]).toEqual(['n2', 'n2', 'n2']);
  });

  it('moves while it runs, for a successor that needs another node', async () => {
    const spec = serviceSpec({ name: 'next', ...using(names, 'node.id==n3') });
    const refusal = await refusalOf(scene.api.tryCreateService({ spec }, CONTEXT));
    await scene.type(...commandsIn(refusal.slice(0, refusal.indexOf(', or '))));
    expect([scene.where(), ...homes()]).toEqual(['n3', 'n3', 'n3']);
  });
});

it('a volume that its service no longer mounts need not follow a restore', async () => {
  await scene.create('db', using(['old', 'data']));
  await scene.change('db', using(['data']));
  await scene.backUp('data');
  const other = scene.where() === 'n3' ? 'n2' : 'n3';
  await scene.type(`skein volume restore --node ${other} data`);
  expect(scene.where()).toBe(other);
});

it('a move keeps the time at which the data began, a restore has none, and a release leads to a new one', async () => {
  const beganAt = async () =>
    (await scene.api.listData({ node: '' }, CONTEXT)).copies.find(({ state }) => state === 'home')?.beganAt;
  const before = scene.store.now();
  await scene.create('db', using(['data'], 'node.id==n1'));
  const first = await beganAt();
  expect(first).toBeGreaterThanOrEqual(before);
  await scene.change('db', using(['data']));
  await scene.type('skein volume move data n2');
  await scene.endAll('db', 'failed');
  await scene.pass();
  expect(await beganAt()).toBe(first);
  await scene.backUp('data');
  await scene.type('skein volume restore --node n1 data');
  expect([scene.where(), await beganAt()]).toEqual(['n1', undefined]);
  await scene.type('skein volume release data');
  expect(await beganAt()).toBeGreaterThan(first ?? Number.NaN);
});

describe('one of two replicas with a volume each', () => {
  let home: string;
  let free: string;
  beforeEach(async () => {
    await scene.create('db', {
      ...using(['data-{{.Task.Slot}}']),
      mode: { kind: 'replicated', replicas: 2 },
    });
    await scene.pass();
    [home = ''] = Object.keys(scene.copies('data-1'));
    free = ['n1', 'n2', 'n3'].find((id) => !scene.where().includes(id)) ?? '';
  });

  it('goes on from an old copy, and the other stays at home', async () => {
    await scene.type(`skein volume move data-1 ${free}`);
    await scene.setNode(free, { availability: 'drain' });
    await scene.pass();
    await scene.setNode(free, { state: 'down' });
    const other = scene.copies('data-2');
    await scene.type(...commandsOf('copy'));
    expect([scene.copies('data-1')[home], scene.copies('data-2')]).toEqual(['home', other]);
  });

  it('chooses between two histories, and the other stays at home', async () => {
    const other = scene.copies('data-2');
    await scene.fork('data-1', home, free);
    await scene.endAll('db', 'failed');
    await scene.pass();
    await scene.type(...commandsIn(await scene.waits(), `the data on ${free}`).slice(0, 1));
    expect(scene.copies('data-1')).toEqual({ [home]: 'left', [free]: 'home' });
    expect([scene.copies('data-2'), scene.running('db').length]).toEqual([other, 2]);
  });
});
