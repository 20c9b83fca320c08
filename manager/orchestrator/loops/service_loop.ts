// The shell around `planService`. It remembers which services may differ from their desired state, plans each inside a
// transaction and applies the steps. It decides nothing by itself.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { inSlices, Slice, type Sliced } from '../../../shared/async/slices.ts';
import type { Timer } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import { isJob, isPerNode } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isTerminal, isUnhealthy, type Task } from '../../../shared/model/task.ts';
import { WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import { WatchLoop } from '../../store/loops/watch_loop.ts';
import { applySteps } from './apply.ts';
import { isUnassigned } from '../plan/instance.ts';
import { JobCensus } from '../census/job_census.ts';
import { applyLasting } from './lasting_steps.ts';
import type { LoopDependencies } from './loop_dependencies.ts';
import { matters, mattersToReplicas } from './node_change.ts';
import { printStep } from '../plan/plan.ts';
import { replicasOf } from '../plan/replicated.ts';
import { planService } from '../plan/service_plan.ts';
import { NO_MEMORY, type ServiceMemory, type ServicePlan } from '../plan/service_snapshot.ts';
import { surroundings } from '../plan/silence.ts';
import { type Census, SlotCensus } from '../census/slot_census.ts';
import { historyLimit } from './task_reaper.ts';

/** Rest between two passes, ms, so that one pass handles the status reports of a whole batch. */
const PASS_GAP_MS = 5;
/** Wait after a failed pass: long enough not to storm a store without quorum, ms. */
const PASS_RETRY_MS = 1_000;
/** Services planned at once: enough that their transactions ride in one raft entry, few enough to keep memory flat. */
const SERVICES_AT_ONCE = 64;
/** A service with more slots, or nodes to run on, gets a census. A whole plan for this many takes a millisecond or two. */
const WHOLE_PLAN_REPLICAS = 200;

export class ServiceLoop implements Startable {
  private readonly dependencies: LoopDependencies;
  private readonly loop: WatchLoop;
  private readonly dirty = new Set<Id>();
  /** False for a node whose change matters only to the services in `perNode`. */
  private readonly changedNodes = new Map<Id, boolean>();
  /** The services that have a task on each node. */
  private readonly perNode = new Set<Id>();
  private readonly memories = new Map<Id, ServiceMemory>();
  private readonly timers = new Map<Id, Timer>();
  private readonly censuses = new Map<Id, Census>();
  /** Censuses that lack slots until the loop has read all tasks. No plan may use them before. */
  private readonly begun = new Map<Id, Census>();
  /** Services whose last plan did not fit into its transaction. The next one most likely has steps too. */
  private readonly unfinished = new Set<Id>();

  constructor(dependencies: LoopDependencies) {
    this.dependencies = dependencies;
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => this.noteAll(),
        noteTask: (task) => this.noteTask(task),
        noteChange: (change) => this.noteChange(change),
        hasWork: () => this.dirty.size + this.changedNodes.size > 0,
        pass: () => this.pass(),
      },
      { gapMs: PASS_GAP_MS, retryMs: PASS_RETRY_MS },
    );
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  async stop(): Promise<void> {
    for (const timer of this.timers.values()) {
      timer.cancel();
    }
    this.timers.clear();
    await this.loop.stop();
  }

  private noteAll(): void {
    const { view } = this.dependencies.store;
    this.censuses.clear();
    this.begun.clear();
    this.perNode.clear();
    for (const service of view.all('service')) {
      this.noteService(service, true);
      if (this.isLarge(service)) {
        this.begun.set(service.id, newCensus(service, [], view));
      }
    }
  }

  private noteService({ id, spec }: Service, exists: boolean): void {
    this.dirty.add(id);
    this.perNode[exists && isPerNode(spec.mode) ? 'add' : 'delete'](id);
  }

  private noteTask(task: Task): void {
    this.noted(task.serviceId)?.note(task);
    this.dirty.add(task.serviceId);
  }

  private noted(serviceId: Id): Census | undefined {
    return this.begun.get(serviceId) ?? this.censuses.get(serviceId);
  }

  private noteChange(change: StoreChange): void {
    if (change.table === 'service') {
      this.noteService(change.object, change.action !== 'remove');
    } else if (change.table === 'task') {
      const { object: task } = change;
      this.noted(task.serviceId)?.note(task);
      if (
        change.action !== 'update' ||
        decides(change.previous, task) ||
        (isExplained(change.previous, task) && this.awaitsReason(task))
      ) {
        this.dirty.add(task.serviceId);
      }
    } else if (change.table === 'volume' && change.object.copy !== undefined) {
      this.changedNodes.set(change.object.copy.nodeId, true);
    } else if (change.table === 'cluster' && change.action === 'update') {
      if (change.previous.spec.labels[WAIT_LABEL] !== change.object.spec.labels[WAIT_LABEL]) {
        this.loop.noteAll();
      }
    } else if (change.table === 'node') {
      const { object: node } = change;
      if (change.action !== 'update' || mattersToReplicas(change.previous, node)) {
        this.changedNodes.set(node.id, true);
      } else if (matters(change.previous, node) && !this.changedNodes.has(node.id)) {
        this.changedNodes.set(node.id, false);
      }
    }
  }

  private awaitsReason({ serviceId, replaces }: Task): boolean {
    const state = this.dependencies.store.view.get('service', serviceId)?.updateStatus?.state;
    return replaces !== undefined || state === 'updating' || state === 'rollback_started';
  }

  /** Notes the tasks of the changed nodes, and the services that have a task on each node. */
  private *readNodes(): Sliced<void> {
    const { view } = this.dependencies.store;
    const changed = new Map(this.changedNodes);
    this.changedNodes.clear();
    for (const [nodeId, mattersToAll] of changed) {
      for (const task of view.tasksByNode(nodeId)) {
        if (mattersToAll || this.perNode.has(task.serviceId)) {
          this.noteTask(task);
        }
      }
      yield;
    }
    for (const id of this.perNode) {
      this.dirty.add(id);
      for (const nodeId of changed.keys()) {
        this.noted(id)?.noteNode(nodeId);
      }
    }
  }

  /** Services that become dirty during the pass wait for the next one. */
  private async pass(): Promise<void> {
    for (const [id, census] of this.begun) {
      this.censuses.set(id, census);
    }
    this.begun.clear();
    if (this.changedNodes.size > 0) {
      await inSlices(this.dependencies.clock, this.readNodes());
    }
    const due = [...this.dirty];
    this.dirty.clear();
    const errors: unknown[] = [];
    const running: Promise<void>[] = [];
    const slice = new Slice(this.dependencies.clock);
    for (const id of due) {
      if (this.loop.stopped) {
        break;
      }
      const reconciled = this.reconcile(id, slice).catch((error: unknown) => {
        this.dirty.add(id);
        errors.push(error);
      });
      if (running.push(reconciled) === SERVICES_AT_ONCE) {
        await Promise.all(running.splice(0));
      }
      if (slice.isOver) {
        await slice.next();
      }
    }
    await Promise.all(running);
    if (errors.length > 0) {
      throw errors[0];
    }
  }

  /** Plans from the applied state first, so that a service that needs no step needs no transaction either. */
  private async reconcile(id: Id, slice: Slice): Promise<void> {
    const { store, random, log } = this.dependencies;
    const census = this.censusOf(id);
    if (census !== undefined) {
      const memory = census.survey(store.view, store.now(), this.memoryOf(id), slice);
      if (memory === undefined) {
        this.planAgain(id);
        return;
      }
      this.memories.set(id, memory);
    }
    let plan = this.unfinished.delete(id) ? undefined : this.plan(id, store.view, store.now());
    if (plan === undefined || plan.steps.length > 0) {
      const outcome = await store.update((tx) => {
        const fresh = this.plan(id, tx, tx.now);
        const service = tx.get('service', id);
        return { fresh, service, applied: applySteps(tx, service, fresh.steps, random) };
      });
      plan = outcome.fresh;
      const steps = plan.steps.slice(0, outcome.applied).map(printStep);
      log.debug({ service: id, steps, planned: plan.steps.length }, 'service reconciled');
      if (outcome.applied < plan.steps.length) {
        await applyLasting(this.dependencies, outcome.service, plan.steps.slice(outcome.applied));
        this.unfinished.add(id);
        this.planAgain(id);
      }
    }
    this.remember(id, plan);
    if (plan.steps.length === 0 && store.view.get('service', id) === undefined) {
      this.censuses.delete(id);
    } else if (census?.settle(store.view, store.now(), plan.memory)) {
      this.planAgain(id);
    }
  }

  private planAgain(id: Id): void {
    this.dirty.add(id);
    this.loop.wake();
  }

  private memoryOf(id: Id): ServiceMemory {
    return this.memories.get(id) ?? NO_MEMORY;
  }

  /** A service keeps its census when it shrinks, and after its removal until no slot is left. A stopped one needs none. */
  private censusOf(id: Id): Census | undefined {
    const { view } = this.dependencies.store;
    const service = view.get('service', id);
    if (service !== undefined && isStoppedByUser(service.spec)) {
      this.censuses.delete(id);
    } else if (service !== undefined && this.isLarge(service) && !this.censuses.has(id)) {
      this.censuses.set(id, newCensus(service, view.tasksByService(id), view));
    }
    return this.censuses.get(id);
  }

  private isLarge(service: Service): boolean {
    const { store, wholePlanReplicas = WHOLE_PLAN_REPLICAS } = this.dependencies;
    const { mode } = service.spec;
    const slots = mode.kind === 'replicated-job' ? mode.totalCompletions : replicasOf(service);
    return (isPerNode(mode) ? store.view.count('node') : slots) > wholePlanReplicas;
  }

  private plan(id: Id, view: ReadView, now: number): ServicePlan {
    const census = this.censuses.get(id);
    if (census !== undefined) {
      return census.plan(view, now, this.memoryOf(id));
    }
    return planService({
      service: view.get('service', id),
      tasks: view.tasksByService(id),
      allNodes: () => view.all('node'),
      ...surroundings(view, now),
      historyLimit: historyLimit(view),
      memory: this.memoryOf(id),
    });
  }

  private remember(id: Id, plan: ServicePlan): void {
    if (plan.memory.run === undefined && plan.memory.rejections.size === 0) {
      this.memories.delete(id);
    } else {
      this.memories.set(id, plan.memory);
    }
    this.timers.get(id)?.cancel();
    this.timers.delete(id);
    if (plan.wakeAtMs !== undefined && !this.loop.stopped) {
      const { clock, store } = this.dependencies;
      const timer = clock.after(Math.max(0, plan.wakeAtMs - store.now()), () => {
        this.timers.delete(id);
        this.planAgain(id);
      });
      this.timers.set(id, timer);
    }
  }
}

function newCensus(service: Service, tasks: readonly Task[], view: ReadView): Census {
  return new (isJob(service.spec.mode) ? JobCensus : SlotCensus)(service, tasks, view.all('node'));
}

/** True when a change of the task can change the plan. Of the states on the way to `running`, only a move awaits one. */
function decides(before: Task, after: Task): boolean {
  const { state } = after.status;
  const arrived = state !== before.status.state && (state === 'running' || isTerminal(state));
  const blocked = before.status.blockedBy !== after.status.blockedBy;
  const sickened = isUnhealthy(after.status) && !isUnhealthy(before.status);
  return (
    (after.replaces !== undefined && state === 'ready') ||
    arrived ||
    sickened ||
    before.status.unready !== after.status.unready ||
    blocked ||
    before.desiredState !== after.desiredState ||
    before.nodeId !== after.nodeId
  );
}

/** True when a task without a node now says another reason. The status of an update repeats it. */
function isExplained(before: Task, after: Task): boolean {
  return isUnassigned(after) && before.status.error !== after.status.error;
}
