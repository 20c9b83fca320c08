// For tests: the real scheduler and orchestrator with a store in memory and a virtual clock. The allocator and the agents
// are simulated. They do at once what the store asks.
import { HomeKeeper } from '../../manager/data/homes/keeper.ts';
import { noteStart } from '../../manager/data/homes/settle.ts';
import type { LoopDependencies } from '../../manager/orchestrator/loops/loop_dependencies.ts';
import { Orchestrator } from '../../manager/orchestrator/orchestrator.ts';
import { Scheduler } from '../../manager/scheduler/scheduler.ts';
import type { ReplicatedStore } from '../../manager/store/store.ts';
import { VolumePlaces } from '../../manager/store/volume_places.ts';
import { silentLogger } from '../../shared/log.ts';
import type { Node, NodeAvailability, NodeState } from '../../shared/model/node.ts';
import type { ServiceSpec, UpdateConfig } from '../../shared/model/service.ts';
import {
  type ContainerTask,
  isContainerTask,
  isTerminal,
  type TaskState,
  taskStateRank,
  UNHEALTHY_ERROR,
} from '../../shared/model/task.ts';
import { seededRandom } from '../../shared/random.ts';
import { dataUses } from '../../shared/task_data.ts';
import { memoryStore } from '../support/memory_store.ts';
import { cluster, node, serviceSpec, taskSpec } from '../support/objects.ts';
import { VirtualClock } from '../support/virtual_clock.ts';

export interface Behaviour {
  /** State that a started task reports, `running` unless told otherwise. */
  readonly start: (task: ContainerTask) => TaskState;
  /** Milliseconds until a task that is told to stop has stopped. */
  readonly stopMs: number;
  /** Milliseconds from assignment to the reported start. */
  readonly startMs: number;
  /** Milliseconds until a task that runs fails by itself; undefined means never. */
  readonly livesMs?: (task: ContainerTask) => number | undefined;
}

/** Docker's defaults with the changes of a test. */
export function policy(over: Partial<UpdateConfig>): UpdateConfig {
  return {
    parallelism: 1,
    delayMs: 0,
    failureAction: 'pause',
    monitorMs: 5_000,
    maxFailureRatio: 0,
    order: 'stop-first',
    ...over,
  };
}

type LoopOptions = Pick<LoopDependencies, 'wholePlanReplicas'>;

const SETTLE_MS = 50;

export class Loops {
  readonly clock = new VirtualClock(1_000_000);
  readonly store: ReplicatedStore = memoryStore({ clock: this.clock });
  /** Changed by tests at any time. */
  behaviour: Behaviour = { start: () => 'running', stopMs: 0, startMs: 0 };
  readonly volumes = new VolumePlaces();
  private keeper: HomeKeeper;
  private scheduler: Scheduler;
  private managerStartedAt = -Infinity;
  private orchestrator: Orchestrator;
  private readonly busy = new Set<string>();
  private readonly random = seededRandom(7);
  private readonly options: LoopOptions;

  constructor(options: LoopOptions = {}) {
    this.options = options;
    this.keeper = this.newKeeper();
    this.scheduler = this.newScheduler();
    this.orchestrator = this.newOrchestrator();
    this.store.watch((event) => {
      const changes = event.kind === 'restored' ? [] : event.commit.changes;
      const isOfTasks = changes.length > 0 && changes.every(({ table }) => table === 'task');
      this.agents(
        isOfTasks ? changes.flatMap(({ object }) => this.store.view.get('task', object.id) ?? []) : undefined,
      );
    });
  }

  async start(nodes: number, historyLimit = 5): Promise<void> {
    await this.store.update((tx) => {
      const base = cluster();
      tx.create('cluster', {
        ...base,
        spec: { ...base.spec, orchestration: { taskHistoryRetentionLimit: historyLimit } },
      });
      for (let index = 1; index <= nodes; index += 1) {
        tx.create('node', node({ id: `n${index}` }));
      }
    });
    await this.orchestrator.start();
    await this.scheduler.start();
    await this.keeper.start();
    await this.settle();
  }

  async stop(): Promise<void> {
    await this.orchestrator.stop();
    await this.scheduler.stop();
    await this.keeper.stop();
  }

