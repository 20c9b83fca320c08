// Simulates the containers of a node. The real task machine decides. Random delays and failures stand for images,
// runc and networks. Containers outlive the agent process, but not a power loss.

import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import {
  type ContainerTask,
  isContainerTask,
  isTerminal,
  type Task,
  taskStateRank,
} from '../../../shared/model/task.ts';
import type { StatusUpdate } from '../../../shared/protocol/dispatcher.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { AssignmentDelta } from '../../../worker/agent/assignment_set.ts';
import { earlierWriter } from '../../../worker/agent/earlier_writers.ts';
import {
  endsUnstarted,
  newMachine,
  type TaskAction,
  type TaskEvent,
  type TaskMachine,
} from '../../../worker/agent/task_machine.ts';
import { keepsData } from '../../../worker/agent/stack_data.ts';
import { step } from '../../../worker/agent/task_step.ts';
import { Grants } from '../../../worker/volume/move/grants.ts';
import { dataUserOf, hasData } from '../../../worker/volume/marks/kept.ts';
import { DataDisk, type Files } from './data_disk.ts';
import { Volumes } from './volumes.ts';

/** What a machine keeps of a task: its container, if there is one, and the file with its last state. */
interface Kept {
  task: Task;
  machine: TaskMachine;
  alive: boolean;
}

/** The containers and task files of one machine. */
export class Machine {
  /** The host name. */
  readonly name: string;
  readonly kept = new Map<string, Kept>();
  readonly data = new DataDisk();
  /** The rows that each move has brought. */
  readonly staged = new Map<string, Map<string, readonly number[]>>();
  readonly powerListeners: (() => void)[] = [];
  /** The share of preparations and starts that fail. */
  failures = 0;
  /** True while its containers wait for a disk, so that a stop does not end them. */
  isUnkillable = () => false;
  private readonly onStart: (task: Task) => void;

  /** @param onStart called when a container runs */
  constructor(name: string, onStart: (task: Task) => void) {
    this.name = name;
    this.onStart = onStart;
  }

  start(kept: Kept): void {
    kept.alive = true;
    this.onStart(kept.task);
  }

  writes(name: string): boolean {
    return this.running().some((task) => dataUses(task).some((use) => use.name === name));
  }

  powerLoss(): void {
    for (const kept of this.kept.values()) {
      kept.alive = false;
    }
    for (const listener of this.powerListeners) {
      listener();
    }
  }

  /** The tasks whose containers run now. */
  running(): readonly Task[] {
    return [...this.kept.values()].filter(({ alive }) => alive).map(({ task }) => task);
  }
}

const GRACE_MS = 2_000;
const NODE = { id: '', hostname: '', os: 'linux', architecture: 'x86_64' };
const TERMS = { hasAddresses: true, graceMs: GRACE_MS };

/** The part of an agent process that runs tasks. Each new process has a new one. */
export class Executor {
  private readonly clock: Clock;
  private readonly random: Random;
  readonly machine: Machine;
  readonly volumes: Volumes;
  readonly grants = new Grants();
  private readonly listeners = new Set<(update: StatusUpdate) => void>();
  /** Ends the wait of a task for its data. */
  private readonly preparing = new Map<string, AbortController>();

  constructor(
    dependencies: { readonly clock: Clock; readonly random: Random; readonly log: Logger },
    machine: Machine,
  ) {
    this.clock = dependencies.clock;
    this.random = dependencies.random;
    this.machine = machine;
    this.volumes = new Volumes(dependencies, machine);
    void this.volumes.marks.start();
    for (const kept of machine.kept.values()) {
      this.takeUp(kept);
    }
  }

  // ---- calls of the agent ----

  apply(delta: AssignmentDelta, full: boolean): void {
    for (const task of delta.updatedTasks) {
      this.assign(task);
    }
    const gone = full
      ? [...this.machine.kept.keys()].filter((id) => !delta.set.tasks.has(id))
      : delta.removedTasks;
    for (const id of gone) {
      this.dispatch(id, { kind: 'unassigned' });
    }
  }

  drained(taskIds: readonly string[]): void {
    for (const id of taskIds) {
      this.dispatch(id, { kind: 'drained' });
    }
  }

  statuses(): readonly StatusUpdate[] {
    return [...this.machine.kept.values()]
      .filter(({ task }) => taskStateRank(task.status.state) >= taskStateRank('accepted'))
      .map(({ task }) => ({ taskId: task.id, status: task.status }));
  }

