// Data has a home: the real control API, orchestrator, scheduler and keeper, with simulated agents on n1, n2 and n3.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replaceManagers } from '../../manager/data/backups/restore.ts';
import { writeOrphans } from '../../manager/dispatcher/node_writer.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { forgetRemoved, releaseHome } from '../../manager/data/homes/release.ts';
import type { Mount } from '../../shared/model/container.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { Node } from '../../shared/model/node.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { node, taskSpec } from '../support/objects.ts';
import { policy } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const MINUTE = 60_000;
const NODES = ['n1', 'n2', 'n3'];
const volume = (source = 'data', labels = {}, options = {}): Mount => ({
  type: 'volume',
  source,
  target: `/${source}`,
  readOnly: false,
  volume: { noCopy: false, labels, driver: { name: '', options } },
});
const bind = (source: string): Mount => ({ type: 'bind', source, target: '/bound', readOnly: false });
const nfs = (labels = {}) => volume('data', labels, { type: 'nfs', device: ':/x', o: 'addr=nas.example' });
const reading = (mount: Mount): Mount => ({ ...mount, readOnly: true });
const replicas = (count: number) => ({ mode: { kind: 'replicated', replicas: count } }) as const;

function using(mounts: Mount[], constraints: string[] = [], forceUpdate = 0): Partial<ServiceSpec> {
  const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
  return {
    ...replicas(1),
    task: taskSpec({ container: { ...taskSpec().container, mounts }, placement, forceUpdate }),
  };
}

let loops: OperatedLoops;
beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(3);
});
afterEach(() => loops.stop());

const pass = (ms = MINUTE) => loops.clock.advance(ms);
const where = (name = 'db') =>
  loops
    .running(name)
    .map(({ nodeId }) => nodeId)
    .sort()
    .join();
const elsewhere = (...ids: string[]) => NODES.find((id) => !ids.includes(id)) ?? '';
const copies = (name = 'data') =>
  Object.fromEntries(copiesOf(loops.store.view, name).map(({ nodeId, state }) => [nodeId, state]));
const tell = (nodeId: string, name = 'data', storage?: 'shared' | 'none') =>
  loops.volumes.replace(nodeId, [{ name, createdAt: 0, usedAt: 0, ...(storage && { storage }) }]);

async function database(over = using([volume()])): Promise<string> {
  await loops.create('db', over);
  expect(where()).not.toBe('');
  return where();
}

/** What `service ps` says of the tasks that wait for data. */
async function waits(name = 'db'): Promise<string> {
  const tasks = await loops.api.listTasks({ filters: { service: [name] } }, CONTEXT);
  return tasks.flatMap(({ status }) => (status.errorCode === 'waits-for-data' ? [status.error] : [])).join();
}

async function update(over: Partial<ServiceSpec>, name = 'db'): Promise<string> {
  const { spec, meta } = loops.service(name);
  const request = { ref: name, version: meta.version, spec: { ...spec, ...over }, rollback: 'none' } as const;
  const { warnings } = await loops.api.updateService({ ...request, isTyped: true }, CONTEXT);
  await pass(10_000);
  return warnings.join();
}

async function changeNode(id: string, over: Partial<Node>): Promise<void> {
  await loops.store.update((tx) => tx.update('node', { ...(tx.get('node', id) ?? node({ id })), ...over }));
}

/** Counts the most tasks that ever run together from now on. */
function watchOverlap(): () => number {
  let most = 0;
  loops.store.watch(() => {
    most = Math.max(most, loops.tasks('db').filter(({ status }) => status.state === 'running').length);
  });
  return () => most;
}

