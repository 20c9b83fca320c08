// Sums up one slot of a service in a few facts: whether a plan must read it, and what it counts for when a plan does not. Pure.
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import { updateConfig } from '../../shared/model/update_config.ts';
import { chooseNodes, leaveSteps } from './global.ts';
import { provedAtMs } from './handover.ts';
import { type HealContext, type Healed, healInstance } from './heal.ts';
import type { Instance } from './instance.ts';
import { type MoveContext, type MoveFacts, moveFactsOf, withoutMove } from './moves.ts';
import { placeDeadlineMs, waitsBesideOld } from './place_wait.ts';
import { earlier } from './plan.ts';
import { noteRejections } from './rejections.ts';
import { servingNode } from './replicated.ts';
import { type Busy, busyOf, isOfEarlierRun, NOT_BUSY } from './update.ts';
import { goesOn, isNews, startDeadline, type UpdateRun } from './update_run.ts';

export interface SlotFacts {
  /** Undefined when no task of the slot runs and is ready. */
  readonly nodeId: Id | undefined;
  /** The slot needs a step, or has news for the leader's memory. */
  readonly isDue: boolean;
  readonly isOutdated: boolean;
  /** When the slot needs a step even if nothing changes, epoch ms. */
  readonly wakeAtMs: number | undefined;
  /** Undefined for most slots. */
  readonly update: UpdateFacts | undefined;
  /** As if no slot were outdated. */
  readonly move: MoveFacts;
}

/** Of a slot that an update has replaced, or that has two tasks. Times are epoch ms. */
export interface UpdateFacts {
  readonly busy: Busy;
  /** For these two, see `Healed`. */
  readonly isRenewed: boolean;
  readonly isBlocked: boolean;
  /** The present update has made its task, which finds no place. */
  readonly isUnplaced: boolean;
  /** An earlier update has left such a task beside the old one. The next one replaces it. */
  readonly isLeftOver: boolean;
  /** See `UpdateRun`. */
  readonly doneAtMs: number | undefined;
  /** When the old task may stop while other slots are outdated, and when none is. */
  readonly provedAtMs: number | undefined;
  readonly lastProvedAtMs: number | undefined;
  /** The next time at which the new task counts as failed if it does not run. */
  readonly deadlineMs: number | undefined;
}

export interface FactsContext extends HealContext {
  readonly service: Service;
  readonly run: UpdateRun | undefined;
  readonly moves: MoveContext;
}

/** @param isChanged no plan has seen the instance as it is now */
export function factsOf(instance: Instance, context: FactsContext, isChanged: boolean): SlotFacts {
  const healed = healInstance(withoutMove(instance, context), context);
  const move = moveFactsOf(healed, context.moves);
  const isTouched = context.run?.touched.has(instance.key) === true;
  const hasNews =
    isChanged &&
    (context.rejections.has(instance.key) ||
      noteRejections(context.rejections, [instance]).size > 0 ||
      (isTouched && hasNewsForUpdate(healed, context)));
  const isInUpdate = isTouched || healed.alive.length > 1 || healed.isRenewed === true;
  return {
    nodeId: servingNode(instance),
    isDue: healed.steps.length + move.followed.steps.length > 0 || hasNews,
    isOutdated: healed.dirty,
    wakeAtMs: earlier(healed.wakeAtMs, move.followed.wakeAtMs),
    update: isInUpdate ? updateFactsOf(healed, context, isTouched) : undefined,
    move,
  };
}

function hasNewsForUpdate(healed: Healed, { service, run, now }: FactsContext): boolean {
  return (
    run !== undefined &&
    goesOn(service, run) &&
    (healed.instance.tasks.some((task) => isNews(task, service, run)) ||
      deadlinesOf(healed, service).some((atMs) => atMs <= now))
  );
}

function deadlinesOf(healed: Healed, service: Service): readonly number[] {
  return [placeDeadlineMs(healed, updateConfig(service)), startDeadline(healed, service)?.atMs].filter(
    (atMs) => atMs !== undefined,
  );
}

function updateFactsOf(healed: Healed, context: FactsContext, isTouched: boolean): UpdateFacts {
  const { service, now } = context;
  const { handover, instance } = healed;
  const config = updateConfig(service);
  const run = goesOn(service, context.run) ? context.run : undefined;
  const isWatched = isTouched && run !== undefined;
  const deadlines = isWatched ? deadlinesOf(healed, service).filter((atMs) => atMs > now) : [];
  return {
    busy: isWatched ? busyOf(healed, service, run, now) : NOT_BUSY,
    isRenewed: healed.isRenewed === true,
    isBlocked: healed.blocked !== undefined,
    isUnplaced: isWatched && healed.unplaced !== undefined,
    isLeftOver: run === undefined ? waitsBesideOld(healed) : isOfEarlierRun(healed, run),
    doneAtMs: run?.doneAtMs.get(instance.key),
    provedAtMs: handover && provedAtMs(handover, config, true),
    lastProvedAtMs: handover && provedAtMs(handover, config, false),
    deadlineMs: deadlines.reduce<number | undefined>(earlier, undefined),
  };
}

/** A node of a global service has facts only while it keeps a task. */
export interface NodeSlotFacts {
  readonly facts: SlotFacts | undefined;
  /** It has no facts, but it needs a step or has news for the leader's memory. */
  readonly isDue: boolean;
  /** It has no facts, but it has tasks. */
  readonly isLeft: boolean;
}

/** @param instances has the node's instance, or is empty */
export function nodeFactsOf(
  nodeId: Id,
  instances: ReadonlyMap<string, Instance>,
  context: FactsContext,
  isChanged: boolean,
): NodeSlotFacts {
  const { service, nodes, rejections } = context;
  const node = nodes(nodeId);
  const { keep, drop, missing } = chooseNodes(service, instances, node === undefined ? [] : [node]);
  const [kept] = keep;
  if (kept !== undefined) {
    const facts = factsOf(kept.instance, { ...context, mayCreate: kept.mayCreate }, isChanged);
    return { facts, isDue: false, isLeft: false };
  }
  const hasNews = isChanged && (rejections.has(nodeId) || noteRejections(rejections, drop).size > 0);
  return {
    facts: undefined,
    isDue: hasNews || missing.length > 0 || drop.some((instance) => leaveSteps(instance, nodes).length > 0),
    isLeft: drop.some(({ tasks }) => tasks.length > 0),
  };
}