  /** Shows what the scheduler does when it is first to see a change. */
  stopOrchestrator(): Promise<void> {
    return this.orchestrator.stop();
  }

  /** Another manager leads, without the memory of these loops. */
  async changeLeader(): Promise<void> {
    await this.stop();
    this.keeper = this.newKeeper();
    this.scheduler = this.newScheduler();
    this.orchestrator = this.newOrchestrator();
    await this.orchestrator.start();
    await this.scheduler.start();
    await this.keeper.start();
    await this.settle();
  }

  /** The next leader is a manager that has just started. */
  restartManager(): Promise<void> {
    this.managerStartedAt = this.clock.monotonic();
    return this.changeLeader();
  }

  /** Runs everything that needs almost no time. */
  settle(): Promise<void> {
    return this.clock.advance(SETTLE_MS);
  }

  async create(id: string, over: Partial<ServiceSpec>): Promise<void> {
    await this.store.update((tx) =>
      tx.create('service', {
        id,
        meta: { version: 0, createdAt: 0, updatedAt: 0 },
        spec: serviceSpec({ name: id, ...over }),
        specVersion: 1,
      }),
    );
    await this.settle();
  }

  /** Changes the spec like the control API: keeps the old one as previous, and clears the update status. */
  async change(id: string, over: Partial<ServiceSpec>): Promise<void> {
    await this.store.update((tx) => {
      const service = tx.get('service', id);
      if (service === undefined) {
        throw new Error(`no service ${id}`);
      }
      const { updateStatus: _cleared, ...rest } = service;
      tx.update('service', {
        ...rest,
        spec: { ...service.spec, ...over },
        specVersion: Math.max(service.specVersion, service.previousSpecVersion ?? 0) + 1,
        previousSpec: service.spec,
        previousSpecVersion: service.specVersion,
      });
    });
    await this.settle();
  }

  /** A spec whose tasks differ from all others. */
  static version(n: number, over: Partial<ServiceSpec['task']> = {}): ServiceSpec['task'] {
    return taskSpec({ forceUpdate: n, ...over });
  }

  async remove(id: string): Promise<void> {
    await this.store.update((tx) => tx.remove('service', id));
    await this.settle();
  }

  async setNode(
    id: string,
    to: { state?: NodeState; availability?: NodeAvailability; labels?: Record<string, string> },
  ) {
    await this.store.update((tx) => {
      const old = tx.get('node', id) ?? node({ id });
      const next: Node = {
        ...old,
        status: { ...old.status, state: to.state ?? old.status.state },
        spec: {
          ...old.spec,
          availability: to.availability ?? old.spec.availability,
          labels: to.labels ?? old.spec.labels,
        },
      };
      if (tx.get('node', id) === undefined) {
        tx.create('node', next);
      } else {
        tx.update('node', next);
      }
    });
    await this.settle();
  }

  async removeNode(id: string): Promise<void> {
    await this.store.update((tx) => tx.remove('node', id));
    await this.settle();
  }

  /** The process of a task ends by itself. */
  async end(taskId: string, state: 'failed' | 'rejected' | 'complete'): Promise<void> {
    await this.report(taskId, state);
    await this.settle();
  }

  /** A running task fails its health check and has not stopped yet. */
  async sicken(taskId: string): Promise<void> {
    await this.store.update((tx) => {
      const task = tx.get('task', taskId);
      if (task !== undefined) {
        const status = {
          ...task.status,
          timestamp: tx.now,
          error: UNHEALTHY_ERROR,
          unhealthy: true,
        } as const;
        tx.update('task', { ...task, status });
      }
    });
    await this.settle();
  }

  tasks(serviceId: string): readonly ContainerTask[] {
    return this.store.view.tasksByService(serviceId).filter(isContainerTask);
  }

  /** Tasks that run and should. */
  running(serviceId: string): readonly ContainerTask[] {
    return this.tasks(serviceId).filter(
      (task) => task.status.state === 'running' && task.desiredState === 'running',
    );
  }

  /** `1@n2 v3` for each running task, sorted. */
  placed(serviceId: string): readonly string[] {
    return this.running(serviceId)
      .map((task) => `${task.slot}@${task.nodeId} v${task.spec.forceUpdate}`)
      .sort();
  }

