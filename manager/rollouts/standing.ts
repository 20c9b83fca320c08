// Judges how far one service has come in a rollout. Pure: the caller remembers what earlier looks have shown.
import { dependenciesOf } from '../../shared/model/dependency.ts';
import { isJob } from '../../shared/model/job.ts';
import type { PartProgress } from '../../shared/model/operation.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import { isServing, PASSING_WAIT, RUNS_WITH_WARNING, slotOf, type Task } from '../../shared/model/task.ts';
import { DATA_IN_USE, waitsForData } from '../../shared/model/volumes/volume.ts';
import { readSchedule } from '../../shared/schedule/labels.ts';

/** A task without a health check has to run this long. One that follows a failure has to run longer. */
const PROOF_MS = { first: 2_000, afterFailure: 6_000 };
/** Failures of one replica that end the wait. Many programs crash until their database listens, so those get more. */
const TRIES = { alone: 3, dependent: 6 };
/** A place may come free when other tasks of the deploy stop. */
const PLACE_WAIT_MS = 15_000;
/** The orchestrator has made the tasks of a change by then. */
const SETTLE_MS = 1_000;

export interface Standing extends Omit<PartProgress, 'name'> {
  /** It has failed, and the orchestrator has brought its last spec back. */
  readonly hasReturned?: boolean;
  readonly awaitsPromotion?: boolean;
}

export interface Sight {
  readonly service: Service;
  /** The rollout has written the service. */
  readonly isChanged: boolean;
  /** When the rollout began. */
  readonly since: number;
  readonly wanted: number;
  /** Those of its present spec. */
  readonly tasks: readonly Task[];
  /** The node that is down, although it has one of these that should serve. */
  readonly lostOn: string | undefined;
  /** The tasks that have failed during the rollout. */
  readonly failures: readonly Task[];
  /** How long a task has been in its state. */
  readonly ageMs: (task: Task) => number;
  readonly elapsedMs: number;
}

export function hasFailed({ status }: Task): boolean {
  return status.state === 'failed' || status.state === 'rejected';
}

export function newestFirst(tasks: readonly Task[]): readonly Task[] {
  return tasks.toSorted((a, b) => b.meta.createdAt - a.meta.createdAt);
}

/** The tasks of each replica, newest first. */
function bySlot(tasks: readonly Task[]): ReadonlyMap<number | string, readonly Task[]> {
  const groups = new Map<number | string, Task[]>();
  for (const task of newestFirst(tasks)) {
    const group = groups.get(slotOf(task)) ?? [];
    group.push(task);
    groups.set(slotOf(task), group);
  }
  return groups;
}

function replicasOf(tasks: readonly Task[]): readonly (readonly Task[])[] {
  return [...bySlot(tasks.filter(({ desiredState }) => desiredState !== 'remove')).values()];
}

/** True if a replica has failed, and its restart policy starts no other task. */
function hasGivenUp({ task: { restart } }: ServiceSpec, tasks: readonly Task[]): boolean {
  const restarts = restart?.condition === 'none' ? 0 : restart?.maxAttempts || Infinity;
  return replicasOf(tasks).some(
    (own) => own.length > restarts && own.slice(0, restarts + 1).every(hasFailed),
  );
}

export function standingOf(sight: Sight): Standing {
  const { service, isChanged, since } = sight;
  const { state, startedAt = 0, completedAt = 0, message = '', awaitsPromotion } = service.updateStatus ?? {};
  if (readSchedule(service.spec).schedule !== undefined) {
    return { state: 'done', text: 'scheduled' };
  }
  if (isJob(service.spec.mode)) {
    return ofJob(sight);
  }
  if (awaitsPromotion) {
    return { state: 'done', text: message, awaitsPromotion };
  }
  if (state === 'rollback_completed' && (isChanged ? completedAt : startedAt) >= since) {
    return { state: 'failed', text: 'rolled back to its last spec', hasReturned: true };
  }
  if (state === 'paused' || state === 'rollback_paused') {
    return { state: 'failed', text: message };
  }
  if (state === 'rollback_started') {
    return { state: 'busy', text: 'rolling back' };
  }
  const standing = ofReplicas(sight);
  if (standing.state === 'done' && sight.lostOn !== undefined) {
    // A dead host must not keep new code from the other services.
    const text = `a replica waits for ${sight.lostOn}, which is down: see \`skein doctor\``;
    return { state: isChanged ? 'busy' : 'done', text };
  }
  if (state !== 'updating' || standing.state === 'failed') {
    return standing;
  }
  return { state: 'busy', text: sight.tasks.length === 0 ? message : `${standing.text}, updating` };
}

