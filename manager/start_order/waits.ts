// Decides whether new code of a service must wait for the services that it depends on. Pure.
import { followsCompose, isStoppedByUser } from '../../shared/api/stack_labels.ts';
import { type Dependency, dependenciesOf, isMet, STACK_LABEL } from '../../shared/model/dependency.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import { isSameVersion } from '../../shared/model/rollout.ts';
import type { Service, ServiceSpec, TaskSpec } from '../../shared/model/service.ts';
import { CONTAINER_LOST, type Task } from '../../shared/model/task.ts';
import { taskSpecOf } from '../../shared/model/task_spec.ts';
import { wantsToRun } from '../data/homes/one_server.ts';
import { hasStarted } from '../data/homes/records.ts';
import type { ReadView } from '../store/api.ts';
import { isOnDownNode } from '../store/lost_task.ts';

/** `docker stack deploy` updates services in random order. It counts as over when none has changed for this long. */
const DEPLOY_QUIET_MS = 3_000;
/** A stack that keeps changing holds no service longer than this. */
const DEPLOY_WAIT_LIMIT_MS = 30_000;
/** After a reboot, a dependency that does not come back holds no service longer than this. */
const REBOOT_WAIT_LIMIT_MS = 3 * 60_000;
/** A node that has connected reports the containers that it has lost within this time. */
const REPORT_MS = 5_000;
/** No change in the store tells that this time has passed. */
const LOOK_AGAIN_MS = 1_000;
/** The image as the stack file names it. */
const IMAGE_LABEL = 'com.docker.stack.image';

export interface OrderWait extends Pick<Dependency, 'names'> {
  readonly reason: string;
  /** The wait ends by itself at this time of the store. */
  readonly untilMs?: number;
  /** The wait lasts until a person acts. */
  readonly hasFailed?: boolean;
}

/**
 * What a task waits for before it gets a node.
 * @param uptimeMs of the manager that asks
 */
export function taskWait(view: ReadView, task: Task, now: number, uptimeMs: number): OrderWait | undefined {
  const service = view.get('service', task.serviceId);
  const dependencies = (service && dependenciesOf(service.spec)) ?? [];
  if (service === undefined || dependencies.length === 0) {
    return undefined;
  }
  const started = startedSpecs(view, service, task.jobIteration);
  if (task.specVersion === service.hold?.specVersion || includesCode(started, taskSpecOf(task))) {
    const spec = service.hold?.spec ?? service.spec;
    return restartWait(view, spec, followsStop(view, task)) ?? rebootWait(view, spec, task, now, uptimeMs);
  }
  const isFirst = started.length === 0 && dependencies.some(({ condition }) => condition === 'completed');
  return (
    unmetDependency(service.spec, view) ??
    (followsStop(view, task) ? firstUnmet(view, behindJobs(view, dependencies), () => true) : undefined) ??
    (isFirst ? deployWait(view, service, task.meta.createdAt, now) : undefined) ??
    rebootWait(view, service.spec, task, now, uptimeMs)
  );
}

/** The specs with which the service's stored tasks have started. */
export function startedSpecs(view: ReadView, { id }: Service, jobIteration?: number): readonly TaskSpec[] {
  const tasks = view
    .tasksByService(id)
    .filter((task) => task.jobIteration === jobIteration && hasStarted(task));
  return [...new Map(tasks.map((task) => [task.specVersion, taskSpecOf(task)])).values()];
}

export function includesCode(specs: readonly TaskSpec[], task: TaskSpec): boolean {
  return specs.some((other) => isSameVersion({ task: other }, { task }));
}

/** For new code. Outdated tasks of the other service do not count, because an update is about to stop them. */
export function unmetDependency(spec: ServiceSpec, view: ReadView): OrderWait | undefined {
  return firstUnmet(
    view,
    dependenciesOf(spec) ?? [],
    (other, task) => !isDirty(other, task, (id) => view.get('node', id)),
  );
}

/**
 * A dependency that has returned to its last spec is healthy again, but it is not the release that the new code expects.
 * @param since when the service got its own part of the deploy
 */
