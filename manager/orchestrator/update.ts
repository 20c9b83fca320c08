// The rolling update of one service as a pure decision: which outdated instances are replaced now, whether the update
// failed, and what the service's update status says.
import type { Service, UpdateConfig, UpdateState, UpdateStatus } from '../../shared/model/service.ts';
import { type Healed, type HealContext, replacement } from './heal.ts';
import { inProgress, placeDeadlineMs, statusMessage, waitsBesideOld } from './place_wait.ts';
import { type Change, type Decision, earlier, type Step } from './plan.ts';
import {
  currentRun,
  observe,
  type Progress,
  progressOf,
  startDeadline,
  type UpdateRun,
} from './update_run.ts';
import { updateConfig } from '../../shared/model/update_config.ts';
import { canaryRoom, canaryStatus } from './canary.ts';

export interface UpdateDecision extends Decision {
  /** The caller keeps it until the next decision; undefined when no update runs. */
  readonly run: UpdateRun | undefined;
}

/** Counts the instances that a plan does not look at. None of them is next in line. */
export interface Unseen {
  readonly all: number;
  readonly outdated: number;
  /** Healing gives them the new spec. They are also `due`. */
  readonly renewed: number;
  /** They have news or need a step. The update replaces nothing until a plan has seen them. */
  readonly due: number;
  readonly busy: Busy;
}

export const NOT_BUSY: Busy = { count: 0, unsettled: 0, wakeAtMs: undefined };

/** @param healed the instances that the service keeps, as left by `healInstance`, except for `unseen` */
export function decideUpdate(
  service: Service,
  healed: readonly Healed[],
  context: HealContext,
  before: UpdateRun | undefined,
  unseen: Unseen = { all: 0, outdated: 0, renewed: 0, due: 0, busy: NOT_BUSY },
): UpdateDecision {
  const progress = progressOf(service, before);
  if (progress === 'paused') {
    return { steps: [], run: before };
  }
  const mustChange = (one: Healed): boolean => one.dirty || (progress === 'none' && waitsBesideOld(one));
  if (progress === 'none' && !healed.some((one) => mustChange(one) || one.blocked !== undefined)) {
    return { steps: [], run: undefined };
  }
  const config = updateConfig(service);
  const changing = healed.filter((one) => mustChange(one) || one.isRenewed === true).length;
  const started = currentRun(
    service,
    healed,
    changing + unseen.outdated + unseen.renewed,
    context.now,
    progress,
    before,
  );
  const run = observe(started, service, healed, config, context.now);
  const failure = failureChange(service, run, config, progress, context.now);
  if (failure !== undefined) {
    return { steps: [{ reason: 'update failed', changes: [failure] }], run };
  }
  return proceed(service, healed, unseen, config, progress, run, context);
}

/** A paused update left this new task without a place. The update that goes on makes another, by its present settings. */
export function isOfEarlierRun(one: Healed, run: UpdateRun): boolean {
  return waitsBesideOld(one) && (one.unplaced?.meta.createdAt ?? run.startedAtMs) < run.startedAtMs;
}

/** Pauses or rolls back once the share of failed instances is greater than allowed. */
function failureChange(
  service: Service,
  run: UpdateRun,
  config: UpdateConfig,
  progress: Progress,
  now: number,
): Change | undefined {
  const cause = run.failed.newest;
  if (cause === undefined || config.failureAction === 'continue') {
    return undefined;
  }
  if (run.failed.size / run.total <= config.maxFailureRatio) {
    return undefined;
  }
  if (progress === 'rollback_started') {
    return {
      kind: 'update-status',
      status: status(service, 'rollback_paused', `rollback paused ${cause}`, now),
    };
  }
  if (config.failureAction === 'rollback' && service.previousSpec !== undefined) {
    return { kind: 'roll-back', message: `update rolled back ${cause}` };
  }
  return { kind: 'update-status', status: status(service, 'paused', `update paused ${cause}`, now) };
}

function proceed(
  service: Service,
  healed: readonly Healed[],
  unseen: Unseen,
  config: UpdateConfig,
  progress: Progress,
  run: UpdateRun,
  context: HealContext,
): UpdateDecision {
  const steps: Step[] = [];
  if (progress === 'none') {
    const begun: UpdateStatus = { state: 'updating', startedAt: context.now, message: 'update in progress' };
    steps.push({ reason: 'update begins', changes: [{ kind: 'update-status', status: begun }] });
  }
  const replaced = healed.filter(({ instance }) => run.touched.has(instance.key));
  const busy = replaced.map((one) => busyOf(one, service, run, context.now)).reduce(together, unseen.busy);
  const limit = config.parallelism === 0 ? Number.POSITIVE_INFINITY : config.parallelism;
  const renewed = healed.filter((one) => one.isRenewed === true);
  const free = unseen.due > 0 ? 0 : Math.max(0, limit - busy.count - renewed.length);
  const outdated = healed.filter((one) => one.dirty || isOfEarlierRun(one, run));
  const all = healed.length + unseen.all;
  const current = all - outdated.length - unseen.outdated;
  const due = [...outdated].sort(servingLast).slice(0, canaryRoom(service, current));
  const chosen = due.slice(0, free);
  const blocked = healed.filter((one) => one.blocked !== undefined);
  const said = statusMessage(service, replaced, run.waitMessage, context.now);
  steps.push(...chosen.map((one) => replaceStep(one, config, context)));
  if (progress !== 'none' && blocked.length === 0 && said.message !== service.updateStatus?.message) {
    steps.push({ reason: 'update waits', changes: [newMessage(service, said.message, context.now)] });
  }
  steps.push(...blocked.flatMap((one) => makeRoom(one, service, context)));
  const touched = run.touched.with([...chosen, ...renewed].map((one) => [one.instance.key, true]));
  const next: UpdateRun = { ...run, touched, waitMessage: said.waitMessage };
  if (due.length + blocked.length + renewed.length + busy.unsettled + unseen.due > 0) {
    return withWake({ steps, run: next }, earlier(busy.wakeAtMs, said.wakeAtMs));
  }
  if (unseen.outdated > 0 && canaryRoom(service, current) > 0) {
    // The outdated instances that were chosen for this plan have changed meanwhile.
    return { steps, run: next, wakeAtMs: context.now };
  }
  const endsAtMs = monitoredUntil(healed, run, config);
  if (context.now < endsAtMs) {
    return withWake({ steps, run: next }, endsAtMs);
  }
  const last =
    current < all ? canaryStatus(service, current, all, context.now) : completion(service, context.now);
  return {
    steps: [{ reason: 'update ends', changes: [{ kind: 'update-status', status: last }] }],
    run: undefined,
  };
}

