// Group commit. Waiting transactions run in order, each on top of those before it, and share one raft entry. Each
// still succeeds or fails on its own. While one group is on its way to a majority, the next one runs on top of it
// (`pipeline.ts`). So the log has the changes in the order in which they were computed.
import { Slice } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import { assert, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { MAX_ENTRY_BYTES, type WriteTransaction } from '../api.ts';
import type { RecordedChange, StoreBatch, StoreCodec } from '../codec.ts';
import { droppedWithGroup, notEncodable, staleState, storeBusy, transactionTooLarge } from '../errors.ts';
import { estimateChange } from './estimate.ts';
import { type Executed, type Group, hasRoom, type Settled, toChanges, type Waiting } from './group.ts';
import { Overlay } from '../tables/overlay.ts';
import { type Flight, Pipeline } from './pipeline.ts';
import type { Source } from '../tables/source.ts';
import type { StoreTime } from '../store_time.ts';
import { Transaction } from './transaction.ts';

/**
 * What the store needs from raft. `propose` resolves with the index of the entry when it is committed and applied
 * here. Otherwise it rejects (`not-leader`, `proposal-dropped`).
 *
 * The changes of an entry are computed on this member's applied state and on the proposals before it. So `propose`
 * must keep proposals in the order of the calls, and put none into the log without those before it. It must never
 * move a proposal to another term. It must reject on a new leader that has not applied all entries of earlier
 * terms.
 */
export interface Proposer {
  /** @param basis what `basis` returned when the first proposal was computed on which this one builds */
  propose(data: Uint8Array, basis: number): Promise<number>;
  /**
   * Changes after every proposal that was not applied. A proposal with an older number is rejected and nothing is
   * done, because it may build on a lost one.
   */
  basis(): number;
  /**
   * Resolves when this member has applied everything that was committed before the call, even if it no longer leads.
   * A transaction that changed nothing has no entry, so it is answered after this. Absent when no other member could lead.
   */
  readBarrier?(): Promise<void>;
}

/** How many transactions may wait: far more than the control loops need, and few enough for memory. */
const MAX_WAITING = 10_000;
/**
 * How many groups may be on their way: one that runs, one that is written and sent, one whose callers are answered,
 * and one more.
 */
const MAX_IN_FLIGHT = 4;
/**
 * Up to this estimate a transaction is not measured by encoding it. The estimate is never wrong by as much as the
 * remaining space.
 */
const TRUSTED_ESTIMATE_BYTES = MAX_ENTRY_BYTES / 2;

export class GroupCommit {
  private readonly proposer: Proposer;
  private readonly codec: StoreCodec;
  private readonly clock: Clock;
  private readonly time: StoreTime;
  private readonly log: Logger | undefined;
  private waiting: Waiting[] = [];
  /** Transactions that ran in an earlier group but did not fit in its entry. They come first in the next one. */
  private carried: Executed[] = [];
  /** Like `carried`, for those that changed nothing or failed. */
  private carriedSettled: Settled[] = [];
  private readonly pipeline: Pipeline<Group>;
  private readonly defer: (callback: () => void) => void;
  private asked = false;
  /** Gives versions to objects that are written but not committed. Each is unique and never equals a raft index. */
  private provisionalVersion = 0;
  /** Counts the changes of the state that came from no group on its way, such as the entries of another leader. */
  private outsideChanges = 0;

  constructor(dependencies: {
    readonly proposer: Proposer;
    readonly codec: StoreCodec;
    readonly clock: Clock;
    readonly time: StoreTime;
    readonly state: Source;
    readonly log?: Logger;
    readonly defer?: ((callback: () => void) => void) | undefined;
  }) {
    this.proposer = dependencies.proposer;
    this.codec = dependencies.codec;
    this.clock = dependencies.clock;
    this.time = dependencies.time;
    this.log = dependencies.log;
    this.pipeline = new Pipeline(dependencies.state);
    this.defer = dependencies.defer ?? queueMicrotask;
  }

  submit<R>(write: (tx: WriteTransaction) => R): Promise<R> {
    if (this.waiting.length >= MAX_WAITING) {
      return Promise.reject(storeBusy(this.waiting.length));
    }
    return new Promise<R>((resolve, reject) => {
      let finish: () => void = () => undefined;
      const run = (tx: Transaction) => {
        const result = write(tx);
        finish = () => {
          for (const { fields, message } of tx.lines) {
            this.log?.info(fields, message);
          }
          resolve(result);
        };
      };
      this.waiting.push({ run, resolve: () => finish(), reject });
      this.ask();
    });
  }

  /**
   * The changes of an entry that this member proposed itself; undefined for others' entries. This saves decoding
   * it.
   */
  batchOf(data: Uint8Array): StoreBatch | undefined {
    return this.pipeline.find(data)?.batch;
  }

  /** Call this when the state has this entry, before anything else runs. */
  applied(data: Uint8Array): void {
    if (this.pipeline.find(data) === undefined) {
      this.outsideChanges += 1;
    }
    this.pipeline.applied(data);
  }

  /** Call this when a snapshot has replaced the state. */
  restored(): void {
    this.outsideChanges += 1;
  }

  /**
   * Runs the waiting transactions at the end of this turn of the event loop, so that calls that arrived together
   * share an entry. An entry of its own for the first of them would cost far more than this wait.
   */
  private ask(): void {
    if (!this.asked && this.mayRun()) {
      this.asked = true;
      this.defer(() => {
        this.asked = false;
        this.run();
      });
    }
  }

  private mayRun(): boolean {
    return (this.waiting.length > 0 || this.carried.length > 0) && this.pipeline.takes(MAX_IN_FLIGHT);
  }

  /** Never throws. Each failure goes to its callers. */
  private run(): void {
    const slice = new Slice(this.clock);
    while (this.mayRun()) {
      const overlay = new Overlay(this.pipeline.base);
      const group = this.collect(overlay, slice);
      const below = this.pipeline.last;
      if (group.executed.length > 0) {
        void this.commit(group, overlay);
      } else if (below !== undefined) {
        // The group below proves nothing, because a majority may have taken it before these calls began.
        below.group.settled.push(...this.confirmed(group.settled));
      } else {
        for (const { settle } of this.confirmed(group.settled)) {
          settle();
        }
      }
      if (slice.isOver) {
        break;
      }
    }
    this.ask();
  }

  /** Proposes the group at once, in the order of the calls. Never rejects. */
  private async commit(group: Group, overlay: Overlay): Promise<void> {
    let flight: Flight<Group> | undefined;
    try {
      flight = { group, overlay, ...this.encode(group) };
      const basis = this.pipeline.enter(flight, () => this.proposer.basis());
      await this.proposer.propose(flight.data, basis);
    } catch (error) {
      this.fail(group, error);
      this.pipeline.leave(flight, false);
      this.ask();
      return;
    }
    this.pipeline.leave(flight, true);
    for (const { caller } of group.executed) {
      caller.resolve();
    }
    for (const { settle } of group.settled) {
      settle();
    }
    this.ask();
  }

  /** Delays the answers of transactions that changed nothing, until it is certain that they saw the newest state. */
  private confirmed(settled: readonly Settled[]): readonly Settled[] {
    if (settled.length === 0) {
      return settled;
    }
    const proof = this.proveNewest();
    // Nobody awaits the proof if the group below is lost.
    proof.catch(() => undefined);
    return settled.map(({ caller, settle }) => ({
      caller,
      settle: () => void proof.then(settle, caller.reject),
    }));
  }

  private async proveNewest(): Promise<void> {
    const seen = this.outsideChanges;
    await this.proposer.readBarrier?.();
    if (this.outsideChanges !== seen) {
      throw staleState();
    }
  }

  /** Carried transactions ran on this group, so they fail with it. Raft rejects later groups that built on it. */
  private fail(group: Group, error: unknown): void {
    if (error instanceof NotEncodable) {
      this.failUnencodable(group);
      return;
    }
    const lostLeadership = error instanceof SkeinError && error.code === 'not-leader';
    const lost = [...group.executed, ...group.settled, ...this.takeCarried()].map(({ caller }) => caller);
    if (lostLeadership) {
      lost.push(...this.waiting);
      this.waiting = [];
    }
    for (const caller of lost) {
      caller.reject(error);
    }
  }

  private takeCarried(): readonly { readonly caller: Waiting }[] {
    const carried = [...this.carried, ...this.carriedSettled];
    this.carried = [];
    this.carriedSettled = [];
    return carried;
  }

  /**
   * The writers of objects that cannot be encoded get that error. The others may have built on those objects, so
   * they must retry.
   */
  private failUnencodable(group: Group): void {
    const dropped = [...group.settled, ...this.takeCarried()];
    for (const { caller, changes } of group.executed) {
      try {
        this.codec.encodeBatch({ timestampMs: group.now, changes });
        caller.reject(droppedWithGroup());
      } catch (cause) {
        caller.reject(notEncodable(cause));
      }
    }
    for (const { caller } of dropped) {
      caller.reject(droppedWithGroup());
    }
  }

  /** Runs waiting transactions until an entry is full or the slice is over. */
  private collect(overlay: Overlay, slice: Slice): Group {
    const { carried } = this;
    const now = carried[0]?.now ?? this.time.now();
    const group: Group = { now, executed: [], settled: this.carriedSettled, changes: 0, bytes: 0 };
    this.carried = [];
    this.carriedSettled = [];
    for (const executed of carried) {
      this.admit(group, executed, overlay);
    }
    while (this.carried.length === 0 && hasRoom(group)) {
      const caller = this.waiting.shift();
      if (caller === undefined) {
        break;
      }
      this.execute(group, caller, overlay);
      if (slice.isOver) {
        break;
      }
    }
    return group;
  }

  private execute(group: Group, caller: Waiting, overlay: Overlay): void {
    const tx = new Transaction(overlay, group.now, Math.min(group.now, this.time.timeOfDay()));
    try {
      caller.run(tx);
      const touched = tx.overlay.touched();
      if (touched.length > 0) {
        const changes = toChanges(touched, overlay);
        const bytes = this.measure(group.now, changes);
        this.admit(group, { caller, now: group.now, touched, changes, bytes }, overlay);
        return;
      }
      group.settled.push({ caller, settle: () => caller.resolve() });
    } catch (error) {
      if (group.executed.length === 0 && this.pipeline.last === undefined) {
        // It ran on the applied state alone, so the error is certain. A caller that needs the newest state asks for
        // a read barrier.
        caller.reject(error);
      } else {
        group.settled.push({ caller, settle: () => caller.reject(error) });
      }
    } finally {
      tx.close();
    }
  }

  /**
   * Adds a transaction to the group, or carries it over when the entry is full. Later transactions run on top in
   * both cases.
   */
  private admit(group: Group, executed: Executed, overlay: Overlay): void {
    const fits = group.bytes + executed.bytes <= MAX_ENTRY_BYTES && this.carried.length === 0;
    if (!fits && group.executed.length > 0) {
      this.carried.push(executed);
      return;
    }
    group.executed.push(executed);
    group.changes += executed.changes.length;
    group.bytes += executed.bytes;
    // Later transactions see the writes under a version that no stale copy can have.
    for (const { table, id, after } of executed.touched) {
      this.provisionalVersion -= 1;
      overlay.put(table, id, after, this.provisionalVersion);
    }
  }

  /** The size of a transaction as an entry of its own, estimated or measured. Throws when it is too large. */
  private measure(now: number, changes: readonly RecordedChange[]): number {
    const estimate = changes.reduce((sum, change) => sum + estimateChange(change), 0);
    if (estimate <= TRUSTED_ESTIMATE_BYTES) {
      return estimate;
    }
    const bytes = this.codec.encodeBatch({ timestampMs: now, changes }).length;
    if (bytes > MAX_ENTRY_BYTES) {
      throw transactionTooLarge(bytes, MAX_ENTRY_BYTES);
    }
    return bytes;
  }

  private bytesOf(batch: StoreBatch): Uint8Array {
    try {
      return this.codec.encodeBatch(batch);
    } catch (cause) {
      throw new NotEncodable('a change cannot be encoded', { cause });
    }
  }

  /** Encodes the group. While the result is too large, carries over the later half of the group. */
  private encode(group: Group): { readonly data: Uint8Array; readonly batch: StoreBatch } {
    while (true) {
      const changes = group.executed.flatMap((executed) => executed.changes);
      const batch: StoreBatch = { timestampMs: group.now, changes };
      const data = this.bytesOf(batch);
      if (data.length <= MAX_ENTRY_BYTES) {
        return { data, batch };
      }
      assert(group.executed.length > 1, `one small transaction encodes to ${data.length} bytes`);
      this.carried.unshift(...group.executed.splice(group.executed.length >> 1));
      this.carriedSettled.push(...group.settled.splice(0));
    }
  }
}

/** Only for use in this file: the codec cannot encode the changes of a group. */
class NotEncodable extends Error {}
