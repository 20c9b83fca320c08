// Remembers when each member was last heard from, and so which members are reachable.
import type { Clock } from '../../shared/clock.ts';
import type { Member, RaftId } from './core/types.ts';

export class Reachability {
  private readonly heardAt = new Map<RaftId, number>();

  private readonly clock: Clock;
  private readonly windowMs: number;

  /** @param windowMs a member that was silent for longer is not reachable */
  constructor(clock: Clock, windowMs: number) {
    this.clock = clock;
    this.windowMs = windowMs;
  }

  heard(raftId: RaftId): void {
    this.heardAt.set(raftId, this.clock.monotonic());
  }

  /** Monotonic ms; minus infinity for never. */
  lastHeard(raftId: RaftId): number {
    return this.heardAt.get(raftId) ?? Number.NEGATIVE_INFINITY;
  }

  /** The reachable members, always including `self`. */
  active(members: readonly Member[], self: RaftId): readonly RaftId[] {
    const since = this.clock.monotonic() - this.windowMs;
    return members
      .map((member) => member.raftId)
      .filter((raftId) => raftId === self || this.lastHeard(raftId) >= since);
  }

  /** Forgets former members. */
  keepOnly(members: readonly Member[]): void {
    const known = new Set(members.map((member) => member.raftId));
    for (const raftId of this.heardAt.keys()) {
      if (!known.has(raftId)) {
        this.heardAt.delete(raftId);
      }
    }
  }
}
