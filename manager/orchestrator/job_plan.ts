// Plans the runs of a job. Every place of a run gets tasks until one completes or the restart policy gives up. The stored
// tasks and runs are the only record, so a new leader repeats no completed work. Pure.
import { isPerNode, type JobRun } from '../../shared/model/job.ts';
import type { Service } from '../../shared/model/service.ts';
import { isTerminal, type Task } from '../../shared/model/task.ts';
import { beginningOf } from '../../shared/text.ts';
import { chooseNodes } from './global.ts';
import { type HealContext, healInstance, isLost, orphanChanges, replacement, shutDown } from './heal.ts';
import {
  emptyInstance,
  groupByRun,
  groupInstances,
  type Instance,
  isStopped,
  isWanted,
  type NodeLookup,
} from './instance.ts';
import { DEFAULT_HISTORY_LIMIT } from './obsolete_tasks.ts';
import { type Decision, merge, removalSteps, type Step } from './plan.ts';
import { noteRejections, type Rejections } from './rejections.ts';
import { MAX_NEW_SLOTS } from './replicated.ts';
import { shouldRestart, stopLimitMs } from './restart.ts';
import type { ServicePlan, ServiceSnapshot } from './service_plan.ts';

/** Characters of a task's error that a run keeps, because the service carries the errors of many runs. */
const MAX_ERROR_LENGTH = 200;

export function planJob(service: Service, snapshot: ServiceSnapshot): ServicePlan {
  const byRun = groupByRun(snapshot.tasks);
  const open = (service.runs ?? []).filter((run) => isOpen(service, run));
  const past = snapshot.tasks.filter(
    (task) => !open.some(({ iteration }) => iteration === task.jobIteration),
  );
  const stopping = past.filter((task) => !isStopped(task, snapshot.node));
  const stopMs = stopping.reduce((most, task) => Math.max(most, stopLimitMs(task)), 0);
  const decisions: Decision[] = [{ steps: pastSteps(service, past, snapshot) }];
  let rejections: Rejections = new Map();
  for (const run of open) {
    const instances = groupInstances(byRun.get(run.iteration) ?? [], isPerNode(service.spec.mode));
    if (run === open[0]) {
      rejections = noteRejections(snapshot.memory.rejections, instances.values());
    }
    const waitsForPast = instances.size === 0 && snapshot.now < run.startedAt + stopMs;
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
  return [...stopSteps('run is over', past, snapshot.node), ...removalSteps('old run', surplus)];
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
  const { node: nodes, now } = snapshot;
  const { mode, task: taskSpec } = service.spec;
  const context: HealContext = {
    nodes,
    now,
    taskSpec,
    isDirty: () => false,
    mayCreate: true,
    rejections,
    jobIteration: run.iteration,
  };
  const { keep, drop, missing } =
    mode.kind === 'replicated-job'
      ? jobSlots(instances, mode.totalCompletions)
      : chooseNodes(service, instances, snapshot.allNodes());
  const working = keep.filter(({ instance }) => !isSettled(instance, nodes));
  const settled = [
    ...keep.map(({ instance }) => instance).filter((instance) => isSettled(instance, nodes)),
    ...drop,
  ];
  const limit =
    mode.kind === 'replicated-job' && mode.maxConcurrent > 0 ? mode.maxConcurrent : Number.POSITIVE_INFINITY;
  const steps = settled.flatMap(({ tasks }) => stopSteps('ended', tasks, nodes));
  for (const key of missing.slice(0, Math.max(0, limit - working.length))) {
    const create = replacement(emptyInstance(key, isPerNode(mode)), context);
    steps.push({ reason: 'job', changes: [create], ...(!isPerNode(mode) && { isLasting: true }) });
  }
  const awaitsNodes = isPerNode(mode) && instances.size === 0;
  const next = working.length + missing.length > 0 || awaitsNodes ? reopened(run) : ended(run, settled, now);
  if (next.state !== run.state) {
    steps.push({ reason: 'job status', changes: [{ kind: 'run', run: next }] });
  }
  return merge([
    ...working.map(({ instance, mayCreate }) => healInstance(instance, { ...context, mayCreate })),
    { steps },
  ]);
}

/** Slots are filled in ascending order, and a slot that has begun is never dropped. */
function jobSlots(instances: ReadonlyMap<string, Instance>, total: number): ReturnType<typeof chooseNodes> {
  const missing: string[] = [];
  for (let slot = 1; slot <= total && missing.length < MAX_NEW_SLOTS; slot += 1) {
    if (!instances.has(String(slot))) {
      missing.push(String(slot));
    }
  }
  return {
    keep: [...instances.values()].map((instance) => ({ instance, mayCreate: true })),
    drop: [],
    missing,
  };
}

/** Any task counts, because a node that seemed lost may return with a completed one. */
function isComplete({ tasks }: Instance): boolean {
  return tasks.some(({ status }) => status.state === 'complete');
}

/** True when the place gets no further task. */
function isSettled(instance: Instance, nodes: NodeLookup): boolean {
  const [newest] = instance.tasks;
  if (newest === undefined || isComplete(instance)) {
    return true;
  }
  const hasEnded = !isWanted(newest) || isTerminal(newest.status.state) || isLost(newest, nodes);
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
