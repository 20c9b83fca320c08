// The rolling update of one service as a pure decision: which outdated instances are replaced now, whether the update
// failed, and what the service's update status says.
import type { Service, UpdateConfig, UpdateState, UpdateStatus } from '../../../shared/model/service.ts';
import { type Healed, type HealContext, replacement } from '../plan/heal.ts';
import { MarkedSlots } from '../plan/marks.ts';
import { inProgress, statusMessage } from './place_wait.ts';
import { type Change, type Decision, earlier, type Step } from '../plan/plan.ts';
import { UPDATE_MARKS, type UpdateMark, updateFactsOf } from './update_facts.ts';
import { currentRun, observe, type Progress, progressOf, type UpdateRun } from './update_run.ts';
import { updateConfig } from '../../../shared/model/update_config.ts';
import { canaryRoom, canaryStatus } from './canary.ts';

export interface UpdateDecision extends Decision {
  /** The caller keeps it until the next decision; undefined when no update runs. */
  readonly run: UpdateRun | undefined;
}

/** The instances that a plan does not look at. None of them is next in line. */
export interface Unseen {
  readonly count: (mark: UpdateMark) => number;
  /** Some have news or need a step. The update replaces nothing until a plan has seen them. */
  readonly areDue: boolean;
  /** The earliest of their times. */
  readonly busyUntilMs: number | undefined;
}

/** @param healed the instances that the service keeps, as left by `healInstance`, except for `unseen` */
export function decideUpdate(
  service: Service,
  healed: readonly Healed[],
  context: HealContext,
  before: UpdateRun | undefined,
  unseen: Unseen = { count: () => 0, areDue: false, busyUntilMs: undefined },
): UpdateDecision {
  const progress = progressOf(service, before);
  if (progress === 'paused') {
    return { steps: [], run: before };
  }
  const facts = healed.map((one) => updateFactsOf(one, service, undefined, context.now));
  const slots = new MarkedSlots(UPDATE_MARKS, facts, unseen.count);
  if (progress === 'none' && slots.seen('toReplace').length + slots.seen('blocked').length === 0) {
    return { steps: [], run: undefined };
  }
  const config = updateConfig(service);
  const changing = slots.count('changing') + (progress === 'none' ? slots.count('leftOver') : 0);
  const started = currentRun(service, healed, changing, context.now, progress, before);
  const run = observe(started, service, healed, context.now);
  const failure = failureChange(service, run, config, progress, context.now);
  if (failure !== undefined) {
    return { steps: [{ reason: 'update failed', changes: [failure] }], run };
  }
  return proceed(service, healed, unseen, config, progress, run, context);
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
  const facts = healed.map((one) => updateFactsOf(one, service, run, context.now));
  const slots = new MarkedSlots(UPDATE_MARKS, facts, unseen.count);
  const seen = (mark: UpdateMark) => slots.seen(mark).map((one) => one.healed);
  const limit = config.parallelism === 0 ? Number.POSITIVE_INFINITY : config.parallelism;
  const renewed = seen('renewed');
  const free = unseen.areDue ? 0 : Math.max(0, limit - slots.count('busy') - renewed.length);
  const all = slots.count('occupied');
  const current = all - slots.count('toReplace');
  const due = seen('toReplace').sort(servingLast).slice(0, canaryRoom(service, current));
  const chosen = due.slice(0, free);
  const blocked = seen('blocked');
  const said = statusMessage(service, seen('unplaced'), run.waitMessage, context.now);
  steps.push(...chosen.map((one) => replaceStep(one, config, context)));
  if (progress !== 'none' && blocked.length === 0 && said.message !== service.updateStatus?.message) {
    steps.push({ reason: 'update waits', changes: [newMessage(service, said.message, context.now)] });
  }
  steps.push(...blocked.flatMap((one) => makeRoom(one, service, context)));
  const touched = run.touched.with([...chosen, ...renewed].map((one) => [one.instance.key, true]));
  const next: UpdateRun = { ...run, touched, waitMessage: said.waitMessage };
  if (due.length + blocked.length + renewed.length + slots.count('unsettled') > 0 || unseen.areDue) {
    const busyUntilMs = facts
      .map(({ replaced }) => replaced?.busyUntilMs)
      .reduce(earlier, unseen.busyUntilMs);
    return withWake({ steps, run: next }, earlier(busyUntilMs, said.wakeAtMs));
  }
  if (current < all && canaryRoom(service, current) > 0) {
    // The outdated instances that were chosen for this plan have changed meanwhile.
    return { steps, run: next, wakeAtMs: context.now };
  }
  const endsAtMs = facts.reduce(
    (latest, { replaced }) => Math.max(latest, replaced?.monitoredUntilMs ?? 0),
    run.startedAtMs,
  );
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
