// Applies the membership plan whenever a manager's node or raft's status changes. Runs on the leader. A demoted manager
// leaves raft first, and only then gets its worker certificate.
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { ManagerStatus } from '../../shared/model/node.ts';
import type { RaftNode } from '../raft/api.ts';
import type { Store, StoreChange } from '../store/api.ts';
import { planMembership, type MembershipPlan } from './plan.ts';

export interface MembershipKeeperDependencies {
  readonly store: Store;
  readonly raft: RaftNode;
  readonly clock: Clock;
  readonly log: Logger;
  /** The address that each member last reported, by raft id. Addresses in the list of members are only hints. */
  readonly heard?: () => ReadonlyMap<number, string>;
}

/** Time to the next try when raft refuses a removal because that would lose the quorum. */
const RETRY_MS = 1_000;

export class MembershipKeeper implements Startable {
  private readonly dependencies: MembershipKeeperDependencies;
  private unsubscribe: (() => void)[] = [];
  private running: Promise<void> | undefined;
  private dirty = false;
  private stopped = true;
  private retry: Timer | undefined;

  constructor(dependencies: MembershipKeeperDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.stopped = false;
    const { store, raft } = this.dependencies;
    this.unsubscribe = [
      raft.onStatus(() => this.wake()),
      store.watch((event) => {
        if (event.kind === 'restored' || event.commit.changes.some((change) => this.concerns(change))) {
          this.wake();
        }
      }),
    ];
    this.wake();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.retry?.cancel();
    for (const unsubscribe of this.unsubscribe) {
      unsubscribe();
    }
    this.unsubscribe = [];
    await this.running;
  }

  /** The changes of workers need no plan. */
  private concerns(change: StoreChange): boolean {
    if (change.table !== 'node') {
      return false;
    }
    const { id, managerStatus } = change.object;
    return (
      managerStatus !== undefined ||
      this.dependencies.raft.status().members.some(({ nodeId }) => nodeId === id)
    );
  }

  private wake(): void {
    this.dirty = true;
    if (this.running === undefined && !this.stopped) {
      this.running = this.run().finally(() => {
        this.running = undefined;
        if (this.dirty && !this.stopped && this.retry === undefined) {
          this.wake();
        }
      });
    }
  }

  private async run(): Promise<void> {
    while (this.dirty && !this.stopped) {
      this.dirty = false;
      try {
        await this.apply(this.plan());
      } catch (error) {
        this.dependencies.log.warn(
          { error: errorMessage(error) },
          'the managers could not be changed yet: trying again',
        );
        this.retry ??= this.dependencies.clock.after(RETRY_MS, () => {
          this.retry = undefined;
          this.wake();
        });
        return;
      }
    }
  }

  private plan(): MembershipPlan {
    const { store, raft } = this.dependencies;
    const status = raft.status();
    if (status.role !== 'leader') {
      return { moves: [], statuses: [], removals: [] };
    }
    const members = status.members.flatMap(({ nodeId }) => store.view.get('node', nodeId) ?? []);
    const nodes = new Map([...store.view.managers(), ...members].map((node) => [node.id, node]));
    return planMembership(nodes, status, this.dependencies.heard?.());
  }

  private async apply(plan: MembershipPlan): Promise<void> {
    const { store, raft, log } = this.dependencies;
    if (plan.statuses.length > 0) {
      await store.update((tx) => {
        for (const { nodeId, status } of plan.statuses) {
          const node = tx.get('node', nodeId);
          if (node !== undefined) {
            const { managerStatus: previous, ...rest } = node;
            tx.update(
              'node',
              status === undefined ? rest : { ...rest, managerStatus: timed(status, previous, tx.now) },
            );
          }
        }
      });
    }
    for (const { raftId, nodeId, address } of plan.moves) {
      log.info({ nodeId, raftId, address }, 'a manager has a new address');
      await raft.updateMemberAddress(raftId, address);
    }
    for (const removal of plan.removals) {
      if (removal.raftId === raft.status().raftId) {
        // The next leader removes this member, so that no leader has to serve while it leaves.
        if (raft.status().members.filter((member) => !member.learner).length > 1) {
          await raft.transferLeadership();
          return;
        }
        continue;
      }
      log.info(
        { nodeId: removal.nodeId, raftId: removal.raftId, why: removal.why },
        'removing a manager from raft',
      );
      await raft.removeMember(removal.raftId);
    }
  }
}

/** Adds the time since when the member is unreachable. */
function timed(status: ManagerStatus, previous: ManagerStatus | undefined, now: number): ManagerStatus {
  if (status.reachability !== 'unreachable') {
    return status;
  }
  return { ...status, unreachableSince: previous?.unreachableSince ?? now };
}
