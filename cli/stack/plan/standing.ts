// Judges how far a service has come in a deploy. Pure: the caller remembers what earlier looks have shown.
import type { Service, ServiceSpec, Task } from '../../client/types.ts';
import { DEPENDS_ON_LABEL, groupBy, isJob, isScheduled } from '../model.ts';

/** A task without a health check has to run this long. One that follows a failure has to run longer. */
const PROOF_MS = { first: 2_000, afterFailure: 6_000 };
/** Failures of one replica that end the wait. Many programs crash until their database listens, so those get more. */
const TRIES = { alone: 3, dependent: 6 };
/** A place may come free when other tasks of the deploy stop. */
const PLACE_WAIT_MS = 15_000;
/** The managers have made the tasks of a change by then. */
const SETTLE_MS = 1_000;

export interface Standing {
  /** `blocked`: it waits for a service that has failed. */
  readonly state: 'busy' | 'done' | 'failed' | 'blocked';
  readonly text: string;
  /** It has failed, and the managers have brought its last spec back. */
  readonly hasReturned?: boolean;
}

export interface Sight {
  readonly service: Service;
  /** Before the deploy. */
  readonly stored: Service | undefined;
  /** Those of its present spec. */
  readonly tasks: readonly Task[];
  /** The tasks that have failed during the deploy. */
  readonly failures: readonly Task[];
  /** How long a task has been in its state. */
  readonly ageMs: (task: Task) => number;
  readonly elapsedMs: number;
}

export function hasFailed({ Status }: Task): boolean {
  return Status.State === 'failed' || Status.State === 'rejected';
}

export function newestFirst(tasks: readonly Task[]): readonly Task[] {
  return tasks.toSorted((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''));
}

const slotOf = ({ Slot, NodeID = '' }: Task) => String(Slot || NodeID);

/** The tasks of each replica, newest first. */
function replicasOf(tasks: readonly Task[]): readonly (readonly Task[])[] {
  return [
    ...groupBy(newestFirst(tasks.filter(({ DesiredState }) => DesiredState !== 'remove')), slotOf).values(),
  ];
}

/** True if a replica has failed, and its restart policy starts no other task. */
export function hasGivenUp(
  { TaskTemplate: { RestartPolicy } }: ServiceSpec,
  tasks: readonly Task[],
): boolean {
  const restarts = RestartPolicy?.Condition === 'none' ? 0 : RestartPolicy?.MaxAttempts || Infinity;
  return replicasOf(tasks).some(
    (own) => own.length > restarts && own.slice(0, restarts + 1).every(hasFailed),
  );
}

/** True if tasks have failed, and none has done better since. */
export function isDown(tasks: readonly Task[]): boolean {
  const isAlive = ({ Status, WaitsForData }: Task) =>
    WaitsForData || ['preparing', 'starting', 'running', 'complete'].includes(Status.State);
  return tasks.some(hasFailed) && !tasks.some(isAlive);
}

export function standingOf(sight: Sight): Standing {
  const { service, stored } = sight;
  const { State = '', StartedAt, Message = '', AwaitsPromotion } = service.UpdateStatus ?? {};
  if (isScheduled(service.Spec)) {
    return { state: 'done', text: 'scheduled' };
  }
  if (isJob(service.Spec)) {
    return ofJob(sight);
  }
  if (AwaitsPromotion) {
    return { state: 'done', text: Message };
  }
  if (State === 'rollback_completed' && StartedAt !== stored?.UpdateStatus?.StartedAt) {
    return { state: 'failed', text: 'rolled back to its last spec', hasReturned: true };
  }
  if (State.endsWith('paused')) {
    return { state: 'failed', text: Message };
  }
  if (State === 'rollback_started') {
    return { state: 'busy', text: 'rolling back' };
  }
  const standing = ofReplicas(sight);
  if (State !== 'updating' || standing.state === 'failed') {
    return standing;
  }
  return { state: 'busy', text: sight.tasks.length === 0 ? Message : `${standing.text}, updating` };
}

