// The shell of the scheduler. It follows the store, plans where waiting tasks go, and writes the plan. A task that no node
// can take waits, with the reason in its status, until resources become free or a node changes.
import { taskSpecOf } from '../../shared/model/task_spec.ts';
import { Slice } from '../../shared/async/slices.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { placementAllows } from '../../shared/model/placement/placement_allows.ts';
import { PASSING_WAIT, slotOf, type Task } from '../../shared/model/task.ts';
import { WAITS_FOR_DATA } from '../../shared/model/volumes/volume.ts';
import type { Random } from '../../shared/random.ts';
import { dataUses } from '../../shared/task_data.ts';
import { destinationOf, stillHolds } from '../data/homes/destination.ts';
import { moveHold } from '../data/move_plan/move_hold.ts';
import { serverHold } from '../data/homes/one_server.ts';
import type { HomeWriter } from '../data/homes/marks.ts';
import { adoptFound, planHomes, weightWithHomes } from '../data/homes/settle.ts';
import type { HomeSources } from '../data/homes/whereabouts.ts';
import type { ReadView, Store, StoreChange } from '../store/api.ts';
import { inBatches } from '../store/commit/weight.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import { WatchLoop } from '../store/loops/watch_loop.ts';
import type { Advisor } from './advisor.ts';
import { hostPortsOf } from './group.ts';
import { NodeResources } from './node_resources.ts';
import { type Assignment, blockerOf, confirmNode, placeGroup, type Unplaced } from './placement.ts';
import { isWaiting, Waiting, waitingKey } from './waiting.ts';
import { StartOrder } from './start_order.ts';
import { withNames } from './resource_names.ts';

export interface SchedulerDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Which nodes have which volumes. */
  readonly volumes: VolumePlaces;
  /** Reads the bookings while the scheduler runs. */
  readonly advisor?: Advisor;
  /** Since this manager started. Absent: that was long ago. */
  readonly uptimeMs?: () => number;
}

/** Rest between two passes, ms, so that tasks from several commits of the allocator are placed together. */
const PASS_GAP_MS = 5;
const PASS_RETRY_MS = 1_000;

interface Explained extends Unplaced {
  /** See `TaskStatus`. */
  readonly blockedBy: Id | undefined;
}

interface ExplainedPlan {
  readonly assignments: readonly Assignment[];
  /** Only tasks whose explanation changed. */
  readonly unplaced: readonly Explained[];
}

export class Scheduler implements Startable {
  private readonly dependencies: SchedulerDependencies;
  private readonly loop: WatchLoop;
  private readonly resources: NodeResources;
  private readonly waiting = new Waiting();
  private readonly order = new StartOrder();
  /** The groups that found no node, and mount data or wait for a time. A change of a home, a label or a volume may free them. */
  private readonly withData = new Set<string>();
  private dataTimer: Timer | undefined;
  private stopListening: (() => void) | undefined;

