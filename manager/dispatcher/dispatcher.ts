// The dispatcher holds the sessions of all agents at the leader. It opens and ends them, and passes each message to one of
// its parts. `distribution` tells sessions what changed, `liveness` knows which nodes are silent, and the writers commit.
// It decides nothing about tasks.
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import { hasFeature } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeMark } from '../../shared/model/volumes/mark.ts';
import type { Node } from '../../shared/model/node.ts';
import type { AgentMessage, DispatcherMessage, DispatcherService } from '../../shared/protocol/dispatcher.ts';
import type { ChannelAnnouncement, ChannelAnnouncer } from '../../shared/protocol/channels.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { KEEPALIVE_TIMEOUT_MS } from '../../shared/rpc/limits.ts';
import { expectedCounts } from '../data/homes/counts.ts';
import { forgetRemoved, removedVolumes } from '../data/homes/release.ts';
import type { Store } from '../store/api.ts';
import { AddressClaimWriter } from './claims/address_claim_writer.ts';
import type { DispatcherDependencies } from './dispatcher_dependencies.ts';
import { Distribution } from './distribution.ts';
import {
  badMessage,
  heartbeatLost,
  nodeTooOld,
  nodeUnreachable,
  nodeRemoved,
  notLeader,
  sessionReplaced,
} from './errors.ts';
import {
  jittered,
  MISSED_PERIODS,
  probeLeadMs,
  restartGraceMs,
  unansweredBeats,
} from './liveness/heartbeat.ts';
import { Liveness } from './liveness/liveness.ts';
import { NodeFacts } from './sessions/node_facts.ts';
import { writeDown, writeLeaving, writeReady, writeUnknown } from './node_writer.ts';
import { Orphans } from './liveness/orphans.ts';
import { askForPath, checkedFinding } from './sessions/path_questions.ts';
import {
  checkDescription,
  checkEncryption,
  checkMarks,
  checkRegister,
  checkVolumes,
  firstOf,
  RegistrationRate,
  requireMember,
} from './sessions/registration.ts';
import { type AgentAbilities, Session } from './sessions/session.ts';
import { Twins } from './sessions/twins.ts';
import { receiveStatus } from './status/status_reports.ts';
import { StatusWriter } from './status/status_writer.ts';
import { usualPeriodReader } from './liveness/usual_period.ts';
import { AwaitedNodes } from './liveness/awaited_nodes.ts';

/** Wait before a failed write of a node's state is retried, ms. */
const DOWN_RETRY_MS = 500;
/** Views in one acknowledgement: more than a node can have networks. */
const MAX_VIEWS_PER_MESSAGE = 4_096;

/** What exists only while this manager leads. */
interface LeaderState {
  readonly distribution: Distribution;
  readonly orphans: Orphans;
  readonly statuses: StatusWriter;
  readonly claims: AddressClaimWriter;
  readonly facts: NodeFacts;
  readonly awaited: AwaitedNodes;
  readonly twins: Twins;
}

/** Runs while this manager leads. It can be started again. */
export class Dispatcher implements DispatcherService, ChannelAnnouncer, Startable {
  private readonly dependencies: DispatcherDependencies;
  private readonly store: Store;
  private readonly clock: Clock;
  readonly sessions = new Map<Id, Session>();
  readonly periodMs: () => number;
  private readonly liveness: Liveness;
  private readonly rate: RegistrationRate;
  private leaderState: LeaderState | undefined;

  constructor(dependencies: DispatcherDependencies) {
    this.dependencies = dependencies;
    this.store = dependencies.store;
    this.clock = dependencies.clock;
    this.periodMs = usualPeriodReader(dependencies.store);
    this.rate = new RegistrationRate(dependencies.clock);
    this.liveness = new Liveness({
      clock: dependencies.clock,
      onLate: (nodeId) => this.leaderState?.awaited.askLate(nodeId),
      onLost: (nodeId) => this.lose(nodeId),
    });
  }

