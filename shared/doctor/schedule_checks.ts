// Judges a service that has a schedule by the results of its runs. A run that has only begun proves nothing. Pure.
import { counted } from '../formats/amount_text.ts';
import { isJob } from '../model/job.ts';
import type { Service } from '../model/service.ts';
import type { JobRun } from '../model/service_progress.ts';
import type { ContainerTask } from '../model/task.ts';
import { shellWord } from '../text.ts';
import { type Finding, spanText } from './finding.ts';

/** A run hangs once it takes twice as long as any good run that is remembered, and this long at least, ms. */
const LEAST_HANG_MS = 60_000;
/** So many runs in a row that the next time has cut short show that none gets to its end. */
const CUT_RUNS = 3;

export function checkSchedule(
  service: Service,
  current: readonly ContainerTask[],
  now: number,
): readonly Finding[] {
  const { spec, schedule, runs = [] } = service;
  if (schedule === undefined) {
    return [];
  }
  const { name } = spec;
  // All share the identity of the faults of its replicas, because a run that hangs often fails in the end.
  const found = (kind: Finding['kind'], problem: string, verb: string): readonly Finding[] => [
    {
      severity: 'warning',
      kind,
      check: 'services',
      node: '',
      subject: { kind: 'service', name },
      aspect: 'replicas',
      problem,
      command: `skein service ${verb} ${shellWord(name)}`,
    },
  ];
  const began = oldestOpenRun(service, current);
  const hasSkipped = began < (schedule.skippedAt ?? 0);
  if (hasSkipped && now - began > Math.max(LEAST_HANG_MS, 2 * longestGoodRunMs(runs))) {
    const problem = `A run of ${name} has not ended for ${spanText(now - began)}, so its next times are skipped. The command stops it, and runs the job anew.`;
    return found('job-hangs', problem, 'update --detach --force');
  }
  const lastGood = runs.findIndex(({ state }) => state === 'complete');
  const since = lastGood < 0 ? runs : runs.slice(0, lastGood);
  const failed = since.filter(({ state }) => state === 'failed');
  if (failed[0] !== undefined) {
    const problem = `${name} has ${counted(failed.length, 'failed run')}, and no good one since: ${failed[0].error}.`;
    return found('job-fails', problem, 'logs --tail 20');
  }
  const cut = since.filter(({ state, cause }) => state === 'replaced' && cause !== 'request');
  if (cut.length >= CUT_RUNS) {
    const problem = `${name} has ${counted(cut.length, 'run')} that the next one has cut short, and no good one since.`;
    return found('job-hangs', problem, 'logs --tail 20');
  }
  return [];
}

/** When it began, or Infinity. A service with the labels of swarm-cronjob has tasks instead of runs. */
function oldestOpenRun({ spec, runs = [] }: Service, current: readonly ContainerTask[]): number {
  const starts = isJob(spec.mode)
    ? runs.filter(({ state }) => state === 'running').map(({ startedAt }) => startedAt)
    : current.map(({ meta }) => meta.createdAt);
  return starts.reduce((oldest, start) => Math.min(oldest, start), Infinity);
}

function longestGoodRunMs(runs: readonly JobRun[]): number {
  const good = runs.filter(({ state }) => state === 'complete');
  return Math.max(0, ...good.map(({ startedAt, endedAt = startedAt }) => endedAt - startedAt));
}
