// The shell around the consensus core. One loop gives the core time, messages and proposals, and carries out its
// orders: persist, send, apply. The shell knows disks and peers only by their interfaces, and nothing about the
// replicated data.
import { errorMessage, type SkeinError } from '../../shared/errors.ts';
import { Announcer } from './announcer.ts';
import type { RaftNode, RaftStatus } from './api.ts';
import { Applier } from './applier.ts';
import { RaftCore } from './core/raft.ts';
import { type CoreOptions, DEFAULT_CORE_OPTIONS, entryBytes } from './core/types.ts';
import type { Entry, InitialState, Member, Message, RaftId, Ready, Write } from './core/types.ts';
import { entryTooLarge, notLeader, proposalDropped, raftStarting, raftStopped } from './errors.ts';
import { Reachability } from './reachability.ts';
import { IncomingSnapshots } from './incoming_snapshots.ts';
import { MembershipChanges } from './membership_changes.ts';
import {
  type ConsensusDependencies,
  type ConsensusOptions,
  DEFAULT_NODE_OPTIONS,
  MAX_PROPOSAL_BYTES,
  STOP_TRANSFER_MS,
} from './options.ts';
import { Outgoing } from './outgoing.ts';
import { Persister } from './persister.ts';
import { Proposals } from './proposals.ts';
import { Reads } from './reads.ts';
import { openInitialState } from './initial_state.ts';
import { Snapshotter } from './snapshotter.ts';
import { leaderOf, statusOf } from './status.ts';
import { Ticker } from './ticker.ts';

export class ConsensusNode implements RaftNode {
  private readonly dependencies: ConsensusDependencies;
  private readonly options: Omit<Required<ConsensusOptions>, 'core'>;
  private readonly coreOptions: Omit<CoreOptions, 'id'>;
  private readonly announcer = new Announcer();
  private readonly proposals: Proposals;
  private readonly reads: Reads;
  private readonly incoming: IncomingSnapshots;
  private readonly persister: Persister;
  private readonly applier: Applier;
  private readonly snapshotter: Snapshotter;
  private readonly changes: MembershipChanges;
  private readonly ending = new AbortController();
  readonly reachability: Reachability;
  private readonly ticker: Ticker;
  private readonly outgoing: Outgoing;
  private core: RaftCore | undefined;
  private cycleAsked = false;
  private knownMembers: readonly Member[] = [];
  private state: 'new' | 'running' | 'stopped' | 'failed' = 'new';
  /** Set when the disk takes no more writes. This member then hands leadership over and fails. */
  private diskFailure: SkeinError | undefined;
  /** When the write that is out counts as hung, by the monotonic clock. */
  private writeDueAt = Number.POSITIVE_INFINITY;

