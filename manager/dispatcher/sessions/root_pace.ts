// Decides when a node learns of new roots. It then renews its certificate at once, which costs the leader some 10 ms.
// Thousands of nodes together would time out, try again, and keep nodes without a session from getting one.
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Session } from './session.ts';

/** Half of the requests that the CA takes at a time. */
const RENEWALS_AT_ONCE = 32;
/** A node that has not renewed by then gives its place up. It keeps trying. */
const RENEWAL_LIMIT_MS = 10_000;

export class RootPace {
  private readonly clock: Clock;
  /** Nodes that renew, each with the end of its time; monotonic ms. */
  private readonly renewing = new Map<Id, number>();
  private readonly waiting = new Set<Session>();
  /** The roots that each session was told last. */
  private readonly told = new WeakMap<Session, string>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get isWaiting(): boolean {
    return this.waiting.size > 0;
  }

  /**
   * The roots to tell the node now. Empty while it waits for its turn.
   * Managers never wait, because they must refuse the old root soon.
   */
  rootsFor(session: Session, node: Node, roots: string): string {
    const reported = node.description?.trustRootPem ?? '';
    if (reported === '' || reported === roots || node.role === 'manager') {
      this.renewing.delete(node.id);
    } else if (this.told.get(session) !== roots && !this.renewing.has(node.id)) {
      if (this.renewing.size >= RENEWALS_AT_ONCE) {
        this.waiting.add(session);
        this.told.delete(session);
        return '';
      }
      this.renewing.set(node.id, this.clock.monotonic() + RENEWAL_LIMIT_MS);
    }
    this.waiting.delete(session);
    this.told.set(session, roots);
    return roots;
  }

  /** The waiting sessions for which places are free. */
  *due(): Generator<Session> {
    const now = this.clock.monotonic();
    for (const [nodeId, untilMs] of this.renewing) {
      if (untilMs <= now) {
        this.renewing.delete(nodeId);
      }
    }
    let free = RENEWALS_AT_ONCE - this.renewing.size;
    for (const session of this.waiting) {
      if (free === 0) {
        return;
      }
      free -= 1;
      yield session;
    }
  }

  forget(session: Session): void {
    this.waiting.delete(session);
  }
}
