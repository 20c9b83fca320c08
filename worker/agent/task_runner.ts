// Drives one task: passes events to its machine and does the work that each step orders. task_step.ts decides the
// order and all time limits.
import { isOneOff } from '../../shared/api/one_off.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import type { Timer } from '../../shared/clock.ts';
import { POST_START_LABEL } from '../../shared/api/compose_keys.ts';
import { preStopLimitMs } from '../../shared/container/hooks.ts';
import { readinessOf } from '../../shared/container/readiness.ts';
import { errorMessage, readableMessage, SkeinError } from '../../shared/errors.ts';
import type { PortConfig } from '../../shared/model/networks/endpoint.ts';
import {
  type ContainerTask,
  PAUSED_FOR_BACKUP,
  RUNS_WITH_WARNING,
  type TaskState,
  type TaskStatus,
} from '../../shared/model/task.ts';
import { type HealthSettings, healthSettings } from '../runtime/health/health_check.ts';
import { monitorHealth } from '../runtime/health/health_monitor.ts';
import type { Turn } from '../volume/databases/server_guard.ts';
import { dataUserOf } from '../volume/marks/kept.ts';
import { detachTask, type EndDependencies, finishTask, releaseTask, shutTask } from './end_task.ts';
import { keepsData } from './stack_data.ts';
import { type PrepareDependencies, prepareTask } from './prepare_task.ts';
import { GUESTS_LIMIT_MS } from './shared_networks.ts';
import { TaskEvents } from './task_events.ts';
import { runPostStart, runPreStop } from './task_hooks.ts';
import {
  claimsData,
  desiredOnNode,
  endsUnstarted,
  endTermsOf,
  type Failure,
  type Report,
  type TaskAction,
  type TaskEvent,
  type TaskMachine,
} from './task_machine.ts';
import { step, wantsEnd } from './task_step.ts';

export interface RunnerDependencies extends PrepareDependencies, EndDependencies {
  /** Called with each state in order, and with the task as it is now. */
  readonly onStatus: (task: ContainerTask) => void;
  readonly onForgotten: (taskId: string) => void;
  /** Resolves when no task before this one writes its data any more. */
  readonly awaitData: (task: ContainerTask, signal: AbortSignal) => Promise<void>;
  /** Resolves when the task is no second server for a database. */
  readonly awaitTurn: (taskId: string, wait: Pick<Turn, 'onWait' | 'signal'>) => Promise<void>;
}

export class TaskRunner {
  private readonly dependencies: RunnerDependencies;
  private current: ContainerTask;
  private machine: TaskMachine;
  private readonly events: TaskEvent[] = [];
  /** For clients that read `docker events`. */
  private readonly shown: TaskEvents;
  private stepping = false;
  private isUrgent = false;
  /** Tells the client of a one-off command how its start has ended. */
  private onStart: ((status: TaskStatus) => void) | undefined;
  private ports: readonly PortConfig[];
  private health: HealthSettings | undefined;
  private warnings: readonly string[] = [];
  private readonly preparing = new AbortController();
  private readonly postStart = new AbortController();
  private readonly preStop = new AbortController();
  private readonly probing = new AbortController();
  private readonly stopping = new AbortController();
  private readonly pending = new PendingWork();
  private timer: Timer | undefined;

  constructor(dependencies: RunnerDependencies, task: ContainerTask, machine: TaskMachine) {
    this.dependencies = dependencies;
    this.current = task;
    this.machine = machine;
    this.ports = task.status.ports;
    this.shown = new TaskEvents(dependencies.runtime, task.id);
  }

  get task(): ContainerTask {
    return this.current;
  }

  /** `remove` also for a task that is no longer assigned. */
  get desiredState(): TaskState {
    return this.machine.desired;
  }

  get isRunning(): boolean {
    return this.machine.stage === 'running';
  }

  /** Ends the task by the node's own decision. The managers replace it. */
  shutDown(): void {
    this.dispatch({ kind: 'assigned', desired: 'shutdown' });
  }

