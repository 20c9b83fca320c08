// Manages all tasks of this node. It keeps a runner and a file for each, and takes up containers that outlived the
// last daemon. The assignments, which agent.ts receives, say what should run.
import { followsCompose } from '../../shared/api/stack_labels.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import { untilTrue } from '../../shared/async/until_true.ts';
import type { Timer } from '../../shared/clock.ts';
import { preStopLimitMs } from '../../shared/container/hooks.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { isId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import {
  type ContainerTask,
  isContainerTask,
  isTerminal,
  taskStateRank,
  type TaskStatus,
} from '../../shared/model/task.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import type { AttachRequest } from '../network/api.ts';
import type { ContainerInfo } from '../runtime/api.ts';
import { holdVolumes } from '../runtime/spec_mounts.ts';
import type { ServerGuard } from '../volume/databases/server_guard.ts';
import { dataUserOf } from '../volume/marks/kept.ts';
import { type AssignmentDelta, type AssignmentSet, EMPTY_SET } from './assignment_set.ts';
import { earlierWriter } from './earlier_writers.ts';
import { untilNoneRuns } from './running_tasks.ts';
import { keepVolumes } from './stack_data.ts';
import { isGuest, SharedNetworks } from './shared_networks.ts';
import { StartLine } from './start_line.ts';
import type { TaskDatabase } from './task_database.ts';
import { expandSpec } from '../../shared/task_template.ts';
import { attachRequest } from './task_container.ts';
import { type RunnerDependencies, TaskRunner } from './task_runner.ts';
import { claimsData, desiredOnNode, endTermsOf, newMachine, type TaskMachine } from './task_machine.ts';
import { wasUnhealthy } from './task_step.ts';

/** How long a node that leaves or shuts down waits for its tasks to end. Usual grace periods are shorter. */
const END_LIMIT_MS = 60_000;
/**
 * How long `stop` waits for work on containers, which takes well under a second. A kernel that is stuck in I/O must
 * not delay the daemon's end. The next start repairs unfinished work.
 */
const STOP_LIMIT_MS = 8_000;
/** How long a task waits for its secrets and configs. They come in the messages right after the task. */
const PAYLOAD_WAIT_MS = 15_000;
/** How often task files that could not be written are tried again. A full disk may have room later. */
const SAVE_AGAIN_MS = 5_000;
const EXIT_UNKNOWN = 137;

export type TaskManagerDependencies = Omit<
  RunnerDependencies,
  'payloads' | 'line' | 'shared' | 'onStatus' | 'onForgotten' | 'awaitData' | 'awaitTurn'
> & {
  readonly servers: Pick<ServerGuard, 'awaitTurn'>;
  readonly database: TaskDatabase;
};

export class TaskManager implements Startable {
  private readonly dependencies: TaskManagerDependencies;
  private readonly runners = new Map<Id, TaskRunner>();
  private readonly statusListeners = new Set<(update: StatusUpdate) => void>();
  private readonly assignmentListeners = new Set<() => void>();
  private readonly forgottenListeners = new Set<() => void>();
  private assignments: AssignmentSet = EMPTY_SET;
  private stopListening: readonly (() => void)[] = [];
  /** Tasks whose newest state could not be written to disk. */
  private readonly unsaved = new Set<Id>();
  private savingAgain: Timer | undefined;
  private stopping = false;
  private readonly line: StartLine;
  private readonly shared: SharedNetworks;

  constructor(dependencies: TaskManagerDependencies) {
    this.dependencies = dependencies;
    this.line = new StartLine(dependencies.clock);
    this.shared = new SharedNetworks({
      ...dependencies,
      members: this.runners,
      onStatus: (listener) => this.onStatus(listener),
    });
  }

