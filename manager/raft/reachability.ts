// Remembers when each member was last heard from, and so which members are reachable.
import type { Clock } from '../../shared/clock.ts';
import { same } from '../../shared/model/same.ts';
import type { Member, RaftId } from './core/types.ts';

export class Reachability {
  private readonly heardAt = new Map<RaftId, number>();
  /** The last answer of `active`, and how long it holds at least, monotonic ms. Each commit asks eight times. */
  private known: { readonly members: readonly Member[]; readonly ids: readonly RaftId[] } = {
    members: [],
    ids: [],
  };
  private knownUntil = Number.NEGATIVE_INFINITY;
  private readonly clock: Clock;
  private readonly windowMs: number;

  /** @param windowMs a member that was silent for longer is not reachable */
  constructor(clock: Clock, windowMs: number) {
    this.clock = clock;
    this.windowMs = windowMs;
  }

  heard(raftId: RaftId): void {
    this.heardAt.set(raftId, this.clock.monotonic());
    if (!this.known.ids.includes(raftId)) {
      this.knownUntil = Number.NEGATIVE_INFINITY;
    }
  }

  /** Monotonic ms; minus infinity for never. */
  lastHeard(raftId: RaftId): number {
    return this.heardAt.get(raftId) ?? Number.NEGATIVE_INFINITY;
  }

  /** The reachable members, always including `self`. Returns the same array until they change. */
  active(members: readonly Member[], self: RaftId): readonly RaftId[] {
    const now = this.clock.monotonic();
    if (now >= this.knownUntil || members !== this.known.members) {
      const ids = members
        .map((member) => member.raftId)
        .filter((raftId) => raftId === self || this.lastHeard(raftId) >= now - this.windowMs);
      const others = ids.filter((raftId) => raftId !== self);
      this.known = { members, ids: same(ids, this.known.ids) ? this.known.ids : ids };
      this.knownUntil = Math.min(...others.map((raftId) => this.lastHeard(raftId))) + this.windowMs;
    }
    return this.known.ids;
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