  /** Takes the newest assignment of this task. */
  assign(task: ContainerTask, { isUrgent = false, isRouted = false } = {}): void {
    this.isUrgent = isUrgent;
    this.current = { ...task, status: this.current.status };
    this.dispatch({
      kind: 'assigned',
      desired: desiredOnNode(task),
      state: task.status.state,
      terms: endTermsOf(task, isRouted),
    });
  }

  /** Starts a one-off command. @returns its status after the start; undefined if it does not wait for its client */
  startForClient(): Promise<TaskStatus> | undefined {
    if (!isOneOff(this.current) || this.machine.stage !== 'prepared') {
      return undefined;
    }
    return new Promise((resolve) => {
      this.onStart = resolve;
      this.dispatch({ kind: 'assigned', desired: 'running' });
    });
  }

  /** Leaves the container as it is, and begins and reports nothing more. Resolves when running work has ended. */
  async stop(): Promise<void> {
    this.end();
    await this.pending.settled();
  }

  /**
   * Takes up a container that outlived the last daemon, and watches its health again.
   * @param reported the managers know that it runs
   */
  resume(reported: boolean): void {
    this.health = this.findHealth();
    this.shown.resumed();
    if (reported) {
      this.beginChecks();
    } else if (POST_START_LABEL in this.current.spec.container.labels) {
      this.finishStart(Promise.resolve());
    } else {
      this.dispatch(this.startedEvent());
    }
    // A backup's pause has ended with the last daemon.
    this.notePause(false);
    this.assign(this.current);
  }

  /** The machine does not know of pauses, because they change no step. */
  notePause(isPaused: boolean): void {
    const { errorCode, ...status } = this.current.status;
    if (status.state === 'running' && !status.unhealthy && isPaused !== (errorCode === PAUSED_FOR_BACKUP)) {
      const pause = { message: 'paused for a backup', errorCode: PAUSED_FOR_BACKUP };
      this.current = {
        ...this.current,
        status: { ...status, ...(isPaused ? pause : { message: 'started' }) },
      };
      this.dependencies.onStatus(this.current);
    }
  }

  dispatch(event: TaskEvent): void {
    if (event.kind === 'exited') {
      this.shown.ended();
    }
    this.events.push(event);
    if (this.stepping) {
      return;
    }
    this.stepping = true;
    try {
      for (
        let next = this.events.shift();
        next !== undefined && !this.stopping.signal.aborted;
        next = this.events.shift()
      ) {
        const { machine, actions } = step(this.machine, next);
        this.machine = machine;
        if (wantsEnd(machine)) {
          this.postStart.abort();
        }
        for (const action of actions) {
          this.perform(action);
        }
      }
    } finally {
      this.stepping = false;
    }
  }

  private end(): void {
    this.stopping.abort(new Error('the daemon stops'));
    this.timer?.cancel();
    this.preparing.abort();
    this.abortCommands();
  }

  /** Kills the probes and hooks in the container. */
  private abortCommands(): void {
    this.probing.abort();
    this.postStart.abort();
    this.preStop.abort();
  }

  private perform(action: TaskAction): void {
    const { dependencies } = this;
    const { id } = this.current;
    switch (action.kind) {
      case 'report':
        this.report(action);
        break;
      case 'timer':
        this.timer?.cancel();
        this.timer = dependencies.clock.after(action.afterMs, () => this.dispatch({ kind: action.event }));
        break;
      case 'prepare':
        this.work(this.prepare(), { kind: 'prepared', hasData: claimsData(this.current) }, (failure) => ({
          kind: 'prepare-failed',
          ...failure,
        }));
        break;
      case 'abort-prepare':
        this.preparing.abort(new Error('the task was told to end'));
        break;
      case 'claim':
        this.work(this.claim(), { kind: 'claimed' }, (failure) => ({ kind: 'claim-failed', ...failure }));
        break;
      case 'start':
        this.health ??= this.findHealth();
        this.finishStart(dependencies.runtime.startContainer(id).then(() => this.shown.started()));
        break;
      case 'check-health':
        this.beginChecks();
        break;
      case 'shut':
        this.work(shutTask(dependencies, id, action.limitMs), { kind: 'shut' });
        break;
      case 'stop':
        this.stopContainer();
        break;
      case 'kill':
        this.background(dependencies.runtime.kill(id, 'KILL'));
        break;
      case 'finish':
        this.timer?.cancel();
        this.abortCommands();
        dependencies.shared.dismissGuests(id);
        this.work(finishTask(dependencies, id, action.farewellMs), { kind: 'finished' });
        break;
      case 'detach':
        this.timer?.cancel();
        this.work(detachTask(dependencies, id, action.limitMs), { kind: 'detached' });
        break;
      case 'release':
        this.work(releaseTask(dependencies, id), { kind: 'released' }, () => ({ kind: 'release-failed' }));
        break;
      case 'forget':
        this.background(this.forget());
        break;
    }
  }

