// Keeps one instance as its service wants it. Ended tasks and tasks of lost nodes are replaced as the restart policy says.
// A replacement runs when its turn has come. Of two tasks, the better one stays.
import type { TaskSpec } from '../../../shared/model/service.ts';
import { isServing, isTerminal, type Task } from '../../../shared/model/task.ts';
import {
  endedByItself,
  type Instance,
  isStopped,
  isUnassigned,
  isWanted,
  type NodeLookup,
} from './instance.ts';
import { type Change, type Decision, earlier, type Step } from './plan.ts';
import { backOffMs, crashLoopSteps, type Rejections } from './rejections.ts';
import { promotion, restartDelayMs, restartPolicy, shouldRestart } from './restart.ts';
import { holdsDataUntilMs, isLost, lostAtMs, NEVER, type Surroundings } from './silence.ts';

export interface HealContext extends Surroundings {
  /** The spec of new tasks. */
  readonly taskSpec: TaskSpec;
  readonly isDirty: (task: Task) => boolean;
  /** False on a paused node of a global service: running tasks stay, and no task is made. */
  readonly mayCreate: boolean;
  readonly rejections: Rejections;
  /** The run that new tasks of a job belong to. */
  readonly jobIteration?: number;
}

export interface Healed extends Decision {
  readonly instance: Instance;
  /** Wanted tasks that live on after the steps. */
  readonly alive: readonly Task[];
  /** True when no task of the instance has the service's current spec, so an update must replace it. */
  readonly dirty: boolean;
  /** The new task finds no place because the outdated one holds it. Both would wait for ever. */
  readonly blocked?: Succession;
  /** The new task waits for a node or an address for another reason, which is in its status. */
  readonly unplaced?: Task;
  /** The last task had ended, and the steps make one of another spec. An update watches it like a task that it replaced. */
  readonly isRenewed?: boolean;
  /** The next task is not made yet, because the last one ended too early. */
  readonly isResting?: boolean;
  /** Both run. The outdated task serves until the new one has proved itself. */
  readonly handover?: Succession;
}

/** An outdated task and the one that takes its place. */
export interface Succession {
  readonly from: Task;
  readonly to: Task;
}

/** Decides for an instance that should go on existing and has at least one task. */
export function healInstance(instance: Instance, context: HealContext): Healed {
  const first = instance.tasks[0];
  if (instance.tasks.length === 1 && first !== undefined && needsNothing(first, context)) {
    return { instance, alive: instance.tasks, dirty: false, isResting: false, steps: [] };
  }
  const wanted = instance.tasks.filter(isWanted);
  const alive = wanted.filter((task) => !isTerminal(task.status.state) && !isLost(task, context));
  const changes: Change[] = [];
  for (const task of wanted) {
    if (!alive.includes(task)) {
      changes.push(shutDown(task));
    }
  }
  changes.push(...orphanChanges(instance.tasks, context.nodes));
  return alive.length === 0
    ? replaceEnded(instance, changes, context)
    : keepBest(instance, alive, changes, context);
}

/** True for a healthy task of the present spec. `keepBest` has the same result for a lone one, but allocates many lists. */
function needsNothing(task: Task, context: HealContext): boolean {
  const { state, error } = task.status;
  return (
    task.desiredState === 'running' &&
    !isTerminal(state) &&
    error === '' &&
    lostAtMs(task, context) === NEVER &&
    !context.isDirty(task)
  );
}

/** Marks tasks of removed nodes. Without it they would seem to run for ever. */
export function orphanChanges(tasks: readonly Task[], nodes: NodeLookup): readonly Change[] {
  return tasks
    .filter(
      (task) => task.nodeId !== '' && !isTerminal(task.status.state) && nodes(task.nodeId) === undefined,
    )
    .map((task) => ({ kind: 'orphan', taskId: task.id }));
}

function replaceEnded(instance: Instance, changes: Change[], context: HealContext): Healed {
  const newest = instance.tasks[0];
  const heldUntilMs = restartHold(newest, instance, context);
  if (heldUntilMs !== undefined) {
    const steps = crashLoopSteps(instance, context.rejections);
    return { instance, alive: [], dirty: false, steps, isResting: true, wakeAtMs: heldUntilMs };
  }
  // A global task that was moved off its node and may come back is made anew whatever the policy.
  const returns = instance.nodeId !== '' && newest !== undefined && !endedByItself(newest);
  if (newest !== undefined && !returns && !shouldRestart(newest, instance)) {
    const steps = changes.length > 0 ? [{ reason: 'ended for good', changes }] : [];
    return { instance, alive: [], dirty: context.isDirty(newest), steps };
  }
  if (!context.mayCreate) {
    return {
      instance,
      alive: [],
      dirty: false,
      steps: changes.length > 0 ? [{ reason: 'paused', changes }] : [],
    };
  }
  changes.push(replacement(instance, context));
  const reason = newest !== undefined && endedByItself(newest) ? 'restart' : 'replace';
  const isRenewed = newest !== undefined && context.isDirty(newest);
  return { instance, alive: [], dirty: false, steps: [{ reason, changes }], isRenewed };
}

/**
 * Until when no next task is made. A task may end before its restart delay is over, for example because no node has its
 * image. Then the rest of the delay passes first, as in Swarm. Repeated rejections and crashes back off.
 */
