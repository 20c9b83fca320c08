// Writes what `address_claims.ts` decides about the nodes' address claims, in the order of each session. If a write fails,
// the session ends, and the next one repeats all claims. The rate is limited, so that one worker cannot keep the managers'
// disks busy.
import type { Clock } from '../../../shared/clock.ts';
import { isId, newId } from '../../../shared/ids.ts';
import {
  type AddressClaim,
  type ClaimRefusal,
  MAX_CLAIMS_PER_NODE,
} from '../../../shared/model/networks/address_claim.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { AgentMessage } from '../../../shared/protocol/dispatcher.ts';
import type { Random } from '../../../shared/random.ts';
import type { Store, WriteTransaction } from '../../store/api.ts';
import { WriteBudget } from '../../store/commit/write_budget.ts';
import { checkClaim, release, serve } from './address_claims.ts';
import { badMessage, sessionFlooded, sessionReplaced } from '../errors.ts';
import type { Session } from '../sessions/session.ts';

export type ClaimsMessage = AgentMessage & { readonly kind: 'address-claims' };

/** Claims in one transaction. Each makes a task below 8 KiB, so they fit into a raft entry of 1.5 MiB. */
const CLAIMS_PER_TRANSACTION = 100;
/** Claims and releases of one session that may wait: all of a node's claims twice. */
const MAX_WAITING = 2 * MAX_CLAIMS_PER_NODE;
/** Claims, releases and refusals of one node. A real host starts a few containers in a second. */
const WRITES_PER_SECOND = 50;

interface Line {
  waiting: number;
  done: Promise<void>;
}

export class AddressClaimWriter {
  private readonly store: Store;
  private readonly sessions: ReadonlyMap<Id, Session>;
  private readonly random: Random;
  private readonly lines = new WeakMap<Session, Line>();
  private readonly budget: WriteBudget;
  private readonly over = new AbortController();

  constructor(dependencies: {
    readonly store: Store;
    readonly random: Random;
    readonly clock: Clock;
    /** The open sessions by node. */
    readonly sessions: ReadonlyMap<Id, Session>;
  }) {
    this.store = dependencies.store;
    this.sessions = dependencies.sessions;
    this.random = dependencies.random;
    this.budget = new WriteBudget(dependencies.clock, {
      burst: MAX_CLAIMS_PER_NODE,
      perSecond: WRITES_PER_SECOND,
    });
  }

  /** Drops waiting claims, because the sessions end too. */
  stop(): void {
    this.over.abort();
  }

  /** Throws `bad-message` or `session-flooded`. */
  receive(session: Session, message: ClaimsMessage): void {
    const { claims, released } = message;
    if (claims.length > MAX_CLAIMS_PER_NODE || released.length > MAX_CLAIMS_PER_NODE) {
      throw badMessage(`more than ${MAX_CLAIMS_PER_NODE} attachments in one message`);
    }
    // Refusals repeat these ids, and wait in memory until the agent reads them.
    if (!released.every(isId) || !claims.every(({ id }) => isId(id))) {
      throw badMessage('the id of an attachment is 25 characters of base36');
    }
    const refusals = claims.flatMap((claim) => checkClaim(claim) ?? []);
    const refused = new Set(refusals.map(({ claimId }) => claimId));
    this.enqueue(session, { ...message, claims: claims.filter(({ id }) => !refused.has(id)) }, refusals);
  }

  /** Resolves when all claims of the session are written or dropped. */
  async settled(session: Session): Promise<void> {
    await this.lines.get(session)?.done;
  }

  private enqueue(session: Session, message: ClaimsMessage, refusals: readonly ClaimRefusal[]): void {
    const line = this.lines.get(session) ?? { waiting: 0, done: Promise.resolve() };
    this.lines.set(session, line);
    const size = 1 + message.claims.length + message.released.length + refusals.length;
    line.waiting += size;
    if (line.waiting > MAX_WAITING) {
      throw sessionFlooded('too many attachments wait to be written');
    }
    line.done = line.done
      .then(() => this.answer(session, refusals, 0))
      .then(() => this.write(session, message))
      .then(
        () => {
          line.waiting -= size;
        },
        // The session has failed, so its later claims are not written.
        (error: unknown) => session.queue.fail(error),
      );
  }

  private async write(session: Session, { complete, claims, released }: ClaimsMessage): Promise<void> {
    const { nodeId } = session;
    const ended = new Set(released);
    const held = new Set(claims.map(({ id }) => id));
    const isOver = (id: Id): boolean => ended.has(id) || (complete && !held.has(id));
    let more = complete || ended.size > 0;
    while (more) {
      const { released: count, left } = await this.update(session, (tx) => release(tx, nodeId, isOver));
      await this.budget.spend(nodeId, count, this.over.signal);
      more = left;
    }
    for (let from = 0; from < claims.length; from += CLAIMS_PER_TRANSACTION) {
      await this.serve(session, claims.slice(from, from + CLAIMS_PER_TRANSACTION));
    }
  }

  private async serve(session: Session, claims: readonly AddressClaim[]): Promise<void> {
    const { nodeId } = session;
    const newTaskId = () => newId(this.random);
    const { made, refusals } = await this.update(session, (tx) => serve(tx, nodeId, claims, newTaskId));
    await this.answer(session, refusals, made);
  }

  /** A refusal counts like a new task, because it waits in memory until the agent reads it. */
  private async answer(session: Session, refusals: readonly ClaimRefusal[], made: number): Promise<void> {
    session.refuse(refusals);
    await this.budget.spend(session.nodeId, made + refusals.length, this.over.signal);
  }

  /** Throws when the node has opened a newer session, which has repeated all claims. */
  private update<R>(session: Session, write: (tx: WriteTransaction) => R): Promise<R> {
    return this.store.update((tx) => {
      if (this.sessions.get(session.nodeId) !== session) {
        throw sessionReplaced();
      }
      return write(tx);
    });
  }
}
