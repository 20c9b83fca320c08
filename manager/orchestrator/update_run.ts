// What the leader remembers of one update: which instances it replaced, and how their new tasks did. The store does not
// show all of it. A new leader rebuilds what it can from the stored tasks. Pure.
import type { Id } from '../../shared/model/meta.ts';
import type { Service, UpdateConfig } from '../../shared/model/service.ts';
import { isTerminal, isUnhealthy, type Task } from '../../shared/model/task.ts';
import { GrowingMap } from './growing_map.ts';
import type { Healed } from './heal.ts';
import { endedByItself, isWanted } from './instance.ts';
import { placeDeadlineMs } from './place_wait.ts';
import { restartPolicy } from './restart.ts';
import { updateConfig } from '../../shared/model/update_config.ts';
import { updateDeadlineMs } from '../../shared/model/rollout.ts';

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

/** True when `observe` notes something of this task. */
export function isNews(task: Task, service: Service, run: UpdateRun): boolean {
  return (
    isOfRun(task, service, run.startedAtMs) &&
    (task.status.state === 'running' || endedByItself(task) || isFailure(task))
  );
}

/** Adds what happened to the new tasks since the last look. */
export function observe(
  run: UpdateRun,
  service: Service,
  healed: readonly Healed[],
  config: UpdateConfig,
  now: number,
): UpdateRun {
  const done: [string, number][] = [];
  const running: [Id, number][] = [];
  const failed: [string, string][] = [];
  for (const one of healed.filter(({ instance }) => run.touched.has(instance.key))) {
    const { key, tasks } = one.instance;
    const failures = failed.length;
    for (const task of tasks.filter((each) => isOfRun(each, service, run.startedAtMs))) {
      const isRunning = task.status.state === 'running';
      if (isRunning) {
        running.push([task.id, now]);
      }
      if (isRunning || endedByItself(task)) {
        done.push([key, now]);
      }
      const endedAtMs = task.meta.updatedAt;
      const since = run.runningSinceMs.get(task.id) ?? (isRunning ? now : endedAtMs);
      if (isFailure(task) && endedAtMs - since <= config.monitorMs) {
        // Swarm's words, and the reason.
        const reason = task.status.error === '' ? '' : `: ${task.status.error}`;
        failed.push([key, `due to failure or early termination of task ${task.id}${reason}`]);
      }
    }
    const overdue = overdueCause(one, service, config, now);
    if (overdue !== undefined && failed.length === failures && !run.failed.has(key)) {
      failed.push([key, overdue]);
      done.push([key, now]);
    }
  }
  return {
    ...run,
    doneAtMs: run.doneAtMs.with(done),
    runningSinceMs: run.runningSinceMs.with(running),
    failed: run.failed.with(failed),
  };
}

function overdueCause(one: Healed, service: Service, config: UpdateConfig, now: number): string | undefined {
  if (one.unplaced !== undefined && now >= (placeDeadlineMs(one, config) ?? Number.POSITIVE_INFINITY)) {
    return `because task ${one.unplaced.id} finds no place beside the old one: ${one.unplaced.status.error}`;
  }
  const deadline = startDeadline(one, service);
  if (deadline === undefined || now < deadline.atMs) {
    return undefined;
  }
  const { id, status } = deadline.task;
  return `because task ${id} is still ${status.state} at the deadline${status.error && `: ${status.error}`}`;
}

/**
 * The new task that does not run yet, and when it counts as failed by `--update-deadline`. The time that an earlier task takes
 * to stop does not count, because its grace period limits it.
 */
export function startDeadline(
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