  onStatus(listener: (update: StatusUpdate) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Lets a container end by itself. */
  exit(taskId: string, code: number): void {
    const kept = this.machine.kept.get(taskId);
    if (kept?.alive === true) {
      kept.alive = false;
      this.dispatch(taskId, { kind: 'exited', code, oomKilled: false, error: '' });
    }
  }

  // ---- inside ----

  private assign(task: Task): void {
    const known = this.machine.kept.get(task.id);
    const kept = known ?? {
      task,
      machine: newMachine(task.status.state, task.desiredState, TERMS),
      alive: false,
    };
    kept.task = { ...task, status: kept.task.status };
    this.machine.kept.set(task.id, kept);
    this.dispatch(task.id, { kind: 'assigned', desired: task.desiredState, state: task.status.state });
  }

  /** Continues with a task after a restart of the agent. */
  private takeUp(kept: Kept): void {
    const { task } = kept;
    const fresh = newMachine(task.status.state, task.desiredState, TERMS);
    if (isTerminal(task.status.state) || taskStateRank(task.status.state) < taskStateRank('starting')) {
      kept.machine = fresh;
    } else if (kept.alive) {
      if (isContainerTask(task)) {
        void this.volumes.marks.resume(dataUserOf(task, NODE));
      }
      const isRunning = task.status.state === 'running';
      kept.machine = { ...fresh, stage: isRunning ? 'running' : 'starting' };
      if (!isRunning) {
        this.soon(task.id, 1, 50, { kind: 'started', checksHealth: false });
      }
    } else {
      kept.machine = { ...fresh, stage: 'running' };
      this.dispatch(task.id, { kind: 'exited', code: 137, oomKilled: false, error: 'the container is gone' });
    }
  }

  private dispatch(id: string, event: TaskEvent): void {
    const kept = this.machine.kept.get(id);
    if (kept === undefined) {
      return;
    }
    const { machine, actions } = step(kept.machine, event);
    kept.machine = machine;
    for (const action of actions) {
      this.perform(kept, action);
    }
  }

  private asDesired(): readonly ContainerTask[] {
    return Array.from(this.machine.kept.values(), ({ task, machine }) => ({
      ...task,
      desiredState: machine.desired,
    })).filter(isContainerTask);
  }

  /** As the task manager decides it. */
  private awaitsData({ task, machine }: Kept): boolean {
    const started = () =>
      this.asDesired().filter(({ status }) => status.state === 'starting' || status.state === 'running');
    return (
      isContainerTask(task) && !isTerminal(machine.desired) && earlierWriter(task, started) !== undefined
    );
  }

  private perform(kept: Kept, action: TaskAction): void {
    const { id } = kept.task;
    switch (action.kind) {
      case 'report':
        this.report(kept, action);
        break;
      case 'prepare':
        void this.prepare(kept);
        break;
      case 'claim':
        void this.claim(kept);
        break;
      case 'start':
        this.start(kept);
        break;
      case 'check-health':
        this.checkHealth(kept);
        break;
      case 'timer':
        this.setTimer(id, action);
        break;
      case 'shut':
        this.dispatch(id, { kind: 'shut' });
        break;
      case 'stop': {
        for (const files of kept.machine.outcome?.unhealthy ? this.emptyData(kept.task) : []) {
          files.isImportCut = true;
        }
        const stubborn = this.random.next() < 0.1;
        this.clock.after(stubborn ? GRACE_MS + 500 : randomInt(this.random, 2, 200), () => this.end(id, 0));
        break;
      }
      case 'kill':
        this.clock.after(1, () => this.end(id, 137));
        break;
      case 'finish':
        kept.alive = false;
        this.dispatch(id, { kind: 'finished' });
        break;
      case 'detach':
        this.soon(id, 1, 10, { kind: 'detached' });
        break;
      case 'release':
        void this.volumes.marks.release(id);
        this.soon(id, 1, 10, { kind: 'released' });
        break;
      case 'forget':
        this.machine.kept.delete(id);
        this.preparing.delete(id);
        break;
      case 'abort-prepare':
        this.preparing.get(id)?.abort(new Error('the task was told to end'));
        break;
    }
  }

  /** In the order of the task runner. */
  private async prepare(kept: Kept): Promise<void> {
    const { task } = kept;
    const { marks } = this.volumes;
    const ending = new AbortController();
    this.preparing.set(task.id, ending);
    try {
      await marks.awaitData(task.data ?? [], ending.signal, (reason) =>
        this.dispatch(task.id, { kind: 'awaits-data', reason }),
      );
      const fails = this.random.next() < this.machine.failures;
      await this.clock.sleep(randomInt(this.random, 2, 120));
      this.volumes.mount(task);
      if (fails) {
        throw new Error('no such image');
      }
      while (this.awaitsData(kept)) {
        await this.clock.sleep(randomInt(this.random, 20, 50), ending.signal);
      }
      this.dispatch(task.id, { kind: 'prepared', hasData: hasData(task) });
    } catch (error) {
      this.dispatch(task.id, { kind: 'prepare-failed', error: errorMessage(error) });
    }
  }

  private async claim({ task }: Kept): Promise<void> {
    const ending = new AbortController();
    this.preparing.set(task.id, ending);
    try {
      await this.volumes.servers.awaitTurn(task.id, {
        tasks: () => this.asDesired(),
        onWait: (reason, isPassing) => this.dispatch(task.id, { kind: 'held', reason, isPassing }),
        endTask: (id) => this.dispatch(id, { kind: 'assigned', desired: 'shutdown' }),
        signal: ending.signal,
      });
      if (isContainerTask(task)) {
        await this.volumes.marks.claim(dataUserOf(task, NODE));
      }
      this.dispatch(task.id, { kind: 'claimed' });
    } catch (error) {
      this.dispatch(task.id, { kind: 'claim-failed', error: errorMessage(error) });
    }
  }

  private start(kept: Kept): void {
    const { id } = kept.task;
    if (this.random.next() < this.machine.failures) {
      this.soon(id, 1, 20, { kind: 'start-failed', error: 'no such command' });
      return;
    }
    this.machine.start(kept);
    this.soon(id, 1, 60, { kind: 'started', checksHealth: this.random.next() < 0.3 });
  }

  /** A server on empty data imports first, and fails its health check meanwhile. */
  private checkHealth({ task }: Kept): void {
    const mayBeLoading = isContainerTask(task) && keepsData(task);
    const fails = this.emptyData(task).length > 0 || this.random.next() < this.machine.failures;
    this.soon(task.id, 10, 300, fails ? { kind: 'unhealthy', mayBeLoading } : { kind: 'healthy' });
    if (fails) {
      this.soon(task.id, 400, 800, { kind: 'healthy' });
    }
  }

  private emptyData(task: Task): readonly Files[] {
    return dataUses(task)
      .map(({ name }) => this.machine.data.open(name))
      .filter(({ rows }) => rows.length === 0);
  }

  /** There are no packets here, so nothing has to settle, and no client comes late. */
  private setTimer(id: string, { event, afterMs }: Extract<TaskAction, { kind: 'timer' }>): void {
    if (event === 'settled' || event === 'linger-over') {
      this.dispatch(id, { kind: event });
    } else if (event !== 'stuck') {
      this.clock.after(afterMs, () => this.dispatch(id, { kind: event }));
    }
  }

  private end(id: string, code: number): void {
    const kept = this.machine.kept.get(id);
    if (kept?.machine.stage === 'stopping' && this.machine.isUnkillable()) {
      this.clock.after(GRACE_MS, () => this.end(id, code));
    } else if (kept?.machine.stage === 'stopping') {
      kept.alive = false;
      this.dispatch(id, { kind: 'exited', code, oomKilled: false, error: '' });
    }
  }

  private soon(id: string, low: number, high: number, event: TaskEvent): void {
    this.clock.after(randomInt(this.random, low, high), () => this.dispatch(id, event));
  }

  private report(kept: Kept, report: Extract<TaskAction, { kind: 'report' }>): void {
    const { kind: _kind, ...reported } = report;
    const container = { containerId: kept.task.id, pid: 1, exitCode: 0 };
    const { errorCode: _code, container: made, ...before } = kept.task.status;
    const hasContainer = made !== undefined || (reported.state === 'ready' && hasData(kept.task));
    const status = {
      ...before,
      ...reported,
      ...(hasContainer && !endsUnstarted(kept.task, reported.state) && { container }),
      timestamp: this.clock.now(),
    };
    kept.task = { ...kept.task, status };
    for (const listener of this.listeners) {
      listener({ taskId: kept.task.id, status });
    }
  }
}
