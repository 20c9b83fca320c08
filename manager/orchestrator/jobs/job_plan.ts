// Plans the runs of a job. Every place of a run gets tasks until one completes or the restart policy gives up. The stored
// tasks and runs are the only record, so a new leader repeats no completed work. Pure.
import { isPerNode } from '../../../shared/model/job.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { JobRun } from '../../../shared/model/service_progress.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { beginningOf } from '../../../shared/text.ts';
import { chooseNodes } from '../plan/global.ts';
import { type HealContext, healInstance, orphanChanges, replacement, shutDown } from '../plan/heal.ts';
import {
  emptyInstance,
  groupByRun,
  groupInstances,
  type Instance,
  isStopped,
  isWanted,
  type NodeLookup,
} from '../plan/instance.ts';
import { DEFAULT_HISTORY_LIMIT } from '../plan/obsolete_tasks.ts';
import { type Decision, merge, removalSteps, type Step } from '../plan/plan.ts';
import { noteRejections, type Rejections } from '../plan/rejections.ts';
import { MAX_NEW_SLOTS } from '../plan/replicated.ts';
import { shouldRestart, stopLimitMs } from '../plan/restart.ts';
import type { JobPart, ServicePlan, ServiceSnapshot } from '../plan/service_snapshot.ts';
import { isLost, type Surroundings } from '../plan/silence.ts';

/** Characters of a task's error that a run keeps, because the service carries the errors of many runs. */
const MAX_ERROR_LENGTH = 200;

/** What one place adds to the plans of its job. `runs` has the open runs, by iteration. */
interface JobFacts extends ServicePlan {
  readonly stopMs: number;
  readonly runs: ReadonlyMap<number, Readonly<Record<'begun' | 'working' | 'failed' | 'missing', boolean>>>;
}

/** Beside a place that works and without missing ones, a plan has only the steps of its own places. */
const AMONG_OTHERS: JobPart = { stopMs: 0, unseen: () => ({ all: 1, working: 1 }), missing: () => [] };

/** @param snapshot with the tasks of one place, and for a global job with its node alone */
export function jobFactsOf(service: Service, snapshot: ServiceSnapshot): JobFacts {
  const { steps, ...plan } = planJob(service, { ...snapshot, jobPart: AMONG_OTHERS });
  const { open, instancesOf, stopMs } = sortOut(service, snapshot);
  const runs = open.map((run) => {
    const instances = instancesOf(run);
    const { working, settled, missing } = placesOf(service, instances, snapshot, () => []);
    const failed = settled.some((instance) => !isComplete(instance));
    return [
      run.iteration,
      { begun: instances.size > 0, working: working.length > 0, failed, missing: missing.length > 0 },
    ] as const;
  });
  const own = steps.filter(({ changes }) => changes.every(({ kind }) => kind !== 'run'));
  return { ...plan, steps: own, stopMs, runs: new Map(runs) };
}

/** Sorts the tasks into those of each open run, and those of runs that are over. */
function sortOut(service: Service, snapshot: ServiceSnapshot) {
  const byRun = groupByRun(snapshot.tasks);
  const open = (service.runs ?? []).filter((run) => isOpen(service, run));
  const past = snapshot.tasks.filter(
    (task) => !open.some(({ iteration }) => iteration === task.jobIteration),
  );
  const stopping = past.filter((task) => !isStopped(task, snapshot.nodes));
  const stopMs = stopping.reduce((most, task) => Math.max(most, stopLimitMs(task)), 0);
  const instancesOf = ({ iteration }: JobRun) =>
    groupInstances(byRun.get(iteration) ?? [], isPerNode(service.spec.mode));
  return { open, instancesOf, past, stopMs: Math.max(stopMs, snapshot.jobPart?.stopMs ?? 0) };
}

export function planJob(service: Service, snapshot: ServiceSnapshot): ServicePlan {
  const { open, instancesOf, past, stopMs } = sortOut(service, snapshot);
  const decisions: Decision[] = [{ steps: pastSteps(service, past, snapshot) }];
  let rejections: Rejections = new Map();
  for (const run of open) {
    const instances = instancesOf(run);
    if (run === open[0]) {
      rejections = noteRejections(snapshot.memory.rejections, instances.values());
    }
    const begun = instances.size + (snapshot.jobPart?.unseen(run.iteration).all ?? 0);
    const waitsForPast = begun === 0 && snapshot.now < run.startedAt + stopMs;
    decisions.push(
      waitsForPast
        ? { steps: [], wakeAtMs: run.startedAt + stopMs }
        : planRun(service, run, instances, snapshot, rejections),
    );
  }
  return { ...merge(decisions), memory: { run: undefined, rejections } };
}

/** As in Swarm, a global job also runs on nodes that join later. With a schedule they wait for its next time. */
function isOpen({ spec, runs, schedule }: Service, run: JobRun): boolean {
  return (
    run.state === 'running' ||
    (spec.mode.kind === 'global-job' &&
      run === runs?.[0] &&
      run.cause === 'request' &&
      schedule === undefined)
  );
}

