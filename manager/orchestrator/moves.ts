// Moves healthy replicas to other nodes, few at a time. The new task names the one that it replaces, so a new leader finds every
// move in the store. The old task serves until the new one has proved itself, or with stop-first until it is prepared. Pure.
import type { Id } from '../../shared/model/meta.ts';
import {
  immobility,
  isDraining,
  moveOrder,
  type Rebalance,
  runningRebalance,
} from '../../shared/model/move.ts';
import type { Service, UpdateConfig } from '../../shared/model/service.ts';
import { isServing, isTerminal, isUnhealthy, type Task } from '../../shared/model/task.ts';
import { proofMs } from './handover.ts';
import { type HealContext, type Healed, isLost, shutDown } from './heal.ts';
import { type Instance, isStopped, isUnassigned, isWanted, type NodeLookup } from './instance.ts';
import { type Decision, merge, removalSteps, type Step } from './plan.ts';
import { DEFAULT_UPDATE } from '../../shared/model/update_config.ts';

/** A failed new task stays this long with its error, ms. Then a drain tries again. */
const RETRY_MS = 10_000;
/** A new task that does not serve after this time has failed, ms. It is enough to pull a large image. */
const START_LIMIT_MS = 600_000;

/** Until the old task is told to stop, healing and updates treat the new task of a move as one that is on its way out. */
export function withoutMove(instance: Instance, nodes: NodeLookup): Instance {
  const moving = instance.tasks.filter(
    ({ replaces }) =>
      replaces !== undefined && instance.tasks.some((old) => old.id === replaces && isAlive(old, nodes)),
  );
  return moving.length === 0
    ? instance
    : {
        ...instance,
        tasks: instance.tasks.filter((task) => !moving.includes(task)),
        leaving: [...instance.leaving, ...moving],
      };
}

interface MoveContext extends HealContext {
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

/** @param healed the instances of the service, each healed `withoutMove` */
export function decideMoves(service: Service, healed: readonly Healed[], base: HealContext): Decision {
  const rebalance = runningRebalance(service);
  const targets = new Map(rebalance?.moves.map(({ taskId, toNodeId }) => [taskId, toNodeId]));
  const obstacle =
    immobility(service.spec) ?? (healed.some(({ dirty }) => dirty) ? 'an update has begun' : undefined);
  const config = { ...(service.spec.update ?? DEFAULT_UPDATE), order: moveOrder(service.spec) };
  const targetOf = (task: Task): Id | undefined => {
    const target = isDraining(base.nodes(task.nodeId)) ? '' : targets.get(task.id);
    return target === undefined || obstacle !== undefined || base.isDirty(task) ? undefined : target;
  };
  const context = { ...base, config, targetOf };
  const followed = healed.map((one) => follow(one, context));
  const failure = obstacle ?? followed.find((one) => one.failure !== undefined)?.failure;
  const isLeft = healed.some(({ alive }) => alive.some((task) => targets.has(task.id) || isArriving(task)));
  if (rebalance !== undefined && (failure !== undefined || !isLeft)) {
    return merge([...followed, { steps: [endStep(rebalance, failure ?? '', base.now)] }]);
  }
  const busy = followed.filter(({ isBusy }) => isBusy === true).length;
  const free = config.parallelism === 0 ? healed.length : Math.max(0, config.parallelism - busy);
  const due = healed.flatMap((one) => begin(one, context));
  // A replica that finds no node gives up its place without a change that would start a plan.
  return merge([
    ...followed,
    { steps: due.slice(0, free), ...(due.length > free && { wakeAtMs: base.now + RETRY_MS }) },
  ]);
}

/** The instance's only task, if it is up and all others have stopped. */
export function movableTask({ instance, alive: [task, other] }: Healed, nodes: NodeLookup): Task | undefined {
  if (task === undefined || other !== undefined || !isUp(task) || newTaskOf(instance) !== undefined) {
    return undefined;
  }
  const others = [...instance.tasks, ...instance.leaving].filter((each) => each !== task);
  return others.every((each) => isStopped(each, nodes)) ? task : undefined;
}

function begin(healed: Healed, { config, nodes, targetOf }: MoveContext): Step[] {
  const { instance, alive } = healed;
  const nodeId = alive[0] && targetOf(alive[0]);
  const task = nodeId === undefined ? undefined : movableTask(healed, nodes);
  if (task === undefined || nodeId === undefined) {
    return [];
  }
  const desiredState = config.order === 'start-first' ? 'running' : 'ready';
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

function failureOf(next: Task, { nodes, now }: MoveContext): string | undefined {
  if (isTerminal(next.status.state) || isUnhealthy(next.status) || isRefused(next)) {
    return next.status.error || 'it ended';
  }
  if (isLost(next, nodes)) {
    return 'its node is down or drained';
  }
  return !isServing(next) && now >= next.meta.createdAt + START_LIMIT_MS
    ? 'it did not start in time'
    : undefined;
}

/** An instance without a move still holds a place for the delay after one. With stop-first it does so while it is down. */
function settle(healed: Healed, { config, now }: MoveContext): Followed {
  const { alive } = healed;
  const [task] = alive;
  if (task?.replaces !== undefined && isRefused(task)) {
    // The old task has ended meanwhile. Healing makes one that may go to any node.
    return { steps: removalSteps('move failed', [task]) };
  }
  if (task === undefined || !alive.some(isUp)) {
    return { steps: [], isBusy: config.order === 'stop-first' && isComing(healed) };
  }
  const untilMs = afterMoveMs(task, config);
  return now < untilMs ? { steps: [], isBusy: true, wakeAtMs: untilMs } : { steps: [] };
}

/** True when no task of the instance is up, but one will be. */
export function isComing({ alive, isResting, steps }: Healed): boolean {
  const task = alive[0];
  return task === undefined
    ? isResting === true || steps.length > 0
    : !alive.some(isUp) && !(isUnassigned(task) && task.status.error !== '');
}

/** Until when a task that has moved holds a place of `parallelism`, epoch ms. */
export function afterMoveMs(task: Task, config: UpdateConfig): number {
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

function isAlive(task: Task, nodes: NodeLookup): boolean {
  return isWanted(task) && !isTerminal(task.status.state) && !isLost(task, nodes);
}