  /** Marks ready nodes as `unknown`. They have as long to register as they wait for a silent leader. */
  async start(): Promise<void> {
    if (this.leaderState !== undefined) {
      return;
    }
    const { clock, log, store, random, hostLives, volumes } = this.dependencies;
    volumes.clear();
    volumes.paths.connect((path) => askForPath(store.view, this.sessions, path));
    volumes.marks.connect((nodeId, orders) =>
      this.sessions.get(nodeId)?.queue.push({ kind: 'mark-data', orders }),
    );
    const orphans = new Orphans({ store, clock, log });
    const awaited = new AwaitedNodes({
      clock,
      liveness: this.liveness,
      hostLives: (nodeId) => hostLives(store.view.get('node', nodeId)?.status.address ?? ''),
      restartGraceMs: () => restartGraceMs(this.periodMs()),
    });
    this.leaderState = {
      orphans,
      awaited,
      twins: new Twins(clock),
      statuses: new StatusWriter({ store, clock, log, volumes }),
      claims: new AddressClaimWriter({ store, random, clock, sessions: this.sessions }),
      facts: new NodeFacts({ store, clock, sessions: this.sessions }),
      distribution: new Distribution({
        store,
        clock,
        log,
        sessions: this.sessions,
        onRemoved: (nodeId) => this.evict(nodeId),
        onNode: (node) => {
          orphans.follow(node);
          awaited.follow(node);
        },
      }),
    };
    const nodes = [...store.view.all('node')];
    this.watchAbsent(nodes, this.leaderState);
    const ready = nodes.filter(({ status }) => status.state === 'ready').map(({ id }) => id);
    await writeUnknown(store, ready).catch((error: unknown) => {
      log.warn({ error: errorMessage(error) }, 'nodes could not be marked as unknown');
    });
  }

  private watchAbsent(nodes: readonly Node[], leaderState: LeaderState): void {
    const graceMs = (MISSED_PERIODS + unansweredBeats(nodes.length)) * this.periodMs();
    for (const node of nodes) {
      if (node.status.state === 'down') {
        leaderState.orphans.watch(node.id, node.meta.updatedAt);
        leaderState.awaited.follow(node);
      } else if (node.description !== undefined && node.status.state !== 'disconnected') {
        leaderState.awaited.expect(node, graceMs);
      }
    }
  }

  async stop(): Promise<void> {
    const leaderState = this.leaderState;
    this.leaderState = undefined;
    if (leaderState === undefined) {
      return;
    }
    this.liveness.clear();
    leaderState.awaited.clear();
    this.rate.clear();
    for (const session of this.sessions.values()) {
      session.queue.fail(this.notLeader());
    }
    this.sessions.clear();
    leaderState.claims.stop();
    leaderState.facts.stop();
    leaderState.orphans.stop();
    await Promise.all([leaderState.distribution.stop(), leaderState.statuses.stop()]);
  }

  async *session(
    messages: AsyncIterable<AgentMessage>,
    context: CallContext,
  ): AsyncGenerator<DispatcherMessage, void, undefined> {
    this.requireLeaderState();
    const peer = requireMember(context, this.store.view);
    this.rate.admit(peer.nodeId);
    const iterator = messages[Symbol.asyncIterator]();
    const { ready, volumes, marks, abilities } = checkRegister(await firstOf(iterator, this.clock), peer);
    const leaderState = this.requireLeaderState();
    const host = `${ready.description.hostname} at ${peer.address}`;
    const twins = leaderState.twins.note(peer.nodeId, host, this.sessions.get(peer.nodeId)?.host);
    const session = this.open(peer.nodeId, abilities, peer.address);
    session.host = host;
    session.peerAddress = peer.address;
    const onAbort = () => {
      this.spare(session);
      session.queue.close();
    };
    context.signal.addEventListener('abort', onAbort, { once: true });
    try {
      // Before the node is ready, so that the scheduler can send replicas to their data there.
      this.dependencies.volumes.replace(peer.nodeId, volumes);
      this.noteData(peer.nodeId, marks);
      await writeReady(this.store, peer.nodeId, ready, twins);
      this.sendCounts(session);
      leaderState.distribution.welcome(session);
      this.dependencies.volumes.paths.reset();
      void this.read(session, iterator);
      yield* session.queue;
    } finally {
      context.signal.removeEventListener('abort', onAbort);
      this.close(session);
    }
  }

  async announce({ nodeId, channelId, manager }: ChannelAnnouncement): Promise<void> {
    this.requireLeaderState();
    const hostname = this.store.view.get('node', nodeId)?.description?.hostname ?? '';
    const session = this.sessions.get(nodeId);
    if (session?.isReady !== true) {
      throw nodeUnreachable(nodeId, hostname);
    }
    if (!session.takesChannels) {
      throw nodeTooOld(nodeId, hostname);
    }
    session.queue.push({ kind: 'open-channel', channelId, manager });
  }