  constructor(dependencies: ConsensusDependencies, options: ConsensusOptions) {
    this.dependencies = dependencies;
    this.coreOptions = { ...DEFAULT_CORE_OPTIONS, ...options.core };
    this.options = { ...DEFAULT_NODE_OPTIONS, ...options };
    this.proposals = new Proposals(this.options.proposalTimeoutMs);
    // Requests count up from a random number, so that those of an earlier process do not have the same numbers.
    this.reads = new Reads(this.options.readTimeoutMs, Math.floor(dependencies.random.next() * 2 ** 48));
    this.ticker = new Ticker(dependencies.clock, this.options.tickMs, (ticks) => this.onTicks(ticks));
    this.reachability = new Reachability(
      dependencies.clock,
      this.coreOptions.electionTicks * this.options.tickMs,
    );
    this.incoming = new IncomingSnapshots(dependencies.storage);
    this.outgoing = new Outgoing(
      { ...dependencies, core: () => this.running(), inform: (work) => this.inform(work) },
      this.options,
    );
    const breathe = (): Promise<void> => new Promise((resolve) => dependencies.defer(resolve));
    this.persister = new Persister(dependencies.storage, {
      publish: (snapshot) => this.incoming.publish(snapshot),
      onWritten: (write) => this.onWritten(write),
      onDiskFailure: (error) => this.failOnDisk(error),
      onFailure: (error) => this.fail(error),
    });
    this.applier = new Applier(dependencies, {
      onEntry: (entry) => this.onEntry(entry),
      onProgress: (index) => this.onProgress(index),
      onFailure: (error) => this.fail(error),
      openSnapshot: (snapshot) => dependencies.storage.snapshots.read(snapshot),
      breathe,
    });
    this.snapshotter = new Snapshotter(
      {
        ...dependencies,
        breathe,
        tailStart: (index, maxEntries, maxBytes) => this.running().tailStart(index, maxEntries, maxBytes),
        compact: (snapshot, keepAfter) => this.core?.compact(snapshot, keepAfter),
      },
      () => ({ ...this.options, ...this.options.logSettings() }),
    );
    this.changes = new MembershipChanges({
      clock: dependencies.clock,
      core: () => this.running(),
      kick: () => this.kick(),
      follow: (index, term) => this.proposals.follow(index, term, dependencies.clock.monotonic()),
      active: () => this.active(),
      leaderMember: () => this.leaderMember(),
      log: dependencies.log,
      signal: this.ending.signal,
    });
  }

  async start(): Promise<void> {
    const { random, transport } = this.dependencies;
    const opened = await openInitialState(this.dependencies, this.options);
    this.core = new RaftCore({ ...this.coreOptions, id: opened.raftId }, () => random.next(), opened.initial);
    await this.restoreOwnSnapshot(opened.initial);
    transport.attach(opened.raftId, {
      onMessages: (messages) => this.onMessages(messages),
      onUnreachable: (raftId) => this.inform((core) => core.reportUnreachable(raftId)),
      onSnapshot: (message, chunks) =>
        this.incoming.receive(message, chunks, () => this.onMessages([message])),
    });
    this.knownMembers = this.core.members();
    transport.setMembers(this.knownMembers);
    await transport.start();
    this.state = 'running';
    this.ticker.start();
    if (this.knownMembers.every((member) => member.learner || member.raftId === opened.raftId)) {
      // No other member could lead, so do not wait for an election time-out. On a learner this does nothing.
      this.core.campaign();
    }
    this.kick();
  }

  private async restoreOwnSnapshot(initial: InitialState): Promise<void> {
    const { snapshot } = initial;
    if (snapshot.index > 0) {
      await this.applier.load(snapshot);
      this.snapshotter.begin(snapshot.index);
    }
  }

  async stop(): Promise<void> {
    if (this.state === 'running' && this.options.transferOnStop && this.core?.status().role === 'leader') {
      await this.changes.tryTransfer(STOP_TRANSFER_MS);
    }
    const wasRunning = this.state === 'running' || this.state === 'failed';
    this.end('stopped', raftStopped());
    if (wasRunning) {
      await this.dependencies.transport.stop();
      await this.applier.stop();
      await this.persister.settled();
      await this.snapshotter.stop();
      await this.dependencies.storage.close();
    }
  }

  private end(state: 'stopped' | 'failed', error: unknown): void {
    if (this.state === 'stopped') {
      return;
    }
    this.state = state;
    this.ticker.stop();
    this.outgoing.stop();
    this.ending.abort(error);
    this.proposals.refuseWaiting(error);
    this.proposals.dropPlaced(
      this.diskFailure === undefined ? error : proposalDropped(errorMessage(this.diskFailure)),
    );
    this.reads.rejectAll(error);
    this.announcer.stop(this.core?.status().term ?? 0);
  }

