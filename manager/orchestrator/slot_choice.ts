// Sums up each slot of a service in a few facts, and chooses from them the slots that the next plan must see.
// A slot that is left out is counted, or would add no step to the plan and hold none back. Pure.
import type { Id } from '../../shared/model/meta.ts';
import { isDraining } from '../../shared/model/move.ts';
import type { Service } from '../../shared/model/service.ts';
import { isServing } from '../../shared/model/task.ts';
import { MAX_CHANGES_PER_TRANSACTION } from '../store/api.ts';
import { chooseNodes, leaveSteps } from './global.ts';
import { proofMs } from './handover.ts';
import { type HealContext, type Healed, healInstance } from './heal.ts';
import type { Instance } from './instance.ts';
import { afterMoveMs, withoutMove } from './moves.ts';
import { earlier } from './plan.ts';
import { noteRejections } from './rejections.ts';
import { rank, replicasOf, servingNode } from './replicated.ts';
import type { Part } from './service_plan.ts';
import { countMarked, type SlotFacts, type SlotMark, type SlotTable, type UpdateWait } from './slot_table.ts';
import { NOT_BUSY } from './update.ts';
import { DEFAULT_UPDATE, updateConfig } from '../../shared/model/update_config.ts';
import { goesOn, isNews, progressOf, startDeadline, type UpdateRun } from './update_run.ts';

/** The steps of more slots would not fit into the plan's transaction. */
const SLICE = MAX_CHANGES_PER_TRANSACTION;
/** Surplus slots from one ranking. A ranking looks at every slot, and its steps may take several transactions. */
const RANKED_SLICE = 5 * SLICE;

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
  const healed = healInstance(staying, context);
  const { steps, alive, dirty, wakeAtMs, isResting, unplaced } = healed;
  const isTouched = run?.touched.has(instance.key) === true;
  const doneAtMs = run?.doneAtMs.get(instance.key);
  const isSettled =
    doneAtMs !== undefined && now >= doneAtMs + updateConfig(service).delayMs && !isResting && !unplaced;
  const wait = isTouched ? waitOf(healed, service, run, now) : undefined;
  const isRemembered =
    (isTouched && wait?.kind !== 'start') ||
    rejections.has(instance.key) ||
    noteRejections(rejections, [instance]).size > 0;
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
    isUpdating: wait === undefined && (alive.length > 1 || (isTouched && !isSettled)),
    wait,
    isMoving: moves || staying !== instance,
    isServing: alive.some(isServing),
    doneAtMs,
    wakeAtMs: wait?.kind === 'proof' ? earlier(wakeAtMs, provedAtMs(healed, service)) : wakeAtMs,
  };
}

/** As if more slots were outdated. */
function provedAtMs({ handover }: Healed, service: Service): number | undefined {
  return handover && handover.to.meta.updatedAt + proofMs(handover.to, updateConfig(service), true);
}

/** Undefined when the update has more to do with the replaced instance than to count it. */
function waitOf(healed: Healed, service: Service, run: UpdateRun, now: number): UpdateWait | undefined {
  const { instance, alive, dirty, steps, unplaced, blocked, handover } = healed;
  if (dirty || steps.length > 0 || alive.length === 0 || unplaced !== undefined || blocked !== undefined) {
    return undefined;
  }
  const doneAtMs = run.doneAtMs.get(instance.key);
  if (doneAtMs === undefined) {
    const untilMs = startDeadline(healed, service)?.atMs;
    const hasNews = instance.tasks.some((task) => isNews(task, service, run)) || now >= (untilMs ?? now + 1);
    return hasNews || handover !== undefined ? undefined : { kind: 'start', untilMs };
  }
  const delayEndMs = doneAtMs + updateConfig(service).delayMs;
  const untilMs = now < delayEndMs ? delayEndMs : undefined;
  if (now < (provedAtMs(healed, service) ?? now)) {
    return { kind: 'proof', untilMs };
  }
  return untilMs !== undefined && alive.length === 1 ? { kind: 'delay', untilMs } : undefined;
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

/** As many slots as one plan can change. */
export function firstSlice<Slot>(slots: Iterable<Slot> = [], most = SLICE): Slot[] {
  const first: Slot[] = [];
  for (const slot of slots) {
    if (first.push(slot) === most) {
      break;
    }
  }
  return first;
}

export interface Choice extends Part {
  /** The occupied slots to plan. */
  readonly slots: readonly number[];
  readonly wakeAtMs: number | undefined;
}

export function choosePart(service: Service, table: SlotTable, run: UpdateRun | undefined): Choice {
  const progress = progressOf(service, run);
  const isGoingOn = goesOn(service, run);
  const begins = progress === 'none' ? table.count('outdated') > 0 : progress !== 'paused' && !isGoingOn;
  const next = Math.min(updateConfig(service).parallelism || SLICE, SLICE);
  const lastDone = table.lastDone();
  const chosen = new Set([
    // An update begins by counting the slots that healing renews, so it must see them all.
    ...table.find('due', begins ? undefined : SLICE),
    ...table.find('updatingOrMoving'),
    ...(table.count('moving') > 0 ? table.find('notServing') : []),
    // The last proofs of an update are longer than the facts say.
    ...(table.count('outdated') === 0 ? table.find('proof') : []),
    ...table.find('outdated', 1),
    ...table.find('calmAndIdle', next),
    ...table.find('calm', next),
    ...(lastDone === undefined ? [] : [lastDone]),
  ]);
  const unseen = (mark: SlotMark): number => table.count(mark) - countMarked(mark, chosen);
  const expiring = table.find('expiring').filter((one) => !chosen.has(one));
  const first = (timeOf: (one: SlotFacts) => number | undefined) =>
    expiring.reduce<number | undefined>((earliest, one) => earlier(earliest, timeOf(one)), undefined);
  const unsettled = unseen('start') + unseen('proof');
  return {
    slots: [...chosen].map(({ slot }) => slot),
    missing: table.free(Math.min(replicasOf(service) - table.count('occupied'), SLICE)),
    unseen: {
      all: unseen('occupied'),
      outdated: unseen('outdated'),
      due: unseen('due'),
      busy: isGoingOn
        ? { count: unsettled + unseen('delay'), unsettled, wakeAtMs: first(({ wait }) => wait?.untilMs) }
        : NOT_BUSY,
    },
    wakeAtMs: first(({ wakeAtMs }) => wakeAtMs),
  };
}

/** The next slots to give up. The worst go first, which leaves the rank of the others as it is. */
export function surplusSlots(service: Service | undefined, table: SlotTable): number[] {
  const replicas = replicasOf(service);
  if (table.count('occupied') <= replicas) {
    return [];
  }
  const surplus =
    replicas === 0
      ? table.find('occupied', SLICE)
      : rank(table.find('occupied'), ({ nodeId }) => nodeId).slice(replicas);
  return surplus.slice(-RANKED_SLICE).map(({ slot }) => slot);
}
