// The node's side of the cluster: finds the leader, keeps a session with it, and passes assignments to the
// task manager and views to the network plane. Without a leader it starts and stops no task.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError, errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeEncryption } from '../../shared/model/networks/network_keys.ts';
import type { NodeDescription } from '../../shared/model/node.ts';
import { isAddressClaimTask, isContainerTask } from '../../shared/model/task.ts';
import type { DispatcherService, ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { LogService } from '../../shared/protocol/logs.ts';
import type { Random } from '../../shared/random.ts';
import type { AddressClaims } from '../address_claim/api.ts';
import type { EntryNode } from '../entry/entry_node.ts';
import type { NetworkPlane } from '../network/api.ts';
import type { LeaderAbsence } from '../network/leaderless/leader_absence.ts';
import { hasData } from '../volume/marks/kept.ts';
import {
  type AssignmentDelta,
  type AssignmentSet,
  type AssignmentsMessage,
  EMPTY_SET,
  SetParts,
  applyAssignments,
  heldViewsOf,
} from './assignment_set.ts';
import type { ChannelJoiner } from './channel_joiner.ts';
import type { ElectionListener } from './election_listener.ts';
import type { FigureReporter } from './figure_reporter.ts';
import { ManagerBook } from './manager_book.ts';
import { RetryPause } from './retry_pause.ts';
import { anyRuns, untilNoneRuns } from './running_tasks.ts';
import { DispatcherSession, type SessionMessage } from './session.ts';
import { StatusPace } from './status_pace.ts';
import { StatusQueue } from './status_queue.ts';
import type { TaskManager } from './task_manager.ts';
import { type MarkSource, type VolumeSource, VolumeTeller } from './volume_teller.ts';

/**
 * How long a node that leaves or shuts down waits until the leader has its farewell. Without one the leader notices
 * the node's silence.
 */
const FAREWELL_MS = 2_000;

/**
 * How long a leaving node waits until the managers have moved its tasks. Tasks that still run then end with the node.
 */
const HAND_OVER_MS = 30_000;

/** Makes clients for the manager at `host:port`, with this node's certificate. The dialer owns the connections. */
export interface ManagerDialer {
  dispatcher(address: string): DispatcherService;
  logs(address: string): LogService;
}

/** Serves the log subscriptions of one manager until aborted (log_publisher.ts). */
export interface LogSource {
  serve(service: LogService, signal: AbortSignal): Promise<void>;
}

export interface AgentDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly dialer: ManagerDialer;
  readonly tasks: Pick<TaskManager, 'apply' | 'drained' | 'statuses' | 'onStatus'>;
  readonly network: Pick<
    NetworkPlane,
    'setView' | 'removeView' | 'retainViews' | 'onApplied' | 'onEncryption' | 'setIdentity'
  >;
  /** Absent: networks stay as they are while nobody leads. */
  readonly absence?: Pick<LeaderAbsence, 'begin' | 'end'>;
  readonly logs: LogSource;
  /** Absent: this node serves no domains. */
  readonly entry?: Pick<EntryNode, 'assign'>;
  /** Absent: this node reports no figures. */
  readonly figures?: Pick<FigureReporter, 'serve'>;
  /** Absent: only missed heartbeats show that the leader is gone. */
  readonly elections?: Pick<ElectionListener, 'guard'>;
  readonly channels: Pick<ChannelJoiner, 'join' | 'stop'>;
  /** The address claims of plain containers. */
  readonly claims: AddressClaims;
  readonly volumes: VolumeSource;
  /** Absent: the node keeps no marks. */
  readonly marks?: MarkSource;
}

export interface AgentOptions {
  readonly nodeId: Id;
  /**
   * The managers to ask first: those that the last session listed, or the address used to join. The node saves them.
   */
  readonly managers: readonly ManagerPeer[];
  readonly description: NodeDescription;
  readonly address: string;
  readonly vtepAddress: string;
}

const REMOVED_CODES: readonly string[] = ['certificate-revoked', 'node-removed'];

/**
 * `isRemoved` lasts until a session begins or the managers change. A removed manager also asks itself in turn, and knows
 * nothing of its removal. `stranger` lasts as long: the address of a manager that has another root certificate.
 */