  /**
   * Takes up containers that still run, and removes unknown ones. Call it after the runtime and the network plane
   * have started.
   */
  async start(): Promise<void> {
    const { runtime, images, network, database } = this.dependencies;
    this.stopListening = [
      runtime.onExit((id, exit) => this.runners.get(id)?.dispatch({ kind: 'exited', ...exit })),
      runtime.living.onHold((id, isHeld) => this.runners.get(id)?.notePause(isHeld)),
    ];
    const tasks = await database.load();
    const known = new Set(tasks.map((task) => task.id));
    for (const { id } of runtime.list()) {
      if (isId(id) && !known.has(id)) {
        await runtime.remove(id);
      }
    }
    // Of two tasks of one replica, the last one's volumes get the names.
    const rank = ({ id }: ContainerTask) => Number(runtime.get(id)?.phase === 'running');
    for (const task of tasks.toSorted((a, b) => rank(a) - rank(b) || a.meta.createdAt - b.meta.createdAt)) {
      await keepVolumes(this.dependencies, task);
    }
    const alive = tasks.filter((task) => isAlive(runtime.get(task.id)));
    await images.retainHolders(new Set(alive.map((task) => task.id)), isId);
    const mounts = (task: ContainerTask) => expandSpec(task, this.dependencies.node()).mounts;
    await holdVolumes(
      this.dependencies.volumes,
      alive.map((task) => ({ id: task.id, mounts: mounts(task) })),
    );
    for (const task of alive) {
      await this.dependencies.marks.resume(dataUserOf(task, this.dependencies.node()));
    }
    const abandoned = await this.shared.recover(alive);
    await network.readopt(
      alive.filter((task) => !isGuest(task)).map((task) => this.attached(task)),
      isId,
    );
    // Guests first, because a provider may be stopping and must find them.
    for (const task of [...tasks.filter(isGuest), ...tasks.filter((one) => !isGuest(one))]) {
      this.takeUp(task, runtime.get(task.id));
    }
    for (const id of abandoned) {
      this.runners.get(id)?.shutDown();
    }
  }

  /**
   * Leaves the containers running. Resolves when work on them has ended and the task files are written, or after a
   * limit.
   */
  async stop(): Promise<void> {
    this.stopping = true;
    for (const stop of this.stopListening) {
      stop();
    }
    const { clock, log, database } = this.dependencies;
    const stopped = Promise.all([...this.runners.values()].map((runner) => runner.stop()));
    if (!(await endsWithin(clock, STOP_LIMIT_MS, stopped))) {
      log.warn({ limitMs: STOP_LIMIT_MS }, 'stopped before all work on containers had ended');
    }
    await database.flush();
    this.savingAgain?.cancel();
  }

  /** Acts on changed assignments. */
  apply(delta: AssignmentDelta, full: boolean): void {
    this.assignments = delta.set;
    for (const listener of [...this.assignmentListeners]) {
      listener();
    }
    for (const task of delta.updatedTasks.filter(isContainerTask)) {
      this.assign(task, delta);
    }
    const gone = full
      ? [...this.runners.keys()].filter((id) => !delta.set.tasks.has(id))
      : delta.removedTasks;
    for (const id of gone) {
      this.runners.get(id)?.dispatch({ kind: 'unassigned' });
    }
  }

  drained(taskIds: readonly Id[]): void {
    for (const id of taskIds) {
      this.runners.get(id)?.dispatch({ kind: 'drained' });
    }
  }

  /** All tasks of this node, also ended ones whose logs are kept. */
  list(): readonly ContainerTask[] {
    return [...this.runners.values()].map((runner) => runner.task);
  }

  get(id: Id): ContainerTask | undefined {
    return this.runners.get(id)?.task;
  }

  /** See `TaskRunner.startForClient`. */
  startForClient(id: Id): Promise<TaskStatus> | undefined {
    return this.runners.get(id)?.startForClient();
  }

  /** The last state of every task, for a new session: the managers may have missed some. */
  statuses(): readonly StatusUpdate[] {
    return this.list()
      .filter((task) => taskStateRank(task.status.state) >= taskStateRank('accepted'))
      .map((task) => ({ taskId: task.id, status: task.status }));
  }

  onStatus(listener: (update: StatusUpdate) => void): () => void {
    return subscribe(this.statusListeners, listener);
  }

