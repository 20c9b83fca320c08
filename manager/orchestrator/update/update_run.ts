// What the leader remembers of one update: which instances it replaced, and how their new tasks did. The store does not
// show all of it. A new leader rebuilds what it can from the stored tasks. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isTerminal, isUnhealthy, type Task } from '../../../shared/model/task.ts';
import { GrowingMap } from '../census/growing_map.ts';
import type { Healed } from '../plan/heal.ts';
import { endedByItself, isWanted } from '../plan/instance.ts';
import { placeDeadlineMs } from './place_wait.ts';
import { restartPolicy } from '../plan/restart.ts';
import { updateConfig } from '../../../shared/model/update_config.ts';
import { updateDeadlineMs } from '../../../shared/model/rollout.ts';

export interface UpdateRun {
  /** The spec that the update moves to. */
  readonly specVersion: number;
  readonly startedAtMs: number;
  /** Instances that were outdated when the update began. The failure ratio is a share of them. */
  readonly total: number;
  /** Instances that this update has replaced. */
  readonly touched: GrowingMap<string, true>;
  /** When an instance's new task was first seen running, ended, or without a place for too long. */
  readonly doneAtMs: GrowingMap<string, number>;
  readonly runningSinceMs: GrowingMap<Id, number>;
  /** Instances whose new task failed, each with the cause for the update status. */
  readonly failed: GrowingMap<string, string>;
  /** The last status message that named a task without a place. */
  readonly waitMessage: string | undefined;
}

export type Progress = 'none' | 'updating' | 'rollback_started' | 'paused';

/** The state of the update. A pause lasts until the spec changes or the control API clears the status. */
export function progressOf(service: Service, run: UpdateRun | undefined): Progress {
  if (service.hold !== undefined) {
    return 'paused';
  }
  const state = service.updateStatus?.state;
  switch (state) {
    case 'updating':
    case 'rollback_started':
      return state;
    case 'paused':
    case 'rollback_paused':
      return run !== undefined && run.specVersion !== service.specVersion ? 'none' : 'paused';
    default:
      return 'none';
  }
}

/**
 * Returns the present run, or begins one. A new leader finds the replaced instances by the age of their tasks.
 * @param changing instances that the update has yet to replace
 */
export function currentRun(
  service: Service,
  healed: readonly Healed[],
  changing: number,
  now: number,
  progress: Progress,
  before: UpdateRun | undefined,
): UpdateRun {
  if (progress !== 'none' && before?.specVersion === service.specVersion) {
    return before;
  }
  const run = newRun(service, progress === 'none' ? now : (service.updateStatus?.startedAt ?? now));
  return withStored(run, service, isResumed(service, before) ? healed : [], changing, now);
}

/** True when the run has begun, is not paused, and belongs to the present spec. */
export function goesOn(service: Service, run: UpdateRun | undefined): boolean {
  const progress = progressOf(service, run);
  return progress !== 'none' && progress !== 'paused' && run?.specVersion === service.specVersion;
}

/** True when an earlier leader began the update, and this one knows nothing of it yet. */
export function isResumed(service: Service, run: UpdateRun | undefined): boolean {
  const progress = progressOf(service, run);
  return run === undefined && (progress === 'updating' || progress === 'rollback_started');
}

export function newRun({ specVersion }: Service, startedAtMs: number): UpdateRun {
  const none = new GrowingMap<never, never>();
  return {
    specVersion,
    startedAtMs,
    total: 0,
    touched: none,
    doneAtMs: none,
    runningSinceMs: none,
    failed: none,
    waitMessage: undefined,
  };
}

/**
 * Adds what the store shows of these instances. A task that has run for the update's delay needs no further wait.
 * @param changing instances that the update has yet to replace
 */
export function withStored(
  run: UpdateRun,
  service: Service,
  healed: readonly Healed[],
  changing: number,
  now: number,
): UpdateRun {
  const found = healed.flatMap(({ instance: { key, tasks } }) =>
    tasks.filter((task) => isOfRun(task, service, run.startedAtMs)).map((task) => ({ key, task })),
  );
  const touched = run.touched.with(found.map(({ key }) => [key, true]));
  const delayedBefore = now - updateConfig(service).delayMs;
  const running = found.filter(
    ({ task }) => task.status.state === 'running' && task.meta.updatedAt <= delayedBefore,
  );
  return {
    ...run,
    total: run.total + changing + touched.size - run.touched.size,
    touched,
    doneAtMs: run.doneAtMs.with(running.map(({ key, task }) => [key, task.meta.updatedAt])),
    runningSinceMs: run.runningSinceMs.with(found.flatMap(({ task }) => storedStart(task, now))),
  };
}

/**
 * When a task that an earlier leader watched began to run, as far as the store shows it. For a task that has ended or is
 * unhealthy, only its creation time is known. If a slow start hides a failure this way, the instance's next task shows it.
 */
