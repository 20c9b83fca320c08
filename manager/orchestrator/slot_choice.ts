// Sums up each slot of a replicated service in a few facts, and chooses from them the slots that the next plan must see.
// A slot that is left out would add no step to the plan and hold none back. Pure.
import type { Id } from '../../shared/model/meta.ts';
import { isDraining } from '../../shared/model/move.ts';
import type { Service } from '../../shared/model/service.ts';
import { isServing } from '../../shared/model/task.ts';
import { MAX_CHANGES_PER_TRANSACTION } from '../store/api.ts';
import { type HealContext, healInstance } from './heal.ts';
import type { Instance } from './instance.ts';
import { afterMoveMs, withoutMove } from './moves.ts';
import { earlier } from './plan.ts';
import { noteRejections } from './rejections.ts';
import { rank, replicasOf, servingNode } from './replicated.ts';
import type { Part } from './service_plan.ts';
import { DEFAULT_UPDATE, updateConfig } from './update.ts';
import { progressOf, type UpdateRun } from './update_run.ts';

/** The steps of more slots would not fit into the plan's transaction. */
const SLICE = MAX_CHANGES_PER_TRANSACTION;

export interface SlotFacts {
  readonly slot: number;
  /** Undefined when no task of the slot runs and is ready. */
  readonly nodeId: Id | undefined;
  /** The slot needs a step, or has news for the leader's memory. */
  readonly isDue: boolean;
  readonly isOutdated: boolean;
  /** The slot takes part in an update now. */
  readonly isUpdating: boolean;
  /** The slot moves, waits for a move, or has just moved. */
  readonly isMoving: boolean;
  /** A slot that does not serve can hold moves back. */
  readonly isServing: boolean;
  /** See `UpdateRun`. */
  readonly doneAtMs: number | undefined;
  /** When these facts expire even if nothing changes, epoch ms. */
  readonly wakeAtMs: number | undefined;
}

export interface FactsContext extends HealContext {
  readonly service: Service;
  readonly run: UpdateRun | undefined;
  /** The tasks that a rebalance moves. */
  readonly rebalanced: ReadonlySet<Id>;
}

/** @param isChanged no plan has seen the instance as it is now */
export function factsOf(instance: Instance, context: FactsContext, isChanged: boolean): SlotFacts {
  const { service, run, nodes, now, rejections } = context;
  const staying = withoutMove(instance, nodes);
  const { steps, alive, dirty, wakeAtMs, isResting, unplaced } = healInstance(staying, context);
  const isTouched = run?.touched.has(instance.key) === true;
  const doneAtMs = run?.doneAtMs.get(instance.key);
  const isSettled =
    doneAtMs !== undefined && now >= doneAtMs + updateConfig(service).delayMs && !isResting && !unplaced;
  const isRemembered =
    isTouched || rejections.has(instance.key) || noteRejections(rejections, [instance]).size > 0;
  const moves = alive.some(
    (task) =>
      isDraining(nodes(task.nodeId)) ||
      context.rebalanced.has(task.id) ||
      (task.replaces !== undefined && !isServing(task)) ||
      now < afterMoveMs(task, service.spec.update ?? DEFAULT_UPDATE),
  );
  return {
    slot: instance.slot,
    nodeId: servingNode(instance),
    isDue: steps.length > 0 || (isChanged && isRemembered),
    isOutdated: dirty,
    isUpdating: alive.length > 1 || (isTouched && !isSettled),
    isMoving: moves || staying !== instance,
    isServing: alive.some(isServing),
    doneAtMs,
    wakeAtMs,
  };
}

export interface Choice extends Part {
  /** The occupied slots to plan. */
  readonly slots: readonly number[];
  readonly wakeAtMs: number | undefined;
}

/** @param occupied in the order of slots */
export function choosePart(
  service: Service,
  occupied: readonly SlotFacts[],
  run: UpdateRun | undefined,
): Choice {
  const isMoving = occupied.some((one) => one.isMoving);
  const outdated = occupied.filter((one) => one.isOutdated);
  const progress = progressOf(service, run);
  const isUpdating = progress === 'none' ? outdated.length > 0 : progress !== 'paused';
  const due = occupied.filter((one) => one.isDue);
  const calm = outdated.filter((one) => !one.isDue);
  const next = Math.min(updateConfig(service).parallelism || SLICE, SLICE);
  const chosen = new Set([
    // An update counts the slots that healing renews, so it must see them all.
    ...(isUpdating ? due : due.slice(0, SLICE)),
    ...occupied.filter((one) => one.isUpdating || one.isMoving || (isMoving && !one.isServing)),
    ...outdated.slice(0, 1),
    ...calm.filter((one) => one.nodeId === undefined).slice(0, next),
    ...calm.slice(0, next),
    ...lastDone(occupied),
  ]);
  return {
    slots: [...chosen].map(({ slot }) => slot),
    missing: missingSlots(occupied, Math.min(replicasOf(service) - occupied.length, SLICE)),
    unseen: {
      all: occupied.length - chosen.size,
      outdated: outdated.length - [...chosen].filter((one) => one.isOutdated).length,
    },
    wakeAtMs: occupied.reduce<number | undefined>(
      (first, one) => (one.wakeAtMs === undefined || chosen.has(one) ? first : earlier(first, one.wakeAtMs)),
      undefined,
    ),
  };
}

/** The next slots to give up. The worst go first, which leaves the rank of the others as it is. */
export function surplusSlots(service: Service | undefined, occupied: readonly SlotFacts[]): number[] {
  const replicas = replicasOf(service);
  if (occupied.length <= replicas) {
    return [];
  }
  const surplus = replicas === 0 ? occupied : rank(occupied, ({ nodeId }) => nodeId).slice(replicas);
  return surplus.slice(-SLICE).map(({ slot }) => slot);
}

/** An update ends when this slot has been watched long enough. */
function lastDone(occupied: readonly SlotFacts[]): SlotFacts[] {
  let last: SlotFacts | undefined;
  for (const one of occupied) {
    last = (one.doneAtMs ?? 0) > (last?.doneAtMs ?? 0) ? one : last;
  }
  return last === undefined ? [] : [last];
}

function missingSlots(occupied: readonly SlotFacts[], count: number): number[] {
  const missing: number[] = [];
  for (let slot = 1; missing.length < count; slot += 1) {
    if (occupied[slot - 1 - missing.length]?.slot !== slot) {
      missing.push(slot);
    }
  }
  return missing;
}
