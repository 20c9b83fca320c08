// Moves healthy replicas to other nodes, few at a time. The new task names the one that it replaces, so a new leader finds every
// move in the store. The old task serves until the new one has proved itself, or with stop-first until it is prepared. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import { immobility, isDraining, moveOrder, runningRebalance } from '../../../shared/model/move.ts';
import type { Service, UpdateConfig } from '../../../shared/model/service.ts';
import type { Rebalance } from '../../../shared/model/service_progress.ts';
import { isServing, isTerminal, isUnhealthy, type Task } from '../../../shared/model/task.ts';
import { proofMs } from '../update/handover.ts';
import { type HealContext, type Healed, healInstance, shutDown } from './heal.ts';
import { type Instance, isStopped, isUnassigned, isWanted } from './instance.ts';
import { MarkedSlots, type Marks } from './marks.ts';
import { type Decision, merge, removalSteps, type Step } from './plan.ts';
import { DEFAULT_UPDATE } from '../../../shared/model/update_config.ts';
import { isLost, type Surroundings } from './silence.ts';

/** A failed new task stays this long with its error, ms. Then a drain tries again. */
const RETRY_MS = 10_000;
/** A new task that does not serve after this time has failed, ms. It is enough to pull a large image. */
const START_LIMIT_MS = 600_000;

/** The first step of every look at an instance. */
export function healBesideMove(instance: Instance, context: HealContext): Healed {
  return healInstance(withoutMove(instance, context), context);
}

/** Until the old task is told to stop, healing and updates treat the new task of a move as one that is on its way out. */
function withoutMove(instance: Instance, around: Surroundings): Instance {
  const moving = instance.tasks.filter(
    ({ replaces }) =>
      replaces !== undefined && instance.tasks.some((old) => old.id === replaces && isAlive(old, around)),
  );
  return moving.length === 0
    ? instance
    : {
        ...instance,
        tasks: instance.tasks.filter((task) => !moving.includes(task)),
        leaving: [...instance.leaving, ...moving],
      };
}

export interface MoveContext extends HealContext {
  /** Why nothing may move. */
  readonly obstacle: string | undefined;
  /** The nodes that a rebalance has chosen, by task. */
  readonly targets: ReadonlyMap<Id, Id>;
  readonly config: UpdateConfig;
  /** The node that a task should move to; empty for any node, undefined when it should stay. */
  readonly targetOf: (task: Task) => Id | undefined;
}

interface Followed extends Decision {
  /** The instance holds one of the places of `parallelism`. */
  readonly isBusy?: boolean;
  /** Why the move of a rebalance failed. */
  readonly failure?: string;
}

/** @param isUpdating an instance of the service is outdated */
export function moveContext(service: Service, base: HealContext, isUpdating: boolean): MoveContext {
  const targets = new Map(runningRebalance(service)?.moves.map(({ taskId, toNodeId }) => [taskId, toNodeId]));
  const obstacle = immobility(service.spec) ?? (isUpdating ? 'an update has begun' : undefined);
  const config = { ...(service.spec.update ?? DEFAULT_UPDATE), order: moveOrder(service.spec) };
  const targetOf = (task: Task): Id | undefined => {
    const target = isDraining(base.nodes(task.nodeId)) ? '' : targets.get(task.id);
    return target === undefined || obstacle !== undefined || base.isDirty(task) || base.ties(task)?.hasHome
      ? undefined
      : target;
  };
  return { obstacle, targets, config, targetOf, ...base };
}

/** What one instance means for the moves of its service. */
export interface MoveFacts {
  readonly followed: Followed;
  /** An update would cancel its move. */
  readonly isUnderWay: boolean;
  /** These steps begin its move when there is a place for it. */
  readonly beginning: readonly Step[];
  readonly holdsRebalance: boolean;
}

export function moveFactsOf(healed: Healed, context: MoveContext): MoveFacts {
  const next = newTaskOf(healed.instance);
  return {
    followed: follow(healed, context),
    isUnderWay: next !== undefined && isWanted(next),
    beginning: begin(healed, context),
    holdsRebalance: holdsRebalance(healed, context),
  };
}

function holdsRebalance({ alive }: Healed, { targets }: MoveContext): boolean {
  return alive.some((task) => targets.has(task.id) || isArriving(task));
}

export const MOVE_MARKS = {
  moving: ({ isUnderWay }) => isUnderWay,
  movesNext: ({ beginning }) => beginning.length > 0,
  holdsMove: ({ followed }) => followed.isBusy === true,
  holdsRebalance: (one) => one.holdsRebalance,
} satisfies Marks<string, MoveFacts>;

/** Counts the instances that a plan does not look at. */
export type UnseenMoves = (mark: keyof typeof MOVE_MARKS) => number;

/** @param healed the instances of the service except for `unseen`, by `healBesideMove` */
export function decideMoves(
  service: Service,
  healed: readonly Healed[],
  base: HealContext,
  unseen: UnseenMoves = () => 0,
): Decision {
  const rebalance = runningRebalance(service);
  const isUpdating = healed.some(({ dirty }) => dirty);
  const context = moveContext(service, base, isUpdating);
  const { obstacle, config } = context;
  const facts = healed.map((one) => moveFactsOf(one, context));
  const slots = new MarkedSlots(MOVE_MARKS, facts, unseen);
  const followed = facts.map((one) => one.followed);
  const failure = obstacle ?? followed.find((one) => one.failure !== undefined)?.failure;
  const isLeft = slots.count('holdsRebalance') > 0;
  if (rebalance !== undefined && (failure !== undefined || !isLeft)) {
    return merge([...followed, { steps: [endStep(rebalance, failure ?? '', base.now)] }]);
  }
  const busy = slots.count('holdsMove');
  const free = config.parallelism === 0 ? healed.length : Math.max(0, config.parallelism - busy);
  const due = facts.flatMap(({ beginning }) => beginning);
  // A replica that finds no node gives up its place without a change that would start a plan.
  return merge([
    ...followed,
    { steps: due.slice(0, free), ...(due.length > free && { wakeAtMs: base.now + RETRY_MS }) },
  ]);
}