export type AgentConnection =
  | {
      readonly state: 'disconnected';
      readonly error: string;
      readonly isRemoved?: boolean;
      readonly stranger?: string;
    }
  | { readonly state: 'connected'; readonly managerAddress: string; readonly sessionId: string };

export class Agent implements Startable {
  private readonly dependencies: AgentDependencies;
  private options: AgentOptions;
  private seenAddress: string | undefined;
  readonly statuses = new StatusQueue();
  private readonly applied = new Map<Id, number>();
  private encryption: NodeEncryption | undefined;
  private readonly sessionListeners = new Set<(message: SessionMessage) => void>();
  private description: NodeDescription;
  private readonly book: ManagerBook;
  private readonly volumes: VolumeTeller;
  private assignments: AssignmentSet = EMPTY_SET;
  private readonly setParts = new SetParts();
  private current: DispatcherSession | undefined;
  private state: AgentConnection = { state: 'disconnected', error: 'not started' };
  private abort = new AbortController();
  private done: Promise<void> = Promise.resolve();
  private leaving = false;
  private handingOver = false;
  private readonly unsubscribe: (() => void)[] = [];
  private readonly pace: StatusPace;

  constructor(dependencies: AgentDependencies, options: AgentOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.description = options.description;
    this.book = new ManagerBook(dependencies, options.managers);
    this.volumes = new VolumeTeller(dependencies);
    this.pace = new StatusPace({
      clock: dependencies.clock,
      present: () => dependencies.tasks.statuses(),
      unsent: () => this.statuses.unsent,
      hasData: (taskId) => {
        const task = this.assignments.tasks.get(taskId);
        return task === undefined || hasData(task);
      },
      send: () => this.sendStatuses(),
    });
  }

  async start(): Promise<void> {
    const { tasks, network } = this.dependencies;
    for (const update of tasks.statuses()) {
      this.statuses.add(update);
    }
    this.unsubscribe.push(
      tasks.onStatus((update) => {
        this.statuses.add(update);
        this.pace.wake();
      }),
      network.onApplied((networkId, version) => {
        this.applied.set(networkId, version);
        this.current?.send({ kind: 'views-applied', views: [{ networkId, version }] });
      }),
      network.onEncryption((encryption) => {
        this.encryption = encryption;
        this.current?.send({ kind: 'encryption', encryption });
      }),
    );
    this.volumes.start();
    this.dependencies.claims.enter();
    this.abort = new AbortController();
    this.done = this.run(this.abort.signal);
  }

  /** Ends the session. The tasks keep running. */
  async stop(): Promise<void> {
    this.abort.abort(new SkeinError('unavailable', 'agent-stopped', 'the agent was stopped'));
    for (const stop of this.unsubscribe.splice(0)) {
      stop();
    }
    await this.done;
    this.dependencies.absence?.end();
    this.pace.stop();
    this.dependencies.channels.stop();
    this.volumes.stop();
    this.dependencies.claims.exit();
  }

  /**
   * Asks the managers to move this node's tasks, as in a drain, and waits until none runs. Without a session it
   * returns at once. Tasks that still run after HAND_OVER_MS end with the node.
   */
  async handOver(): Promise<void> {
    if (this.current === undefined || this.state.state !== 'connected' || !anyRuns(this.dependencies.tasks)) {
      return;
    }
    this.handingOver = true;
    this.current.send({ kind: 'leaving' });
    await untilNoneRuns(this.dependencies, HAND_OVER_MS);
  }

  /** Leaves the cluster: releases the addresses of this node's plain containers, then says farewell. */
  async leave(): Promise<void> {
    this.dependencies.claims.leave();
    await this.bidFarewell();
  }

  /**
   * Ends the session with a farewell and stops. The leader then marks this node as down at once. Without a farewell
   * it would wait for a daemon that may be restarting.
   */
  async bidFarewell(): Promise<void> {
    this.leaving = true;
    if (this.current !== undefined) {
      this.current.finish();
      await endsWithin(this.dependencies.clock, FAREWELL_MS, this.done);
    }
    await this.stop();
  }

  connection(): AgentConnection {
    return this.state;
  }