  /** While a host is avoided, its replicas get no new connections. */
  avoidHost(nodeId: Id, isAvoided: boolean): void {
    this.leaderState?.distribution.avoid(nodeId, isAvoided);
  }

  /** Probes have shown that the host is gone, so the node is down before its deadline. */
  loseHost(nodeId: Id): void {
    if (this.liveness.isExpected(nodeId)) {
      this.liveness.forget(nodeId);
      this.leaderState?.awaited.forget(nodeId);
      this.giveUp(nodeId);
    }
  }

  private notLeader(): SkeinError {
    const { leaderAddress, managerAddresses } = this.dependencies;
    return notLeader(leaderAddress(), managerAddresses());
  }

  private requireLeaderState(): LeaderState {
    if (this.leaderState === undefined) {
      throw this.notLeader();
    }
    return this.leaderState;
  }

  private open(nodeId: Id, abilities: AgentAbilities, seenAddress: string): Session {
    this.sessions.get(nodeId)?.queue.fail(sessionReplaced());
    const session = new Session(
      { clock: this.clock },
      { id: newId(this.dependencies.random), nodeId, ...abilities },
    );
    this.sessions.set(nodeId, session);
    this.liveness.noteArrival();
    session.periodMs = this.heard(session);
    session.queue.push({
      kind: 'registered',
      sessionId: session.id,
      heartbeatPeriodMs: session.periodMs,
      takesVolumes: true,
      seenAddress,
    });
    return session;
  }

  /** Ends the session. The node keeps its deadline for the next one. */
  private close(session: Session): void {
    session.queue.close();
    if (this.sessions.get(session.nodeId) === session) {
      this.sessions.delete(session.nodeId);
    }
    this.leaderState?.distribution.dismiss(session);
  }

  /** The node leaves the cluster or its machine stops, so it is down at once. */
  private bidFarewell(session: Session): void {
    session.hasLeft = true;
    if (this.sessions.get(session.nodeId) === session) {
      this.liveness.forget(session.nodeId);
      this.markDown(session.nodeId, { hasLeft: true });
    }
  }

  /**
   * The node's stream ended without a farewell. If that was soon after its last message, its daemon or kernel closed the
   * stream. So the host is alive, and the daemon gets time to restart. For a dead host, our keepalive closes the stream,
   * which takes longer.
   */
  private spare(session: Session): void {
    const silentMs = this.clock.monotonic() - session.heardAt;
    const isWatched =
      !session.hasLeft &&
      this.sessions.get(session.nodeId) === session &&
      this.liveness.isExpected(session.nodeId);
    if (isWatched && silentMs < KEEPALIVE_TIMEOUT_MS) {
      this.liveness.expect(session.nodeId, restartGraceMs(this.periodMs()));
    }
  }

  private async read(session: Session, iterator: AsyncIterator<AgentMessage>): Promise<void> {
    try {
      while (true) {
        const next = await iterator.next();
        if (next.done === true || this.sessions.get(session.nodeId) !== session) {
          break;
        }
        session.spend();
        this.receive(session, next.value);
        if (session.hasLeft) {
          break;
        }
      }
      this.spare(session);
      // A leaving node releases its addresses. They are written while its session is still valid.
      await this.leaderState?.claims.settled(session);
      session.queue.close();
    } catch (error) {
      session.queue.fail(error);
      this.dependencies.log.debug(
        { node: session.nodeId, error: errorMessage(error) },
        'an agent session failed',
      );
    }
  }

