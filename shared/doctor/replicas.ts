// Reads from the tasks of a service how each replica fares: what it runs now, and how its earlier tasks have ended.
// The stored tasks are the only memory, so a new leader knows what the old one knew. Pure.
import { DEFAULT_STOP_GRACE_MS } from '../model/container.ts';
import { same } from '../model/same.ts';
import { CONTAINER_LOST, type ContainerTask, isTerminal, PASSING_WAIT, slotOf } from '../model/task.ts';
import { WAITS_FOR_DATA } from '../model/volumes/volume.ts';
import { shellWord } from '../text.ts';

/** Time for a pull and a start, beyond the delays that the spec asks for, ms. */
const START_MS = 5 * 60_000;
/** Two crashes within this time are a loop, ms. */
const QUICK_LOOP_MS = 10 * 60_000;
/** So are three crashes, each within this time of the one before, ms. */
const SLOW_LOOP_MS = 6 * 3_600_000;
/** A loop ends after twice its rhythm without a crash, and after this time at least, ms. */
const LEAST_CALM_MS = 60_000;

export interface Replica {
  /** The tasks that run or should run. An update may have two. */
  readonly current: readonly ContainerTask[];
  /** The others, the last to go first. */
  readonly past: readonly ContainerTask[];
}

/** @param tasks all of one service, with those that have ended */
export function replicasOf(tasks: readonly ContainerTask[]): readonly Replica[] {
  const replicas = new Map<number | string, { current: ContainerTask[]; past: ContainerTask[] }>();
  for (const task of tasks.filter(({ desiredState }) => desiredState !== 'remove')) {
    const replica = replicas.get(slotOf(task)) ?? { current: [], past: [] };
    replicas.set(slotOf(task), replica);
    const isCurrent = !isTerminal(task.status.state) && task.desiredState !== 'shutdown';
    (isCurrent ? replica.current : replica.past).push(task);
  }
  for (const { past } of replicas.values()) {
    past.sort((a, b) => endOf(b) - endOf(a));
  }
  return [...replicas.values()];
}

/** A task on a dead node never reports its end. It has ended when the leader gave it up. */
export function endOf({ status, meta }: ContainerTask): number {
  return isTerminal(status.state) ? status.timestamp : meta.updatedAt;
}

export function isRunning({ status }: ContainerTask): boolean {
  return status.state === 'running';
}

export function waitsForData({ status }: ContainerTask): boolean {
  return status.errorCode === WAITS_FOR_DATA;
}

/** The task reports something that does not pass by itself. */
export function isHindered({ status }: ContainerTask): boolean {
  const waitsForPredecessor = status.blockedBy !== undefined;
  return status.error !== '' && !waitsForPredecessor && status.errorCode !== PASSING_WAIT;
}

export function hasFailed({ status }: ContainerTask): boolean {
  return status.state === 'failed' || status.state === 'rejected';
}

export function wasLostInReboot({ status }: ContainerTask): boolean {
  return status.errorCode === CONTAINER_LOST;
}

/** The task should run by now, and has not begun to. */
export function isOverdue(task: ContainerTask, now: number): boolean {
  const { container, restart } = task.spec;
  const askedMs =
    (restart?.delayMs ?? 0) +
    (container.stopGracePeriodMs ?? DEFAULT_STOP_GRACE_MS) +
    (container.healthcheck?.startPeriodMs ?? 0);
  return !isRunning(task) && now - task.meta.createdAt > START_MS + askedMs;
}

/** True while the replica crashes again and again, also while it runs in between. */
export function isLooping(replica: Replica, isCrash: (task: ContainerTask) => boolean, now: number): boolean {
  return loopMsOf(replica, isCrash, now) !== undefined;
}

/** The time between its crashes. Undefined unless it is in a loop now. */
export function loopMsOf(
  { current, past }: Replica,
  isCrash: (task: ContainerTask) => boolean,
  now: number,
): number | undefined {
  const [last] = past;
  if (last === undefined) {
    return undefined;
  }
  // Somebody has deployed a repair since, so the crashes were those of another program.
  const isMended = current.some(
    ({ meta, spec }) => meta.createdAt > last.meta.createdAt && !same(spec, last.spec),
  );
  const firstSound = past.findIndex((task) => !isCrash(task) || wasLostInReboot(task));
  const crashes = (firstSound < 0 ? past : past.slice(0, firstSound)).map(endOf);
  const rhythmMs = rhythmOf(crashes);
  const isCalm = now - endOf(last) >= Math.max(LEAST_CALM_MS, 2 * (rhythmMs ?? 0));
  return isMended || isCalm ? undefined : rhythmMs;
}

/** The longest of the last pauses between crashes. Undefined if they are no loop. @param crashes newest first */
function rhythmOf(crashes: readonly number[]): number | undefined {
  const pauses = crashes.slice(1, 4).map((time, index) => (crashes[index] ?? time) - time);
  const [last = Infinity, before = Infinity] = pauses;
  if (last < QUICK_LOOP_MS) {
    return Math.max(...pauses.filter((pause) => pause < QUICK_LOOP_MS));
  }
  const longer = Math.max(last, before);
  return longer < SLOW_LOOP_MS ? longer : undefined;
}

/** Why a task has ended unasked, or what it waits for. */
export function reasonOf({ status }: ContainerTask): string {
  const silent =
    status.state === 'complete' ? 'the program ends with 0, but should keep running' : 'a task failed';
  const reason = status.error || silent;
  return status.unhealthy ? `its health check fails, so skein stops it (${reason})` : reason;
}

/** The task's log has nothing of its health check. Its error has the check's last line, and its spec the command. */
export function healthCommand(service: string, { spec }: ContainerTask): string {
  const name = shellWord(service);
  const output = `skein service ps --no-trunc ${name}`;
  const isOfImage = (spec.container.healthcheck?.test.length ?? 0) === 0;
  return isOfImage
    ? output
    : `${output}; skein service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Healthcheck.Test}}' ${name}`;
}
