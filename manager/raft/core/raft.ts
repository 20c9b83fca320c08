// The consensus core, a deterministic state machine. It follows "In Search of an Understandable Consensus
// Algorithm" (Ongaro, Ousterhout 2014) and Ongaro's thesis. It has no clock, no I/O, no promises and no randomness
// of its own. The same calls in the same order give the same results.
//
// Duties of the embedder:
//   1. Build the core from what the disk holds. Make all calls from one thread.
//   2. Call `tick()` at a steady pace, and `step()` for each message from a member. Call `propose()`, `proposeChange()`,
//      `readIndex()` and `transferLeader()` as needed.
//   3. After each of these calls, take `ready()` until it returns undefined. For each result:
//      a. Send `messages` at once, in order. They may get lost, doubled or delayed, but not altered.
//      b. Make `write` durable: first the snapshot, then the entries, then the hard state. Entries overwrite what the disk
//         has from their first index on. Then send `write.messages` and call `advance({ written })`. Only one write is
//         out at a time. Continue with duties 2 and 3 meanwhile: messages do not wait for the disk.
//      c. Apply `committed` in order and call `advance({ applied })`. After a written snapshot, restore the state
//         machine from it before any later entry is applied.
//      d. Serve each of `reads` when its index is applied here.
//   4. Carry the data of a snapshot beside its `snapshot` message. The receiver steps the message only when all data has
//      arrived and is checked. Tell the sender's core the result by `reportSnapshot`. A failed write must end the
//      process, because memory would be ahead of the disk.
//   5. Call `reportUnreachable` when messages to a member were dropped.
//   6. Call `compact()` when a snapshot of the applied state is durable.
import { maybeCommit } from './commit.ts';
import { abandonLeader, campaign, checkQuorum, doubtLeader } from './election.ts';
import { applyChange, proposeChange } from './reconfigure.ts';
import { takeRead } from './read_index.ts';
import { appendOwn, broadcastAppend, broadcastHeartbeat } from './sending.ts';
import { reportSnapshot } from './snapshot.ts';
import { RaftState } from './state.ts';
import { step } from './step.ts';
import type { Progress } from './progress.ts';
import { abortTransfer, startTransfer } from './transfer.ts';
import {
  assertCore,
  NOBODY,
  type ConfigChange,
  type CoreOptions,
  type Entry,
  type HardState,
  type InitialState,
  type Member,
  type Message,
  type ProposeResult,
  type RaftId,
  type Ready,
  type Role,
  type SnapshotMeta,
  type Write,
} from './types.ts';

/** The state of a core, available at any time. */
export interface CoreStatus {
  readonly id: RaftId;
  readonly role: Role;
  readonly term: number;
  readonly vote: RaftId;
  readonly leader: RaftId;
  readonly committed: number;
  readonly applied: number;
  readonly stable: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly transferee: RaftId;
}

export interface Advance {
  /** The id of a write that is durable now. */
  readonly written?: number;
  /** Everything up to here is applied. */
  readonly applied?: number;
}

export class RaftCore {
  private readonly state: RaftState;
  private writtenHardState: HardState;
  private writeInProgress: Write | undefined;
  private selfMessages: readonly Message[] = [];
  private writes = 0;

  /** @param random uniform in [0, 1), used for election time-outs only */
  constructor(options: CoreOptions, random: () => number, initial: InitialState) {
    this.state = new RaftState(options, random, initial);
    this.writtenHardState = initial.hardState;
  }

  // ---- inputs ----

  /**
   * One tick of the embedder's clock.
   * @param patience a silent leader, or a silent majority, gets this many election time-outs. Elections keep their pace.
   */
  tick(patience = 1): void {
    const { state } = this;
    state.electionElapsed += state.leader === NOBODY || state.transferee !== NOBODY ? 1 : 1 / patience;
    if (state.role === 'leader') {
      this.tickLeader();
    } else {
      this.tickFollower();
    }
  }

  /** Takes a message from another member. The embedder must refuse messages of strangers. */
  step(message: Message): void {
    if (message.to === this.state.id) {
      step(this.state, message);
    }
  }

