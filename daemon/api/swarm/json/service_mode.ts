// The mode of a service in the Engine API's JSON, with the status that the modes of jobs have.
import { SkeinError } from '../../../../shared/errors.ts';
import { isJob } from '../../../../shared/model/job.ts';
import type { Service, ServiceMode, UpdateStatus } from '../../../../shared/model/service.ts';
import type { ScheduleStatus } from '../../../../shared/model/service_progress.ts';
import { compact, type Fields, textOrNothing, timestamp } from '../../fields.ts';

export function readMode(json: Fields): ServiceMode {
  const given = ['Replicated', 'Global', 'ReplicatedJob', 'GlobalJob'].filter(
    (name) => json.object(name) !== undefined,
  );
  if (given.length > 1) {
    throw new SkeinError('invalid', 'bad-mode', 'must specify only one service mode');
  }
  switch (given[0]) {
    case 'Global':
      return { kind: 'global' };
    case 'GlobalJob':
      return { kind: 'global-job' };
    case 'ReplicatedJob': {
      const job = json.section('ReplicatedJob');
      const maxConcurrent = job.optionalUnsigned('MaxConcurrent') ?? 1;
      const totalCompletions = job.optionalUnsigned('TotalCompletions') ?? maxConcurrent;
      return { kind: 'replicated-job', maxConcurrent, totalCompletions };
    }
    default:
      return { kind: 'replicated', replicas: json.section('Replicated').optionalUnsigned('Replicas') ?? 1 };
  }
}

export function writeMode(mode: ServiceMode): object {
  switch (mode.kind) {
    case 'replicated':
      return { Replicated: { Replicas: mode.replicas } };
    case 'global':
      return { Global: {} };
    case 'replicated-job':
      return {
        ReplicatedJob: { MaxConcurrent: mode.maxConcurrent, TotalCompletions: mode.totalCompletions },
      };
    case 'global-job':
      return { GlobalJob: {} };
  }
}

/** Every job has it, also before its first run, because the docker command relies on that. Docker has no `Runs`. */
export function writeJobStatus({ spec, runs = [] }: Service): object | undefined {
  if (!isJob(spec.mode)) {
    return undefined;
  }
  return compact({
    JobIteration: { Index: runs[0]?.iteration ?? 0 },
    LastExecution: timeOrNothing(runs[0]?.startedAt),
    Runs: runs.map((run) =>
      compact({
        Iteration: run.iteration,
        Cause: run.cause,
        State: run.state,
        StartedAt: timestamp(run.startedAt),
        EndedAt: timeOrNothing(run.endedAt),
        ExitCode: run.exitCode,
        Err: textOrNothing(run.error),
      }),
    ),
  });
}

/** The docker command waits for a job's next run, unless its update has completed. A requested run is worth the wait. */
export function scheduledJobUpdate({ spec, meta, schedule, runs }: Service): UpdateStatus | undefined {
  const run = runs?.[0];
  const isAwaited =
    run?.cause === 'request' && run.state !== 'complete' && (run.endedAt ?? meta.updatedAt) >= meta.updatedAt;
  return isJob(spec.mode) && schedule !== undefined && !isAwaited
    ? {
        state: 'completed',
        startedAt: meta.updatedAt,
        completedAt: meta.updatedAt,
        message: 'the job follows its schedule',
      }
    : undefined;
}

/** Not in Docker. */
export function writeScheduleStatus({ nextAt, skippedAt, missedAt }: ScheduleStatus): object {
  return compact({
    NextAt: timestamp(nextAt),
    SkippedAt: timeOrNothing(skippedAt),
    MissedAt: timeOrNothing(missedAt),
  });
}

function timeOrNothing(time: number | undefined): string | undefined {
  return time === undefined ? undefined : timestamp(time);
}
