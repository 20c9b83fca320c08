// Notices two hosts that have one node id. Each new session ends the one before, and its agent registers again. So a host and
// its clone take the session from each other without end.
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';

/** An agent that has lost its session is back within seconds, also if the limit on registrations holds it up. */
const MEMORY_MS = 60_000;
/** One host, the other, and both again. A host that changes its address takes its own session only once. */
const TURNS = 4;

interface Turn {
  readonly host: string;
  readonly at: number;
}

export class Twins {
  private readonly clock: Clock;
  /** The last registrations that replaced a living session from another host, oldest first. */
  private readonly turns = new Map<Id, readonly Turn[]>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * @param host that registers now
   * @param replaced the host whose session still lived
   * @returns the hosts, sorted, if they take turns
   */
  note(nodeId: Id, host: string, replaced: string | undefined): readonly string[] | undefined {
    const at = this.clock.monotonic();
    const recent = (this.turns.get(nodeId) ?? []).filter((turn) => at - turn.at < MEMORY_MS);
    const isTakeover = replaced !== undefined && replaced !== host;
    const turns = (isTakeover ? [...recent, { host, at }] : recent).slice(-TURNS);
    if (turns.length === 0) {
      this.turns.delete(nodeId);
    } else {
      this.turns.set(nodeId, turns);
    }
    return turns.length === TURNS ? [...new Set(turns.map((turn) => turn.host))].sort() : undefined;
  }

  /** True if two hosts have had the node's session within the last minute. */
  isContested(nodeId: Id): boolean {
    const last = this.turns.get(nodeId)?.at(-1);
    return last !== undefined && this.clock.monotonic() - last.at < MEMORY_MS;
  }

  forget(nodeId: Id): void {
    this.turns.delete(nodeId);
  }
}