  private async prepare(): Promise<void> {
    const { marks } = this.dependencies;
    // First of all, because a mount creates a volume or folder that is missing.
    await marks.awaitData(this.current.data ?? [], this.preparing.signal, (reason, isPassing) =>
      this.dispatch({ kind: 'awaits-data', reason, isPassing }),
    );
    const { ports, health, warnings } = await prepareTask(
      this.dependencies,
      this.current,
      this.preparing.signal,
      (message) => this.dispatch({ kind: 'progressed', message }),
    );
    this.ports = ports;
    this.health = health;
    this.warnings = warnings;
    this.shown.created();
    await this.dependencies.awaitData(this.current, this.preparing.signal);
  }

  private async claim(): Promise<void> {
    const { marks, node, awaitTurn } = this.dependencies;
    await awaitTurn(this.current.id, {
      onWait: (reason, isPassing) => this.dispatch({ kind: 'held', reason, isPassing }),
      signal: this.preparing.signal,
    });
    await marks.claim(dataUserOf(this.current, node()));
  }

  /** The task has started when its hooks have run. */
  private finishStart(started: Promise<void>): void {
    const onRetry = (error: string) => this.dispatch({ kind: 'hook-retried', error });
    this.work(
      started.then(() => runPostStart(this.dependencies, this.current, this.postStart.signal, onRetry)),
      this.startedEvent(),
      (failure) => ({ kind: 'start-failed', ...failure }),
    );
  }

  private findHealth(): HealthSettings | undefined {
    const { id, spec } = this.current;
    return healthSettings(spec.container.healthcheck, this.dependencies.images.heldBy(id)?.config);
  }

  private findReadiness(): HealthSettings | undefined {
    const { id, spec } = this.current;
    const check = readinessOf(spec.container.labels);
    const settings =
      check && healthSettings(check, undefined, this.dependencies.images.heldBy(id)?.config.shell);
    return settings && { ...settings, isReadiness: true };
  }

  /** For domains without a port, which the service may get at any time. */
  private findExposedPort(): number | undefined {
    const exposed = this.dependencies.images.heldBy(this.current.id)?.config.exposedPorts ?? [];
    const [port, other] = new Set(exposed.flatMap((text) => /^(\d{1,5})(?:\/tcp)?$/i.exec(text)?.[1] ?? []));
    return port === undefined || other !== undefined ? undefined : Number(port);
  }

  private startedEvent(): TaskEvent {
    return {
      kind: 'started',
      checksHealth: this.health !== undefined,
      checksReadiness: this.findReadiness() !== undefined,
    };
  }

  private beginChecks(): void {
    this.probe(this.health, 'container is unhealthy', (passes, lastLine) =>
      passes ? { kind: 'healthy' } : { kind: 'unhealthy', lastLine, mayBeLoading: keepsData(this.current) },
    );
    this.probe(this.findReadiness(), 'container is not ready', (isReady) => ({ kind: 'readiness', isReady }));
  }