  /**
   * The failed write was not acknowledged, and nothing more can be written. A leader first hands leadership over,
   * so that the others continue without an election.
   */
  private async failOnDisk(error: SkeinError): Promise<void> {
    if (this.state !== 'running' || this.diskFailure !== undefined) {
      return;
    }
    this.diskFailure = error;
    this.dependencies.log.error({ error: errorMessage(error) }, 'the raft log cannot be written any more');
    this.proposals.refuseWaiting(error);
    if (this.core?.isLeader() === true) {
      await this.changes.tryTransfer(STOP_TRANSFER_MS);
    }
    this.fail(error);
  }

  private fail(error: unknown): void {
    if (this.state !== 'running') {
      return;
    }
    this.dependencies.log.error({ error: errorMessage(error) }, 'raft has failed');
    this.end('failed', raftStopped(error));
    this.dependencies.onFatal(error);
  }

  status(): RaftStatus {
    return statusOf(this.running(), () => this.active());
  }

  basis(): number {
    return this.proposals.basis;
  }

  propose(data: Uint8Array, basis = this.proposals.basis): Promise<number> {
    const placed = this.proposals.add(data, basis, this.dependencies.clock.monotonic(), this.refusal(data));
    this.kick();
    return placed;
  }

  /** The reason why this member cannot take a proposal now; undefined when it can. */
  private refusal(data: Uint8Array): SkeinError | undefined {
    if (this.state !== 'running' || this.core === undefined) {
      return raftStopped();
    }
    if (this.diskFailure !== undefined) {
      return this.diskFailure;
    }
    if (data.length > MAX_PROPOSAL_BYTES) {
      return entryTooLarge(data.length, MAX_PROPOSAL_BYTES);
    }
    if (!this.core.isLeader()) {
      return notLeader(this.leaderMember());
    }
    // A new leader first applies the entries of earlier terms. A change that was computed without them could undo them.
    return this.announcer.hasReported(this.core.status().term) ? undefined : notLeader(undefined);
  }

  readBarrier(signal?: AbortSignal): Promise<void> {
    if (this.state !== 'running') {
      return Promise.reject(raftStopped());
    }
    if (signal?.aborted) {
      return Promise.reject(signal.reason);
    }
    const granted = this.reads.add(this.dependencies.clock.monotonic(), signal);
    this.kick();
    return granted;
  }

  addMember(member: Omit<Member, 'learner'>): Promise<void> {
    return this.changes.add(member);
  }

  removeMember(raftId: RaftId, options: { readonly force: boolean } = { force: false }): Promise<void> {
    return this.changes.remove(raftId, options.force);
  }

  updateMemberAddress(raftId: RaftId, address: string): Promise<void> {
    return this.changes.updateAddress(raftId, address);
  }

  transferLeadership(toRaftId?: RaftId): Promise<void> {
    return this.changes.transfer(toRaftId);
  }

  onLeadership(listener: Parameters<RaftNode['onLeadership']>[0]): () => void {
    return this.announcer.onLeadership(listener);
  }

  onStatus(listener: Parameters<RaftNode['onStatus']>[0]): () => void {
    return this.announcer.onStatus(listener);
  }

  /** The member's host does not answer probes. This only brings an election forward, so it may be wrong. */
  reportSilent(raftId: RaftId): void {
    this.inform((core) => core.reportSilent(raftId));
  }

  private onMessages(messages: readonly Message[]): void {
    this.inform((core) => {
      for (const message of messages) {
        this.reachability.heard(message.from);
        core.step(message);
      }
    });
  }

  private onTicks(ticks: number): void {
    this.inform((core) => {
      for (let tick = 0; tick < ticks; tick += 1) {
        core.tick(this.options.patience());
      }
      const now = this.dependencies.clock.monotonic();
      this.proposals.expire(now);
      this.reads.expire(now);
      if (now >= this.writeDueAt && core.isLeader()) {
        this.writeDueAt = now + this.options.hungWriteMs;
        this.leaveHungDisk();
      }
    });
  }

