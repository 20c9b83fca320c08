// The nodes whose message is overdue. A silent daemon may be restarting, looking for the leader, or starved of processor
// time. So the leader probes the node's host before it gives the node up. A new leader probes when the node's time is
// over, or at once if raft cannot reach the node's manager either. In a session it probes before the last heartbeat is due.
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { LONGEST_RETRY_PAUSE_MS, REGISTER_TIMEOUT_MS } from '../../../shared/protocol/dispatcher.ts';
import type { Liveness } from './liveness.ts';
import { ProbePace } from './probe_pace.ts';

/** An agent asks the managers in turn. Each one that cannot name the leader may cost it this time. */
const DETOUR_MS = REGISTER_TIMEOUT_MS + LONGEST_RETRY_PAUSE_MS;

export interface AwaitedNodesDependencies {
  readonly clock: Clock;
  readonly liveness: Pick<Liveness, 'expect' | 'isExpected'>;
  /** True when the kernel of the node's host answers, even if its daemon does not. Never rejects. */
  readonly hostLives: (nodeId: Id) => Promise<boolean>;
  /** How long a daemon may be away while its host is alive, ms. */
  readonly restartGraceMs: () => number;
}

export class AwaitedNodes {
  private readonly dependencies: AwaitedNodesDependencies;
  /** Nodes that have not registered with this leader. The value is true while the host is being probed. */
  private readonly nodes = new Map<Id, boolean>();
  /** Nodes that have missed heartbeats, while their hosts are being probed. */
  private readonly late = new Set<Id>();
  /** Managers that raft does not reach, or that a forced cluster has left out. */
  private readonly lostManagers = new Set<Id>();
  private readonly pace: ProbePace;

  constructor(dependencies: AwaitedNodesDependencies) {
    this.dependencies = dependencies;
    this.pace = new ProbePace(dependencies.clock);
  }

  /** The node must register within this time. */
  expect(node: Node, withinMs: number): void {
    this.nodes.set(node.id, false);
    this.dependencies.liveness.expect(node.id, withinMs);
    this.follow(node);
  }

  /**
   * Probes a manager at once if raft cannot reach it. Managers can always reach each other's port, so one whose host does
   * not answer is gone. For workers this proves less, because nothing listens there and a firewall may drop the probe.
   */
  follow(node: Node): void {
    if (node.role === 'manager' && node.managerStatus?.reachability !== 'reachable') {
      this.lostManagers.add(node.id);
    } else {
      this.lostManagers.delete(node.id);
    }
    if (node.managerStatus?.reachability === 'unreachable') {
      this.ask(node.id);
    }
  }

  /** Starts to probe the node's host. False when the node is not awaited any more. */
  ask(nodeId: Id): boolean {
    const isAsked = this.nodes.get(nodeId);
    if (isAsked === false) {
      this.nodes.set(nodeId, true);
      this.pace.add(() => void this.settle(nodeId));
    }
    return isAsked !== undefined;
  }

  /** The node has missed heartbeats. It keeps its deadline unless its host answers. */
  askLate(nodeId: Id): void {
    this.late.add(nodeId);
    this.pace.add(() => void this.settleLate(nodeId));
  }

  /** The node was heard, or is not a member any more. */
  forget(nodeId: Id): void {
    this.nodes.delete(nodeId);
    this.late.delete(nodeId);
  }

  clear(): void {
    this.nodes.clear();
    this.late.clear();
    this.lostManagers.clear();
    this.pace.clear();
  }

  private async settleLate(nodeId: Id): Promise<void> {
    const { liveness, hostLives, restartGraceMs } = this.dependencies;
    const lives = this.late.has(nodeId) && (await hostLives(nodeId));
    if (this.late.delete(nodeId) && lives && liveness.isExpected(nodeId)) {
      liveness.expect(nodeId, restartGraceMs());
    }
  }

  private async settle(nodeId: Id): Promise<void> {
    const { liveness, hostLives, restartGraceMs } = this.dependencies;
    const lives = this.nodes.has(nodeId) && (await hostLives(nodeId));
    if (this.nodes.delete(nodeId)) {
      const detours = this.lostManagers.size - (this.lostManagers.has(nodeId) ? 1 : 0);
      liveness.expect(nodeId, lives ? restartGraceMs() + detours * DETOUR_MS : 0);
    }
  }
}
