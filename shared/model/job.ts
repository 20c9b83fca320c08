// A job is a service whose tasks run to their end. Each start of the job is a run. This file says how a new one begins.
import type { Service, ServiceMode } from './service.ts';
import type { JobRun, RunCause } from './service_progress.ts';
import type { Task } from './task.ts';

/** Runs that a service remembers. Every write of the service carries them. */
export const RUNS_KEPT = 20;
/** Runs at once where overlap is allowed, so that a job that hangs cannot fill the cluster. */
export const MAX_OPEN_RUNS = 10;

export function isJob({ kind }: ServiceMode): boolean {
  return kind === 'replicated-job' || kind === 'global-job';
}

/** True when tasks belong to nodes, not to slots. */
export function isPerNode({ kind }: ServiceMode): boolean {
  return kind === 'global' || kind === 'global-job';
}

export function isOfNewestRun(service: Service, task: Task): boolean {
  return task.jobIteration === service.runs?.[0]?.iteration;
}

export function openRuns({ runs = [] }: Service): number {
  return runs.filter(({ state }) => state === 'running').length;
}

/** Ends the runs that have not ended. */
export function withoutOpenRuns(service: Service, now: number): Service {
  const runs = service.runs?.map(
    (run): JobRun => (run.state === 'running' ? { ...run, state: 'replaced', endedAt: now } : run),
  );
  return runs === undefined ? service : { ...service, runs };
}

/** Returns the job with one more run. @param others what happens to runs that have not ended */
export function withNewRun(
  service: Service,
  cause: RunCause,
  others: 'replace' | 'keep',
  now: number,
): Service {
  const { runs: before = [] } = others === 'replace' ? withoutOpenRuns(service, now) : service;
  const iteration = (before[0]?.iteration ?? 0) + 1;
  const runs: readonly JobRun[] = [
    { iteration, cause, state: 'running', startedAt: now, error: '' },
    ...before,
  ];
  return { ...service, runs: runs.filter(({ state }, index) => index < RUNS_KEPT || state === 'running') };
}