function completion(service: Service, now: number): UpdateStatus {
  return service.updateStatus?.state === 'rollback_started'
    ? status(service, 'rollback_completed', 'rollback completed', now)
    : status(service, 'completed', 'update completed', now);
}

export interface Busy {
  /** Instances that hold one of the places of `parallelism`. */
  readonly count: number;
  /** Instances whose new task neither runs nor ended yet, or whose old one still serves. */
  readonly unsettled: number;
  readonly wakeAtMs: number | undefined;
}

/**
 * A replaced instance keeps its place until its new task is settled and the delay has passed. A new task that keeps failing beside
 * the old one gives the place up, so that `--update-failure-action continue` can go on without it.
 */
export function busyOf(one: Healed, service: Service, run: UpdateRun, now: number): Busy {
  if (one.dirty) {
    return NOT_BUSY;
  }
  const config = updateConfig(service);
  const done = run.doneAtMs.get(one.instance.key);
  const isStarting = done === undefined && one.alive.length > 0;
  const delayEndMs = done !== undefined && now < done + config.delayMs ? done + config.delayMs : undefined;
  const oldServes = one.alive.length > (one.isResting === true ? 0 : 1);
  return {
    count: Number(isStarting || delayEndMs !== undefined || one.handover !== undefined),
    unsettled: Number(isStarting || oldServes),
    wakeAtMs: isStarting
      ? earlier(placeDeadlineMs(one, config), startDeadline(one, service)?.atMs)
      : delayEndMs,
  };
}

function together(a: Busy, b: Busy): Busy {
  return {
    count: a.count + b.count,
    unsettled: a.unsettled + b.unsettled,
    wakeAtMs: earlier(a.wakeAtMs, b.wakeAtMs),
  };
}

/** When the newest of the replaced instances has been watched long enough, epoch ms. */
function monitoredUntil(healed: readonly Healed[], run: UpdateRun, config: UpdateConfig): number {
  let untilMs = run.startedAtMs;
  for (const { instance } of healed) {
    const done = run.doneAtMs.get(instance.key);
    untilMs = done === undefined ? untilMs : Math.max(untilMs, done + config.monitorMs);
  }
  return untilMs;
}

/** Instances that serve nobody go first, because they have least to lose. */
function servingLast(a: Healed, b: Healed): number {
  return Number(isServing(a)) - Number(isServing(b)) || a.instance.slot - b.instance.slot;
}

function isServing(healed: Healed): boolean {
  return healed.alive.some(({ status }) => status.state === 'running' && !status.unready);
}

function replaceStep(healed: Healed, config: UpdateConfig, context: HealContext): Step {
  const { instance, alive } = healed;
  const serving =
    config.order === 'start-first'
      ? alive.filter((task) => task.status.state === 'running' && context.ties(task)?.mayOverlap !== false)
      : [];
  const changes: Change[] = alive
    .filter((task) => !serving.includes(task))
    .map((task) => ({ kind: 'desire', taskId: task.id, state: 'shutdown' }));
  changes.push(replacement(instance, context, serving));
  return { reason: 'update', changes };
}

/**
 * The old task holds what the new one needs, so both would wait for ever. In this instance alone the old one is stopped
 * first. The new task was made to run at once and cannot be told to wait, so another one replaces it.
 */
function makeRoom({ instance, blocked }: Healed, service: Service, context: HealContext): Step[] {
  if (blocked === undefined) {
    return [];
  }
  const { from, to } = blocked;
  const message = `${inProgress(service)}, stop-first where the new task finds no place beside the old one: ${to.status.error}`;
  return [
    {
      reason: 'update, stop-first',
      changes: [
        { kind: 'desire', taskId: from.id, state: 'shutdown' },
        { kind: 'desire', taskId: to.id, state: 'remove' },
        replacement(instance, context),
        newMessage(service, message, context.now),
      ],
    },
  ];
}

/** Another message for the update that goes on. */
function newMessage(service: Service, message: string, now: number): Change {
  const state = service.updateStatus?.state === 'rollback_started' ? 'rollback_started' : 'updating';
  return { kind: 'update-status', status: status(service, state, message, now) };
}

function status(service: Service, state: UpdateState, message: string, now: number): UpdateStatus {
  const startedAt = service.updateStatus?.startedAt ?? now;
  const ended = state === 'completed' || state === 'rollback_completed';
  return ended ? { state, startedAt, completedAt: now, message } : { state, startedAt, message };
}

function withWake(decision: UpdateDecision, wakeAtMs: number | undefined): UpdateDecision {
  return wakeAtMs === undefined ? decision : { ...decision, wakeAtMs };
}