describe.each([
  ['a volume', volume(), 'data'],
  ['a bound folder', bind('/srv//db/'), '/srv/db'],
  [
    'a volume that binds a folder',
    volume('v', {}, { type: 'none', o: 'bind', device: '/srv/db' }),
    '/srv/db',
  ],
])('the only writer of %s', (_, mount, name) => {
  it('is the same task after its node was silent for a day, under another leader', async () => {
    const home = await database(using([mount]));
    const [{ id } = { id: '' }] = loops.running('db');
    await loops.setNode(home, { state: 'down' });
    await loops.changeLeader();
    await writeOrphans(loops.store, home, () => true);
    await pass();
    expect(await waits()).toContain(`\`skein volume release ${name}\``);
    const [listed] = await loops.api.listServices({ filters: {}, status: true }, CONTEXT);
    expect(listed?.status?.runningTasks).toBe(0);
    await loops.setNode(home, { state: 'ready' });
    expect([loops.tasks('db').map((task) => task.id), where(), await waits()]).toEqual([[id], home, '']);
  });

  it('stays at home through a crash loop', async () => {
    const home = await database(using([mount]));
    for (let crash = 0; crash < 8; crash += 1) {
      await loops.endAll('db', 'failed');
      await pass(30_000);
      expect(loops.tasks('db').filter(({ nodeId }) => nodeId !== home)).toEqual([]);
    }
  });

  it('waits through a drain, which ends when the other replicas have moved', async () => {
    const home = await database(using([mount]));
    await loops.api.drainNode({ ref: home, withinMs: 60 * MINUTE }, CONTEXT);
    await pass();
    expect([where(), await waits()]).toEqual(['', expect.stringContaining('(drained)')]);
    await loops.setNode(home, { availability: 'active' });
    expect(where()).toBe(home);
  });

  it('finds its home after its service was removed', async () => {
    const home = await database(using([mount]));
    await loops.remove('db');
    await loops.setNode(home, { state: 'down' });
    await loops.create('other', using([mount]));
    expect([where('other'), copies(name)]).toEqual(['', { [home]: 'home' }]);
  });

  it('waits after a restore until its host has joined again and has the data', async () => {
    const home = await database(using([mount]));
    const { description } = loops.store.view.get('node', home) ?? node({ id: home });
    await changeNode(home, { role: 'manager' });
    await replaceManagers(loops.store, node({ id: 'restored' }));
    await pass();
    expect([where(), await waits()]).toEqual(['', expect.stringContaining('(not in the cluster)')]);
    let dataId = '';
    loops.volumes.paths.connect((path) => {
      loops.clock.after(1, () => loops.volumes.paths.answer('again', { path, exists: true, dataId }));
      return ['again'];
    });
    await loops.store.update((tx) =>
      tx.create('node', node({ id: 'again', ...(description && { description }) })),
    );
    await pass();
    expect([where(), copies(name)]).toEqual(['', { [home]: 'home' }]);
    dataId = 'files';
    tell('again');
    await pass();
    expect([where(), copies(name)]).toEqual(['again', { again: 'home' }]);
  });
});

it.each<[string, Partial<ServiceSpec>]>([
  ['a socket', using([bind('/var/run/docker.sock')])],
  ['a system folder', using([bind('/var/log/app')])],
  ['a read-only folder', using([reading(bind('/srv/site'))])],
  ['a tmpfs volume', using([volume('v', {}, { type: 'tmpfs', device: 'tmpfs' })])],
  ['a volume for each task', using([volume('v-{{.Task.ID}}')])],
  ['a cache', using([volume('data', { 'skein.wait-for-data': 'false' })])],
  [
    'a service with the label of a cache',
    { ...using([volume()]), labels: { 'skein.wait-for-data': 'false' } },
  ],
])('a replica with %s is replaced at once', async (_, spec) => {
  const first = await database(spec);
  await loops.setNode(first, { state: 'down' });
  expect(NODES.filter((id) => id !== first)).toContain(where());
});

it('a bind that the node reports as a single file binds nobody', async () => {
  const first = await database(using([bind('/srv/app.conf')]));
  tell(first, '/srv/app.conf', 'none');
  await loops.setNode(first, { state: 'down' });
  await pass(1_000);
  expect(NODES.filter((id) => id !== first)).toContain(where());
});

it("the cluster's setting frees a waiting replica, and its copy is listed as left", async () => {
  const home = await database();
  await loops.setNode(home, { state: 'down' });
  await loops.store.update((tx) => {
    for (const one of [...tx.all('cluster')]) {
      tx.update('cluster', { ...one, spec: { ...one.spec, labels: { 'skein.wait-for-data': 'false' } } });
    }
  });
  await pass();
  expect(NODES.filter((id) => id !== home)).toContain(where());
  expect(copies()).toEqual({ [home]: 'left' });
});

it('a task that was rejected before its first start makes no home', async () => {
  const start: typeof loops.behaviour.start = ({ nodeId }) => {
    tell(nodeId);
    return nodeId === 'n3' ? 'running' : 'rejected';
  };
  loops.behaviour = { ...loops.behaviour, start };
  await loops.setNode('n3', { availability: 'pause' });
  await loops.create('db', using([volume(), bind('/srv/only-on-n3')]));
  await loops.setNode('n3', { availability: 'active' });
  await pass(15 * MINUTE);
  expect([where(), copies('/srv/only-on-n3')]).toEqual(['n3', { n3: 'home' }]);
});

it('a manager that died before it described itself keeps no home from being stored', async () => {
  const managerStatus = { raftId: 2, address: '', leader: false, reachability: 'unreachable' } as const;
  const status = { state: 'down', message: '', address: '' } as const;
  const { description: _, ...joined } = node({ id: 'lost', role: 'manager', managerStatus, status });
  await loops.store.update((tx) => tx.create('node', joined));
  const home = await database();
  expect(copies()).toEqual({ [home]: 'home' });
});