  private probe(
    settings: HealthSettings | undefined,
    warning: string,
    eventOf: (passes: boolean, lastLine: string) => TaskEvent,
  ): void {
    if (settings === undefined) {
      return;
    }
    const { runtime, clock, log } = this.dependencies;
    const { id } = this.current;
    const startedAt = runtime.get(id)?.startedAt ?? clock.now();
    const onChange = (status: string, lastLine: string): void => {
      if (status === 'unhealthy') {
        log.warn({ task: id, output: lastLine }, warning);
      }
      this.dispatch(eventOf(status !== 'unhealthy', lastLine));
    };
    const paced = { ...settings, isUrgent: this.isUrgent };
    this.background(monitorHealth(this.dependencies, id, paced, startedAt, onChange, this.probing.signal));
  }

  private stopContainer(): void {
    this.probing.abort();
    this.shown.stopped();
    const { runtime, shared } = this.dependencies;
    const { id, spec } = this.current;
    const exit = runtime.get(id)?.exit;
    const limitMs = (shared.hasGuests(id) ? GUESTS_LIMIT_MS : 0) + preStopLimitMs(spec.container);
    if (exit !== undefined) {
      this.dispatch({ kind: 'exited', ...exit });
    } else if (limitMs === 0) {
      this.background(runtime.signalStop(id));
    } else {
      this.dispatch({ kind: 'stop-delayed', limitMs });
      this.background(this.stopInOrder());
    }
  }

  /** Guests end first, because the hooks or the stop may take their tunnel down. A failed hook prevents no stop. */
  private async stopInOrder(): Promise<void> {
    const { runtime, shared, log } = this.dependencies;
    const { id } = this.current;
    const { signal } = this.preStop;
    try {
      await shared.endGuests(id, signal);
      await runPreStop(this.dependencies, this.current, signal);
    } catch (error) {
      if (!signal.aborted) {
        log.warn({ task: id, error: errorMessage(error) }, 'the work before a stop failed');
      }
    }
    if (!signal.aborted) {
      this.dispatch({ kind: 'signalled' });
      await runtime.signalStop(id);
    }
  }

  private async forget(): Promise<void> {
    await this.shown.remove();
    this.end();
    this.dependencies.onForgotten(this.current.id);
  }

  private report({ state, message, error, errorCode, unhealthy, unready }: Report): void {
    const before = this.current.status;
    // A change of readiness must not look like a restart.
    const runsOn = state === 'running' && before.state === 'running' && !unhealthy;
    const timestamp = runsOn ? before.timestamp : this.dependencies.clock.now();
    const info = this.dependencies.runtime.get(this.current.id);
    const exposedPort = state === 'running' ? this.findExposedPort() : undefined;
    const isWarned = state === 'running' && error === '' && this.warnings.length > 0;
    const status: TaskStatus = {
      state,
      message,
      error,
      ports: this.ports,
      timestamp,
      ...(errorCode !== undefined && { errorCode }),
      ...(isWarned && { message: this.warnings.join('; '), errorCode: RUNS_WITH_WARNING }),
      ...(unhealthy && { unhealthy }),
      ...(unready && { unready }),
      ...(exposedPort !== undefined && { exposedPort }),
      ...(info === undefined || endsUnstarted(this.current, state)
        ? {}
        : { container: { containerId: info.id, pid: info.pid, exitCode: info.exit?.code ?? 0 } }),
    };
    this.current = { ...this.current, status };
    this.dependencies.onStatus(this.current);
    if (state !== 'starting') {
      this.onStart?.(status);
    }
  }

  /** @param failed makes the event after a failure; absent: the same event as after a success */
  private work(
    work: Promise<unknown>,
    done: TaskEvent,
    failed: (failure: Failure) => TaskEvent = () => done,
  ): void {
    this.pending.add(work).then(
      () => this.dispatch(done),
      (error: unknown) => {
        this.dependencies.log.info({ task: this.current.id, error: errorMessage(error) }, `not ${done.kind}`);
        this.dispatch(failed(failureOf(error)));
      },
    );
  }

  private background(work: Promise<void>): void {
    this.pending
      .add(work)
      .catch((error: unknown) =>
        this.dependencies.log.warn(
          { task: this.current.id, error: errorMessage(error) },
          'work on a task failed',
        ),
      );
  }
}

function failureOf(error: unknown): Failure {
  return { error: readableMessage(error), ...(error instanceof SkeinError && { errorCode: error.code }) };
}
