// The restart policy as pure decisions: whether an ended task is replaced, and when the replacement may run. The stored
// tasks are the only input, so a new leader decides as the old one would have.
import { followsCompose, isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { preStopLimitMs } from '../../../shared/container/hooks.ts';
import { containerSpecOf, taskSpecOf } from '../../../shared/model/task_spec.ts';
import { DEFAULT_STOP_GRACE_MS } from '../../../shared/model/container.ts';
import { same } from '../../../shared/model/same.ts';
import type { RestartPolicy, TaskSpec } from '../../../shared/model/service.ts';
import { CONTAINER_LOST, type Task } from '../../../shared/model/task.ts';
import { endedByItself, type Instance, isStopped, isWanted, mustLeave, type NodeLookup } from './instance.ts';
import { holdsDataUntilMs, NEVER, type Surroundings } from './silence.ts';

/** Docker's defaults: always restart, 5 s after the end, without limit. */
const DEFAULT_RESTART: RestartPolicy = {
  condition: 'any',
  delayMs: 5_000,
  maxAttempts: 0,
};

/** A stop takes this much longer than its grace period, ms: connections drain, and a killed process frees its memory. */
const STOP_MARGIN_MS = 50_000;

/** How long a replacement waits for the old task to stop, ms. A node that hangs must not keep a slot empty. */
export function stopLimitMs(task: Task): number {
  const container = containerSpecOf(task);
  return preStopLimitMs(container) + (container.stopGracePeriodMs ?? DEFAULT_STOP_GRACE_MS) + STOP_MARGIN_MS;
}

export function restartPolicy(task: Task): RestartPolicy {
  return taskSpecOf(task).restart ?? DEFAULT_RESTART;
}

/**
 * True when the policy asks for another task after `task`, the newest of its instance. Attempts are earlier tasks of the same
 * spec version that ended by themselves within the window. Tasks that were moved off a node are not attempts.
 */
export function shouldRestart(task: Task, instance: Instance): boolean {
  if (isStoppedByUser(task)) {
    return true;
  }
  const isInterrupted = !endedByItself(task) || task.status.errorCode === CONTAINER_LOST;
  if (isInterrupted && followsCompose(task) && task.jobIteration === undefined) {
    return true;
  }
  const policy = restartPolicy(task);
  const completed = task.status.state === 'complete';
  if (policy.condition === 'none' || (policy.condition === 'on-failure' && completed)) {
    return false;
  }
  if (policy.maxAttempts === 0 || !endedByItself(task)) {
    return true;
  }
  const { windowMs = 0 } = policy;
  const since = windowMs > 0 ? task.status.timestamp - windowMs : Number.NEGATIVE_INFINITY;
  const attempts = instance.tasks.filter(
    (other) =>
      other.id !== task.id &&
      other.specVersion === task.specVersion &&
      endedByItself(other) &&
      other.status.timestamp > since,
  );
  return attempts.length < policy.maxAttempts;
}

/**
 * Delay before a replacement of `predecessor` may run, ms. The policy's delay applies only when the predecessor ended by
 * itself and the successor has the same spec. After an update, a drain or the loss of the node there is no delay.
 */
export function restartDelayMs(predecessor: Task, successor: TaskSpec, nodes: NodeLookup): number {
  if (!endedByItself(predecessor) || !same(predecessor.spec, successor)) {
    return 0;
  }
  return mustLeave(nodes(predecessor.nodeId)) ? 0 : restartPolicy(predecessor).delayMs;
}

export type Promotion =
  | { readonly kind: 'now' }
  /** Not before an earlier writer of its data is known to have ended. */
  | { readonly kind: 'held' }
  /** Not before this time (epoch ms), or when something changes. */
  | { readonly kind: 'wait'; readonly untilMs: number };

/** When a task created with desired state `ready` may run. */
export function promotion(task: Task, instance: Instance, around: Surroundings): Promotion {
  const { nodes, ties, now } = around;
  const older = instance.tasks.filter(
    (other) =>
      other.id !== task.id &&
      (!isWanted(other) || other.id === task.replaces) &&
      other.meta.createdAt <= task.meta.createdAt,
  );
  const predecessor = older[0];
  const delayMs = predecessor === undefined ? 0 : restartDelayMs(predecessor, taskSpecOf(task), nodes);
  const dueMs = task.meta.createdAt + delayMs;
  if (now < dueMs) {
    return { kind: 'wait', untilMs: dueMs };
  }
  const before = [...older, ...instance.leaving];
  const stopping = before.filter((other) => !isStopped(other, nodes) && !ties(other)?.isFenced);
  const limitMs = Math.max(
    0,
    ...stopping.map((other) => stopBeganMs(other, task, now) + stopLimitMs(other)),
    ...before.map((other) => holdsDataUntilMs(other, task.nodeId, around)),
  );
  if (limitMs === NEVER) {
    return { kind: 'held' };
  }
  return now < limitMs ? { kind: 'wait', untilMs: limitMs } : { kind: 'now' };
}

/** A task is told to stop when its successor is made. In a move that happens later, when the successor is prepared. */
function stopBeganMs(task: Task, successor: Task, now: number): number {
  if (successor.replaces !== task.id) {
    return successor.meta.createdAt;
  }
  return isWanted(task) ? now : task.meta.updatedAt;
}
