// What one instance means for the update of its service. The plan and the census both take it from here. Pure.
import type { Service } from '../../../shared/model/service.ts';
import { updateConfig } from '../../../shared/model/update_config.ts';
import type { Healed } from '../plan/heal.ts';
import type { Marks } from '../plan/marks.ts';
import { waitsBesideOld } from './place_wait.ts';
import { earlier } from '../plan/plan.ts';
import { deadlinesOf, type UpdateRun } from './update_run.ts';

export interface UpdateFacts {
  readonly healed: Healed;
  /** An earlier update has left a new task without a place. The next one makes another, by its present settings. */
  readonly isLeftOver: boolean;
  /** Undefined until the present update has replaced the instance. */
  readonly replaced: Replaced | undefined;
}

/** Times are epoch ms. */
interface Replaced {
  /** It holds one of the places of `parallelism`. */
  readonly isBusy: boolean;
  /** Its new task neither runs nor has ended, or its old one still serves. */
  readonly isUnsettled: boolean;
  /** When it may give its place up, even if nothing changes. */
  readonly busyUntilMs: number | undefined;
  /** The next time at which the new task counts as failed if it does not run. */
  readonly deadlineMs: number | undefined;
  /** When it has been watched long enough. */
  readonly monitoredUntilMs: number | undefined;
}

export const UPDATE_MARKS = {
  occupied: () => true,
  outdated: ({ healed }) => healed.dirty,
  leftOver: ({ isLeftOver }) => isLeftOver,
  toReplace: ({ healed, isLeftOver }) => healed.dirty || isLeftOver,
  renewed: ({ healed }) => healed.isRenewed === true,
  changing: ({ healed }) => isChanging(healed),
  blocked: ({ healed }) => healed.blocked !== undefined,
  unplaced: ({ healed, replaced }) => replaced !== undefined && healed.unplaced !== undefined,
  busy: ({ replaced }) => replaced?.isBusy === true,
  unsettled: ({ replaced }) => replaced?.isUnsettled === true,
} satisfies Marks<string, UpdateFacts>;

export type UpdateMark = keyof typeof UPDATE_MARKS;

/** It has yet to get the new spec, by the update or by healing. */
export function isChanging({ dirty, isRenewed }: Healed): boolean {
  return dirty || isRenewed === true;
}

/** @param run undefined when no update goes on */
export function updateFactsOf(
  healed: Healed,
  service: Service,
  run: UpdateRun | undefined,
  now: number,
): UpdateFacts {
  const { unplaced, instance } = healed;
  const isEarlier =
    unplaced !== undefined && (run === undefined || unplaced.meta.createdAt < run.startedAtMs);
  return {
    healed,
    isLeftOver: isEarlier && waitsBesideOld(healed),
    replaced: run?.touched.has(instance.key) ? replacedOf(healed, service, run, now) : undefined,
  };
}

/**
 * A replaced instance keeps its place until its new task is settled and the delay has passed. A new task that keeps failing beside
 * the old one gives the place up, so that `--update-failure-action continue` can go on without it.
 */
function replacedOf(one: Healed, service: Service, run: UpdateRun, now: number): Replaced {
  const { delayMs, monitorMs } = updateConfig(service);
  const done = run.doneAtMs.get(one.instance.key);
  const deadlines = deadlinesOf(one, service).map(({ atMs }) => atMs);
  const isStarting = done === undefined && one.alive.length > 0;
  const delayEndMs = done !== undefined && now < done + delayMs ? done + delayMs : undefined;
  const untilMs = isStarting ? earliest(deadlines) : delayEndMs;
  const oldServes = one.alive.length > (one.isResting === true ? 0 : 1);
  return {
    isBusy: !one.dirty && (isStarting || delayEndMs !== undefined || one.handover !== undefined),
    isUnsettled: !one.dirty && (isStarting || oldServes),
    busyUntilMs: one.dirty ? undefined : untilMs,
    deadlineMs: earliest(deadlines.filter((atMs) => atMs > now)),
    monitoredUntilMs: done === undefined ? undefined : done + monitorMs,
  };
}

function earliest(times: readonly number[]): number | undefined {
  return times.reduce<number | undefined>(earlier, undefined);
}
