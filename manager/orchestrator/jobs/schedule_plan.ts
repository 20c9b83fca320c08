// Decides what the time means for a service with a schedule: wait, start a run, or let this time pass. The run and the next
// time are one write, so a change of the leader neither repeats nor loses a run. Pure.
import { isJob, MAX_OPEN_RUNS, openRuns, withNewRun } from '../../../shared/model/job.ts';
import type { Instant } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { RunCause } from '../../../shared/model/service_progress.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import type { Schedule } from '../../../shared/schedule/labels.ts';
import { isTooFarAhead, nextTime } from '../../../shared/schedule/times.ts';
import { isWanted } from '../plan/instance.ts';

/** A run may start this late, ms, which covers an election. A later time counts as missed. */
const ON_TIME_MS = 60_000;
/** A swarm-cronjob that is no service shows itself only by its update. It gets this long to come first, ms. */
const CRONJOB_HEAD_START_MS = 2_000;

export type ScheduleDecision =
  | { readonly kind: 'wait'; readonly untilMs?: number }
  /** `service` is to be written. */
  | { readonly kind: 'begin' | 'end' | 'run' | 'skip' | 'miss'; readonly service: Service };

/** @param schedule undefined when the managers follow none for this service */
export function decideSchedule(
  service: Service,
  schedule: Schedule | undefined,
  tasks: readonly Task[],
  instant: Instant,
): ScheduleDecision {
  const now = instant.timeOfDay;
  const { schedule: status, ...rest } = service;
  if (schedule === undefined) {
    return status === undefined ? { kind: 'wait' } : { kind: 'end', service: rest };
  }
  if (status === undefined || isOfWrongClock(schedule, status.nextAt, now)) {
    return { kind: 'begin', service: { ...service, schedule: { nextAt: nextTime(schedule, now, now) } } };
  }
  const dueAt = status.nextAt;
  const lagMs = schedule.source === 'swarm-cronjob' ? CRONJOB_HEAD_START_MS : 0;
  if (now < dueAt + lagMs) {
    return { kind: 'wait', untilMs: dueAt + lagMs };
  }
  const isLate = now - dueAt > ON_TIME_MS;
  const next = {
    ...status,
    nextAt: nextTime(schedule, now - lagMs, dueAt),
    ...(isLate && !schedule.catchesUp && { missedAt: dueAt }),
  };
  const isOnTime = !isLate || nextTime(schedule, now - ON_TIME_MS, dueAt) < next.nextAt;
  if (!isOnTime && !schedule.catchesUp) {
    return { kind: 'miss', service: { ...service, schedule: next } };
  }
  if (isBusy(service, schedule, tasks)) {
    return { kind: 'skip', service: { ...service, schedule: { ...next, skippedAt: dueAt } } };
  }
  return {
    kind: 'run',
    service: started(
      { ...service, schedule: next },
      schedule,
      isOnTime ? 'schedule' : 'catch-up',
      instant.now,
    ),
  };
}

function isOfWrongClock(schedule: Schedule, nextAt: number, now: number): boolean {
  // While swarm-cronjob starts the runs, the managers wait for the time after its next one.
  const from = schedule.source === 'swarm-cronjob' ? nextTime(schedule, now + ON_TIME_MS, now) : now;
  return isTooFarAhead(schedule, nextAt, from);
}

function isBusy(service: Service, { overlap }: Schedule, tasks: readonly Task[]): boolean {
  if (overlap === 'replace') {
    return false;
  }
  return isJob(service.spec.mode)
    ? openRuns(service) >= (overlap === 'skip' ? 1 : MAX_OPEN_RUNS)
    : tasks.some((task) => isWanted(task) && !isTerminal(task.status.state));
}

/** A service that is no job gets what swarm-cronjob would give it: its replicas, and a forced update. */
function started(service: Service, { overlap, replicas }: Schedule, cause: RunCause, now: number): Service {
  const { spec, updateStatus: _, ...rest } = service;
  if (isJob(spec.mode)) {
    return withNewRun(service, cause, overlap === 'allow' ? 'keep' : 'replace', now);
  }
  return {
    ...rest,
    spec: {
      ...spec,
      mode: spec.mode.kind === 'replicated' ? { kind: 'replicated', replicas } : spec.mode,
      task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 },
    },
    specVersion: Math.max(service.specVersion, service.previousSpecVersion ?? 0) + 1,
  };
}