  private receive(session: Session, message: AgentMessage): void {
    const leaderState = this.requireLeaderState();
    session.answer(message, this.heard(session), this.store.view.count('node'));
    switch (message.kind) {
      case 'register':
        throw badMessage('a session registers once');
      case 'heartbeat':
        return;
      case 'describe':
        checkDescription(message.description);
        leaderState.facts.note(session, { description: message.description });
        return;
      case 'status':
        receiveStatus(leaderState.statuses, session, message);
        return;
      case 'views-applied':
        if (message.views.length > MAX_VIEWS_PER_MESSAGE) {
          throw badMessage(`more than ${MAX_VIEWS_PER_MESSAGE} views in one message`);
        }
        leaderState.distribution.noteApplied(session, message.views);
        return;
      case 'resync':
        leaderState.distribution.resync(session);
        return;
      case 'leaving':
        // A clone that leaves must not drain its original.
        if (!leaderState.twins.isContested(session.nodeId)) {
          writeLeaving(this.store, session.nodeId).catch((error: unknown) => session.queue.fail(error));
        }
        return;
      case 'encryption':
        checkEncryption(message.encryption);
        leaderState.facts.note(session, { encryption: message.encryption });
        return;
      case 'proxy':
        session.tokens = message.tokens ?? [];
        leaderState.facts.note(session, { proxy: message.proxy ?? 'off' });
        return;
      case 'released':
        leaderState.distribution.noteReleased(session, message.taskIds);
        return;
      case 'address-claims':
        leaderState.claims.receive(session, message);
        return;
      case 'volumes':
        checkVolumes(message, this.dependencies.volumes.count(session.nodeId) ?? 0);
        checkMarks(message.marks);
        this.dependencies.volumes.change(session.nodeId, message.volumes, message.removed);
        this.noteData(session.nodeId, message.marks, message.removed);
        return;
      case 'path':
        this.dependencies.volumes.paths.answer(session.nodeId, checkedFinding(message.finding));
        return;
      case 'farewell':
        this.bidFarewell(session);
        return;
    }
  }

  /** Extends the node's deadline, and returns the heartbeat period that it should keep. */
  private heard(session: Session): number {
    this.leaderState?.awaited.forget(session.nodeId);
    const usual = this.periodMs();
    const period = jittered(usual, this.dependencies.random);
    session.heardAt = this.clock.monotonic();
    this.liveness.expect(session.nodeId, MISSED_PERIODS * period, probeLeadMs(usual));
    return period;
  }

  private lose(nodeId: Id): void {
    if (this.leaderState?.awaited.ask(nodeId) !== true) {
      this.giveUp(nodeId);
    }
  }

  private giveUp(nodeId: Id): void {
    this.sessions.get(nodeId)?.queue.fail(heartbeatLost());
    this.markDown(nodeId);
  }

  private markDown(nodeId: Id, { hasLeft = false } = {}): void {
    const isLost = () => this.leaderState !== undefined && !this.liveness.isExpected(nodeId);
    writeDown(this.store, nodeId, isLost, hasLeft).catch((error: unknown) => {
      this.dependencies.log.warn(
        { node: nodeId, error: errorMessage(error) },
        'a lost node could not be marked as down',
      );
      const isOver = error instanceof SkeinError && error.code === 'not-leader';
      if (isLost() && !isOver) {
        this.liveness.expect(nodeId, DOWN_RETRY_MS);
      }
    });
  }

  /** Before the session's first task, so that none starts on an older copy. */
  private sendCounts({ nodeId, queue }: Session): void {
    const node = this.store.view.get('node', nodeId);
    const orders = expectedCounts(this.store.view, nodeId);
    if (node !== undefined && hasFeature(node, 'data-rules') && orders.length > 0) {
      queue.push({ kind: 'mark-data', orders });
    }
  }

  /** A record ends with its volume. If this write is lost, the node's next registration repeats it. */
  private noteData(nodeId: Id, marks: readonly NodeMark[] | undefined, removed?: readonly string[]): void {
    const { store, volumes: places, log } = this.dependencies;
    if (marks !== undefined) {
      places.marks.replace(nodeId, marks);
    }
    if (removedVolumes({ view: store.view, places }, nodeId, removed).length > 0) {
      store
        .update((tx) => forgetRemoved({ tx, places }, nodeId, removed))
        .catch((error: unknown) =>
          log.warn({ node: nodeId, error: errorMessage(error) }, 'cannot forget removed volumes'),
        );
    }
  }

  private evict(nodeId: Id): void {
    this.liveness.forget(nodeId);
    this.rate.forget(nodeId);
    this.dependencies.volumes.forget(nodeId);
    this.leaderState?.awaited.forget(nodeId);
    this.leaderState?.orphans.forget(nodeId);
    this.leaderState?.twins.forget(nodeId);
    this.sessions.get(nodeId)?.queue.fail(nodeRemoved(nodeId));
  }
}