it('a waiting task gets no other node when its service is removed', async () => {
  const home = await database();
  await loops.setNode(home, { availability: 'drain' });
  const { id } = loops.service('db');
  await loops.stopOrchestrator();
  await loops.remove('db');
  expect(
    loops.store.view
      .tasksByService(id)
      .map(({ nodeId }) => nodeId)
      .sort(),
  ).toEqual(['', home]);
});

describe('an update', () => {
  const startFirst = { update: policy({ order: 'start-first' }) };

  it.each([
    [{}, 1, 'stop-first'],
    [{ 'skein.shared-writes': 'true' }, 2, /^$/],
  ])('that starts first, with the labels %j, runs %i at once', async (labels, most, warning) => {
    const home = await database({ ...using([volume()]), ...startFirst, labels });
    loops.behaviour = { ...loops.behaviour, stopMs: 5 * MINUTE };
    const overlap = watchOverlap();
    expect(await update(using([volume()], [], 1))).toMatch(warning);
    await pass(6 * MINUTE);
    expect([overlap(), loops.placed('db')]).toEqual([most, [`1@${home} v1`]]);
  });

  it('during a silence starts nothing before the old task has ended', async () => {
    const home = await database();
    loops.behaviour = { ...loops.behaviour, stopMs: 5_000 };
    const overlap = watchOverlap();
    await loops.setNode(home, { state: 'down' });
    await update(using([volume()], [], 1));
    await pass(5 * MINUTE);
    await loops.setNode(home, { state: 'ready' });
    await pass();
    expect([overlap(), loops.placed('db')]).toEqual([1, [`1@${home} v1`]]);
  });
});

describe('only a person changes a home', () => {
  it('new constraints move it with a warning, and the task never returns unasked', async () => {
    const old = await database();
    const next = elsewhere(old);
    expect(await update(using([volume()], [`node.id==${next}`]))).toContain('the home of volume data');
    expect(await update(using([volume()]))).toBe('');
    expect(copies()).toEqual({ [old]: 'left', [next]: 'home' });
    await loops.setNode(next, { availability: 'drain' });
    await pass();
    expect(where()).toBe('');
    expect(await update(using([volume()], [`node.id==${old}`]))).toContain('uses the copy on');
    expect([where(), copies()]).toEqual([old, { [old]: 'home', [next]: 'left' }]);
  });

  it('a constraint that no node meets loses nothing', async () => {
    const home = await database();
    await update(using([volume()], ['node.hostname==typo']));
    await update(using([volume()]));
    expect([where(), copies()]).toEqual([home, { [home]: 'home' }]);
  });

  it('a changed label of a node moves nothing', async () => {
    const home = await database();
    await loops.setNode(home, { labels: { db: 'yes' } });
    await update(using([volume()], ['node.labels.db==yes']));
    await loops.setNode(elsewhere(home), { labels: { db: 'yes' } });
    await loops.setNode(home, { labels: {} });
    await pass();
    expect([where(), await waits()]).toEqual(['', expect.stringContaining('constraints not satisfied')]);
  });

  it('a release starts the task anew, and not on an older copy', async () => {
    const home = await database();
    const stale = elsewhere(home);
    tell(stale);
    await loops.setNode(home, { state: 'down' });
    await loops.store.update((tx) => copiesOf(tx, 'data').map((copy) => releaseHome(tx, 'data', copy)));
    await pass();
    expect(where()).toBe(elsewhere(home, stale));
  });

  it('it ends with its volume, but not while a task may be making that', async () => {
    const home = await database();
    loops.volumes.replace(home, []);
    const report = () => loops.store.update((tx) => forgetRemoved({ tx, places: loops.volumes }, home));
    await report();
    expect(copies()).toEqual({ [home]: 'home' });
    await loops.remove('db');
    await report();
    expect(copies()).toEqual({});
  });
});

describe('services that share data', () => {
  const inStack = { labels: { 'com.docker.stack.namespace': 'app' } };

  it('get one node that suits them all, in whatever order a stack creates them', async () => {
    await loops.create('web', { ...using([reading(volume('x'))]), ...replicas(2), ...inStack });
    await loops.create('a', { ...using([volume('x')]), ...inStack });
    await loops.create('c', { ...using([volume('y')]), ...inStack });
    await loops.create('b', { ...using([volume('x'), volume('y')], ['node.id!=n1']), ...inStack });
    await pass();
    const home = where('b');
    expect(['n2', 'n3']).toContain(home);
    expect(['a', 'c', 'web'].map(where)).toEqual([home, home, `${home},${home}`]);
  });

  it('have their jobs there too, also after a move', async () => {
    const home = await database();
    const mode = { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 } as const;
    await loops.create('job', { ...using([volume()]), mode });
    expect(where('job')).toBe(home);
    await loops.endAll('job', 'complete');
    await update(using([volume()], [`node.id==${elsewhere(home)}`]));
    await update({ ...using([volume()], [], 1), mode }, 'job');
    expect(where('job')).toBe(elsewhere(home));
  });

  it('stay apart if their constraints say so', async () => {
    await loops.create('a', using([bind('/data')], ['node.id==n1']));
    await loops.create('b', using([bind('/data')], ['node.id==n2']));
    await update(using([bind('/data')], [], 1), 'b');
    expect(['a', 'b'].map(where)).toEqual(['n1', 'n2']);
  });
});