/** Stops the tasks of runs that are over. Those of the last few runs stay in the store, with their logs. */
function pastSteps({ runs }: Service, past: readonly Task[], snapshot: ServiceSnapshot): Step[] {
  const { historyLimit = DEFAULT_HISTORY_LIMIT } = snapshot;
  const newest = runs?.[0]?.iteration ?? 0;
  const surplus = past.filter(
    ({ jobIteration = 0 }) => historyLimit >= 0 && jobIteration <= newest - Math.max(1, historyLimit),
  );
  return [...stopSteps('run is over', past, snapshot.nodes), ...removalSteps('old run', surplus)];
}

function stopSteps(reason: string, tasks: readonly Task[], nodes: NodeLookup): Step[] {
  const changes = [...tasks.filter(isWanted).map(shutDown), ...orphanChanges(tasks, nodes)];
  return changes.map((change) => ({ reason, changes: [change] }));
}

function planRun(
  service: Service,
  run: JobRun,
  instances: ReadonlyMap<string, Instance>,
  snapshot: ServiceSnapshot,
  rejections: Rejections,
): Decision {
  const { nodes, ties, now, jobPart } = snapshot;
  const { mode, task: taskSpec } = service.spec;
  const context: HealContext = {
    nodes,
    ties,
    now,
    taskSpec,
    isDirty: () => false,
    mayCreate: true,
    rejections,
    jobIteration: run.iteration,
  };
  const places = placesOf(service, instances, snapshot, (total) =>
    jobPart ? [] : freeSlots(instances, total),
  );
  const { working, settled } = places;
  const missing = jobPart?.missing(run.iteration) ?? places.missing;
  const unseen = jobPart?.unseen(run.iteration) ?? { all: 0, working: 0 };
  const busy = working.length + unseen.working;
  const limit =
    mode.kind === 'replicated-job' && mode.maxConcurrent > 0 ? mode.maxConcurrent : Number.POSITIVE_INFINITY;
  const steps = settled.flatMap(({ tasks }) => stopSteps('ended', tasks, nodes));
  for (const key of missing.slice(0, Math.max(0, limit - busy))) {
    steps.push({ reason: 'job', changes: [replacement(emptyInstance(key, isPerNode(mode)), context)] });
  }
  const awaitsNodes = isPerNode(mode) && instances.size + unseen.all === 0;
  const next = busy + missing.length > 0 || awaitsNodes ? reopened(run) : ended(run, settled, now);
  if (next.state !== run.state) {
    steps.push({ reason: 'job status', changes: [{ kind: 'run', run: next }] });
  }
  return merge([
    ...working.map(({ instance, mayCreate }) => healInstance(instance, { ...context, mayCreate })),
    { steps },
  ]);
}

/** A slot that has begun is never dropped. @param free chooses the missing slots of a replicated job */
function placesOf(
  service: Service,
  instances: ReadonlyMap<string, Instance>,
  snapshot: ServiceSnapshot,
  free: (total: number) => readonly string[],
) {
  const { mode } = service.spec;
  const { keep, drop, missing } =
    mode.kind === 'replicated-job'
      ? {
          keep: [...instances.values()].map((instance) => ({ instance, mayCreate: true })),
          drop: [],
          missing: free(mode.totalCompletions),
        }
      : chooseNodes(service, instances, snapshot.allNodes());
  const working = keep.filter(({ instance }) => !isSettled(instance, snapshot));
  const settled = keep.map(({ instance }) => instance).filter((instance) => isSettled(instance, snapshot));
  return { working, settled: [...settled, ...drop], missing };
}

/** Slots are filled in ascending order. */
function freeSlots(instances: ReadonlyMap<string, Instance>, total: number): readonly string[] {
  const missing: string[] = [];
  for (let slot = 1; slot <= total && missing.length < MAX_NEW_SLOTS; slot += 1) {
    if (!instances.has(String(slot))) {
      missing.push(String(slot));
    }
  }
  return missing;
}

/** Any task counts, because a node that seemed lost may return with a completed one. */
function isComplete({ tasks }: Instance): boolean {
  return tasks.some(({ status }) => status.state === 'complete');
}

/** True when the place gets no further task. */
function isSettled(instance: Instance, around: Surroundings): boolean {
  const [newest] = instance.tasks;
  if (newest === undefined || isComplete(instance)) {
    return true;
  }
  const hasEnded = !isWanted(newest) || isTerminal(newest.status.state) || isLost(newest, around);
  return hasEnded && !shouldRestart(newest, instance);
}

function reopened({ iteration, cause, startedAt }: JobRun): JobRun {
  return { iteration, cause, startedAt, state: 'running', error: '' };
}

function ended(run: JobRun, places: readonly Instance[], now: number): JobRun {
  const status = places.find((instance) => !isComplete(instance))?.tasks[0]?.status;
  if (status === undefined) {
    return { ...reopened(run), state: 'complete', endedAt: now, exitCode: 0 };
  }
  const exitCode = status.state === 'failed' ? status.container?.exitCode : undefined;
  const error = beginningOf(status.error, MAX_ERROR_LENGTH) || 'a task had to leave its node';
  return {
    ...reopened(run),
    state: 'failed',
    endedAt: now,
    error,
    ...(exitCode !== undefined && { exitCode }),
  };
}