  /** A leader applies only what its own disk has. Its heartbeats go on, so no follower would call an election. */
  private leaveHungDisk(): void {
    const { log } = this.dependencies;
    log.warn({}, 'the disk of the raft log does not answer, so this manager hands leadership over');
    this.changes
      .transfer(undefined)
      .catch((error) => log.warn({ error: errorMessage(error) }, 'leadership was not handed over'));
  }

  private inform(work: (core: RaftCore) => void): void {
    this.attempt(work);
    this.kick();
  }

  /** Works with the core while this member runs. An error there means that an invariant is broken. */
  private attempt(work: (core: RaftCore) => void): void {
    if (this.state !== 'running' || this.core === undefined) {
      return;
    }
    try {
      work(this.core);
    } catch (error) {
      this.fail(error);
    }
  }

  /** Schedules one cycle of the loop. Everything that arrives before it is handled together. */
  private kick(): void {
    if (!this.cycleAsked && this.state === 'running') {
      this.cycleAsked = true;
      this.dependencies.defer(() => {
        this.cycleAsked = false;
        this.cycle();
      });
    }
  }

  private cycle(): void {
    this.attempt((core) => {
      this.observe(core);
      this.proposals.offer((batch) => core.propose(batch));
      this.reads.request(this.dependencies.clock.monotonic(), (requestId) => core.readIndex(requestId));
      for (let ready = core.ready(); ready !== undefined; ready = core.ready()) {
        this.handle(core, ready);
      }
      this.observe(core);
    });
  }

  private handle(core: RaftCore, ready: Ready): void {
    this.outgoing.send(ready.messages);
    for (const { requestId, index } of ready.reads) {
      this.reads.grant(requestId, index, core.status().applied);
    }
    if (ready.write !== undefined) {
      this.writeDueAt = this.dependencies.clock.monotonic() + this.options.hungWriteMs;
      this.persister.begin(ready.write);
    }
    if (ready.committed.length > 0) {
      this.applier.add({ kind: 'entries', entries: ready.committed });
    }
  }

  private onWritten(write: Write): void {
    this.writeDueAt = Number.POSITIVE_INFINITY;
    if (this.state !== 'running') {
      return;
    }
    if (write.snapshot !== undefined) {
      this.snapshotter.begin(write.snapshot.index);
      this.applier.add({ kind: 'restore', snapshot: write.snapshot });
    }
    this.outgoing.send(write.messages);
    this.running().advance({ written: write.id });
    // Run a cycle at once. Waiting for the next turn of the event loop would slow down every write.
    this.cycle();
  }

  private onEntry(entry: Entry): void {
    this.snapshotter.count(entryBytes(entry));
    this.proposals.applied(entry.index, entry.term);
  }

  private onProgress(index: number): void {
    const core = this.running();
    core.advance({ applied: index });
    this.reads.applied(index);
    this.announcer.applied(core.termAt(index), core.status());
    if (this.incoming.holds) {
      this.incoming.discardUpTo(index).catch((error) => this.fail(error));
    }
    this.snapshotter.progress(core, index, this.outgoing.lowestSnapshot());
    this.kick();
  }

  private observe(core: RaftCore): void {
    const members = core.members();
    if (members !== this.knownMembers) {
      this.knownMembers = members;
      this.reachability.keepOnly(members);
      this.dependencies.transport.setMembers(members);
    }
    this.announcer.observe(core.status(), members, this.active(), () => this.status());
    if (!core.isLeader() && this.proposals.pending) {
      this.proposals.refuseWaiting(notLeader(this.leaderMember()));
      this.proposals.dropPlaced(proposalDropped('leadership was lost'));
    }
  }

  private running(): RaftCore {
    if (this.core === undefined) {
      throw raftStarting();
    }
    return this.core;
  }

  private leaderMember(): Member | undefined {
    return this.core === undefined ? undefined : leaderOf(this.core);
  }

  private active(): readonly RaftId[] {
    const core = this.running();
    return this.reachability.active(core.members(), core.status().id);
  }
}
