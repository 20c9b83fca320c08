// Managers that join and leave a small cluster.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { RaftMembershipService } from '../../shared/protocol/raft.ts';
import { systemRandom } from '../../shared/random.ts';
import { toLeader } from '../../shared/rpc/forward.ts';
import { raftMembershipMethods } from '../../shared/wire/methods/raft_membership.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { cluster as clusterObject, node } from '../../test/support/objects.ts';
import { waitingForLeader } from '../leader/leader_wait.ts';
import { TestCluster, until } from '../raft/test/cluster.ts';
import { putCopy } from '../../test/support/put_copy.ts';
import { MembershipService } from './service.ts';

let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.make();
});
afterEach(() => cluster.end());

/** The service of one manager: it forwards calls to the leader and retries them where that is safe. */
function served(raftId: number): RaftMembershipService {
  const raft = cluster.nodes.get(raftId)?.node;
  if (raft === undefined) {
    throw new Error(`no member ${raftId}`);
  }
  const parts = { store: memoryStore(), random: systemRandom, log: silentLogger };
  const local = new MembershipService({ ...parts, raft, probe: async () => ({ joinAttempt: '' }) });
  const route = () => {
    const { leaderId, role } = raft.status();
    if (role === 'leader') {
      return { kind: 'here' } as const;
    }
    return leaderId === 0 ? ({ kind: 'none' } as const) : elsewhere(leaderId);
  };
  return waitingForLeader(raftMembershipMethods, toLeader(raftMembershipMethods, local, route), {
    raft,
    clock: systemClock,
  });
}

function elsewhere(raftId: number) {
  const forwarded = (context: CallContext): CallContext => ({ ...context, forwarded: true });
  const service: RaftMembershipService = {
    join: (request, context) => served(raftId).join(request, forwarded(context)),
    leave: (request, context) => served(raftId).leave(request, forwarded(context)),
  };
  return { kind: 'elsewhere', address: cluster.member(raftId).address, service } as const;
}

it.each([
  ['the leader', 1],
  ['the follower', 2],
])('when %s leaves, the remaining manager has a quorum alone', async (_who, leaving) => {
  await cluster.bootstrap();
  const { node: first } = await cluster.leader();
  await cluster.join(2);
  await until('two voters', () => first.status().members.filter(({ learner }) => !learner).length === 2);
  const context: CallContext = { peer: { kind: 'local' }, signal: new AbortController().signal };
  await served(leaving).leave({ nodeId: cluster.member(leaving).nodeId }, context);
  await cluster.stopNode(leaving);
  const { node: left, raftId } = await cluster.leader();
  expect(left.status().members.map((member) => member.raftId)).toEqual([raftId]);
  await left.propose(Buffer.from('alone'));
});

async function joining() {
  await cluster.bootstrap();
  const { node: raft } = await cluster.leader();
  const { nodeId, address } = cluster.member(2);
  const store = memoryStore();
  const joiner = node({ id: nodeId });
  await store.update((tx) =>
    tx.create('node', { ...joiner, spec: { ...joiner.spec, desiredRole: 'manager' } }),
  );
  const probe = async () => ({ joinAttempt: 'second' });
  const service = new MembershipService({ store, raft, random: systemRandom, log: silentLogger, probe });
  const peer = { kind: 'node', nodeId, role: 'manager', clusterId: 'c', address: '127.0.0.1' } as const;
  return {
    store,
    join: (attempt: string, readsCompactLog = false, keepsHomes = false, keepsMarks = false) =>
      service.join(
        { address, attempt, readsCompactLog, keepsHomes, keepsMarks },
        { peer, signal: new AbortController().signal },
      ),
    members: () => raft.status().members.map(({ raftId }) => raftId),
  };
}

it('keeps a member when an earlier call of its node to join arrives late', async () => {
  const { join, members } = await joining();
  const { raftId } = await join('second');
  await expect(join('first')).rejects.toMatchObject({ code: 'outdated-join' });
  expect(members()).toEqual([1, raftId]);
});

it('admits a manager whose call came through an earlier release, and so has no name', async () => {
  const { join, members } = await joining();
  const { raftId } = await join('');
  expect(members()).toEqual([1, raftId]);
});

it('admits to a compact log only a manager that reads it', async () => {
  const { store, join, members } = await joining();
  await store.update((tx) => tx.create('cluster', clusterObject({ hasCompactLog: true })));
  await expect(join('second')).rejects.toMatchObject({ code: 'earlier-release' });
  expect(members()).toEqual([1]);
  const { raftId } = await join('second', true);
  expect(members()).toEqual([1, raftId]);
});

it('admits to a cluster with marks only a manager that keeps them', async () => {
  const { store, join, members } = await joining();
  const mark = { id: 'a', generation: 1, origin: 'n1' };
  const home = {
    nodeId: 'n1',
    hostname: 'h1',
    state: 'home',
    storage: 'local',
    writers: [],
    apart: [],
  } as const;
  await store.update((tx) => putCopy(tx, 'rows', { ...home, mark }));
  await expect(join('second', true, true)).rejects.toMatchObject({ code: 'earlier-release' });
  const { raftId } = await join('second', true, true, true);
  expect(members()).toEqual([1, raftId]);
});

it('admits to a cluster with a stored stack no manager of 1.1.0', async () => {
  const { store, join } = await joining();
  const stack = { id: 'shop', meta: clusterObject().meta, operationId: '', removingAt: 0 };
  await store.update((tx) => tx.create('stack', stack));
  await expect(join('second', true, true)).rejects.toMatchObject({ code: 'earlier-release' });
});

it('admits to a cluster with homes only a manager that keeps them', async () => {
  const { store, join, members } = await joining();
  const spec = { name: 'rows', labels: {}, driver: 'local' };
  await store.update((tx) => tx.create('volume', { id: 'rows', meta: clusterObject().meta, spec }));
  await expect(join('second', true)).rejects.toMatchObject({ code: 'earlier-release' });
  const { raftId } = await join('second', true, true);
  expect(members()).toEqual([1, raftId]);
});
