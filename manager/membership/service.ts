// The calls with which a manager joins and leaves raft. The leader serves them. A node speaks only for itself.
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { newRaftId } from '../../shared/ids.ts';
import type { Random } from '../../shared/random.ts';
import type { ManagerState } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { RaftJoinRequest, RaftJoinResponse, RaftMembershipService } from '../../shared/protocol/raft.ts';
import type { Logger } from '../../shared/log.ts';
import { SkeinError } from '../../shared/errors.ts';
import { leaderMoved } from '../../shared/rpc/errors.ts';
import type { RaftNode } from '../raft/api.ts';
import type { Store } from '../store/api.ts';
import { hasCompactLog } from '../store/commit/siblings.ts';
import { excludesEarlierManagers, featureSince120 } from '../store/newer_state.ts';
import { earlierRelease, notAManager, notYourNode, outdatedJoin, unreachableMember } from './errors.ts';

export interface MembershipServiceDependencies {
  readonly store: Store;
  readonly raft: RaftNode;
  readonly random: Random;
  readonly log: Logger;
  /** Asks the manager with that node id at the address for its state. */
  readonly probe: (
    address: string,
    nodeId: string,
    signal: AbortSignal,
  ) => Promise<Pick<ManagerState, 'joinAttempt'>>;
}

export class MembershipService implements RaftMembershipService {
  private readonly dependencies: MembershipServiceDependencies;
  private readonly admissions = new WorkQueue();

  constructor(dependencies: MembershipServiceDependencies) {
    this.dependencies = dependencies;
  }

  async join(request: RaftJoinRequest, context: CallContext): Promise<RaftJoinResponse> {
    const { store, probe } = this.dependencies;
    if (context.peer.kind !== 'node') {
      throw notYourNode('');
    }
    const nodeId = context.peer.nodeId;
    const node = store.view.get('node', nodeId);
    if (node === undefined || node.spec.desiredRole !== 'manager') {
      throw notAManager(nodeId);
    }
    if (
      (!request.readsCompactLog && hasCompactLog(store.view)) ||
      (!request.keepsHomes && excludesEarlierManagers(store.view)) ||
      (!request.keepsMarks && featureSince120(store.view) !== undefined)
    ) {
      throw earlierRelease(node);
    }
    const address = reachableAddress(request.address, context.peer.address);
    const { joinAttempt } = await probe(address, nodeId, context.signal).catch((error: unknown) => {
      throw unreachableMember(address, error);
    });
    // A paused follower may forward a call after the node has joined by another. Admitting it would remove that member.
    if (request.attempt !== '' && request.attempt !== joinAttempt) {
      throw outdatedJoin(address);
    }
    // A node whose first call was lost may call again while that one still runs.
    return await this.admissions.run(() => this.admit(nodeId, address));
  }

  /**
   * Two leaders may admit the same node twice. One of the two members is then dead, and the membership plan removes
   * it.
   */
  private async admit(nodeId: string, address: string): Promise<RaftJoinResponse> {
    const { store, raft, random, log } = this.dependencies;
    // A member that joins again has lost its disk, so its old id must never vote again.
    for (const previous of raft.status().members.filter((member) => member.nodeId === nodeId)) {
      await raft.removeMember(previous.raftId, { force: true });
    }
    const raftId = newRaftId(random);
    await raft.addMember({ raftId, nodeId, address });
    await store.update((tx) => {
      const current = tx.get('node', nodeId);
      if (current !== undefined) {
        tx.update('node', {
          ...current,
          managerStatus: { raftId, address, leader: false, reachability: 'reachable' },
        });
      }
    });
    log.info({ nodeId, raftId, address }, 'a manager joined');
    return { raftId, members: raft.status().members };
  }

  async leave(request: { readonly nodeId: string }, context: CallContext): Promise<void> {
    const { raft } = this.dependencies;
    const { peer } = context;
    if (peer.kind === 'stranger' || (peer.kind === 'node' && peer.nodeId !== request.nodeId)) {
      throw notYourNode(request.nodeId);
    }
    const member = raft.status().members.find((candidate) => candidate.nodeId === request.nodeId);
    if (member === undefined) {
      return;
    }
    try {
      await raft.removeMember(member.raftId);
    } catch (error) {
      // The leaving leader has handed leadership over. The caller retries, and the next leader removes this member.
      throw error instanceof SkeinError && error.code === 'not-leader' ? leaderMoved('') : error;
    }
  }
}

/**
 * A manager may advertise a port without a host (`0.0.0.0:2377`). Its host is then the one from which it called.
 */
function reachableAddress(advertised: string, observed: string): string {
  const [, port] = /^(?:0\.0\.0\.0|\[::\]|):(\d+)$/.exec(advertised) ?? [];
  if (port === undefined) {
    return advertised;
  }
  return observed.includes(':') ? `[${observed}]:${port}` : `${observed}:${port}`;
}
