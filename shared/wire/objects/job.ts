// Codec of the runs of a job, and of the state of its schedule.
import type { JobRun, RunCause, RunState, ScheduleStatus } from '../../model/service_progress.ts';
import { decodeTime, encodeTime, enumCodec, integer } from '../fields.ts';
import type { JobRun__Output } from '../generated/skein/v1/JobRun.ts';
import type { RunCause__Output } from '../generated/skein/v1/RunCause.ts';
import type { RunState__Output } from '../generated/skein/v1/RunState.ts';
import type { ScheduleStatus__Output } from '../generated/skein/v1/ScheduleStatus.ts';
import type { Encoded } from '../schema.ts';

const runCause = enumCodec<RunCause__Output, RunCause>()({
  RUN_CAUSE_UNSPECIFIED: undefined,
  RUN_CAUSE_REQUEST: 'request',
  RUN_CAUSE_SCHEDULE: 'schedule',
  RUN_CAUSE_CATCH_UP: 'catch-up',
});

const runState = enumCodec<RunState__Output, RunState>()({
  RUN_STATE_UNSPECIFIED: undefined,
  RUN_STATE_RUNNING: 'running',
  RUN_STATE_COMPLETE: 'complete',
  RUN_STATE_FAILED: 'failed',
  RUN_STATE_REPLACED: 'replaced',
});

export function encodeJobRun(run: JobRun): Encoded<JobRun__Output> {
  return {
    iteration: run.iteration,
    cause: runCause.encode(run.cause),
    state: runState.encode(run.state),
    startedAtUs: encodeTime(run.startedAt),
    endedAtUs: run.endedAt === undefined ? undefined : encodeTime(run.endedAt),
    exitCode: run.exitCode,
    error: run.error,
  };
}

export function decodeJobRun(wire: JobRun__Output): JobRun {
  return {
    iteration: integer(wire.iteration, 'JobRun.iteration'),
    cause: runCause.decode(wire.cause, 'JobRun.cause'),
    state: runState.decode(wire.state, 'JobRun.state'),
    startedAt: decodeTime(wire.startedAtUs, 'JobRun.started_at'),
    ...(wire.endedAtUs !== undefined && { endedAt: decodeTime(wire.endedAtUs, 'JobRun.ended_at') }),
    ...(wire.exitCode !== undefined && { exitCode: integer(wire.exitCode, 'JobRun.exit_code') }),
    error: wire.error,
  };
}

export function encodeScheduleStatus(status: ScheduleStatus): Encoded<ScheduleStatus__Output> {
  return {
    nextAtUs: encodeTime(status.nextAt),
    skippedAtUs: status.skippedAt === undefined ? undefined : encodeTime(status.skippedAt),
    missedAtUs: status.missedAt === undefined ? undefined : encodeTime(status.missedAt),
  };
}

export function decodeScheduleStatus({
  nextAtUs,
  skippedAtUs,
  missedAtUs,
}: ScheduleStatus__Output): ScheduleStatus {
  return {
    nextAt: decodeTime(nextAtUs, 'ScheduleStatus.next_at'),
    ...(skippedAtUs !== undefined && { skippedAt: decodeTime(skippedAtUs, 'ScheduleStatus.skipped_at') }),
    ...(missedAtUs !== undefined && { missedAt: decodeTime(missedAtUs, 'ScheduleStatus.missed_at') }),
  };
}