function storedStart({ id, status, meta }: Task, now: number): readonly [Id, number][] {
  if (status.state === 'running' && !isUnhealthy(status)) {
    return [[id, Math.min(now, status.timestamp)]];
  }
  return status.state === 'running' || isTerminal(status.state) ? [[id, meta.createdAt]] : [];
}

function isOfRun(task: Task, service: Service, startedAtMs: number): boolean {
  return task.specVersion === service.specVersion && task.meta.createdAt >= startedAtMs;
}

/** What the new tasks of one replaced instance show now. */
interface News {
  readonly key: string;
  readonly running: readonly Id[];
  readonly isDone: boolean;
  /** Causes for the update status. */
  readonly failures: readonly string[];
}

/** Undefined when there is nothing to note. */
export function newsOf(one: Healed, service: Service, run: UpdateRun, now: number): News | undefined {
  const { key } = one.instance;
  if (!run.touched.has(key)) {
    return undefined;
  }
  const tasks = one.instance.tasks.filter((task) => isOfRun(task, service, run.startedAtMs));
  const running = tasks.filter(({ status }) => status.state === 'running').map(({ id }) => id);
  const failures = tasks
    .filter((task) => isFailure(task) && ranMs(task, run, now) <= updateConfig(service).monitorMs)
    // Swarm's words, and the reason.
    .map(
      ({ id, status }) =>
        `due to failure or early termination of task ${id}${status.error && `: ${status.error}`}`,
    );
  const overdue = deadlinesOf(one, service).find(({ atMs }) => atMs <= now);
  if (overdue !== undefined && failures.length === 0 && !run.failed.has(key)) {
    return { key, running, isDone: true, failures: [overdue.cause] };
  }
  const isDone = running.length > 0 || tasks.some(endedByItself);
  return isDone || failures.length > 0 || overdue !== undefined
    ? { key, running, isDone, failures }
    : undefined;
}

/** How long the task had run at its last change. */
function ranMs({ id, meta, status }: Task, run: UpdateRun, now: number): number {
  return meta.updatedAt - (run.runningSinceMs.get(id) ?? (status.state === 'running' ? now : meta.updatedAt));
}

/** Adds what happened to the new tasks since the last look. */
export function observe(run: UpdateRun, service: Service, healed: readonly Healed[], now: number): UpdateRun {
  const news = healed.flatMap((one) => newsOf(one, service, run, now) ?? []);
  return {
    ...run,
    doneAtMs: run.doneAtMs.with(news.filter(({ isDone }) => isDone).map(({ key }) => [key, now])),
    runningSinceMs: run.runningSinceMs.with(news.flatMap(({ running }) => running).map((id) => [id, now])),
    failed: run.failed.with(
      news.flatMap(({ key, failures }) => failures.map((cause) => [key, cause] as const)),
    ),
  };
}

interface Deadline {
  readonly atMs: number;
  /** For the update status. */
  readonly cause: string;
}

/** When the new task counts as failed if it does not run by then. */
export function deadlinesOf(one: Healed, service: Service): readonly Deadline[] {
  const deadlines: Deadline[] = [];
  const placeMs = placeDeadlineMs(one, updateConfig(service));
  if (one.unplaced !== undefined && placeMs !== undefined) {
    const { id, status } = one.unplaced;
    deadlines.push({
      atMs: placeMs,
      cause: `because task ${id} finds no place beside the old one: ${status.error}`,
    });
  }
  const start = startDeadline(one, service);
  if (start !== undefined) {
    const { id, status } = start.task;
    deadlines.push({
      atMs: start.atMs,
      cause: `because task ${id} is still ${status.state} at the deadline${status.error && `: ${status.error}`}`,
    });
  }
  return deadlines;
}

/**
 * The new task that does not run yet, and when it counts as failed by `--update-deadline`. The time that an earlier task takes
 * to stop does not count, because its grace period limits it.
 */
function startDeadline(
  { alive, instance }: Healed,
  service: Service,
): { readonly task: Task; readonly atMs: number } | undefined {
  const task = alive.find(
    ({ specVersion, status }) => specVersion === service.specVersion && status.state !== 'running',
  );
  const limitMs = (task && updateDeadlineMs(service.spec)) ?? 0;
  if (
    task === undefined ||
    limitMs === 0 ||
    (task.desiredState === 'ready' && task.status.state === 'ready')
  ) {
    return undefined;
  }
  const stops = instance.tasks.filter((other) => !isWanted(other)).map(({ meta }) => meta.updatedAt);
  return { task, atMs: Math.max(task.meta.createdAt, ...stops) + limitMs };
}

/**
 * An early end counts as a failure too, unless the restart policy expects tasks to complete. A task that the managers stop
 * has not failed.
 */
function isFailure(task: Task): boolean {
  const expected = task.status.state === 'complete' && restartPolicy(task).condition !== 'any';
  const failsCheck = isUnhealthy(task.status) || task.status.unready === true;
  return (isWanted(task) && failsCheck) || (endedByItself(task) && !expected);
}