  constructor(dependencies: SchedulerDependencies) {
    this.dependencies = dependencies;
    this.resources = new NodeResources(dependencies.random);
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => this.rebuild(),
        noteTask: (task) => this.noteTask(task),
        noteChange: (change) => this.noteChange(change),
        hasWork: () => this.waiting.hasDue(this.resources.epoch),
        pass: () => this.pass(),
      },
      { gapMs: PASS_GAP_MS, retryMs: PASS_RETRY_MS },
    );
  }

  start(): Promise<void> {
    this.stopListening = this.dependencies.volumes.onReport(() => this.retryWithData());
    return this.loop.start();
  }

  stop(): Promise<void> {
    this.dependencies.advisor?.follow(undefined);
    this.stopListening?.();
    this.dataTimer?.cancel();
    return this.loop.stop();
  }

  private rebuild(): void {
    const { store, advisor } = this.dependencies;
    advisor?.follow(undefined);
    this.resources.reset(store.view.all('node'));
    this.waiting.clear();
  }

  private noteTask(task: Task): void {
    this.resources.noteTask(task, this.dependencies.clock.now());
    this.waiting.note(task);
  }

  private noteChange(change: StoreChange): void {
    for (const key of this.order.freedBy(change)) {
      this.waiting.retryGroup(key);
    }
    if (change.table === 'node') {
      if (change.action === 'remove') {
        this.resources.removeNode(change.object.id);
      } else {
        this.resources.putNode(change.object);
      }
    } else if (change.table === 'task') {
      if (change.action === 'remove') {
        this.resources.release(change.object.id, change.object.nodeId);
        this.waiting.forget(change.object.id);
      } else {
        this.noteTask(change.object);
      }
    } else {
      this.retryWithData();
    }
  }

  private retryWithData(): void {
    for (const key of this.withData) {
      this.waiting.retryGroup(key);
      this.loop.wake();
    }
    this.withData.clear();
  }

  private noteUnplaced({ task, retryInMs }: Unplaced): void {
    if (retryInMs !== undefined || taskSpecOf(task).container.mounts.length > 0) {
      this.withData.add(waitingKey(task));
    }
    if (retryInMs !== undefined) {
      this.dataTimer ??= this.dependencies.clock.after(retryInMs, () => {
        this.dataTimer = undefined;
        this.retryWithData();
      });
    }
  }

  private async pass(): Promise<void> {
    // The bookings are complete only now.
    this.dependencies.advisor?.follow(this.resources);
    const now = this.dependencies.clock.now();
    const assignments: Assignment[] = [];
    const unplaced: Explained[] = [];
    const slice = new Slice(this.dependencies.clock);
    for (const [at, tasks] of this.waiting.takeDue(this.resources.epoch).entries()) {
      // Each group may read all nodes. Tasks that change meanwhile are checked when the plan is written.
      if (at > 0 && slice.isOver) {
        await slice.next();
      }
      if (this.loop.stopped) {
        return;
      }
      const plan = this.plan(tasks, now);
      assignments.push(...plan.assignments);
      unplaced.push(...plan.unplaced);
    }
    if (this.waiting.hasDue(this.resources.epoch)) {
      this.loop.wake();
    }
    if (assignments.length + unplaced.length === 0) {
      return;
    }
    this.dependencies.log.debug({ assigned: assignments.length, waiting: unplaced.length }, 'tasks placed');
    await this.write(assignments, unplaced);
  }

  /** If planning a group throws, its tasks say so and are tried again later. Other groups are not affected. */
  private plan(tasks: readonly Task[], now: number): ExplainedPlan {
    const { store, volumes } = this.dependencies;
    if (tasks[0] !== undefined && isAbandoned(store.view, tasks[0])) {
      return { assignments: [], unplaced: [] };
    }
    const held = this.order.hold(tasks, store.view, store.now(), this.dependencies.uptimeMs?.());
    if (held !== undefined) {
      const unplaced = tasks.map((task) => ({
        task,
        explanation: held.reason,
        code: PASSING_WAIT,
        blockedBy: undefined,
      }));
      if (held.untilMs !== undefined && unplaced[0] !== undefined) {
        this.noteUnplaced({ ...unplaced[0], retryInMs: held.untilMs - store.now() });
      }
      return { assignments: [], unplaced: unplaced.filter(isNews) };
    }
    const sources = { view: store.view, places: volumes, storeNow: store.now() };
    try {
      const { free, seconds } = withoutSecondServers(sources, tasks);
      const preassigned = free[0] !== undefined && free[0].nodeId !== '' ? free[0] : undefined;
      const { assignments, unplaced: left } =
        preassigned === undefined
          ? placeGroup(this.resources, free, now, sources)
          : confirmNode(this.resources, preassigned, sources);
      const unplaced = [...left, ...seconds];
      for (const one of unplaced) {
        this.noteUnplaced(one);
      }
      return { assignments, unplaced: unplaced.map((one) => this.explained(one)).filter(isNews) };
    } catch (error) {
      this.resources.releaseAll(tasks);
      const explanation = `cannot be placed: ${errorMessage(error)}`;
      const unplaced = tasks.map((task) => ({ task, explanation, blockedBy: undefined })).filter(isNews);
      if (unplaced.length > 0) {
        this.dependencies.log.error(
          { service: tasks[0]?.serviceId, error: errorMessage(error) },
          'tasks cannot be placed',
        );
      }
      return { assignments: [], unplaced };
    }
  }

  private explained(unplaced: Unplaced): Explained {
    const { id, serviceId, nodeId } = unplaced.task;
    const { placement } = taskSpecOf(unplaced.task);
    if (hostPortsOf(unplaced.task).length === 0 && (placement?.maxReplicas ?? 0) === 0) {
      return { ...unplaced, blockedBy: undefined };
    }
    const before = this.dependencies.store.view
      .tasksBySlot(serviceId, slotOf(unplaced.task))
      .filter((other) => other.id !== id && (nodeId === '' || other.nodeId === nodeId));
    return { ...unplaced, blockedBy: blockerOf(this.resources, unplaced.task, before) };
  }

  /** Starts all transactions at once, so that the store can put them into few raft entries. */
  private async write(assignments: readonly Assignment[], unplaced: readonly Explained[]): Promise<void> {
    const { view } = this.dependencies.store;
    const results = await Promise.allSettled([
      ...batchesOf(view, assignments).map((batch) => this.assign(batch)),
      ...batchesOf(view, unplaced).map((batch) => this.explain(batch)),
    ]);
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) {
      throw failed.reason;
    }
  }

  private async assign(batch: readonly Assignment[]): Promise<void> {
    let placed: ReadonlySet<Id> = new Set();
    try {
      placed = await this.dependencies.store.update((tx) =>
        assignAll({ tx, places: this.dependencies.volumes }, batch),
      );
    } finally {
      for (const { task, nodeId } of batch.filter((one) => !placed.has(one.task.id))) {
        this.takeBack(task, nodeId);
      }
    }
  }

  /** Frees the booking of a placement that was not written, unless the store has it after all. */
  private takeBack(task: Task, nodeId: Id): void {
    const { store, clock } = this.dependencies;
    this.resources.release(task.id, nodeId);
    const stored = store.view.get('task', task.id);
    if (stored !== undefined) {
      this.resources.noteTask(stored, clock.now());
    }
    this.waiting.retry(task.id);
    this.loop.wake();
  }

  private async explain(batch: readonly Explained[]): Promise<void> {
    try {
      await this.dependencies.store.update((tx) =>
        explainAll({ tx, places: this.dependencies.volumes }, batch),
      );
    } catch (error) {
      for (const { task } of batch) {
        this.waiting.retry(task.id);
      }
      throw error;
    }
  }
}

