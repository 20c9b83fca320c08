// Whole backups and restores while leaders change and nodes get lost. The driver, the plans and the loops are real. The
// repository is a list, and one small server answers for all nodes.
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { PassThrough, Readable } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readSettings } from '../../daemon/api/backups/json.ts';
import { forgetNamed } from '../../daemon/backup/forget.ts';
import { requestJournal } from '../../daemon/backup/journal.ts';
import { makeBackup } from '../../daemon/backup/make_backup.ts';
import { backupsUpTo } from '../../daemon/backup/choose.ts';
import { readDump } from '../../daemon/backup/read_dump.ts';
import { contentsOf } from '../../daemon/backup/repository.ts';
import { refuseDrill } from '../../daemon/backup/restore_cluster.ts';
import { restoreHomes } from '../../daemon/backup/restore_homes.ts';
import type { Run } from '../../daemon/backup/run.ts';
import { backupState } from '../../shared/api/backups.ts';
import { checkBackups } from '../../shared/doctor/backup_checks.ts';
import { changeBackups, noteRestore } from '../../manager/data/backups/records.ts';
import { BackupMaker, type BackupMakerDependencies } from '../../manager/data/backups/service.ts';
import { backupStatus } from '../../manager/data/backup_status/backups.ts';
import { nodeUnreachable } from '../../manager/dispatcher/errors.ts';
import { putOperation, removeOperation } from '../../manager/operations/records.ts';
import { beginMove } from '../../manager/data/move_plan/move_steps.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { clusterOf } from '../../manager/store/the_cluster.ts';
import { Fields } from '../../shared/json_fields.ts';
import { NEW_BACKUP, type RestoreDetails } from '../../shared/model/volumes/backup_work.ts';
import type { RepositoryContents, RestoreWish } from '../../shared/protocol/backup.ts';
import { systemRandom } from '../../shared/random.ts';
import { draftTags, partOf, partTags, readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed, repositoryLocked } from '../../worker/backup/errors.ts';
import type { SaveOrder } from '../../worker/backup/node_backups.ts';
import type { Restic, Snapshot } from '../../worker/backup/restic.ts';
import { damageIn } from '../../worker/backup/restic_reason.ts';
import { taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const ASKED = {
  Target: { Repository: '/backups', Environment: { RESTIC_PASSWORD: 'sesame-1' } },
  Passphrase: 'sesame-2',
  Keep: 1,
};

let loops: OperatedLoops;
let nodes: Server;
let snapshots: readonly Snapshot[];
let leaderId: number;
let repositoryId: string;
let serial = 0;
const during = {
  open: vi.fn(),
  cut: vi.fn(),
  order: vi.fn(),
  state: vi.fn(),
  forget: vi.fn(),
  prune: vi.fn(),
  tell: vi.fn(),
  check: vi.fn(),
  rebuild: vi.fn(),
  keys: vi.fn(),
};
/** The snapshots that have lost data. */
let lacking: readonly string[];

function add(tags: readonly string[]): string {
  serial += 1;
  const id = String(serial).padStart(8, '0');
  snapshots = [...snapshots, { id, tags }];
  return id;
}

const restic: Partial<Restic> = {
  repositoryId: async () => repositoryId,
  keyIds: async () => during.keys() ?? [],
  snapshots: async () => snapshots,
  whenUnlocked: (_work, work) => work(),
  backup: async (_source, tags) => {
    during.state();
    return add(tags);
  },
  read: (id, _file, _signal, use) => use(Readable.from([id])),
  check: async (subset) => during.check(subset) ?? [],
  isWhole: async (ids) =>
    !(ids.length > 0 ? ids : snapshots.map(({ id }) => id)).some((id) => lacking.includes(id)),
  rebuildIndex: async () => during.rebuild(),
  forget: async (ids) => {
    during.forget();
    snapshots = snapshots.filter(({ id }) => !ids.includes(id));
  },
  prune: async () => during.prune(),
};

function save(order: SaveOrder) {
  const key = `part${serial}`;
  add(
    partTags(order.series, {
      ...partOf(order),
      key,
      paths: new Map(order.names.map((name) => [name, '/data'])),
    }),
  );
  return { Key: key };
}

/** As in raft, only the leader can write. */
function runOn(raftId: number): Run {
  const { store, clock, api } = loops;
  const update: typeof store.update = (work) =>
    raftId === leaderId ? store.update(work) : Promise.reject(new Error('another manager leads'));
  const manager = new BackupMaker({
    clock,
    random: systemRandom,
    volumes: loops.volumes,
    store: { view: store.view, timeOfDay: () => store.timeOfDay(), update },
    raft: { readBarrier: async () => undefined, status: () => ({ raftId, leaderId }) },
    images: {
      get isComplete() {
        return raftId === leaderId;
      },
      copies: () => [],
    },
  } as unknown as BackupMakerDependencies);
  const node = {
    backup: () => manager,
    control: () => ({
      listNodes: api.listNodes.bind(api),
      listData: async () => ({ copies: [{ name: 'a' }] }),
    }),
    status: () => ({ clusterId: 'cluster' }),
    managerState: async () => ({ leader: raftId === leaderId, leaderNodeId: `m${leaderId}` }),
    openChannel: () => during.open() ?? connect((nodes.address() as AddressInfo).port, '127.0.0.1'),
  };
  return {
    ...CONTEXT,
    ...requestJournal(manager, { signal: CONTEXT.signal, tell: vi.fn((line) => during.tell(line)) }),
    clock,
    node,
    restic,
    backups: clusterOf(store.view)?.backups,
  } as unknown as Run;
}

function restore(run: Run, wish: RestoreWish, moment: Pick<RestoreDetails, 'backup' | 'at'>): Promise<void> {
  return restoreHomes(run, { ...wish, ...moment, homes: [], latestAt: 0, restored: [], lacks: [] });
}

function elect(): void {
  leaderId += 1;
}

const status = () => backupStatus(loops.store.view);
const homeOfA = () => loops.running('a')[0]?.nodeId;
const kept = () => readBackups(snapshots);

async function set(more: object, contents?: RepositoryContents) {
  const settings = readSettings(new Fields({ ...ASKED, ...more }, 'Backup'), undefined);
  await changeBackups(loops.store, { kind: 'set', settings, ...(contents && { contents }) }, 'series');
}

async function backUp() {
  await loops.clock.advance(60_000);
  return makeBackup(runOn(leaderId), NEW_BACKUP);
}

beforeEach(async () => {
  [loops, snapshots, leaderId] = [new OperatedLoops(), [], 1];
  repositoryId = 'first';
  lacking = [];
  for (const step of Object.values(during)) {
    step.mockReset();
  }
  nodes = createServer(async (request, answer) => {
    const order = await json(request);
    if (during.cut(request.url)) {
      answer.write('{"Progress":"half"}\n', () => answer.destroy());
      return;
    }
    const error = during.order(request.url, order);
    if (error !== undefined) {
      answer.end(JSON.stringify({ error }));
      return;
    }
    answer.end(JSON.stringify({ Result: request.url?.endsWith('/save') ? save(order as SaveOrder) : {} }));
  });
  await once(nodes.listen(0, '127.0.0.1'), 'listening');
  await loops.start(2);
  await set({});
  await loops.setNode('n2', { state: 'down' });
  for (const name of ['a', 'b']) {
    const mounts = [{ type: 'volume', source: name, target: '/data', readOnly: false } as const];
    const task = taskSpec({ container: { ...taskSpec().container, mounts } });
    await loops.create(name, { mode: { kind: 'replicated', replicas: 1 }, task });
  }
  await loops.setNode('n2', { state: 'ready' });
});
afterEach(() => {
  nodes.close();
  return loops.stop();
});

it.each(['order', 'state'] as const)(
  'a leader that is replaced at the step "%s" records and forgets nothing, and the next backup works',
  async (step) => {
    const first = await backUp();
    const before = status();
    during[step].mockImplementationOnce(elect);
    await expect(backUp()).rejects.toThrow('another manager leads');
    expect(status()).toEqual(before);
    expect(kept()).toContainEqual(first);

    const next = await backUp();
    expect(kept()).toEqual([next]);
    expect(snapshots).toHaveLength(next.parts.length + 1);
    expect(status().Cluster).toMatchObject({ GoodAt: next.time, Error: '', PruneError: '' });
  },
);

it('a former leader pauses no further writer', async () => {
  during.order.mockImplementationOnce(elect);
  await expect(backUp()).rejects.toThrow('another manager leads');
  expect(during.order).toHaveBeenCalledOnce();
});

it('a restore whose leader is replaced changes no home, and can be repeated', async () => {
  const toOtherNode = async () => {
    const wish = { names: ['a'], node: 'n2', as: '' };
    await restore(runOn(leaderId), wish, { backup: '' }).finally(() => loops.clock.advance(60_000));
  };
  await backUp();
  during.order.mockImplementationOnce(elect);
  await expect(toOtherNode()).rejects.toThrow('volume a was not restored');
  expect(homeOfA()).toBe('n1');
  await toOtherNode();
  expect(homeOfA()).toBe('n2');
});

it('the last backup of a lost node outlasts the backups of the empty volumes that follow', async () => {
  const last = await backUp();
  await loops.setNode('n1', { state: 'down' });
  await expect(backUp()).rejects.toThrow('is down');
  await loops.api.removeNode({ ref: 'n1', force: true }, CONTEXT);
  await loops.api.releaseData({ names: ['a', 'b'], node: '', dryRun: false }, CONTEXT);
  await backUp();
  const newest = await backUp();
  expect(newest.parts.map(({ nodeId }) => nodeId)).toEqual(['n2', 'n2']);
  expect(kept()).toEqual([newest, last]);
});

it('another repository at the same target gets no backup', async () => {
  const first = await backUp();
  repositoryId = 'second';
  await expect(backUp()).rejects.toThrow('but the backups are in first');
  expect(kept()).toEqual([first]);
  expect(status().Cluster).toMatchObject({ RepositoryID: 'first', GoodAt: first.time });
});

it('the status knows the backups of a repository that is set again, until they are forgotten', async () => {
  const { time, snapshotId } = await backUp();
  const times = () => [status().Cluster, ...status().Data].map((facts) => facts?.GoodAt);
  await set({ Target: { ...ASKED.Target, Repository: '/elsewhere' } });
  expect(times()).toEqual([0, 0, 0]);
  await set({}, contentsOf('first', snapshots, 'cluster'));
  expect(times()).toEqual([time, time, time]);
  await forgetNamed(runOn(leaderId), { forgets: [snapshotId], phase: 'tidying' });
  expect([times(), snapshots]).toEqual([[0, 0, 0], []]);
});

it('data that has begun anew is told of the backup from before', async () => {
  const { time } = await backUp();
  await loops.setNode('n1', { state: 'down' });
  await loops.api.releaseData({ names: ['a'], node: '', dryRun: false }, CONTEXT);
  await loops.clock.advance(60_000);
  expect(status().Data).toContainEqual(expect.objectContaining({ Name: 'a', GoodAt: 0, EarlierAt: time }));
  const problems = Array.from(checkBackups(status(), loops.store.now()), ({ problem }) => problem);
  expect(problems).toEqual([expect.stringContaining('volume a have earlier data')]);
});

it('an append-only target is never asked to delete', async () => {
  await set({ AppendOnly: true });
  const first = await backUp();
  await backUp();
  await expect(
    forgetNamed(runOn(leaderId), { forgets: [first.snapshotId], phase: 'tidying' }),
  ).rejects.toThrow('--append-only=false');
  expect(kept()).toHaveLength(2);
  expect(during.forget).not.toHaveBeenCalled();
});

it('only the nodes that save remove their stale locks, and old backups then go', async () => {
  await backUp();
  during.forget.mockImplementationOnce(() => {
    throw repositoryLocked('locked');
  });
  const newest = await backUp();
  expect(during.order.mock.calls.filter(([url]) => url.endsWith('/unlock'))).toHaveLength(1);
  expect(kept()).toEqual([newest]);
});

it('a backup waits for a move, and then saves the volume', async () => {
  const route = {
    names: ['a'],
    from: { nodeId: 'n1', hostname: 'n1' },
    to: { nodeId: 'n2', hostname: 'n2' },
  };
  await loops.store.update((tx) =>
    putOperation(tx, { ...beginMove(tx, 'move', route), state: 'running', round: 1 }),
  );
  const run = runOn(leaderId);
  const backup = makeBackup(run, NEW_BACKUP);
  await expect
    .poll(() => run.tell)
    .toHaveBeenCalledWith({ Progress: expect.stringContaining('waiting, because it is being moved') });
  expect(during.order).not.toHaveBeenCalled();
  await loops.store.update((tx) => removeOperation(tx, 'move'));
  await loops.clock.advance(1_000);
  expect(await backup).toMatchObject({ isComplete: true, parts: { length: 2 } });
});

const unreachable = () => new PassThrough().destroy(nodeUnreachable('n1', 'n1'));

/** The time passes while the backup waits for a node. */
function passPauses(): number[] {
  const pausesMs: number[] = [];
  vi.spyOn(loops.clock, 'sleep').mockImplementation(async (delayMs) => void pausesMs.push(delayMs));
  return pausesMs;
}

it('a backup outlasts a skeind that stops during a part, and is then away', async () => {
  passPauses();
  during.cut.mockReturnValueOnce(true);
  during.open.mockReturnValueOnce(undefined).mockImplementationOnce(unreachable);
  expect(await backUp()).toMatchObject({ isComplete: true, parts: { length: 2 } });
  expect(during.tell.mock.calls.flat().filter(({ Progress }) => /waiting/.test(Progress))).toEqual([
    { Progress: expect.stringMatching(/^volume a on n1: waiting, because the connection to the node broke/) },
    { Progress: expect.stringMatching(/^volume a on n1: waiting, because node n1 is not connected/) },
  ]);
});

it('a node that stays away costs a backup one minute, however many parts it has', async () => {
  const pausesMs = passPauses();
  during.open.mockImplementation(unreachable);
  await expect(backUp()).rejects.toThrow(/a on n1: node n1 is not connected.*\n.*b on n1: node n1 is not/);
  expect(pausesMs.reduce((sum, one) => sum + one)).toBe(60_000);
});

it('a part that has failed on its node is not repeated', async () => {
  const pausesMs = passPauses();
  during.order.mockReturnValueOnce('the dump has failed');
  await expect(backUp()).rejects.toThrow('the dump has failed');
  expect(pausesMs).toEqual([]);
});

it('a failure names the release of data that no service uses, and that ends it', async () => {
  await loops.remove('a');
  await loops.store.update((tx) =>
    putCopy(tx, 'a', { ...(copiesOf(tx, 'a')[0] ?? expect.fail('no home')), trouble: 'missing' }),
  );
  const advice = /No service uses volume a\. .*`skein volume release --node (\S+) a`/;
  await expect(backUp()).rejects.toThrow(advice);
  const problems = [...checkBackups(status(), loops.store.now())].map(({ problem }) => problem);
  const [, node = ''] = advice.exec(problems.join('\n')) ?? expect.fail('the doctor does not name it');
  await loops.api.releaseData({ names: ['a'], node, dryRun: false }, CONTEXT);
  expect(await backUp()).toMatchObject({ isComplete: true });
});

it('a failure does not advise to release data that a service uses', async () => {
  await loops.setNode('n1', { state: 'down' });
  await expect(backUp()).rejects.toThrow(/is down$/);
});

it('a backup names the last one of earlier data, also while --keep still holds it', async () => {
  await set({ Keep: 5 });
  await backUp();
  await loops.remove('a');
  await loops.api.releaseData({ names: ['a'], node: '', dryRun: false }, CONTEXT);
  await loops.clock.advance(60_000);
  const run = runOn(leaderId);
  await makeBackup(run, NEW_BACKUP);
  expect(run.tell).toHaveBeenCalledWith({ Note: expect.stringMatching(/^Kept backup .* of volume a\./) });
});

it('the restore of a cluster names what its backups leave out', async () => {
  const mounts = [{ type: 'volume', source: 'g', target: '/data', readOnly: false } as const];
  const task = taskSpec({ container: { ...taskSpec().container, mounts } });
  await loops.create('each', { mode: { kind: 'global' }, task });
  await backUp();
  const run = runOn(leaderId);
  await restore(run, { names: [], node: '', as: '' }, { backup: '' });
  expect(run.tell).toHaveBeenCalledWith({ Note: expect.stringMatching(/^Not restored: g of each\./) });
});

const LAST = { backup: '' };
const ONLY_A = { names: ['a'], node: '', as: '' };

it('a restore of an earlier backup makes that the backup of the home, also for the next restore', async () => {
  await set({ Keep: 5 });
  const [first, second] = [await backUp(), await backUp()];
  await restore(runOn(leaderId), { ...ONLY_A, node: 'n2' }, { ...LAST, backup: first.snapshotId });
  await loops.clock.advance(60_000);
  expect(status().Data).toContainEqual(expect.objectContaining({ Name: 'a', GoodAt: first.time }));
  await loops.setNode('n2', { state: 'down' });
  const run = runOn(leaderId);
  await restore(run, ONLY_A, LAST);
  expect(run.tell).toHaveBeenCalledWith({ Note: expect.stringMatching(`^Restored .* ${first.snapshotId}`) });
  expect(run.tell).toHaveBeenCalledWith({
    Note: expect.stringMatching(`^Backup ${second.snapshotId} .* is newer`),
  });
});

it('a home that has gone back to earlier files gets their dump', async () => {
  await set({ Keep: 5 });
  await loops.change('a', { labels: { 'skein.backup.dump': 'dump' } });
  const markAs = (generation: number, ...earlier: readonly number[]) => {
    const markOf = (number: number) => ({ id: 'x', generation: number, origin: 'n1' });
    const home = copiesOf(loops.store.view, 'a')[0] ?? expect.fail('no home');
    const lineage = [generation, ...earlier].map(markOf);
    return loops.store.update((tx) => putCopy(tx, 'a', { ...home, nextMark: markOf(generation), lineage }));
  };
  await markAs(1);
  const { parts } = await backUp();
  await markAs(2);
  await backUp();
  await markAs(3, 1);
  const dump = await readDump(runOn(leaderId + 1), ONLY_A, LAST);
  expect(await text(dump.bytes)).toBe(parts.find(({ kind }) => kind === 'dump')?.snapshotId);
});

it('a restore that finds a dump for a lost home names all steps, as the waiting task does', async () => {
  await loops.change('a', { labels: { 'skein.backup.dump': 'dump' } });
  await backUp();
  await loops.setNode('n1', { state: 'down' });
  await expect(restore(runOn(leaderId), ONLY_A, LAST)).rejects.toThrow(
    /is a dump.*--stdout a > a\.dump.*stop its application.*`skein volume release a`/,
  );
  await expect(restore(runOn(leaderId), ONLY_A, { backup: '', at: Infinity })).rejects.toThrow(
    /`skein volume restore --stdout --backup \w+ a`/,
  );
});

const PACK_GONE = damageIn('pack 5be04cfd: does not exist');
const BLOB_LOST = damageIn('tree 60dceba4: file "a" blob 4b520f49 not found in index');
const states = () => status().Data.map((data) => backupState(data, loops.store.now()));
const findings = () =>
  Array.from(
    checkBackups(status(), loops.store.now()),
    (one) => `${one.severity} ${one.kind}: ${one.command}`,
  );
const onRestore = (error: string) =>
  during.order.mockImplementation((url: string) => (url.endsWith('/restore') ? error : undefined));

it('a damaged repository is critical until a backup has saved all anew, and no damaged backup goes by itself', async () => {
  const first = await backUp();
  during.check.mockReturnValue([PACK_GONE]);
  await expect(backUp()).rejects.toThrow('the repository is damaged: pack 5be04cfd');
  expect([states(), findings()]).toEqual([
    ['failed', 'failed'],
    ['critical backup-damaged: skein backup now'],
  ]);
  expect(status().Cluster?.GoodAt).toBe(first.time);
  expect(status().Data.map(({ GoodAt }) => GoodAt)).toEqual([first.time, first.time]);

  const damaged = kept().map(({ snapshotId }) => snapshotId);
  lacking = snapshots.map(({ id }) => id);
  during.check.mockReturnValue([BLOB_LOST]);
  during.order.mockClear();
  await backUp();
  expect(during.rebuild).toHaveBeenCalledOnce();
  expect(during.check).toHaveBeenLastCalledWith('100%');
  expect(during.order).toHaveBeenCalledWith(
    expect.stringMatching(/save$/),
    expect.objectContaining({ parent: '' }),
  );
  await backUp();
  expect([states(), kept().length]).toEqual([['good', 'good'], 4]);
  expect(findings()).toEqual([`warning backup-damaged: skein backup forget ${damaged.join(' ')}`]);

  await forgetNamed(runOn(leaderId), { forgets: damaged, phase: 'tidying' });
  expect(findings()).toEqual([]);
});

function pruneOnlyWhole(): void {
  during.prune.mockImplementation(() => {
    if (snapshots.some(({ id }) => lacking.includes(id))) {
      throw backupFailed('packs from index missing in repo');
    }
  });
}

it('a backup names a damaged leftover of a former series, and removes none', async () => {
  await backUp();
  const [leftover, sound] = [add(draftTags('former')), add(draftTags('living'))];
  lacking = [leftover];
  during.check.mockReturnValue([BLOB_LOST]);
  pruneOnlyWhole();

  await backUp();

  expect([leftover, sound].filter((id) => snapshots.some((one) => one.id === id))).toEqual([leftover, sound]);
  expect(status().Cluster?.PruneError).toContain(`forgotten: snapshot ${leftover} of an unfinished backup`);
});

it('backup forget names a damaged snapshot of another program, and says that a leftover has gone', async () => {
  const { snapshotId } = await backUp();
  lacking = [add(['laptop']), add(draftTags('former'))];
  pruneOnlyWhole();

  await expect(forgetNamed(runOn(leaderId), { forgets: [snapshotId], phase: 'tidying' })).rejects.toThrow(
    `forgotten: snapshot ${lacking[0]} of another program`,
  );

  expect(lacking.filter((id) => snapshots.some((one) => one.id === id))).toEqual([lacking[0]]);
  expect(during.tell).toHaveBeenCalledWith({ Note: 'Removed 1 damaged part of unfinished backups' });
});

it('a backup that is forgotten is told so, although another damaged one blocks the prune', async () => {
  await set({ Keep: 3 });
  const [first, second] = [await backUp(), await backUp()];
  lacking = [second.snapshotId];
  pruneOnlyWhole();

  await expect(
    forgetNamed(runOn(leaderId), { forgets: [first.snapshotId], phase: 'tidying' }),
  ).rejects.toThrow(`forgotten: backup ${second.snapshotId}`);

  expect(kept()).toEqual([second]);
  expect(during.tell).toHaveBeenCalledWith({
    Note: expect.stringContaining(`Forgot backup ${first.snapshotId}`),
  });
});

it('with the damaged backups go the damaged leftovers of a former series, which would block each prune', async () => {
  await backUp();
  const leftover = add(draftTags('former'));
  during.check.mockReturnValue([BLOB_LOST]);
  lacking = snapshots.map(({ id }) => id);
  pruneOnlyWhole();
  const sound = add(draftTags('living'));
  await expect(backUp()).rejects.toThrow('damaged');
  await backUp();
  const [damaged = ''] = /forget (.*)/.exec(findings()[0] ?? '')?.slice(1) ?? [];

  await forgetNamed(runOn(leaderId), { forgets: damaged.split(' '), phase: 'tidying' });

  const left = snapshots.map(({ id }) => id);
  expect([leftover, sound].filter((id) => left.includes(id))).toEqual([sound]);
  expect(findings()).toEqual([]);
});

it('nobody is told to forget a damaged backup while it is the last one of some data', async () => {
  await backUp();
  lacking = snapshots.map(({ id }) => id);
  during.check.mockReturnValue([BLOB_LOST]);
  await loops.setNode('n1', { state: 'down' });
  await expect(backUp()).rejects.toThrow('damaged');
  await expect(backUp()).rejects.toThrow('damaged');
  expect(findings()).toContain('critical backup-damaged: skein backup now');
});

it('what looks like damage only during the prune of another cluster is none', async () => {
  during.check.mockReturnValueOnce([PACK_GONE]);
  await backUp();
  expect(findings()).toEqual([]);
});

it('a backup whose check could not run is not good, and removes no earlier one', async () => {
  await backUp();
  during.check.mockImplementation(() => Promise.reject(backupFailed('restic: it was killed')));
  await expect(backUp()).rejects.toThrow('restic could not check the repository');
  expect([states(), kept().length]).toEqual([['failed', 'failed'], 2]);
  expect(findings()).toEqual(['warning backup-failed: skein backup now']);
});

it.each([
  ['the same restore', () => restore(runOn(leaderId), { ...ONLY_A, node: 'n2' }, LAST)],
  ['a backup', backUp],
])('a restore that restic fails is critical, until %s succeeds', async (_what, mend) => {
  const { snapshotId } = await backUp();
  onRestore('restic: no space left on device');
  await expect(restore(runOn(leaderId), { ...ONLY_A, node: 'n2' }, LAST)).rejects.toThrow('no space');
  expect([states(), findings()]).toEqual([['failed', 'good'], ['critical restore-failed: skein backup now']]);
  during.order.mockReset();
  await mend();
  expect([states(), findings()]).toEqual([['good', 'good'], []]);
  expect(kept().at(-1)).toMatchObject({ snapshotId });
});

it('a restore that is refused is no finding', async () => {
  await backUp();
  onRestore('volume c exists: choose another name');
  await expect(restore(runOn(leaderId), { ...ONLY_A, as: 'c' }, LAST)).rejects.toThrow('exists');
  await expect(restore(runOn(leaderId), { ...ONLY_A, names: ['x'] }, LAST)).rejects.toThrow('no backup has');
  expect(findings()).toEqual([]);
});

it('a lock that a killed restic has left fails no backup', async () => {
  during.keys.mockImplementationOnce(() => Promise.reject(repositoryLocked('locked')));
  expect(await backUp()).toMatchObject({ isComplete: true });
  expect(during.order.mock.calls[0]?.[0]).toMatch(/unlock$/);
});

it('a lock that a killed restic has left on another host does not hinder a repair', async () => {
  during.check.mockReturnValue([PACK_GONE]);
  await expect(backUp()).rejects.toThrow('the repository is damaged');
  during.rebuild.mockImplementation(() => {
    if (!during.order.mock.calls.some(([url]) => url.endsWith('/unlock'))) {
      throw repositoryLocked('locked');
    }
    during.check.mockReturnValue([]);
  });
  await backUp();
  expect(findings()).toEqual([]);
});

it('a restored cluster does not resume after the former one has made another backup', async () => {
  await backUp();
  const former = runOn(leaderId);
  await loops.clock.advance(60_000);
  await loops.store.update((tx) => noteRestore(tx, 'drill', []));
  await refuseDrill(runOn(leaderId));
  await loops.clock.advance(60_000);
  await makeBackup(former, NEW_BACKUP);
  await expect(refuseDrill(runOn(leaderId))).rejects.toThrow('If this is a drill');
});

it('a drill offers no backup of its original to forget, and says when that has made one', async () => {
  const notesOfBackup = async () => {
    await loops.clock.advance(60_000);
    const run = runOn(leaderId);
    await makeBackup(run, NEW_BACKUP);
    return vi
      .mocked(run.tell)
      .mock.calls.flatMap(([{ Note }]) => Note ?? [])
      .filter((note) => !note.startsWith('Saved'));
  };
  const markAs = (generation: number) => {
    const home = copiesOf(loops.store.view, 'a')[0] ?? expect.fail('no home');
    return loops.store.update((tx) =>
      putCopy(tx, 'a', { ...home, nextMark: { id: 'x', generation, origin: 'n1' } }),
    );
  };
  await markAs(1);
  await backUp();
  const original = runOn(leaderId);
  await loops.clock.advance(60_000);
  await loops.store.update((tx) => noteRestore(tx, 'drill', []));
  await markAs(2);
  expect(await notesOfBackup()).toEqual([]);

  await markAs(1);
  await loops.clock.advance(60_000);
  const { snapshotId } = await makeBackup(original, NEW_BACKUP);
  await markAs(2);
  expect(await notesOfBackup()).toEqual([expect.stringMatching(`made backup ${snapshotId} .* a drill`)]);
  expect(await notesOfBackup()).toEqual([]);
});

it('a last good backup that has vanished fails the backups until the next one, and each restore says so', async () => {
  await set({ Keep: 5 });
  const [first, second] = [await backUp(), await backUp()];
  snapshots = snapshots.filter(({ id }) => id !== second.snapshotId);
  for (const as of ['c', 'd']) {
    const run = runOn(leaderId);
    onRestore(`volume ${as} exists: choose another name`);
    await expect(restore(run, { ...ONLY_A, as }, LAST)).rejects.toThrow('exists');
    expect(run.tell).toHaveBeenCalledWith({ Note: expect.stringContaining('no longer has the last good') });
  }
  expect([states(), findings()]).toEqual([['failed', 'failed'], ['warning backup-failed: skein backup now']]);
  expect(status().Cluster?.GoodAt).toBe(first.time);
  await backUp();
  expect([states(), findings()]).toEqual([['good', 'good'], []]);
});

it('a move keeps no further backup', async () => {
  const markOf = (generation: number) => ({ id: 'x', generation, origin: 'n1' });
  const home = copiesOf(loops.store.view, 'a')[0] ?? expect.fail('no home');
  await loops.store.update((tx) => putCopy(tx, 'a', { ...home, nextMark: markOf(1) }));
  await backUp();
  const lineage = [3, 2, 1].map(markOf);
  await loops.store.update((tx) => putCopy(tx, 'a', { ...home, nextMark: markOf(3), lineage }));
  const last = await backUp();
  expect(kept()).toEqual([last]);
});

const CLOCK_ERROR_MS = 8 * 3_600_000;

/** The leader's clock is wrong only while the backup begins. */
async function backUpDated(errorMs: number) {
  await loops.clock.advance(60_000);
  return makeBackup(runOn(leaderId), { ...NEW_BACKUP, startedAt: loops.clock.now() + errorMs });
}

async function restoreState() {
  await loops.clock.advance(60_000);
  await loops.store.update((tx) => noteRestore(tx, 'restored', []));
}

async function markA(...generations: readonly number[]) {
  const lineage = generations.map((generation) => ({ id: 'x', generation, origin: 'n1' }));
  const home = copiesOf(loops.store.view, 'a')[0] ?? expect.fail('no home');
  const nextMark = lineage[0] ?? expect.fail('no mark');
  await loops.store.update((tx) => putCopy(tx, 'a', { ...home, nextMark, lineage }));
}

it('a backup that is dated ahead is no sign of another copy, but the next one is', async () => {
  await backUpDated(CLOCK_ERROR_MS);
  const former = runOn(leaderId);
  await restoreState();
  await refuseDrill(runOn(leaderId));
  await loops.clock.advance(60_000);
  const { snapshotId } = await makeBackup(former, NEW_BACKUP);
  await expect(refuseDrill(runOn(leaderId))).rejects.toThrow(`has made backup ${snapshotId}`);
});

it.each([
  ['ahead before', CLOCK_ERROR_MS, 0],
  ['behind after', 0, -CLOCK_ERROR_MS],
])('a new host gets the last backup, if a clock was %s an earlier restore', async (_when, before, after) => {
  const former = await backUpDated(before);
  await restoreState();
  await backUp();
  const last = await backUpDated(after);
  expect(backupsUpTo(kept(), LAST, '')).toEqual([last, former]);
});

it('a backup does not call itself earlier data after one that is dated ahead', async () => {
  await set({ Keep: 5 });
  await backUpDated(CLOCK_ERROR_MS);
  const run = runOn(leaderId);
  await makeBackup(run, NEW_BACKUP);
  expect(run.tell).not.toHaveBeenCalledWith({ Note: expect.stringContaining('Kept backup') });
});

it('the status of a moved home shows its last backup, and not one that is dated ahead', async () => {
  await set({ Keep: 5 });
  await markA(1);
  await backUpDated(CLOCK_ERROR_MS);
  await markA(2, 1);
  const { time } = await backUp();
  expect(status().Data.map(({ GoodAt }) => GoodAt)).toEqual([time, time]);
  expect(clusterOf(loops.store.view)?.backups?.saved?.find(({ name }) => name === 'a')?.time).toBe(time);
});

it('a later attempt at a restore keeps to its backup, if that is dated ahead', async () => {
  await set({ Keep: 5 });
  const chosen = await backUpDated(CLOCK_ERROR_MS);
  await backUp();
  const run = runOn(leaderId);
  const details = { ...ONLY_A, ...LAST, node: 'n2', homes: [], restored: [], lacks: [] };
  await restoreHomes(run, { ...details, latestAt: chosen.time });
  expect(run.tell).toHaveBeenCalledWith({ Note: expect.stringContaining(`backup ${chosen.snapshotId}`) });
});

it('a restored cluster keeps to a chosen backup that is dated ahead', async () => {
  await set({ Keep: 5 });
  const chosen = await backUpDated(CLOCK_ERROR_MS);
  await backUp();
  const own = { series: 'restored', restoredFrom: { id: chosen.snapshotId, time: chosen.time } };
  expect(backupsUpTo(kept(), LAST, 'cluster', own)).toEqual([chosen]);
});

it('the doctor gives no age for a backup that is dated ahead', async () => {
  await backUpDated(CLOCK_ERROR_MS);
  await loops.setNode('n1', { state: 'down' });
  await expect(backUp()).rejects.toThrow('is down');
  const [finding] = checkBackups(status(), loops.clock.now());
  expect(finding?.problem).toContain('The last complete backup is dated 8 hours ahead');
});
