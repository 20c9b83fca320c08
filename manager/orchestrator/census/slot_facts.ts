// Sums up one slot of a service in a few facts: whether a plan must read it, and what it counts for when a plan does not.
// It has no rule of its own: it calls the functions that the plan calls. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import { updateConfig } from '../../../shared/model/update_config.ts';
import { chooseNodes, leaveSteps } from '../plan/global.ts';
import { provedAtMs } from '../update/handover.ts';
import type { HealContext } from '../plan/heal.ts';
import type { Instance } from '../plan/instance.ts';
import { healBesideMove, type MoveContext, type MoveFacts, moveFactsOf } from '../plan/moves.ts';
import { earlier } from '../plan/plan.ts';
import { noteRejections } from '../plan/rejections.ts';
import { servingNode } from '../plan/replicated.ts';
import { type UpdateFacts, updateFactsOf } from '../update/update_facts.ts';
import { goesOn, newsOf, type UpdateRun } from '../update/update_run.ts';

export interface SlotFacts {
  /** Undefined when no task of the slot runs and is ready. */
  readonly nodeId: Id | undefined;
  /** The slot needs a step, or has news for the leader's memory. */
  readonly isDue: boolean;
  /** When the slot needs a step even if nothing changes, epoch ms. */
  readonly wakeAtMs: number | undefined;
  /** Its facts depend on the run of the update. */
  readonly isInUpdate: boolean;
  readonly update: UpdateFacts;
  /** As if no slot were outdated. */
  readonly move: MoveFacts;
  /** When the old task may stop while other slots are outdated, and when none is. */
  readonly provedAtMs: number | undefined;
  readonly lastProvedAtMs: number | undefined;
}

export interface FactsContext extends HealContext {
  readonly service: Service;
  readonly run: UpdateRun | undefined;
  readonly moves: MoveContext;
}

/** @param isChanged no plan has seen the instance as it is now */
export function factsOf(instance: Instance, context: FactsContext, isChanged: boolean): SlotFacts {
  const { service, now } = context;
  const run = goesOn(service, context.run) ? context.run : undefined;
  const healed = healBesideMove(instance, context);
  const { handover } = healed;
  const move = moveFactsOf(healed, context.moves);
  const hasNews =
    isChanged &&
    (hasRejections(instance.key, [instance], context) ||
      (run !== undefined && newsOf(healed, service, run, now) !== undefined));
  return {
    nodeId: servingNode(instance),
    isDue: healed.steps.length + move.followed.steps.length > 0 || hasNews,
    wakeAtMs: earlier(healed.wakeAtMs, move.followed.wakeAtMs),
    isInUpdate:
      context.run?.touched.has(instance.key) === true || healed.alive.length > 1 || healed.isRenewed === true,
    update: updateFactsOf(healed, service, run, now),
    move,
    provedAtMs: handover && provedAtMs(handover, updateConfig(service), true),
    lastProvedAtMs: handover && provedAtMs(handover, updateConfig(service), false),
  };
}

/** A plan must note or forget a rejection of this slot. */
function hasRejections(key: string, instances: readonly Instance[], { rejections }: FactsContext): boolean {
  return rejections.has(key) || noteRejections(rejections, instances).size > 0;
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
  const { service, nodes } = context;
  const node = nodes(nodeId);
  const { keep, drop, missing } = chooseNodes(service, instances, node === undefined ? [] : [node]);
  const [kept] = keep;
  if (kept !== undefined) {
    const facts = factsOf(kept.instance, { ...context, mayCreate: kept.mayCreate }, isChanged);
    return { facts, isDue: false, isLeft: false };
  }
  const hasNews = isChanged && hasRejections(nodeId, drop, context);
  return {
    facts: undefined,
    isDue: hasNews || missing.length > 0 || drop.some((instance) => leaveSteps(instance, nodes).length > 0),
    isLeft: drop.some(({ tasks }) => tasks.length > 0),
  };
}