function begin(
  { instance, alive: [task, other] }: Healed,
  { config, nodes, ties, targetOf }: MoveContext,
): Step[] {
  const nodeId = task && targetOf(task);
  if (task === undefined || nodeId === undefined || other !== undefined || !isUp(task)) {
    return [];
  }
  const others = [...instance.tasks, ...instance.leaving].filter((each) => each !== task);
  if (newTaskOf(instance) !== undefined || others.some((each) => !isStopped(each, nodes))) {
    return [];
  }
  const desiredState =
    config.order === 'start-first' && ties(task)?.mayOverlap !== false ? 'running' : 'ready';
  return [
    {
      reason: 'move',
      changes: [{ kind: 'create', slot: instance.slot, nodeId, desiredState, replaces: task.id }],
    },
  ];
}

function newTaskOf({ leaving }: Instance): Task | undefined {
  return leaving.find(({ desiredState }) => desiredState !== 'remove');
}

function follow(healed: Healed, context: MoveContext): Followed {
  const { now, config } = context;
  const next = newTaskOf(healed.instance);
  if (next === undefined) {
    return settle(healed, context);
  }
  if (!isWanted(next)) {
    const retryAtMs = next.meta.updatedAt + RETRY_MS;
    return now < retryAtMs
      ? { steps: [], isBusy: true, wakeAtMs: retryAtMs }
      : { steps: removalSteps('move failed', [next]) };
  }
  const old = healed.alive.find(({ id }) => id === next.replaces);
  const target = old && context.targetOf(old);
  if (old === undefined || target === undefined || context.isDirty(next)) {
    return { steps: removalSteps('move cancelled', [next]) };
  }
  const reason = failureOf(next, context);
  if (reason !== undefined) {
    const steps = [{ reason: 'move failed', changes: [shutDown(next)] }];
    return {
      steps,
      isBusy: true,
      ...(target !== '' && { failure: `replica ${next.slot} stays, because its new task failed: ${reason}` }),
    };
  }
  const isPrepared = next.desiredState === 'ready' && next.status.state === 'ready';
  const dueMs = isServing(next)
    ? next.meta.updatedAt + proofMs(next, config, true)
    : next.meta.createdAt + START_LIMIT_MS;
  return isPrepared || now >= dueMs
    ? { steps: [{ reason: 'moved', changes: [shutDown(old)] }], isBusy: true }
    : { steps: [], isBusy: true, wakeAtMs: dueMs };
}

function failureOf(next: Task, context: MoveContext): string | undefined {
  if (isTerminal(next.status.state) || isUnhealthy(next.status) || isRefused(next)) {
    return next.status.error || 'it ended';
  }
  if (isLost(next, context)) {
    return 'its node is down or drained';
  }
  return !isServing(next) && context.now >= next.meta.createdAt + START_LIMIT_MS
    ? 'it did not start in time'
    : undefined;
}

/** An instance without a move still holds a place for the delay after one. With stop-first it does so while it is down. */
function settle({ alive, isResting, steps }: Healed, { config, now }: MoveContext): Followed {
  const [task] = alive;
  if (task?.replaces !== undefined && isRefused(task)) {
    // The old task has ended meanwhile. Healing makes one that may go to any node.
    return { steps: removalSteps('move failed', [task]) };
  }
  if (task === undefined || !alive.some(isUp)) {
    const isComing =
      task === undefined
        ? isResting === true || steps.length > 0
        : !(isUnassigned(task) && task.status.error !== '');
    return { steps: [], isBusy: config.order === 'stop-first' && isComing };
  }
  const untilMs = afterMoveMs(task, config);
  return now < untilMs ? { steps: [], isBusy: true, wakeAtMs: untilMs } : { steps: [] };
}

/** Until when a task that has moved holds a place of `parallelism`, epoch ms. */
function afterMoveMs(task: Task, config: UpdateConfig): number {
  return task.replaces === undefined
    ? 0
    : task.meta.updatedAt + Math.max(config.delayMs, proofMs(task, config, true));
}

function endStep(rebalance: Rebalance, error: string, now: number): Step {
  return {
    reason: 'rebalance ends',
    changes: [{ kind: 'rebalance', rebalance: { ...rebalance, endedAt: now, error } }],
  };
}

/** True for a task that was made for one node, and cannot go there. */
function isRefused(task: Task): boolean {
  return task.nodeId !== '' && isUnassigned(task) && task.status.error !== '';
}

function isArriving(task: Task): boolean {
  return task.replaces !== undefined && !isUp(task);
}

/** Also a task that is not ready. It may stay so for ever, and must not hold up a drain. */
function isUp({ status }: Task): boolean {
  return status.state === 'running' && !isUnhealthy(status);
}

function isAlive(task: Task, around: Surroundings): boolean {
  return isWanted(task) && !isTerminal(task.status.state) && !isLost(task, around);
}
