// What backups leave out, and how people learn of it: the real loops, with simulated agents.
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readSettings } from '../../daemon/api/backups/json.ts';
import { checkBackups } from '../../shared/doctor/backup_checks.ts';
import { dataJobs } from '../../manager/data/backups/backup_plan.ts';
import { changeBackups } from '../../manager/data/backups/records.ts';
import { excludeWarnings, wishOf } from '../../manager/data/backup_status/backup_labels.ts';
import { backupStatus } from '../../manager/data/backup_status/backups.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { backupMetrics } from '../../manager/watch/metrics/backup_metrics.ts';
import { summarizeService } from '../../manager/watch/overview/summaries.ts';
import { leftOutLines } from '../../shared/api/backups.ts';
import { PROJECT_PATH_LABEL } from '../../shared/api/shipped_files.ts';
import { inSlices } from '../../shared/async/slices.ts';
import { systemClock } from '../../shared/clock.ts';
import { Fields } from '../../shared/json_fields.ts';
import type { Mount } from '../../shared/model/container.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { Copy } from '../../shared/model/volumes/volume.ts';
import { taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

const ASKED = {
  Target: { Repository: '/backups', Environment: { RESTIC_PASSWORD: 'sesame-1' } },
  Passphrase: 'sesame-2',
};
const EXCLUDE = 'skein.backup.exclude';
const TWO = { mode: { kind: 'replicated', replicas: 2 } } as const;
const CACHE = { 'skein.wait-for-data': 'false' };

let loops: OperatedLoops;
beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(1);
  await set({});
});
afterEach(() => loops.stop());

function set(more: object) {
  const settings = readSettings(new Fields({ ...ASKED, ...more }, 'Backup'), undefined);
  return changeBackups(loops.store, { kind: 'set', settings }, 'series');
}

function volume(source: string, more: Partial<NonNullable<Mount['volume']>> = {}): Mount {
  return {
    type: 'volume',
    source,
    target: '/data',
    readOnly: false,
    volume: { noCopy: false, labels: {}, ...more },
  };
}

const bind = (source: string): Mount => ({ type: 'bind', source, target: '/data', readOnly: false });
const mounted = (options: Record<string, string>) => volume('a', { driver: { name: 'local', options } });

function create(name: string, mount: Mount | Mount[], over: Partial<ServiceSpec> = {}) {
  const task = taskSpec({ container: { ...taskSpec().container, mounts: [mount].flat() } });
  return loops.create(name, { mode: { kind: 'replicated', replicas: 1 }, task, ...over });
}

function changeCopy(name: string, change: Partial<Copy>) {
  return loops.store.update((tx) =>
    putCopy(tx, name, { ...(copiesOf(tx, name)[0] ?? expect.fail('no record')), ...change }),
  );
}

const status = () => backupStatus(loops.store.view);
const gaps = () => status().LeftOut?.map(({ Name, Reason }) => `${Name} ${Reason}`);
const alarms = () =>
  [...checkBackups(status(), loops.store.now())]
    .filter(({ problem }) => problem.includes('leave out'))
    .map(({ severity }) => severity);

it.each<[string, Mount, Partial<ServiceSpec>, string[]]>([
  ['a replicas', volume('a'), TWO, ['warning']],
  ['/srv/a replicas', bind('/srv/a'), TWO, ['warning']],
  ['a global', volume('a'), { mode: { kind: 'global' } }, ['warning']],
  ['a-{{.Node.ID}} template', volume('a-{{.Node.ID}}'), {}, ['warning']],
  [
    'a file',
    volume('a', { subpath: 'f', labels: { ...CACHE, [PROJECT_PATH_LABEL]: './f' } }),
    {},
    ['warning'],
  ],
  ['a cache', volume('a', { labels: CACHE }), {}, ['note']],
  ['a shared', mounted({ type: 'nfs', device: ':/a', o: 'addr=192.0.2.1' }), {}, ['note']],
  ['/data unnamed', volume(''), {}, ['note']],
  ['/etc/letsencrypt system', bind('/etc/letsencrypt'), {}, ['note']],
  ['a homeless', volume('a'), { mode: { kind: 'replicated', replicas: 0 } }, ['note']],
  ['a label', volume('a'), { ...TWO, labels: { 'skein.backup': 'false' } }, []],
  ['/srv/a label', bind('/srv/a'), { ...TWO, labels: { [EXCLUDE]: '/data' } }, []],
])('the status names "%s"', async (gap, mount, over, severities) => {
  await create('app', mount, over);
  expect([gaps(), alarms(), dataJobs(loops.store.view)]).toEqual([[gap], severities, []]);
});

it.each<[string, Mount, Partial<ServiceSpec>]>([
  ['a home', volume('a'), {}],
  ['a volume for each slot', volume('a{{.Task.Slot}}'), TWO],
  ['what is only read', { ...volume('a'), readOnly: true }, TWO],
  ['a socket of the host', bind('/var/run/docker.sock'), TWO],
  ['a volume in memory', mounted({ type: 'tmpfs', device: 'tmpfs' }), TWO],
])('%s is not left out', async (_what, mount, over) => {
  await create('app', mount, over);
  expect(gaps()).toEqual([]);
});

const DUMP = { 'skein.backup.dump': 'dump' };

