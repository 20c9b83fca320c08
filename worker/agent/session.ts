// One session with one manager. It registers the node, sends heartbeats and states, and receives assignments. It ends
// with an error when the stream ends. agent.ts decides which manager to try next, and when.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { ClaimRefusal } from '../../shared/model/networks/address_claim.ts';
import type { NodeDescription } from '../../shared/model/node.ts';
import type { MarkOrder, NodeMark } from '../../shared/model/volumes/mark.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import {
  type AgentMessage,
  type DispatcherMessage,
  type DispatcherService,
  type HeldView,
  REGISTER_TIMEOUT_MS,
} from '../../shared/protocol/dispatcher.ts';
import { AsyncQueue } from '../../shared/async/queue.ts';
import type { Random } from '../../shared/random.ts';
import type { AssignmentsMessage } from './assignment_set.ts';
import { Beat } from './beat.ts';

/** The session ends after this many heartbeat periods without a message from the manager. */
const MISSED_BEATS = 3;
/** A limit for the heartbeats that a manager announces to leave unanswered. */
const UNANSWERED_MAX = 5;
/** A busy manager may answer this late, however short the period is. */
const SILENCE_MIN_MS = 2_000;
/** Messages that wait for a slow stream. A normal session has far fewer. */
const OUTBOX_MAX = 1_000;

export type SessionMessage = Extract<DispatcherMessage, { kind: 'session' }>;

export interface SessionHandlers {
  readonly onRegistered: (message: Extract<DispatcherMessage, { kind: 'registered' }>) => void;
  readonly onSession: (message: SessionMessage) => void;
  /** Returns false when the increment does not fit. The session then asks for a full set. */
  readonly onAssignments: (message: AssignmentsMessage) => boolean;
  readonly onDrained: (taskIds: readonly string[]) => void;
  readonly onRefused: (refusals: readonly ClaimRefusal[]) => void;
  readonly onChannel: (message: Extract<DispatcherMessage, { kind: 'open-channel' }>) => void;
  readonly onFindPath: (path: string) => void;
  readonly onMarkOrders: (orders: readonly MarkOrder[]) => void;
  readonly onStatusAck: (sequence: number) => void;
}

export interface Registration {
  readonly description: NodeDescription;
  readonly address: string;
  readonly vtepAddress: string;
  readonly heldViews?: readonly HeldView[];
  readonly volumes?: readonly NodeVolume[];
  readonly marks?: readonly NodeMark[];
}

export class DispatcherSession {
  private readonly clock: Clock;
  private readonly handlers: SessionHandlers;
  private readonly outbox = new AsyncQueue<AgentMessage>(OUTBOX_MAX);
  private ending: ChildAbort | undefined;
  private readonly beat: Beat;
  private silence: Timer | undefined;
  /** The manager leaves so many heartbeats in a row unanswered. */
  private unanswered = 0;
  private registered = false;
  private finished = false;

  constructor(dependencies: { readonly clock: Clock; readonly random: Random }, handlers: SessionHandlers) {
    this.clock = dependencies.clock;
    this.handlers = handlers;
    this.beat = new Beat({ ...dependencies, sendHeartbeat: () => this.outbox.push({ kind: 'heartbeat' }) });
  }

  get periodMs(): number {
    return this.beat.periodMs;
  }

  /** Does nothing before the registration and after the end. */
  send(message: AgentMessage): void {
    if (this.registered) {
      this.outbox.push(message);
      this.beat.noteSent();
    }
  }

  /** Sends a farewell as the last message. The manager then ends the stream. */
  finish(): void {
    this.beat.stop();
    this.send({ kind: 'farewell' });
    this.finished = true;
    this.outbox.close();
  }

  /** Ends the session without a word to the manager. `run` throws the reason. */
  abandon(reason: SkeinError): void {
    this.ending?.abort(reason);
  }

  /** Runs until the stream ends. @throws always: why it ended */
  async run(service: DispatcherService, registration: Registration, signal: AbortSignal): Promise<never> {
    const ending = new ChildAbort(signal);
    this.ending = ending;
    this.expectWord(REGISTER_TIMEOUT_MS);
    const abilities = { takesRevisions: true, takesChannels: true, takesRareAnswers: true };
    this.outbox.push({ kind: 'register', ...registration, ...abilities });
    try {
      const messages = service.session(this.outbox, { peer: { kind: 'local' }, signal: ending.signal });
      for await (const message of messages) {
        ending.signal.throwIfAborted();
        // After the farewell this node ignores all messages. It leaves the end of the stream to the manager, because
        // a cut from here could lose the farewell.
        if (!this.finished) {
          this.handle(message);
        }
      }
      ending.signal.throwIfAborted();
      throw new SkeinError('unavailable', 'session-ended', 'the manager ended the session');
    } catch (error) {
      throw ending.signal.aborted ? ending.signal.reason : error;
    } finally {
      ending.release();
      this.beat.stop();
      this.silence?.cancel();
      this.registered = false;
      this.outbox.fail(new SkeinError('unavailable', 'session-over', 'the session is over'));
    }
  }

  private handle(message: DispatcherMessage): void {
    if (message.kind === 'registered') {
      this.registered = true;
      this.beat.setPeriod(message.heartbeatPeriodMs);
      this.handlers.onRegistered(message);
    }
    if (!this.registered) {
      throw new SkeinError('invalid', 'bad-session', `the manager sent ${message.kind} before "registered"`);
    }
    this.beat.noteHeard();
    if (message.kind === 'heartbeat') {
      this.beat.setPeriod(message.heartbeatPeriodMs);
      this.unanswered = Math.min(message.unanswered ?? 0, UNANSWERED_MAX);
    }
    this.expectWord(Math.max(this.periodMs * (MISSED_BEATS + this.unanswered), SILENCE_MIN_MS));
    switch (message.kind) {
      case 'registered':
      case 'heartbeat':
        break;
      case 'session':
        this.handlers.onSession(message);
        break;
      case 'assignments':
        if (!this.handlers.onAssignments(message)) {
          this.send({ kind: 'resync' });
        }
        break;
      case 'drained':
        this.handlers.onDrained(message.taskIds);
        break;
      case 'claims-refused':
        this.handlers.onRefused(message.refusals);
        break;
      case 'open-channel':
        this.handlers.onChannel(message);
        break;
      case 'find-path':
        this.handlers.onFindPath(message.path);
        break;
      case 'mark-data':
        this.handlers.onMarkOrders(message.orders);
        break;
      case 'status-ack':
        this.handlers.onStatusAck(message.sequence);
        break;
    }
  }

  /** Any message counts as a sign of life. */
  private expectWord(withinMs: number): void {
    this.silence?.cancel();
    this.silence = this.clock.after(withinMs, () =>
      this.ending?.abort(
        new SkeinError('timeout', 'manager-silent', `no word from the manager within ${withinMs} ms`),
      ),
    );
  }
}
