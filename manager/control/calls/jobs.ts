// What the calls on services do for jobs: which specs are refused, and which requests start a run.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import { isJob, MAX_OPEN_RUNS, openRuns, withNewRun } from '../../../shared/model/job.ts';
import type { Instant } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { ScheduleStatus } from '../../../shared/model/service_progress.ts';
import { hasOwnLabels, readSchedule, type Schedule } from '../../../shared/schedule/labels.ts';
import { nextTime } from '../../../shared/schedule/times.ts';
import type { ReadView } from '../../store/api.ts';
import { adviseOnParts, checkParts, type PartCheck } from '../checks/changed_parts.ts';
import { notSupported } from '../errors.ts';

/** How far the clock of swarm-cronjob's host may be ahead of the leader's, ms. */
const CLOCK_SKEW_MS = 2_000;

export function jobChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(
      ({ mode }) => (isJob(mode) ? [mode.kind] : []),
      (kind) => upgradeProblem(view.all('node'), 'jobs', `mode ${kind}`),
      notSupported,
    ),
    checkParts(
      ({ mode, update, rollback }) => (isJob(mode) ? [update ?? rollback] : []),
      (config) => config && 'jobs may not have an update or rollback config: an update runs the job again',
    ),
    checkParts(
      (spec) => (hasOwnLabels(spec) ? [readSchedule(spec).problem] : []),
      (problem) => problem,
    ),
    adviseOnParts(
      (spec) => (hasOwnLabels(spec) ? [] : [readSchedule(spec).problem]),
      (problem) => problem && `the labels of swarm-cronjob start nothing: ${problem}`,
    ),
  ];
}

/**
 * As in Swarm, a job runs when it is created and after every update, even one that changes nothing. A job with a schedule
 * waits for its time, unless the update is forced. An unchanged deploy of a stack lets a run go on.
 * @param before undefined for a new service
 */
export function afterRequest(
  before: Service | undefined,
  requested: Service,
  { now, timeOfDay }: Instant,
): Service {
  const earlier = before && readSchedule(before.spec).schedule;
  const { schedule } = readSchedule(requested.spec);
  const { schedule: _old, ...rest } = requested;
  const status = schedule && scheduleStatus(before, requested, schedule, timeOfDay);
  const service = status === undefined ? rest : { ...rest, schedule: status };
  if (!isJob(service.spec.mode)) {
    return service;
  }
  const { updateStatus: rollback, ...job } = service;
  const isForced =
    before !== undefined &&
    rollback === undefined &&
    job.spec.task.forceUpdate > before.spec.task.forceUpdate;
  const isRepeated =
    STACK_LABEL in job.spec.labels && job.specVersion === before?.specVersion && openRuns(job) > 0;
  // The client of a one-off command updates it only to say that it is still there.
  const isRenewed = before !== undefined && isOneOff(job.spec);
  if (isRepeated || isRenewed || ((schedule ?? earlier) !== undefined && !isForced)) {
    return job;
  }
  const keeps = schedule?.overlap === 'allow' && openRuns(job) < MAX_OPEN_RUNS;
  return withNewRun(job, 'request', keeps ? 'keep' : 'replace', now);
}

function scheduleStatus(
  before: Service | undefined,
  { spec, schedule: status }: Service,
  schedule: Schedule,
  now: number,
): ScheduleStatus | undefined {
  if (schedule.source === 'swarm-cronjob') {
    if (status === undefined) {
      // The orchestrator decides whether these labels are followed.
      return undefined;
    }
    if (spec.task.forceUpdate === before?.meta.version) {
      // Only swarm-cronjob forces with this number. The managers take over again when it has left out a time.
      const following = nextTime(schedule, now + CLOCK_SKEW_MS, now);
      return { ...status, nextAt: nextTime(schedule, following, now) };
    }
  }
  const earlier = before && readSchedule(before.spec).schedule;
  const isSame = earlier?.expression === schedule.expression && earlier.timeZone === schedule.timeZone;
  return isSame && status !== undefined ? status : { nextAt: nextTime(schedule, now, now) };
}