function ofJob(sight: Sight): Standing {
  const [run] = sight.service.JobStatus?.Runs ?? [];
  if (run?.State === 'complete' || run?.State === 'failed') {
    return run.State === 'complete'
      ? { state: 'done', text: 'completed' }
      : { state: 'failed', text: run.Err ?? 'failed' };
  }
  const open = replicasOf(sight.tasks).flatMap(([task]) =>
    task && task.Status.State !== 'complete' ? task : [],
  );
  return obstacle(sight, open) ?? { state: 'busy', text: activity(open[0]) };
}

function ofReplicas(sight: Sight): Standing {
  const { service, tasks, failures, ageMs, elapsedMs } = sight;
  const {
    Mode,
    TaskTemplate: { ContainerSpec, RestartPolicy },
  } = service.Spec;
  const newest = replicasOf(tasks).flatMap((own) => own.find(serves) ?? own.slice(0, 1));
  const hasEnded = ({ Status }: Task) =>
    Status.State === 'complete' && (RestartPolicy?.Condition ?? 'any') !== 'any';
  const [serving, ended] = [newest.filter(serves), newest.filter(hasEnded)];
  const wanted = Mode?.Replicated?.Replicas ?? service.ServiceStatus?.DesiredTasks ?? 0;
  const count = `${serving.length}/${wanted}`;
  const mayLackTasks =
    Mode?.Global !== undefined && wanted === 0 && (elapsedMs < SETTLE_MS || newest.some(hasFailed));
  if (serving.length + ended.length < wanted || mayLackTasks) {
    const open = newest.filter((task) => !serves(task) && !hasEnded(task));
    return obstacle(sight, open) ?? { state: 'busy', text: `${count} ${activity(open[0])}` };
  }
  if (serving.length === 0 && ended.length > 0) {
    return { state: 'done', text: 'completed' };
  }
  const isChecked = (ContainerSpec.Healthcheck?.Test?.[0] ?? 'NONE') !== 'NONE';
  const proofMs = failures.length > 0 ? PROOF_MS.afterFailure : isChecked ? 0 : PROOF_MS.first;
  const warning = serving.find(({ Warning }) => Warning)?.Warning;
  return {
    state: serving.every((task) => ageMs(task) >= proofMs) ? 'done' : 'busy',
    text: `${count} ${isChecked ? 'healthy' : 'running'}${warning === undefined ? '' : `, but ${warning}`}`,
  };
}

function serves({ Status, DesiredState, WaitsForData }: Task): boolean {
  return Status.State === 'running' && DesiredState === 'running' && !Status.Err && !WaitsForData;
}

/** @param open the newest task of each replica that is not there yet */
function obstacle(
  { service: { Spec }, tasks, failures, ageMs, elapsedMs }: Sight,
  open: readonly Task[],
): Standing | undefined {
  const usual = Spec.Labels?.[DEPENDS_ON_LABEL]?.includes(':started') ? TRIES.dependent : TRIES.alone;
  const tries = Math.max(usual, (Spec.TaskTemplate.RestartPolicy?.MaxAttempts ?? 0) + 1);
  const bySlot = groupBy(newestFirst(failures), slotOf);
  const looping = open.map((task) => bySlot.get(slotOf(task)) ?? []).find(({ length }) => length >= tries);
  const stuck = open.find(
    (task) =>
      ageMs(task) >= PLACE_WAIT_MS &&
      elapsedMs >= PLACE_WAIT_MS &&
      (task.WaitsForData || /^no suitable node|^crash loop|no free address/.test(task.Status.Err ?? '')),
  );
  const last = elapsedMs >= SETTLE_MS && hasGivenUp(Spec, tasks) ? open.find(hasFailed) : undefined;
  const culprit = looping?.[0] ?? stuck ?? last;
  return (
    culprit && {
      state: 'failed',
      text: culprit.Status.Err || 'it ends again and again: give it `restart: "no"` if it should run once',
    }
  );
}

function activity(task: Task | undefined): string {
  const { State = 'pending', Err, Message = '' } = task?.Status ?? {};
  if (Err) {
    return Err;
  }
  return ['starting', 'running', 'preparing'].includes(State)
    ? Message.includes('%')
      ? Message
      : State
    : 'pending';
}