function ofJob(sight: Sight): Standing {
  const [run] = sight.service.runs ?? [];
  if (run?.state === 'complete') {
    return { state: 'done', text: 'completed' };
  }
  if (run?.state === 'failed') {
    return { state: 'failed', text: run.error || 'failed' };
  }
  const open = replicasOf(sight.tasks)
    .flatMap((own) => own.slice(0, 1))
    .filter(({ status }) => status.state !== 'complete');
  return obstacle(sight, open) ?? { state: 'busy', text: activity(open[0]) };
}

function ofReplicas(sight: Sight): Standing {
  const { service, wanted, tasks, failures, ageMs, elapsedMs } = sight;
  const { container, restart } = service.spec.task;
  const newest = replicasOf(tasks).flatMap((own) => own.find(serves) ?? own.slice(0, 1));
  const hasEnded = ({ status }: Task) =>
    status.state === 'complete' && (restart?.condition ?? 'any') !== 'any';
  const serving = newest.filter(serves);
  const ended = newest.filter(hasEnded);
  const count = `${serving.length}/${wanted}`;
  const mayLackTasks =
    service.spec.mode.kind === 'global' && wanted === 0 && (elapsedMs < SETTLE_MS || newest.some(hasFailed));
  if (serving.length + ended.length < wanted || mayLackTasks) {
    const open = newest.filter((task) => !serves(task) && !hasEnded(task));
    return obstacle(sight, open) ?? { state: 'busy', text: `${count} ${activity(open[0])}` };
  }
  if (serving.length === 0 && ended.length > 0) {
    return { state: 'done', text: 'completed' };
  }
  const isChecked = (container.healthcheck?.test[0] ?? 'NONE') !== 'NONE';
  const usualProofMs = isChecked ? 0 : PROOF_MS.first;
  const proofMs = failures.length > 0 ? PROOF_MS.afterFailure : usualProofMs;
  const warning = serving.find(({ status }) => status.errorCode === RUNS_WITH_WARNING)?.status.message;
  return {
    state: serving.every((task) => ageMs(task) >= proofMs) ? 'done' : 'busy',
    text: `${count} ${isChecked ? 'healthy' : 'running'}${warning === undefined ? '' : `, but ${warning}`}`,
  };
}

function serves(task: Task): boolean {
  return (
    isServing(task) && task.desiredState === 'running' && task.status.error === '' && !waitsForData(task)
  );
}

/** @param open the newest task of each replica that is not there yet */
function obstacle(sight: Sight, open: readonly Task[]): Standing | undefined {
  const { service, tasks, failures, ageMs, elapsedMs } = sight;
  const { spec } = service;
  const isDependent = dependenciesOf(spec)?.some(({ condition }) => condition === 'started');
  const tries = Math.max(
    isDependent ? TRIES.dependent : TRIES.alone,
    (spec.task.restart?.maxAttempts ?? 0) + 1,
  );
  const failed = bySlot(failures);
  const looping = open.map((task) => failed.get(slotOf(task)) ?? []).find(({ length }) => length >= tries);
  const stuck = open.find((task) => Math.min(ageMs(task), elapsedMs) >= PLACE_WAIT_MS && isStuck(task));
  const last = elapsedMs >= SETTLE_MS && hasGivenUp(spec, tasks) ? open.find(hasFailed) : undefined;
  const culprit = looping?.[0] ?? stuck ?? last;
  return (
    culprit && {
      state: 'failed',
      text: culprit.status.error || 'it ends again and again: give it `restart: "no"` if it should run once',
    }
  );
}

/** The task has no address, no node or no data. Or it has crashed, and a crash loop holds its successor back. */
function isStuck(task: Task): boolean {
  const { state, error, errorCode } = task.status;
  const isRefused = (state === 'new' || state === 'pending') && error !== '' && errorCode !== PASSING_WAIT;
  const isSecondServer = state === 'ready' && errorCode === DATA_IN_USE;
  return waitsForData(task) || state === 'failed' || isRefused || isSecondServer;
}

function activity(task: Task | undefined): string {
  const { state = 'pending', error = '', message = '' } = task?.status ?? {};
  if (error !== '') {
    return error;
  }
  if (state === 'preparing') {
    return message || state;
  }
  return state === 'starting' || state === 'running' ? state : 'pending';
}