it.each<[string, Mount, Mount, Record<string, string>, string[]]>([
  ['two volumes', volume('a'), volume('b'), DUMP, ['a dump', 'b dump']],
  ['a volume and a folder', volume('a'), bind('/srv/b'), DUMP, ['a dump', '/srv/b dump']],
  ['a volume without the label', volume('a', { labels: DUMP }), volume('b'), DUMP, ['b dump']],
  [
    'no volume whose files are saved',
    volume('a'),
    volume('b', { labels: { 'skein.backup': 'true' } }),
    DUMP,
    [],
  ],
  ['nothing if only its volume has the label', volume('a', { labels: DUMP }), bind('/srv/b'), {}, []],
  ['no volume that is mounted twice', volume('a'), volume('a'), DUMP, []],
  ['no volume that is only read', volume('a'), { ...volume('b'), readOnly: true }, DUMP, []],
])('of a service with a dump, the status names %s', async (_what, first, second, labels, named) => {
  await create('app', [first, { ...second, target: '/uploads' }], { labels });
  expect([gaps(), alarms()]).toEqual([named, named.length === 0 ? [] : ['warning']]);
});

it('the doctor names the path of the project, and first says how to have it saved', async () => {
  await create('app', volume('a', { subpath: 'f', labels: { ...CACHE, [PROJECT_PATH_LABEL]: './f' } }));
  expect([...checkBackups(status(), loops.store.now())].map(({ problem }) => problem)).toContainEqual(
    expect.stringMatching(/\.\/f \(volume a\) of app, .*bind its folder.*skein\.backup\.exclude/),
  );
});

it('data whose home is on another node than its last task is not left out', async () => {
  await create('app', volume('a'));
  await changeCopy('a', { nodeId: 'other', hostname: 'other' });
  await changeCopy('a', { state: 'left', nodeId: 'n1' });
  expect(gaps()).toEqual([]);
});

it('the doctor names the way to an earlier dump', () => {
  const facts = { GoodAt: 0, OldAt: 0, Error: '', EarlierAt: 1 };
  const Data = [{ Name: 'a', Node: 'h', Method: 'dump', ...facts } as const];
  expect([...checkBackups({ ...status(), Data }, 0)].map(({ problem }) => problem)).toContainEqual(
    expect.stringContaining('restore --stdout'),
  );
});

it('a bound file is named once its node has said what it is', async () => {
  await create('app', bind('/srv/app.db'));
  await changeCopy('/srv/app.db', { storage: 'none' });
  expect([gaps(), alarms()]).toEqual([['/srv/app.db file'], ['warning']]);
});

it("an image's volume is named until the service mounts something there", async () => {
  await create('app', volume('a'));
  const taskId = loops.running('app')[0]?.id ?? '';
  await changeBackups(loops.store, { kind: 'unnamed', volumes: [{ taskId, target: '/db' }] }, '');
  expect(gaps()).toEqual(['/db unnamed']);
  const mounts = [{ ...volume('a'), target: '/db/' }];
  await loops.change('app', { task: taskSpec({ container: { ...taskSpec().container, mounts } }) });
  expect(gaps()).toEqual([]);
});

it('a subfolder is left out only if all writers agree', async () => {
  await create('app', volume('a', { labels: { [EXCLUDE]: 'tmp' } }), {
    labels: { [EXCLUDE]: '/data/cache/, /other' },
  });
  expect(dataJobs(loops.store.view)[0]?.data).toMatchObject([{ without: ['cache', 'tmp'] }]);
  expect(excludeWarnings(loops.service('app').spec)).toEqual([expect.stringContaining('ignores "/other"')]);
  await create('cron', volume('a'), { labels: { [EXCLUDE]: 'tmp', 'skein.shared-writes': 'true' } });
  expect(leftOutLines(status())).toEqual([expect.stringMatching(/^a\/tmp on .*: a label says so$/)]);
});

it('no entry of the label leads out of its mount', async () => {
  await create('app', volume('a'));
  const label = fc
    .array(fc.constantFrom('/', '.', '..', 'data', ',', ' ', '*'))
    .map((parts) => parts.join(''));
  await fc.assert(
    fc.property(label, (text) => {
      const wish = wishOf(loops.service('app'), volume('a', { labels: { [EXCLUDE]: text } }));
      const parts = (wish.kind === 'files' ? wish.without : []).flatMap((path) => path.split('/'));
      expect(parts.filter((part) => ['', '.', '..'].includes(part) || part.includes('*'))).toEqual([]);
    }),
    { seed: 1, numRuns: 500 },
  );
});

it('data in trouble is not saved', async () => {
  await create('app', volume('a'));
  await changeCopy('a', { trouble: 'missing' });
  expect(dataJobs(loops.store.view)).toMatchObject([{ obstacle: expect.stringContaining('is missing') }]);
});

it('nothing new is stored or promised while a node runs release 1.1.0', async () => {
  await create('app', volume('a'), { labels: { [EXCLUDE]: 'tmp' } });
  await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'backup-rules'));
  await loops.store.update((tx) => {
    for (const node of [...tx.all('node')]) {
      tx.update('node', { ...node, role: 'manager' });
    }
  });
  await expect(set({ KeepDaily: 7 })).rejects.toThrow('needs this release on every manager');
  await expect(set({ AppendOnly: true })).rejects.toThrow('needs this release on every manager');
  await changeBackups(
    loops.store,
    { kind: 'contents', contents: { id: 'x', completeAt: 0, times: [], ids: [], data: [] } },
    '',
  );
  expect(status().Cluster).not.toHaveProperty('RepositoryID');
  expect(leftOutLines(status())).toEqual([]);
});

it('the web page and a metric name what is left out', async () => {
  await create('app', [volume('a'), { ...volume('a'), target: '/again' }], TWO);
  const { view } = loops.store;
  expect(summarizeService(view, loops.service('app')).LeftOut).toContainEqual(
    expect.objectContaining({ Name: 'a', Reason: 'replicas' }),
  );
  const metrics = await inSlices(systemClock, backupMetrics(view, 0));
  expect(metrics.match(/^skein_data_left_out.*/gm)).toEqual([
    'skein_data_left_out{name="a",service="app",reason="replicas"} 1',
  ]);
});
