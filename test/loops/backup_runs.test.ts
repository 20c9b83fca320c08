// Whole backups and restores while leaders change and nodes get lost. The driver, the plans and the loops are real. The
// repository is a list, and one small server answers for all nodes.
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readSettings } from '../../daemon/api/backups/json.ts';
import { makeBackup } from '../../daemon/backup/make_backup.ts';
import { restoreHomes } from '../../daemon/backup/restore_homes.ts';
import type { Run } from '../../daemon/backup/run.ts';
import { changeBackups } from '../../manager/backup/records.ts';
import { BackupMaker, type BackupMakerDependencies } from '../../manager/backup/service.ts';
import { backupStatus } from '../../manager/homes/backups.ts';
import { clusterOf } from '../../manager/store/the_cluster.ts';
import { Fields } from '../../shared/json_fields.ts';
import { systemRandom } from '../../shared/random.ts';
import { partOf, partTags, readBackups } from '../../worker/backup/catalog.ts';
import type { SaveOrder } from '../../worker/backup/node_backups.ts';
import type { Restic, Snapshot } from '../../worker/backup/restic.ts';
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
const during = { order: vi.fn(), state: vi.fn() };

function add(tags: readonly string[]): string {
  serial += 1;
  const id = String(serial).padStart(8, '0');
  snapshots = [...snapshots, { id, tags }];
  return id;
}

const restic: Partial<Restic> = {
  repositoryId: async () => repositoryId,
  keyIds: async () => [],
  snapshots: async () => snapshots,
  whenUnlocked: (_work, work) => work(),
  backup: async (_source, tags) => {
    during.state();
    return add(tags);
  },
  forget: async (ids) => {
    snapshots = snapshots.filter(({ id }) => !ids.includes(id));
  },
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
    store: { view: store.view, now: () => store.now(), update },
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
    openChannel: () => connect((nodes.address() as AddressInfo).port, '127.0.0.1'),
  };
  return {
    ...CONTEXT,
    tell: vi.fn(),
    clock,
    node,
    restic,
    backups: clusterOf(store.view)?.backups,
  } as unknown as Run;
}

function elect(): void {
  leaderId += 1;
}

const status = () => backupStatus(loops.store.view);
const homeOfA = () => loops.running('a')[0]?.nodeId;
const kept = () => readBackups(snapshots);

async function backUp() {
  await loops.clock.advance(60_000);
  return makeBackup(runOn(leaderId));
}

beforeEach(async () => {
  [loops, snapshots, leaderId] = [new OperatedLoops(), [], 1];
  repositoryId = 'first';
  during.order.mockReset();
  during.state.mockReset();
  nodes = createServer(async (request, answer) => {
    const order = await json(request);
    during.order();
    answer.end(JSON.stringify({ Result: request.url?.endsWith('/save') ? save(order as SaveOrder) : {} }));
  });
  await once(nodes.listen(0, '127.0.0.1'), 'listening');
  await loops.start(2);
  const settings = readSettings(new Fields(ASKED, 'Backup'), undefined);
  await changeBackups(loops.store, { kind: 'set', settings }, 'series');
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
  const restore = async () => {
    const wish = { names: ['a'], node: 'n2', as: '' };
    await restoreHomes(runOn(leaderId), wish, { backup: '', at: undefined }).finally(() =>
      loops.clock.advance(60_000),
    );
  };
  await backUp();
  during.order.mockImplementationOnce(elect);
  await expect(restore()).rejects.toThrow('volume a was not restored');
  expect(homeOfA()).toBe('n1');
  await restore();
  expect(homeOfA()).toBe('n2');
});

it('the last backup of a lost node outlasts the backups of the empty volumes that follow', async () => {
  const last = await backUp();
  await loops.setNode('n1', { state: 'down' });
  await expect(backUp()).rejects.toThrow('is down');
  await loops.api.removeNode({ ref: 'n1', force: true }, CONTEXT);
  await backUp();
  const newest = await backUp();
  expect(newest.parts.map(({ nodeId }) => nodeId)).toEqual(['n2', 'n2']);
  expect(kept()).toEqual([newest, last]);
});
