// Decides which hosts a manager watches, and passes the signs to raft and the dispatcher. A follower watches its leader.
// The leader watches the other managers and the workers that have a session.
import type { Id } from '../../shared/model/meta.ts';
import { QUICK_FAILOVER_PERIOD_MS } from '../../shared/protocol/elections.ts';
import type { RaftMember } from '../../shared/protocol/raft.ts';
import type { Dispatcher } from '../dispatcher/dispatcher.ts';
import type { ConsensusNode } from '../raft/node.ts';
import { HostWatch, type HostWatchDependencies, type WatchTarget } from './host_watch.ts';
import type { HostSign } from './path.ts';

/** Raft's messages come every 100 ms, so a manager needs probes only when one is late. */
const MANAGER_PACE = { quietMs: 140, overdueMs: 0 };
/** From one probe of a worker to the next, ms. */
const WORKER_QUIET_MS = 250;
/** The same for each of many workers, so that the leader sends about 50 probes a second at most. */
const QUIET_PER_WORKER_MS = 20;
/** A heartbeat period with its jitter, and time for a busy worker. */
const WORKER_OVERDUE_MS = 1.5 * QUICK_FAILOVER_PERIOD_MS;

interface Cluster {
  readonly raft: Pick<ConsensusNode, 'status' | 'reachability' | 'reportSilent'>;
  readonly dispatcher: Pick<Dispatcher, 'sessions' | 'periodMs' | 'avoidHost' | 'loseHost'>;
}

/** Start it after raft. */
export function clusterWatch(
  dependencies: Cluster & Omit<HostWatchDependencies, 'targets' | 'onSign'>,
): HostWatch {
  return new HostWatch({
    ...dependencies,
    targets: () => targetsOf(dependencies),
    onSign: (nodeId, sign) => follow(dependencies, nodeId, sign),
  });
}

function targetsOf(cluster: Cluster): readonly WatchTarget[] {
  if (cluster.dispatcher.periodMs() > QUICK_FAILOVER_PERIOD_MS) {
    return [];
  }
  const { raftId: self, leaderId, members } = cluster.raft.status();
  const managers = members
    .filter(({ raftId }) => raftId !== self && (leaderId === self || raftId === leaderId))
    .map((member) => managerTarget(cluster, member));
  return [...managers, ...workerTargets(cluster, members)];
}

function managerTarget({ raft, dispatcher }: Cluster, { raftId, nodeId, address }: RaftMember): WatchTarget {
  const contact = () => {
    const session = dispatcher.sessions.get(nodeId);
    const inRaft = raft.reachability.lastHeard(raftId);
    return { ...MANAGER_PACE, heardAt: Math.max(inRaft, session?.heardAt ?? inRaft) };
  };
  return { nodeId, address, contact };
}

/** Probes go to where the session comes from, so a worker cannot direct them at another host. */
function workerTargets({ dispatcher: { sessions } }: Cluster, members: readonly RaftMember[]): WatchTarget[] {
  const workers = [...sessions.values()].filter(({ nodeId }) =>
    members.every((one) => one.nodeId !== nodeId),
  );
  const quietMs = Math.max(WORKER_QUIET_MS, workers.length * QUIET_PER_WORKER_MS);
  return workers.map((session) => ({
    nodeId: session.nodeId,
    address: session.peerAddress,
    contact: () => ({ heardAt: session.heardAt, quietMs, overdueMs: WORKER_OVERDUE_MS }),
  }));
}

function follow({ raft, dispatcher }: Cluster, nodeId: Id, sign: HostSign): void {
  const member = raft.status().members.find((one) => one.nodeId === nodeId);
  if (member !== undefined && sign !== 'none') {
    raft.reportSilent(member.raftId);
  }
  dispatcher.avoidHost(nodeId, sign !== 'none');
  if (sign === 'gone') {
    dispatcher.loseHost(nodeId);
  }
}
