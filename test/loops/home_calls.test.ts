// What people see of data homes, and how they give one up: the real control API and loops, with simulated agents.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { checkCluster } from '../../shared/doctor/cluster_checks.ts';
import { clusterMetrics } from '../../manager/watch/metrics/cluster_metrics.ts';
import { summarizeTask } from '../../manager/watch/overview/summaries.ts';
import { Unsent } from '../../manager/watch/overview/unsent.ts';
import { inSlices } from '../../shared/async/slices.ts';
import { systemClock } from '../../shared/clock.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { isContainerTask } from '../../shared/model/task.ts';
import { isFolder } from '../../shared/model/volumes/volume.ts';
import { taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;
beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(3);
});
afterEach(() => loops.stop());

function using(sources: readonly string[], ...constraints: string[]): Partial<ServiceSpec> {
  const mounts = sources.map(
    (source, index) =>
      ({ type: isFolder(source) ? 'bind' : 'volume', source, target: `/${index}`, readOnly: false }) as const,
  );
  const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
  return {
    mode: { kind: 'replicated', replicas: 1 },
    task: taskSpec({ container: { ...taskSpec().container, mounts }, placement }),
  };
}

const pass = () => loops.clock.advance(60_000);
const where = (name = 'db') =>
  loops
    .running(name)
    .map(({ nodeId }) => nodeId)
    .join();
const host = (id: string) => loops.store.view.get('node', id)?.description?.hostname;
const copies = async (node = '') => (await loops.api.listData({ node }, CONTEXT)).copies;

async function release(names: readonly string[], node = '', dryRun = false): Promise<string> {
  const { notes } = await loops.api.releaseData({ names, node, dryRun }, CONTEXT);
  await pass();
  return notes.join('\n');
}

async function doctor(): Promise<string> {
  const { view } = loops.store;
  const cluster = {
    nodes: [...view.all('node')],
    services: [...view.all('service')],
    tasks: await loops.api.listTasks({ filters: {} }, CONTEXT),
    copies: await copies(),
  };
  return checkCluster(cluster, loops.clock.now())
    .map(({ severity, check, problem }) => `${severity} ${check}: ${problem}`)
    .join('\n');
}

it.each([
  ['down', { state: 'down' }],
  ['drained', { availability: 'drain' }],
] as const)('a wait for a node that is %s shows everywhere', async (absence, change) => {
  await loops.create('db', using(['data']));
  const home = where();
  const watching = new AbortController();
  const events = loops.api.watchEvents({ ...CONTEXT, signal: watching.signal });
  const unsent = new Unsent(loops.store);
  unsent.take(100);
  loops.store.watch((event) => event.kind === 'commit' && unsent.add(event.commit));
  await loops.setNode(home, change);
  await pass();
  watching.abort();

  const text = expect.stringContaining(`waits for ${host(home)} (${absence})`);
  const told = [];
  for await (const { actor } of events) {
    told.push(actor.attributes);
  }
  expect(told).toContainEqual({
    name: 'db',
    'data.task': 'db.1',
    'data.node': host(home),
    'data.wait': text,
  });
  const resent = unsent.take(100).task;
  const shown = loops
    .tasks('db')
    .filter(isContainerTask)
    .filter(({ id }) => resent.includes(id))
    .map((task) => summarizeTask(loops.store.view, task, loops.store.now()));
  expect(shown.filter(({ WaitsForData }) => WaitsForData)).toMatchObject([{ Error: text }]);
  const metrics = await inSlices(systemClock, clusterMetrics(loops.store, new Map()));
  expect(metrics).toContain(`skein_task_waits_for_data{service="db",slot="1",home="${host(home)}"} 1\n`);
  expect(metrics).toContain('skein_service_running_replicas{service="db"} 0\n');
  expect(await doctor()).toMatch(/critical data: db .*`skein volume release data`/);
  expect(await copies()).toMatchObject([{ nodeId: home, state: 'home', absence, replicas: ['db.1'] }]);
});

it('a service that depends on a silent database starts when that is back', async () => {
  await loops.create('db', using(['data']));
  const home = where();
  await loops.setNode(home, { state: 'down' });
  await loops.create('web', { labels: { 'skein.depends-on': 'db' } });
  expect(where('web')).toBe('');
  expect(await doctor()).toMatch(/gives up volume data\. .* node rm/);
  await loops.setNode(home, { state: 'ready' });
  expect(where('web')).not.toBe('');
});

it('a released volume stays listed, and so does a copy without a record', async () => {
  await loops.create('db', using(['data']));
  const home = where();
  loops.volumes.replace(
    home,
    ['data', 'stray'].map((name) => ({ name, createdAt: 0, usedAt: 0 })),
  );
  expect(await release(['data'], '', true)).toContain('It stops db.1.');
  await expect(release(['data', 'typo'])).rejects.toThrow('volume typo has no home');
  expect(where()).toBe(home);

  expect(await release(['data'])).toContain('db.1 starts without the data on another node');
  expect(['', home]).not.toContain(where());
  expect(await copies(home)).toMatchObject([
    { name: 'data', state: 'left', users: [] },
    { name: 'stray', state: 'copy' },
  ]);
  expect(await doctor()).toContain(`volume data was left behind on ${host(home)}`);
  await expect(release(['data'], home)).rejects.toThrow(`\`skein volume rm --node ${host(home)} data\``);
  await loops.setNode(home, { state: 'down' });
  expect(await release(['data'], home)).toContain('Forgot volume data');
});

it('a replica that only its old node suits waits until the old folder is forgotten', async () => {
  await loops.create('db', using(['/srv/db'], 'node.id!=n2', 'node.id!=n3'));
  expect([await release(['/srv/db/']), where()]).toEqual([expect.stringContaining('db.1 waits'), '']);
  await release(['/srv/db'], 'n1');
  expect(where()).toBe('n1');
});

it('a release says so when a constraint keeps the replica at its data', async () => {
  await loops.create('db', using(['data'], 'node.id==n1'));
  expect([await release(['data']), where()]).toEqual([expect.stringContaining('db.1 stays'), 'n1']);
});

it('a replica with a second volume waits until that is released too', async () => {
  await loops.create('db', using(['data', 'log']));
  expect([await release(['data']), where()]).toEqual([expect.stringContaining('volume log is on'), '']);
  expect(await release(['log'])).toContain('db.1 starts without');
  expect(where()).not.toBe('');
});

it('of two homes a person picks one, and the doctor names them unless constraints ask for both', async () => {
  await loops.create('db', using(['data'], 'node.id==n1'));
  await loops.create('other', using(['data'], 'node.id==n2'));
  expect(await doctor()).not.toContain('data:');
  await loops.change('other', using(['data']));
  await pass();
  expect(await doctor()).toContain('volume data has other files for other than for db');
  await expect(release(['data'])).rejects.toThrow('choose one with --node');
  expect(await release(['data'], 'n2')).toContain(`other.1 starts on ${host('n1')}`);
  expect(where('other')).toBe('n1');
});

it('a release is refused while a manager knows no homes', async () => {
  await loops.store.update((tx) =>
    [...tx.all('node')].map((node) => tx.update('node', { ...node, role: 'manager' })),
  );
  await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-homes'));
  await loops.create('db', using(['data']));
  await expect(release(['data'])).rejects.toThrow('needs this release on every manager');
});

it('the doctor names the move for a home on a drained node', async () => {
  await loops.create('db', using(['data']));
  await loops.api.drainNode({ ref: where(), withinMs: 0 }, CONTEXT);
  await pass();
  expect(await doctor()).toMatch(/note data: .*`skein volume move data NODE`/);
});