/** The end of the first server is no event of the second one's group, so that is tried again by the clock. */
function withoutSecondServers(sources: HomeSources, tasks: readonly Task[]) {
  const free: Task[] = [];
  const seconds: Unplaced[] = [];
  for (const task of tasks) {
    const explanation = serverHold(sources, task);
    if (explanation === undefined) {
      free.push(task);
    } else {
      seconds.push({ task, explanation, retryInMs: PASS_RETRY_MS });
    }
  }
  return { free, seconds };
}

/** Assigns the tasks that still wait and whose node is still usable and allowed, and returns their ids. */
function assignAll(on: HomeWriter, batch: readonly Assignment[]): ReadonlySet<Id> {
  const { tx, places } = on;
  const placed = new Set<Id>();
  for (const { task, nodeId, destination } of batch) {
    const stored = tx.get('task', task.id);
    const node = tx.get('node', nodeId);
    const usable =
      node?.status.state === 'ready' &&
      node.spec.availability === 'active' &&
      placementAllows(taskSpecOf(task).placement, node);
    if (
      stored === undefined ||
      !isWaiting(stored) ||
      stored.nodeId !== task.nodeId ||
      !usable ||
      isAbandoned(tx, stored)
    ) {
      continue;
    }
    if (destination && !stillHolds(destinationOf({ view: tx, places }, stored), destination, nodeId)) {
      continue;
    }
    if (destination?.kind === 'home' && moveHold(tx, stored) !== undefined) {
      continue;
    }
    // The first server may have got its node in this very pass.
    if (serverHold({ view: tx, places }, stored) !== undefined) {
      continue;
    }
    const message =
      stored.nodeId === ''
        ? 'scheduler assigned task to node'
        : 'scheduler confirmed task can run on preassigned node';
    const status = { state: 'assigned', timestamp: tx.now, message, error: '', ports: [] } as const;
    const assigned = withNames({ ...stored, nodeId, status }, node, tx);
    adoptFound(on, stored);
    tx.update('task', planHomes(on, assigned));
    placed.add(task.id);
  }
  return placed;
}

/** A removed service's task claims no home any more. Until the orchestrator ends it, it must not start elsewhere. */
function isAbandoned(view: ReadView, task: Task): boolean {
  return view.get('service', task.serviceId) === undefined && dataUses(task).length > 0;
}

function explainAll(on: HomeWriter, batch: readonly Explained[]): void {
  const { tx } = on;
  for (const { task, explanation, code, blockedBy } of batch) {
    const stored = tx.get('task', task.id);
    if (stored !== undefined && isWaiting(stored) && isNews({ task: stored, explanation, blockedBy })) {
      const { blockedBy: _blocker, errorCode: _code, ...status } = stored.status;
      const blocked = blockedBy === undefined ? {} : { blockedBy };
      tx.update('task', {
        ...stored,
        status: {
          ...status,
          timestamp: tx.now,
          error: explanation,
          ...blocked,
          ...(code !== undefined && { errorCode: code }),
        },
      });
      if (code === WAITS_FOR_DATA) {
        adoptFound(on, stored);
      }
    }
  }
}

function isNews({ task, explanation, blockedBy }: Explained): boolean {
  return task.status.error !== explanation || task.status.blockedBy !== blockedBy;
}

function batchesOf<T extends { readonly task: Task }>(
  view: ReadView,
  items: readonly T[],
): readonly (readonly T[])[] {
  return [...inBatches(items, ({ task }) => weightWithHomes(view, task))];
}