export function returnedDependency(spec: ServiceSpec, view: ReadView, since: number): OrderWait | undefined {
  for (const dependency of followsCompose(spec) ? (dependenciesOf(spec) ?? []) : []) {
    const other = serviceOf(view, dependency);
    const { state, completedAt = 0 } = other?.updateStatus ?? {};
    if (state === 'rollback_started' || (state === 'rollback_completed' && completedAt >= since)) {
      return {
        names: dependency.names,
        reason: `waiting for the update of ${other?.spec.name}`,
        hasFailed: true,
      };
    }
  }
  return undefined;
}

/** True for the first task of its replica since the service was stopped. */
function followsStop(view: ReadView, task: Task): boolean {
  return predecessorsOf(view, task).some(isStoppedByUser);
}

/** The newest other task of its replica. Several may be of the same moment. */
function predecessorsOf(view: ReadView, { id, serviceId, slot, nodeId }: Task): readonly Task[] {
  const earlier = view.tasksBySlot(serviceId, slot || nodeId).filter((other) => other.id !== id);
  const newestAt = Math.max(...earlier.map(({ meta }) => meta.createdAt));
  return earlier.filter((other) => other.meta.createdAt === newestAt);
}

/** Code that has run has had its migration. Compose keeps the order at a start, but not after a crash. */
function restartWait(view: ReadView, spec: ServiceSpec, isStart: boolean): OrderWait | undefined {
  const dependencies = followsCompose(spec) && !isStart ? [] : (dependenciesOf(spec) ?? []);
  const lasting = dependencies.filter((one) => isLasting(view, one));
  return firstUnmet(view, isStart ? [...lasting, ...behindJobs(view, dependencies)] : lasting, () => true);
}

/**
 * A reboot is no crash: the stack starts in its order. The hosts return one by one, so a dependency's task may still be
 * on record as running. It counts only once its node has had the time to report.
 */
function rebootWait(
  view: ReadView,
  spec: ServiceSpec,
  task: Task,
  now: number,
  uptimeMs: number,
): OrderWait | undefined {
  const before = followsCompose(spec) ? predecessorsOf(view, task) : [];
  if (before.length === 0 || before.some(hasCrashed)) {
    return undefined;
  }
  // After a power cut, a late host is given up before it can report its loss. But the leader has just started too.
  const startedAt = now - uptimeMs;
  const isFromBeforeStart = before.some(({ meta }) => meta.createdAt < startedAt);
  const ownLossAt = Math.max(lastLossAt(before), isFromBeforeStart ? startedAt : -Infinity);
  const dependencies = dependenciesOf(spec) ?? [];
  for (const one of [
    ...dependencies.filter((each) => isLasting(view, each)),
    ...behindJobs(view, dependencies),
  ]) {
    const tasks = view.tasksByService(serviceOf(view, one)?.id ?? '');
    const wanted = tasks.filter(({ desiredState }) => desiredState === 'running' || desiredState === 'ready');
    // The task replaces one of a dead host. It does not wait for a dependency that died with it.
    const isComing = wanted.some((other) => !isOnDownNode(view, other));
    const lossAt = Math.max(ownLossAt, isComing ? lastLossAt(tasks) : -Infinity);
    const limit = lossAt + REBOOT_WAIT_LIMIT_MS;
    const isConfirmed = (_service: Service, { nodeId }: Task) => {
      const node = view.get('node', nodeId);
      return node?.status.state === 'ready' && now >= Math.max(node.meta.updatedAt, lossAt) + REPORT_MS;
    };
    const wait = wanted.length > 0 && now < limit ? firstUnmet(view, [one], isConfirmed) : undefined;
    if (wait !== undefined) {
      return { names: wait.names, reason: wait.reason, untilMs: Math.min(limit, now + LOOK_AGAIN_MS) };
    }
  }
  return undefined;
}

function hasCrashed({ status }: Task): boolean {
  return (status.state === 'failed' || status.state === 'complete') && status.errorCode !== CONTAINER_LOST;
}