  /** Calls the listener when a session begins, and when role, managers, availability or root certificate change. */
  onSession(listener: (message: SessionMessage) => void): () => void {
    this.sessionListeners.add(listener);
    return () => this.sessionListeners.delete(listener);
  }

  /** Tells the leader that this host has changed: its resources, labels or root certificate. */
  describe(description: NodeDescription): void {
    this.description = description;
    this.current?.send({ kind: 'describe', description });
  }

  /** As `describe`, but in a new session, which uses the node's newest certificate. */
  reconnect(description: NodeDescription): void {
    this.description = description;
    this.current?.abandon(
      new SkeinError('unavailable', 'session-renewed', 'this node has a new certificate'),
    );
  }

  /** This node or its managers have other addresses. The next session uses them. */
  move(place: Pick<AgentOptions, 'managers' | 'address' | 'vtepAddress'>): void {
    this.options = { ...this.options, ...place };
    this.book.tell(place.managers);
    if (this.state.state === 'disconnected') {
      this.state = { state: 'disconnected', error: this.state.error };
    }
    this.current?.abandon(addressChanged());
  }

  private async run(signal: AbortSignal): Promise<void> {
    const pause = new RetryPause(this.dependencies);
    this.dependencies.absence?.begin();
    while (!signal.aborted && !this.leaving) {
      const address = this.book.next(this.dependencies.clock.monotonic());
      try {
        if (address === undefined) {
          throw new SkeinError('unavailable', 'no-managers', 'no manager of the cluster is known');
        }
        await this.runSession(address, signal);
      } catch (error) {
        if (signal.aborted || this.leaving) {
          break;
        }
        if (this.state.state === 'connected') {
          pause.reset();
          this.dependencies.absence?.begin();
        }
        const pauseMs = pause.next();
        const { failures } = pause;
        this.state = afterFailure(this.state, address, error);
        this.dependencies.log.info({ manager: address, error: errorMessage(error), failures }, 'no session');
        this.book.failed(address, error, this.dependencies.clock.monotonic());
        await this.dependencies.clock.sleep(pauseMs, signal).catch(() => undefined);
      }
    }
    this.state = { state: 'disconnected', error: 'stopped' };
  }

  private async runSession(address: string, signal: AbortSignal): Promise<void> {
    const over = new ChildAbort(signal);
    const { description, options } = this;
    const session: DispatcherSession = new DispatcherSession(this.dependencies, {
      onRegistered: ({ sessionId, takesVolumes, seenAddress }) => {
        this.seenAddress = seenAddress;
        this.state = { state: 'connected', managerAddress: address, sessionId };
        this.dependencies.log.info({ manager: address, session: sessionId }, 'session with the leader');
        this.current = session;
        this.assignments = { ...this.assignments, sequence: -1 };
        this.statuses.reset();
        this.sendApplied();
        if (this.description !== description) {
          // It changed while the registration was on its way.
          session.send({ kind: 'describe', description: this.description });
        }
        if (this.encryption !== undefined) {
          session.send({ kind: 'encryption', encryption: this.encryption });
        }
        this.pace.wake();
        if (this.handingOver) {
          // The leader before this one may not have moved all tasks.
          session.send({ kind: 'leaving' });
        }
        this.dependencies.claims.opened((message) => session.send(message));
        if (takesVolumes) {
          this.volumes.opened((message) => session.send(message));
        }
        this.serveLogs(address, over.signal);
        void this.dependencies.figures?.serve(address, over.signal);
        void this.dependencies.elections?.guard({ session, address, book: this.book }, over.signal);
        if (this.options !== options) {
          // The registration may have named the old address.
          session.abandon(addressChanged());
        }
      },
      onSession: (message) => this.noteSession(message),
      onAssignments: (message) => this.applyMessage(message, session),
      onDrained: (taskIds) => this.dependencies.tasks.drained(taskIds),
      onRefused: (refusals) => this.dependencies.claims.refused(refusals),
      onChannel: (message) => this.dependencies.channels.join(message),
      onFindPath: (path) => this.volumes.find(path),
      onMarkOrders: (orders) => this.volumes.obey(orders),
      onStatusAck: (sequence) => {
        this.statuses.acknowledge(sequence);
        this.pace.wake();
      },
    });
    try {
      const data = await this.volumes.all();
      await session.run(
        this.dependencies.dialer.dispatcher(address),
        {
          description,
          address: this.options.address,
          vtepAddress: this.options.vtepAddress,
          heldViews: heldViewsOf(this.assignments),
          ...data,
        },
        signal,
      );
    } finally {
      this.current = undefined;
      this.dependencies.claims.closed();
      this.volumes.closed();
      over.abort();
    }
  }