  /**
   * Ends and forgets all tasks, because the node leaves the cluster. Resolves when none is left, or after a limit.
   */
  async endAll(): Promise<void> {
    const { clock, database } = this.dependencies;
    for (const runner of this.runners.values()) {
      runner.dispatch({ kind: 'unassigned' });
    }
    await untilTrue(
      { clock, limitMs: END_LIMIT_MS },
      () => this.runners.size === 0,
      (listener) => subscribe(this.forgottenListeners, listener),
    );
    await database.flush();
  }

  /** Ends all tasks and keeps their files, because the machine stops. */
  async shutDown(): Promise<void> {
    for (const runner of this.runners.values()) {
      runner.shutDown();
    }
    await untilNoneRuns({ clock: this.dependencies.clock, tasks: this }, END_LIMIT_MS);
  }

  private assign(task: ContainerTask, { urgentTasks, routedTasks }: AssignmentDelta): void {
    const existing = this.runners.get(task.id);
    if (existing !== undefined && followsCompose(task) && !followsCompose(existing.task)) {
      keepVolumes(this.dependencies, task).catch((error: unknown) =>
        this.dependencies.log.error(
          { task: task.id, error: errorMessage(error) },
          'cannot keep the volumes of the image beyond this task',
        ),
      );
    }
    const runner =
      existing ?? this.addRunner(task, newMachine(task.status.state, desiredOnNode(task), endTermsOf(task)));
    runner.assign(task, { isUrgent: urgentTasks.has(task.id), isRouted: routedTasks.has(task.id) });
    this.persist(runner.task);
  }

  /** The network attachments of a task that outlived the last daemon. */
  private attached(task: ContainerTask): AttachRequest {
    const kept = this.dependencies.runtime.get(task.id)?.kept;
    return {
      ...attachRequest(task, expandSpec(task, this.dependencies.node())),
      ...(kept !== undefined && { kept }),
      isShared: this.shared.isShared(task.id),
    };
  }

  private takeUp(task: ContainerTask, info: ContainerInfo | undefined): void {
    const { state } = task.status;
    const begin = {
      ...newMachine(state, desiredOnNode(task), endTermsOf(task)),
      isReady: !task.status.unready,
      hasData: claimsData(task),
    };
    const at = (stage: TaskMachine['stage']): TaskRunner => this.addRunner(task, { ...begin, stage });
    if (isTerminal(state)) {
      const cleaned = info === undefined || info.cleaned;
      const runner = at(cleaned ? 'ended' : 'idle');
      if (!cleaned) {
        runner.assign(task);
      }
    } else if (info !== undefined && wasUnhealthy(task.status)) {
      // The last daemon was stopping it.
      at(state === 'running' ? 'running' : 'checking').dispatch({ kind: 'unhealthy' });
    } else if (info?.exit !== undefined) {
      at('running').dispatch({
        kind: 'exited',
        ...info.exit,
        isLost: info.exit.code === EXIT_UNKNOWN && info.exit.error !== '',
      });
    } else if (info?.phase === 'running') {
      at(state === 'running' ? 'running' : 'starting').resume(state === 'running');
    } else if (info?.phase === 'created') {
      at('prepared').assign(task);
    } else if (taskStateRank(state) >= taskStateRank('starting')) {
      const error = 'the container is gone (the host restarted)';
      at('running').dispatch({ kind: 'exited', code: EXIT_UNKNOWN, oomKilled: false, error, isLost: true });
    } else {
      // It may need secrets, which are never on disk. The next session assigns it again.
      at('idle');
    }
  }