  /** How many run of each version: `v1:3 v2:1`. */
  versions(serviceId: string): string {
    const counts = new Map<number, number>();
    for (const task of this.running(serviceId)) {
      counts.set(task.spec.forceUpdate, (counts.get(task.spec.forceUpdate) ?? 0) + 1);
    }
    return [...counts]
      .sort(([a], [b]) => a - b)
      .map(([version, count]) => `v${version}:${count}`)
      .join(' ');
  }

  updateState(serviceId: string): string | undefined {
    return this.store.view.get('service', serviceId)?.updateStatus?.state;
  }

  private newScheduler(): Scheduler {
    return new Scheduler({
      store: this.store,
      clock: this.clock,
      random: this.random,
      log: silentLogger,
      volumes: this.volumes,
      uptimeMs: () => this.clock.monotonic() - this.managerStartedAt,
    });
  }

  private newKeeper(): HomeKeeper {
    return new HomeKeeper({ store: this.store, clock: this.clock, log: silentLogger, volumes: this.volumes });
  }

  private newOrchestrator(): Orchestrator {
    return new Orchestrator({
      ...this.options,
      store: this.store,
      clock: this.clock,
      random: this.random,
      log: silentLogger,
    });
  }

  /** All agents and the simulated allocator check these tasks once. */
  private agents(tasks = this.store.view.all('task')): void {
    for (const task of tasks) {
      const next = task.work === 'container' ? this.nextState(task) : undefined;
      if (next === undefined || this.busy.has(task.id)) {
        continue;
      }
      this.busy.add(task.id);
      const delayMs = this.delayOf(next);
      const act = () => {
        this.busy.delete(task.id);
        const now = this.store.view.get('task', task.id);
        if (now?.work === 'container' && this.nextState(now) === next) {
          void this.report(task.id, next);
          this.doom(now, next);
        } else {
          this.agents(now === undefined ? [] : [now]);
        }
      };
      if (delayMs > 0) {
        this.clock.after(delayMs, act);
      } else {
        queueMicrotask(act);
      }
    }
  }

  private doom(task: ContainerTask, state: TaskState): void {
    const livesMs = state === 'running' ? this.behaviour.livesMs?.(task) : undefined;
    if (livesMs !== undefined) {
      this.clock.after(livesMs, () => void this.report(task.id, 'failed'));
    }
  }

  private delayOf(next: TaskState): number {
    if (next === 'shutdown') {
      return this.behaviour.stopMs;
    }
    return next === 'pending' || next === 'ready' ? 0 : this.behaviour.startMs;
  }

  private nextState(task: ContainerTask): TaskState | undefined {
    const { state } = task.status;
    const wanted = taskStateRank(task.desiredState) <= taskStateRank('running');
    if (state === 'new') {
      return wanted ? 'pending' : undefined;
    }
    const host = this.store.view.get('node', task.nodeId);
    if (state === 'pending' || isTerminal(state) || host === undefined || host.status.state === 'down') {
      return undefined;
    }
    if (!wanted) {
      return 'shutdown';
    }
    if (task.desiredState === 'ready') {
      // A node rejects a task while it prepares it, before it may run.
      const next = this.behaviour.start(task) === 'rejected' ? 'rejected' : 'ready';
      return state === 'ready' ? undefined : next;
    }
    return state === 'running' ? undefined : this.behaviour.start(task);
  }

  private async report(taskId: string, state: TaskState): Promise<void> {
    await this.store.update((tx) => {
      const task = tx.get('task', taskId);
      if (task !== undefined && taskStateRank(task.status.state) < taskStateRank(state)) {
        const spec = tx.get('service', task.serviceId)?.spec.endpoint ?? { mode: 'vip', ports: [] };
        const endpoint = task.endpoint ?? { spec, ports: spec.ports, virtualIps: [] };
        const container = { containerId: taskId, pid: 1, exitCode: 0 };
        const status = {
          ...task.status,
          state,
          timestamp: tx.now,
          error: '',
          ...(state === 'running' && dataUses(task).length > 0 && { container }),
        };
        tx.update('task', { ...task, endpoint, status });
        if (state === 'running') {
          noteStart({ tx, places: this.volumes }, { ...task, status });
        }
      }
    });
  }
}