  private noteSession(message: SessionMessage): void {
    this.book.tell(message.managers);
    const { nodeId } = this.options;
    const own = message.managers.find((manager) => manager.nodeId === nodeId)?.address;
    this.dependencies.network.setIdentity({
      nodeId,
      overlayIndex: message.overlayIndex,
      vtepAddress: this.options.vtepAddress,
      dataPathPort: message.dataPathPort,
      ...(this.seenAddress !== undefined && { seenAddress: this.seenAddress }),
      ...(own !== undefined && { managerPort: Number(own.slice(own.lastIndexOf(':') + 1)) }),
    });
    for (const listener of this.sessionListeners) {
      listener(message);
    }
  }

  /** @returns false when a message before this one is missing */
  private applyMessage(part: AssignmentsMessage, session: DispatcherSession): boolean {
    const message = this.setParts.take(part);
    if (message === undefined) {
      return true;
    }
    const delta = applyAssignments(this.assignments, message);
    if (delta === 'gap') {
      this.dependencies.log.warn(
        { base: message.base, have: this.assignments.sequence },
        'assignments are missing; asking for all of them',
      );
      return false;
    }
    this.assignments = delta.set;
    this.dependencies.absence?.end();
    // Views go first, because a task's network attachment waits for them.
    for (const view of delta.updatedViews) {
      this.dependencies.network.setView(view);
    }
    if (message.mode === 'full') {
      this.statuses.catchUp(this.dependencies.tasks.statuses(), delta.set.tasks);
    }
    const updatedTasks = delta.updatedTasks.filter(isContainerTask);
    this.dependencies.tasks.apply({ ...delta, updatedTasks }, message.mode === 'full');
    this.applyClaims(delta);
    this.dependencies.entry?.assign(delta.set.entries, session);
    for (const networkId of delta.removedViews) {
      this.applied.delete(networkId);
      this.dependencies.network.removeView(networkId);
    }
    if (message.mode === 'full') {
      this.dependencies.network.retainViews(new Set(delta.set.views.keys())).catch((error: unknown) => {
        this.dependencies.log.error(
          { error: errorMessage(error) },
          'cannot remove networks that this node no longer needs',
        );
      });
    }
    return true;
  }

  private applyClaims({ set, updatedTasks }: AssignmentDelta): void {
    const { claims } = this.dependencies;
    for (const update of claims.assigned(updatedTasks.filter(isAddressClaimTask))) {
      this.statuses.add(update);
    }
    claims.unassigned((taskId) => !set.tasks.has(taskId));
    this.pace.wake();
  }

  private sendApplied(): void {
    const views = [...this.applied].map(([networkId, version]) => ({ networkId, version }));
    if (views.length > 0) {
      this.current?.send({ kind: 'views-applied', views });
    }
  }

  private sendStatuses(): void {
    for (const message of this.current === undefined ? [] : this.statuses.take()) {
      this.current?.send(message);
    }
  }

  private serveLogs(address: string, signal: AbortSignal): void {
    this.dependencies.logs.serve(this.dependencies.dialer.logs(address), signal).catch((error: unknown) => {
      if (!signal.aborted) {
        this.dependencies.log.warn({ error: errorMessage(error) }, 'log subscriptions ended');
      }
    });
  }
}

function addressChanged(): SkeinError {
  return new SkeinError('unavailable', 'address-changed', 'an address has changed');
}

function afterFailure(before: AgentConnection, address: string | undefined, error: unknown): AgentConnection {
  const code = error instanceof SkeinError ? error.code : '';
  return {
    ...(before.state === 'disconnected' && before),
    state: 'disconnected',
    error: errorMessage(error),
    ...(REMOVED_CODES.includes(code) && { isRemoved: true }),
    ...(code === 'certificate-untrusted' && address !== undefined && { stranger: address }),
  };
}