  /** Leader only: adds entries in order, all or none. */
  propose(batch: readonly Uint8Array[]): ProposeResult {
    const { state } = this;
    if (state.role !== 'leader') {
      return { ok: false, reason: 'not-leader' };
    }
    if (state.transferee !== NOBODY) {
      return { ok: false, reason: 'transferring' };
    }
    const bytes = batch.reduce((sum, data) => sum + data.length, 0);
    if (state.uncommittedBytes > 0 && state.uncommittedBytes + bytes > state.options.maxUncommittedBytes) {
      return { ok: false, reason: 'uncommitted-full' };
    }
    const firstIndex = state.log.lastIndex + 1;
    for (const data of batch) {
      state.uncommittedBytes += appendOwn(state, { kind: 'data', data });
    }
    broadcastAppend(state);
    return { ok: true, firstIndex, term: state.term };
  }

  /** Leader only: proposes one change of membership. Refused until the earlier one is applied. */
  proposeChange(change: ConfigChange): ProposeResult {
    return proposeChange(this.state, change);
  }

  /**
   * Asks for a read grant under `requestId`. The number must never repeat, not even after a restart, so begin at a
   * random one. Returns false when no leader is known. The request may get lost, so repeat it after a while.
   */
  readIndex(requestId: number): boolean {
    const { state } = this;
    if (state.role === 'leader') {
      takeRead(state, state.id, requestId);
      return true;
    }
    if (state.leader === NOBODY) {
      return false;
    }
    state.send(state.leader, { kind: 'read-request', requestId });
    return true;
  }

  /** Leader only: hands leadership to a voter. Returns false when that is not possible. */
  transferLeader(to: RaftId): boolean {
    return this.state.role === 'leader' && startTransfer(this.state, to);
  }

  /** Stands for election now (with a pre-vote first). */
  campaign(): void {
    campaign(this.state, 'pre-vote');
  }

  /** Messages to this member were dropped. Stop sending ahead of its answers, or doubt it when it is the leader. */
  reportUnreachable(id: RaftId): void {
    const { state } = this;
    const progress = state.progress.get(id);
    if (progress?.state === 'replicate') {
      progress.becomeProbe();
    }
    if (state.role === 'follower' && state.leader === id) {
      doubtLeader(state);
    }
  }

  /** The host of this member seems dead. If it is the leader, the election comes sooner. */
  reportSilent(id: RaftId): void {
    abandonLeader(this.state, id);
  }

  reportSnapshot(id: RaftId, delivered: boolean): void {
    reportSnapshot(this.state, id, delivered);
  }

  /** A snapshot of the applied state is durable here. Forgets entries up to `keepAfter`. */
  compact(snapshot: SnapshotMeta, keepAfter: number): void {
    const { log } = this.state;
    assertCore(snapshot.index <= log.applied, 'a snapshot of what is not applied');
    if (snapshot.index > log.snapshot.index) {
      log.snapshot = snapshot;
    }
    log.compact(Math.min(keepAfter, log.snapshot.index));
  }

  // ---- outputs ----

  hasReady(): boolean {
    const { state } = this;
    return (
      state.outbox.length > 0 ||
      state.grants.length > 0 ||
      state.log.hasCommitted() ||
      (this.writeInProgress === undefined && (state.promises.length > 0 || this.mustWrite()))
    );
  }

  /** The next work for the embedder; undefined when there is none. */
  ready(): Ready | undefined {
    if (!this.hasReady()) {
      return undefined;
    }
    const { state } = this;
    const write = this.writeInProgress === undefined ? this.takeWrite() : undefined;
    const ready = {
      messages: state.outbox,
      write,
      committed: state.log.takeCommitted(state.options.maxCommittedBytes),
      reads: state.grants,
    };
    state.outbox = [];
    state.grants = [];
    return ready;
  }

  advance(done: Advance): void {
    if (done.written !== undefined) {
      this.finishWrite(done.written);
    }
    if (done.applied !== undefined) {
      this.finishApply(done.applied);
    }
  }

