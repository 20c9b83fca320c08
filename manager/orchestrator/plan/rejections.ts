// Counts how often nodes reject the tasks of an instance for the same reason, or how often they crash in a row, and decides
// how long the next task waits. The count is in the leader's memory, because the store keeps only the newest of equal
// rejections. A new leader starts at zero.
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { type Instance, isWanted } from './instance.ts';
import type { Step } from './plan.ts';
import { restartPolicy, shouldRestart } from './restart.ts';

export interface Rejection {
  readonly taskId: Id;
  /** The error's code, or its text if it has no code. */
  readonly reason: string;
  readonly times: number;
  /** Set for crashes. Jitter shortens the back-off by this share, so that replicas do not return all at once. */
  readonly jitter?: number;
}

/** By the key of the instance. */
export type Rejections = Pick<ReadonlyMap<string, Rejection>, 'get' | 'has' | 'size'> &
  Iterable<[string, Rejection]>;

/** The first tries follow without back-off, because the scheduler avoids a node only after five failures there. */
const TRIES_WITHOUT_BACK_OFF = 6;
/** Shortest back-off, ms, for services without a restart delay. */
const MIN_STEP_MS = 1_000;
/** Longest back-off, ms, so that a registry or volume that works again is noticed soon. */
const MAX_BACK_OFF_MS = 60_000;
/** A task that fails within this time of its turn has crashed, ms. Docker's restart manager draws the same line. */
const CRASH_WITHIN_MS = 10_000;
const MAX_JITTER = 0.25;

/** Returns the counts after another look at the instances. */
export function noteRejections(before: Rejections, instances: Iterable<Instance>): Rejections {
  const noted = new Map<string, Rejection>();
  for (const { key, tasks } of instances) {
    const known = before.get(key);
    const [newest] = tasks;
    if (newest?.status.state === 'rejected') {
      noted.set(key, counted(known, newest));
    } else if (newest !== undefined && (known?.taskId === newest.id || hasCrashed(newest))) {
      noted.set(key, { ...counted(known, newest), jitter: jitterOf(newest.id) });
    } else if (known !== undefined && newest !== undefined && isUndecided(newest, known)) {
      // The next task has not reached a result yet.
      noted.set(key, known);
    }
  }
  return noted;
}

function hasCrashed(task: Task): boolean {
  const { updatedAt, createdAt } = task.meta;
  return (
    task.status.state === 'failed' && updatedAt - createdAt < restartPolicy(task).delayMs + CRASH_WITHIN_MS
  );
}

/** A task that runs was not rejected, but it may still crash. */
function isUndecided({ status }: Task, known: Rejection): boolean {
  return known.jitter === undefined ? status.state !== 'running' : !isTerminal(status.state);
}

/** Ids are random, so a plan needs no chance of its own. */
function jitterOf(id: Id): number {
  return (MAX_JITTER * [...id].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 997, 0)) / 997;
}

function counted(known: Rejection | undefined, { id, status, specVersion }: Task): Rejection {
  if (known?.taskId === id) {
    return known;
  }
  const reason =
    status.state === 'failed' ? `crash of version ${specVersion}` : (status.errorCode ?? status.error);
  return { taskId: id, reason, times: known?.reason === reason ? known.times + 1 : 1 };
}

/** How long after the rejection the next task is made, ms. The restart delay applies too. */
export function backOffMs(rejection: Rejection | undefined, restartDelayMs: number): number {
  const more = (rejection?.times ?? 0) - TRIES_WITHOUT_BACK_OFF;
  const fullMs = Math.min(MAX_BACK_OFF_MS, Math.max(MIN_STEP_MS, restartDelayMs) * 2 ** more);
  return more <= 0 ? 0 : Math.round(fullMs * (1 - (rejection?.jitter ?? 0)));
}

/** Tells users of a crash loop, in the error of the task that failed last. The task is shut down with it, so it is told once. */
export function crashLoopSteps(instance: Instance, rejections: Rejections): readonly Step[] {
  const [task] = instance.tasks;
  const crashes = rejections.get(instance.key);
  if (task === undefined || crashes?.jitter === undefined || crashes.taskId !== task.id || !isWanted(task)) {
    return [];
  }
  const { delayMs } = restartPolicy(task);
  const waitMs = backOffMs(crashes, delayMs);
  if (waitMs === 0 || !shouldRestart(task, instance)) {
    return [];
  }
  const error = `crash loop, next try in ${Math.round((waitMs + delayMs) / 1_000)}s: ${task.status.error}`;
  return [
    {
      reason: 'crash loop',
      changes: [
        { kind: 'desire', taskId: task.id, state: 'shutdown' },
        { kind: 'explain', taskId: task.id, error },
      ],
    },
  ];
}

/** True when `newer`, the next task of the instance, was rejected and shows users the same error. */
export function isRepeated(task: Task, newer: Task | undefined): boolean {
  return (
    task.status.state === 'rejected' &&
    newer?.status.state === 'rejected' &&
    newer.specVersion === task.specVersion &&
    newer.status.error === task.status.error
  );
}