describe('several replicas', () => {
  it('on one name have no home', async () => {
    await database({ ...using([volume()]), ...replicas(3) });
    await loops.setNode('n1', { state: 'down' });
    expect([loops.running('db').length, where().includes('n1'), copies()]).toEqual([3, false, {}]);
  });

  it('with a volume each have a home each', async () => {
    await database({ ...using([volume('data-{{.Task.Slot}}')]), ...replicas(3) });
    const before = loops.placed('db');
    await loops.setNode('n1', { availability: 'drain' });
    expect(where()).toBe('n2,n3');
    await loops.setNode('n1', { availability: 'active' });
    expect(loops.placed('db')).toEqual(before);
  });

  it('keep one at the home of the first, and the last one returns there', async () => {
    const home = await database();
    await update(replicas(3));
    await loops.setNode(home, { availability: 'drain' });
    expect(loops.running('db')).toHaveLength(2);
    await update(replicas(1));
    expect(where()).toBe('');
    await loops.setNode(home, { availability: 'active' });
    expect([where(), copies()]).toEqual([home, { [home]: 'home' }]);
  });
});

describe('the only writer of shared storage', () => {
  it.each([nfs(), bind('/mnt/nfs')])('is replaced after 15 s ($type)', async (mount) => {
    const first = await database(using([mount]));
    tell(first, mount.source, 'shared');
    await loops.setNode(first, { state: 'down' });
    await pass(14_000);
    expect(loops.tasks('db')).toHaveLength(1);
    await pass(2_000);
    expect(NODES.filter((id) => id !== first)).toContain(where());
  });

  it('waits with the label until a person removes the node', async () => {
    const mounts = [nfs({ 'skein.wait-for-data': 'true' })];
    const first = await database(using(mounts));
    await loops.setNode(first, { state: 'down' });
    await update(using(mounts, [], 1));
    await pass(10 * MINUTE);
    expect([where(), await waits()]).toEqual(['', expect.stringContaining('skein node rm --force')]);
    await loops.api.removeNode({ ref: first, force: false }, CONTEXT);
    await pass();
    expect(loops.versions('db')).toBe('v1:1');
  });
});

describe('in an upgrade', () => {
  beforeEach(async () => {
    await changeNode('n1', { role: 'manager' });
    await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-homes'));
  });

  it('the task waits already, and its home is stored once every manager knows homes', async () => {
    const home = await database();
    tell(elsewhere(home));
    await loops.setNode(home, { availability: 'drain' });
    expect([where(), copies()]).toEqual(['', {}]);
    await loops.setNode(home, { availability: 'active' });
    await loops.setFeatures(FEATURE_PLUGINS);
    await pass();
    expect([where(), copies()]).toEqual([home, { [home]: 'home' }]);
  });

  it('a backup without homes keeps the data of its manager', async () => {
    await database(using([volume()], ['node.role==manager']));
    await replaceManagers(loops.store, node({ id: 'restored', role: 'manager' }));
    await pass();
    expect([where(), copies()]).toEqual(['', { n1: 'home' }]);
  });

  it('writers and readers that run apart stay apart', async () => {
    const specs = { a: volume(), b: volume(), c: reading(volume()) };
    for (const [at, [name, mount]] of Object.entries(specs).entries()) {
      await loops.create(name, using([mount], [`node.id==${NODES[at]}`]));
      await update(using([mount], [], 1), name);
    }
    await loops.setFeatures(FEATURE_PLUGINS);
    await pass();
    for (const name of Object.keys(specs)) {
      await loops.endAll(name, 'failed');
    }
    await pass();
    expect(Object.keys(specs).map(where)).toEqual(NODES);
  });

  it('with several copies and no task, a person chooses, also if a node reports late', async () => {
    await loops.setFeatures(FEATURE_PLUGINS);
    tell('n2');
    await loops.setNode('n3', { state: 'unknown' });
    await loops.create('db', using([volume()]));
    tell('n3');
    await loops.setNode('n3', { state: 'ready' });
    expect([where(), await waits()]).toEqual(['', expect.stringContaining('waits for a choice')]);
    await update(using([volume()], ['node.id==n3']));
    expect([where(), copies()]).toEqual(['n3', { n3: 'home' }]);
  });
});