/** When the leader last heard that a reboot had ended one of these tasks. */
function lastLossAt(tasks: readonly Task[]): number {
  return tasks
    .filter(({ status }) => status.errorCode === CONTAINER_LOST)
    .reduce((latest, { meta }) => Math.max(latest, meta.updatedAt), -Infinity);
}

function isLasting(view: ReadView, dependency: Dependency): boolean {
  return dependency.condition !== 'completed' && serviceOf(view, dependency)?.runs === undefined;
}

/** A start runs no job, so it waits for what the jobs would have waited for. Those that will not run hold nothing. */
function behindJobs(view: ReadView, dependencies: readonly Dependency[]): readonly Dependency[] {
  const jobsAmong = (some: readonly Dependency[]) =>
    some.filter((one) => !isLasting(view, one)).flatMap((one) => serviceOf(view, one) ?? []);
  const willRun = (one: Dependency) => {
    const other = serviceOf(view, one);
    return other !== undefined && wantsToRun(other.spec);
  };
  const jobs = new Map(jobsAmong(dependencies).map(({ id, spec }) => [id, spec]));
  const found: Dependency[] = [];
  // The loop also visits what it adds.
  for (const job of jobs.values()) {
    const behind = dependenciesOf(job) ?? [];
    found.push(...behind.filter((one) => isLasting(view, one) && willRun(one)));
    for (const { id, spec } of jobsAmong(behind)) {
      jobs.set(id, spec);
    }
  }
  return found;
}

function firstUnmet(
  view: ReadView,
  dependencies: readonly Dependency[],
  counts: (other: Service, task: Task) => boolean,
): OrderWait | undefined {
  for (const dependency of dependencies) {
    const { names, condition } = dependency;
    const other = serviceOf(view, dependency);
    if (other === undefined) {
      return { names, reason: `waiting for ${names.at(-1)}: no such service` };
    }
    const isLost = (task: Task) => isOnDownNode(view, task) || !counts(other, task);
    if (!isMet(dependency, other, view.tasksByService(other.id), isLost)) {
      const hasFailed = other.runs?.[0]?.state === 'failed' || other.updateStatus?.state === 'paused';
      return { names, reason: `waiting for ${other.spec.name} to be ${condition}`, hasFailed };
    }
  }
  return undefined;
}

/**
 * Waits while a dependency may still get its part of the same deploy.
 * @param since when the service got its own part
 */
export function deployWait(
  view: ReadView,
  { spec, hold }: Service,
  since: number,
  now: number,
): OrderWait | undefined {
  const stack = followsCompose(spec) ? undefined : spec.labels[STACK_LABEL];
  const isOfStack = (other: Service) => stack !== undefined && other.spec.labels[STACK_LABEL] === stack;
  const awaited = (dependenciesOf(spec) ?? [])
    .flatMap((one) => serviceOf(view, one) ?? [])
    .filter((other) => isOfStack(other) && (other.runs?.[0]?.startedAt ?? 0) <= since);
  const limit = since + DEPLOY_WAIT_LIMIT_MS;
  if (awaited.length === 0 || now >= limit) {
    return undefined;
  }
  // A job that still has the image which this service is leaving will most likely follow, however slow the client is.
  const oldImage = hold?.spec.labels[IMAGE_LABEL];
  const isBehind =
    oldImage !== undefined &&
    oldImage !== spec.labels[IMAGE_LABEL] &&
    awaited.some((other) => other.runs !== undefined && other.spec.labels[IMAGE_LABEL] === oldImage);
  const changedAt = [...view.all('service')]
    .filter(isOfStack)
    .reduce((latest, { meta }) => Math.max(latest, meta.updatedAt), hold?.since ?? 0);
  const untilMs = isBehind ? limit : Math.min(limit, changedAt + DEPLOY_QUIET_MS);
  const names = awaited.map((other) => other.spec.name);
  return now < untilMs ? { names, reason: `waiting for the rest of stack ${stack}`, untilMs } : undefined;
}

function serviceOf(view: ReadView, { names }: Dependency): Service | undefined {
  return names.flatMap((name) => view.byName('service', name))[0];
}
