// Writes what nodes report about themselves during a session. Only the newest report of a node is written, and at a limited
// rate. If a write fails, the session ends, and the next session reports everything again.
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Store } from '../../store/api.ts';
import { WriteBudget } from '../../store/commit/write_budget.ts';
import { sessionReplaced } from '../errors.ts';
import { type Facts, writeFacts } from '../node_writer.ts';
import type { Session } from './session.ts';

/** Writes for one node. Labels, certificates and keys change a few times a day, some of them together. */
const WRITES = { burst: 10, perSecond: 1 };

export class NodeFacts {
  private readonly store: Store;
  private readonly sessions: ReadonlyMap<Id, Session>;
  private readonly budget: WriteBudget;
  /** Facts to write next, for sessions with a running write. */
  private readonly waiting = new WeakMap<Session, Facts>();
  private readonly over = new AbortController();

  constructor(dependencies: {
    readonly store: Store;
    readonly clock: Clock;
    /** The open sessions by node. */
    readonly sessions: ReadonlyMap<Id, Session>;
  }) {
    this.store = dependencies.store;
    this.sessions = dependencies.sessions;
    this.budget = new WriteBudget(dependencies.clock, WRITES);
  }

  /** Drops waiting facts, because the sessions end too. */
  stop(): void {
    this.over.abort();
  }

  /** Replaces earlier facts of the session that are not written yet. */
  note(session: Session, facts: Facts): void {
    const before = this.waiting.get(session);
    this.waiting.set(session, { ...before, ...facts });
    if (before === undefined) {
      this.write(session).catch((error: unknown) => session.queue.fail(error));
    }
  }

  private async write(session: Session): Promise<void> {
    const { nodeId } = session;
    // A newer session may have replaced this one during the wait. It has reported everything again.
    const check = (): void => {
      if (this.sessions.get(nodeId) !== session) {
        throw sessionReplaced();
      }
    };
    for (
      let facts = this.waiting.get(session);
      facts !== undefined && Object.keys(facts).length > 0;
      facts = this.waiting.get(session)
    ) {
      this.waiting.set(session, {});
      await writeFacts(this.store, nodeId, facts, check);
      await this.budget.spend(nodeId, 1, this.over.signal);
    }
    this.waiting.delete(session);
  }
}