  private addRunner(task: ContainerTask, machine: TaskMachine): TaskRunner {
    const runner = new TaskRunner(
      {
        ...this.dependencies,
        line: this.line,
        shared: this.shared,
        payloads: {
          secret: (id) => this.assignments.secrets.get(id),
          config: (id) => this.assignments.configs.get(id),
          arrival: (spec, signal) => this.awaitPayloads(spec, signal),
        },
        awaitData: (prepared, signal) => this.awaitData(prepared, signal),
        awaitTurn: (id, wait) =>
          this.dependencies.servers.awaitTurn(id, {
            ...wait,
            tasks: () => this.asDesired(),
            endTask: (old) => this.runners.get(old)?.shutDown(),
          }),
        onStatus: (changed) => this.noteStatus(changed),
        onForgotten: (id) => this.noteForgotten(id),
      },
      task,
      machine,
    );
    this.runners.set(task.id, runner);
    return runner;
  }

  private async awaitPayloads(spec: ContainerSpec, signal: AbortSignal): Promise<void> {
    const complete = (): boolean =>
      spec.secrets.every(({ secretId }) => this.assignments.secrets.has(secretId)) &&
      spec.configs.every(({ configId }) => this.assignments.configs.has(configId));
    await untilTrue(
      { clock: this.dependencies.clock, limitMs: PAYLOAD_WAIT_MS, signal },
      complete,
      (listener) => subscribe(this.assignmentListeners, listener),
    );
  }

  /** A task that is no longer assigned has the desired state `remove` here. */
  private asDesired(): readonly ContainerTask[] {
    return [...this.runners.values()].map(({ task, desiredState }) => ({ ...task, desiredState }));
  }

  private async awaitData(task: ContainerTask, signal: AbortSignal): Promise<void> {
    const started = () =>
      this.asDesired().filter(({ status }) => status.state === 'starting' || status.state === 'running');
    const writer = earlierWriter(task, started);
    if (writer === undefined) {
      return;
    }
    const limitMs = preStopLimitMs(writer.spec.container) + endTermsOf(writer).graceMs + END_LIMIT_MS;
    const isFree = await untilTrue(
      { clock: this.dependencies.clock, limitMs, signal },
      () => earlierWriter(task, started) === undefined,
      (listener) => this.onStatus(listener),
    );
    if (!isFree) {
      throw new SkeinError(
        'unavailable',
        'data-in-use',
        `task ${writer.name} has not ended, and writes the same data`,
      );
    }
  }

  private noteStatus(task: ContainerTask): void {
    if (!isPassing(task)) {
      this.persist(task);
    }
    for (const listener of this.statusListeners) {
      listener({ taskId: task.id, status: task.status });
    }
  }

  private noteForgotten(id: Id): void {
    this.runners.delete(id);
    this.shared.forget(id);
    this.background(this.dependencies.database.remove(id), id);
    for (const listener of this.forgottenListeners) {
      listener();
    }
  }

  private persist(task: ContainerTask): void {
    this.background(this.dependencies.database.save(task), task.id);
  }

  /**
   * The task keeps running without its file. A daemon that restarts before the file is written does not know the
   * task.
   */
  private background(work: Promise<void>, task: Id): void {
    work.then(
      () => this.unsaved.delete(task),
      (error: unknown) => {
        this.dependencies.log.error(
          { task, error: errorMessage(error) },
          'cannot write the task file; trying again',
        );
        this.unsaved.add(task);
        if (!this.stopping) {
          this.savingAgain ??= this.dependencies.clock.after(SAVE_AGAIN_MS, () => this.saveAgain());
        }
      },
    );
  }

  private saveAgain(): void {
    this.savingAgain = undefined;
    for (const id of this.unsaved) {
      const runner = this.runners.get(id);
      this.background(
        runner === undefined
          ? this.dependencies.database.remove(id)
          : this.dependencies.database.save(runner.task),
        id,
      );
    }
  }
}

function subscribe<T>(listeners: Set<T>, listener: T): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function isAlive(info: ContainerInfo | undefined): boolean {
  return info !== undefined && info.exit === undefined;
}

/** A restarted daemon does the same with a task in such a state as with one that is only assigned. */
function isPassing({ status: { state }, desiredState }: ContainerTask): boolean {
  return state === 'accepted' || state === 'preparing' || (state === 'ready' && desiredState === 'running');
}
