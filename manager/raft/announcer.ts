// Reports changes of leader and members to the rest of the manager, each change once. "This member leads" is
// reported only when the first entry of its term is applied. By then everything of earlier terms is applied too.
import type { RaftNode, RaftStatus } from './api.ts';
import type { CoreStatus } from './core/raft.ts';
import type { Member } from './core/types.ts';

type LeadershipListener = Parameters<RaftNode['onLeadership']>[0];
type StatusListener = Parameters<RaftNode['onStatus']>[0];

export class Announcer {
  private readonly leadershipListeners = new Set<LeadershipListener>();
  private readonly statusListeners = new Set<StatusListener>();
  /** The term for which leadership was reported; 0 for none. */
  private reportedTerm = 0;
  private reportedLeader = 0;
  private reportedRole = '';
  private reportedMembers: readonly Member[] = [];
  /**
   * The members last reported as reachable. Only the leader hears from everyone, so only the leader reports them.
   */
  private reportedActive: readonly number[] | undefined;

  hasReported(term: number): boolean {
    return this.reportedTerm === term;
  }

  onLeadership(listener: LeadershipListener): () => void {
    this.leadershipListeners.add(listener);
    return () => this.leadershipListeners.delete(listener);
  }

  onStatus(listener: StatusListener): () => void {
    this.statusListeners.add(listener);
    return () => this.statusListeners.delete(listener);
  }

  /**
   * An entry of that term was applied. If this member leads in that term, its no-op and everything of earlier terms
   * are applied too.
   */
  applied(entryTerm: number | undefined, core: CoreStatus): void {
    if (core.role === 'leader' && core.term === entryTerm && this.reportedTerm !== core.term) {
      this.reportedTerm = core.term;
      this.report({ leader: true, term: core.term });
    }
  }

  /**
   * Reports what differs from the last report: leader, role, members and, on the leader, who is reachable.
   * Both lists must stay the same arrays until they change.
   */
  observe(
    core: CoreStatus,
    members: readonly Member[],
    active: readonly number[],
    status: () => RaftStatus,
  ): void {
    if (this.reportedTerm !== 0 && (core.role !== 'leader' || core.term !== this.reportedTerm)) {
      this.reportedTerm = 0;
      this.report({ leader: false, term: core.term });
    }
    const reachable = core.role === 'leader' ? active : undefined;
    if (
      core.leader !== this.reportedLeader ||
      members !== this.reportedMembers ||
      core.role !== this.reportedRole ||
      reachable !== this.reportedActive
    ) {
      this.reportedActive = reachable;
      this.reportedLeader = core.leader;
      this.reportedMembers = members;
      this.reportedRole = core.role;
      const now = status();
      for (const listener of [...this.statusListeners]) {
        listener(now);
      }
    }
  }

  /** The node stops: takes a reported leadership back. */
  stop(term: number): void {
    if (this.reportedTerm !== 0) {
      this.reportedTerm = 0;
      this.report({ leader: false, term });
    }
  }

  private report(event: Parameters<LeadershipListener>[0]): void {
    for (const listener of [...this.leadershipListeners]) {
      listener(event);
    }
  }
}