function restartHold(newest: Task | undefined, instance: Instance, context: HealContext): number | undefined {
  if (newest === undefined || !endedByItself(newest) || context.isDirty(newest)) {
    return undefined;
  }
  const turn = newest.desiredState === 'ready' && promotion(newest, instance, context);
  const dueMs = turn !== false && turn.kind === 'wait' ? turn.untilMs : 0;
  const backOff = backOffMs(context.rejections.get(instance.key), restartPolicy(newest).delayMs);
  const untilMs = Math.max(dueMs, newest.meta.updatedAt + backOff);
  return context.now < untilMs ? untilMs : undefined;
}

/**
 * The next task of an instance. It may run when all others have stopped.
 * @param serving tasks that serve until the next one runs, so it does not wait for them
 */
export function replacement(instance: Instance, context: HealContext, serving: readonly Task[] = []): Change {
  const newest = instance.tasks[0];
  const delayMs = newest === undefined ? 0 : restartDelayMs(newest, context.taskSpec, context.nodes);
  const before = [...instance.tasks, ...instance.leaving].filter((task) => !serving.includes(task));
  const mustWait =
    delayMs > 0 ||
    before.some(
      (task) => !isStopped(task, context.nodes) || holdsDataUntilMs(task, '', context) > context.now,
    );
  return {
    kind: 'create',
    slot: instance.slot,
    nodeId: instance.nodeId,
    desiredState: mustWait ? 'ready' : 'running',
    ...(context.jobIteration !== undefined && { jobIteration: context.jobIteration }),
  };
}

function keepBest(
  instance: Instance,
  alive: readonly Task[],
  changes: Change[],
  context: HealContext,
): Healed {
  const clean = best(alive.filter((task) => !context.isDirty(task)));
  const last = instance.tasks[0];
  const isOver =
    clean === undefined && last !== undefined && !context.isDirty(last) && endedForGood(last, instance);
  if (isOver && last.status.state === 'complete') {
    // The new version has completed its work, so the old one is not needed.
    changes.push(...alive.map((task) => shutDown(task)));
    return { instance, alive: [], dirty: false, steps: [{ reason: 'completed', changes }] };
  }
  const heldUntilMs = clean === undefined ? restartHold(last, instance, context) : undefined;
  const outdated = longestServing(alive.filter((task) => context.isDirty(task)));
  const kept = alive.filter((task) => task === clean || (task === outdated && isOfUse(task, clean)));
  changes.push(...alive.filter((task) => !kept.includes(task)).map((task) => shutDown(task)));
  const steps: Step[] = changes.length > 0 ? [{ reason: 'one task is enough', changes }] : [];
  const started = startWaiting(kept, instance, context);
  const wakeAtMs = kept
    .map((task) => lostAtMs(task, context))
    .filter((atMs) => atMs !== NEVER)
    .reduce(earlier, earlier(started.wakeAtMs, heldUntilMs));
  return {
    instance,
    alive: kept,
    // If the new version failed and its policy allows no restart, the old one keeps the instance.
    dirty: clean === undefined && !isOver && heldUntilMs === undefined,
    isResting: heldUntilMs !== undefined && !isOver,
    steps: [...steps, ...started.steps],
    ...successions(clean, kept),
    ...(wakeAtMs === undefined ? {} : { wakeAtMs }),
  };
}

function endedForGood(task: Task, instance: Instance): boolean {
  return endedByItself(task) && !shouldRestart(task, instance);
}

export function shutDown(task: Task): Change {
  return { kind: 'desire', taskId: task.id, state: 'shutdown' };
}

/** The newest serving task, else the newest running one, else the newest. */
function best(tasks: readonly Task[]): Task | undefined {
  return tasks.find(isServing) ?? tasks.find(isRunning) ?? tasks[0];
}

/** Of two outdated tasks, the newer one may not have proved itself when the next update began. */
function longestServing(tasks: readonly Task[]): Task | undefined {
  return tasks.findLast(isServing) ?? best(tasks);
}

/** An outdated task is kept until the clean one serves, if it serves itself. */
function isOfUse(outdated: Task, clean: Task | undefined): boolean {
  return clean === undefined || (isServing(clean) ? isServing(outdated) : isRunning(outdated));
}

function successions(
  clean: Task | undefined,
  kept: readonly Task[],
): Pick<Healed, 'blocked' | 'handover' | 'unplaced'> {
  if (clean === undefined) {
    return {};
  }
  const from = kept.find((task) => task !== clean);
  if (from !== undefined && isServing(clean)) {
    return { handover: { from, to: clean } };
  }
  if (from !== undefined && clean.status.blockedBy === from.id) {
    return { blocked: { from, to: clean } };
  }
  const isUnplaced = isUnassigned(clean) && clean.desiredState === 'running' && clean.status.error !== '';
  return isUnplaced ? { unplaced: clean } : {};
}

/** Lets waiting tasks run when their turn has come. */
function startWaiting(kept: readonly Task[], instance: Instance, context: HealContext): Decision {
  const steps: Step[] = [];
  let wakeAtMs: number | undefined;
  for (const task of kept.filter(({ desiredState }) => desiredState === 'ready')) {
    const when = promotion(task, instance, context);
    if (when.kind === 'now') {
      steps.push({ reason: 'start', changes: [{ kind: 'desire', taskId: task.id, state: 'running' }] });
    } else if (when.kind === 'wait') {
      wakeAtMs = earlier(wakeAtMs, when.untilMs);
    }
  }
  return wakeAtMs === undefined ? { steps } : { steps, wakeAtMs };
}

function isRunning({ status }: Task): boolean {
  return status.state === 'running';
}