  status(): CoreStatus {
    const { state } = this;
    return {
      id: state.id,
      role: state.role,
      term: state.term,
      vote: state.vote,
      leader: state.leader,
      committed: state.log.committed,
      applied: state.log.applied,
      stable: state.log.stable,
      firstIndex: state.log.firstIndex,
      lastIndex: state.log.lastIndex,
      lastTerm: state.log.lastTerm,
      transferee: state.transferee,
    };
  }

  isLeader(): boolean {
    return this.state.role === 'leader';
  }

  /** The members as of the last applied entry. Returns the same array until they change. */
  members(): readonly Member[] {
    return this.state.members.list();
  }

  /** Leader only: what it knows about each member. Callers must not change it. */
  progress(): ReadonlyMap<RaftId, Progress> {
    return this.state.progress;
  }

  termAt(index: number): number | undefined {
    return this.state.log.termAt(index);
  }

  /**
   * The index up to which a log that ends at `to` may be cut, so that at most that many entries and bytes remain.
   */
  tailStart(to: number, maxEntries: number, maxBytes: number): number {
    return this.state.log.tailStart(to, maxEntries, maxBytes);
  }

  /** For checkers: entries (from, to], as far as they are in memory. */
  entries(from: number, to: number): readonly Entry[] {
    const { log } = this.state;
    return log.slice(
      Math.max(from + 1, log.firstIndex),
      Math.min(to, log.lastIndex),
      Number.MAX_SAFE_INTEGER,
    );
  }

  // ---- inside ----

  private tickFollower(): void {
    const { state } = this;
    if (state.electionElapsed < state.electionTimeout) {
      return;
    }
    state.electionElapsed = 0;
    if (state.isPromotable()) {
      campaign(state, 'pre-vote');
    } else {
      state.leader = NOBODY;
    }
  }

  private tickLeader(): void {
    const { state } = this;
    state.heartbeatElapsed += 1;
    if (state.electionElapsed >= state.options.electionTicks) {
      state.electionElapsed = 0;
      abortTransfer(state);
      checkQuorum(state);
    }
    if (state.role === 'leader' && state.heartbeatElapsed >= state.options.heartbeatTicks) {
      state.heartbeatElapsed = 0;
      broadcastHeartbeat(state);
    }
  }

  private mustWrite(): boolean {
    const { state } = this;
    const { term, vote } = this.writtenHardState;
    // A new commit index alone is not worth a write, because the leader finds it again by counting.
    return state.log.hasUnwritten() || term !== state.term || vote !== state.vote;
  }

  private takeWrite(): Write | undefined {
    const { state } = this;
    // Promises to a leader or candidate of an earlier term are of no use to it any more.
    const promises = state.promises.filter((message) => message.term === state.term);
    state.promises = [];
    if (!this.mustWrite()) {
      // Nothing changed since the last durable write, so the promises hold already.
      state.outbox.push(...promises);
      return undefined;
    }
    const hardState = state.hardState();
    this.writes += 1;
    const write: Write = {
      id: this.writes,
      hardState,
      snapshot: state.log.incoming,
      entries: state.log.takeUnwritten(),
      messages: promises.filter((message) => message.to !== state.id),
    };
    state.log.incoming = undefined;
    this.selfMessages = promises.filter((message) => message.to === state.id);
    this.writtenHardState = hardState;
    this.writeInProgress = write;
    return write;
  }

  private finishWrite(id: number): void {
    const { state } = this;
    assertCore(this.writeInProgress?.id === id, `write ${id} is not the one in progress`);
    this.writeInProgress = undefined;
    state.log.stable = Math.max(state.log.stable, state.log.writingIndex);
    const own = this.selfMessages;
    this.selfMessages = [];
    for (const message of own) {
      this.step(message);
    }
    if (state.role === 'leader' && maybeCommit(state)) {
      broadcastAppend(state);
    }
  }

  private finishApply(index: number): void {
    const { state } = this;
    const { log } = state;
    assertCore(index <= log.handedOut, `entry ${index} was not handed out`);
    const from = log.applied;
    log.applied = Math.max(log.applied, index);
    for (let at = Math.max(from, log.firstIndex - 1) + 1; at <= index; at += 1) {
      const entry = log.entryAt(at);
      if (entry?.kind === 'config') {
        applyChange(state, entry.change);
      }
    }
  }
}
