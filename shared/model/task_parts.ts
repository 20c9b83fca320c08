// The two parts of a task: its own fields, and those that it shares with its siblings. Siblings are the tasks that were
// made from one version of a service. Work on the shared part is done once for all of them.
import type { Id } from './meta.ts';
import type { ContainerTask, Task, TaskStatus } from './task.ts';

export type OwnPart = Pick<
  Task,
  'id' | 'meta' | 'name' | 'slot' | 'nodeId' | 'desiredState' | 'status' | 'networks'
>;

export type SharedPart = Omit<ContainerTask, keyof OwnPart | 'replaces' | 'namedResources' | 'data'>;

/** A task without its shared part. That part comes from the stored task `like`, which may be its own earlier version. */
export interface Sibling {
  readonly like: Id;
  readonly own: OwnPart;
}

/** Shared parts that are remembered for one spec. They differ in their labels, or before and after allocation. */
const MAX_PARTS_PER_SPEC = 8;

/** A task that has nothing but the two parts. Nearly all tasks are plain. */
export function isPlain(task: Task): task is ContainerTask & { replaces?: never } {
  return (
    task.work === 'container' &&
    task.replaces === undefined &&
    task.namedResources === undefined &&
    task.data === undefined
  );
}

/** The fields that every status has. */
const REQUIRED_STATUS_FIELDS = 5;

/** A status without ports, and without any optional field but the container. */
export function isUsualStatus(status: TaskStatus): boolean {
  return (
    status.ports.length === 0 &&
    Object.keys(status).length <= REQUIRED_STATUS_FIELDS + (status.container ? 1 : 0)
  );
}

/** Compares by identity, so equal copies count as different. */
export function areSiblings(a: SharedPart, b: SharedPart): boolean {
  return (
    a.spec === b.spec &&
    a.endpoint === b.endpoint &&
    a.labels === b.labels &&
    a.serviceId === b.serviceId &&
    a.serviceName === b.serviceName &&
    a.specVersion === b.specVersion &&
    a.logDriver === b.logDriver &&
    a.jobIteration === b.jobIteration
  );
}

/** Names every field, because that is several times faster than a spread and gives all tasks one layout in memory. */
export function joinParts(
  shared: SharedPart,
  own: OwnPart,
  meta = own.meta,
  status = own.status,
): ContainerTask {
  const task: { -readonly [K in keyof ContainerTask]: ContainerTask[K] } = {
    id: own.id,
    work: 'container',
    meta,
    name: own.name,
    labels: shared.labels,
    serviceId: shared.serviceId,
    serviceName: shared.serviceName,
    slot: own.slot,
    nodeId: own.nodeId,
    spec: shared.spec,
    specVersion: shared.specVersion,
    desiredState: own.desiredState,
    status,
    networks: own.networks,
  };
  // A new optional field of tasks does not compile until it is listed here. Add it to `areSiblings` too.
  const { endpoint, logDriver, jobIteration } = shared as Listed<'endpoint' | 'logDriver' | 'jobIteration'>;
  if (endpoint !== undefined) {
    task.endpoint = endpoint;
  }
  if (logDriver !== undefined) {
    task.logDriver = logDriver;
  }
  if (jobIteration !== undefined) {
    task.jobIteration = jobIteration;
  }
  return task;
}

type Listed<Optional extends keyof SharedPart> =
  Omit<SharedPart, Optional> extends Required<Omit<SharedPart, Optional>> ? SharedPart : unknown;

/** A chain, because a list would cost each task two more reads from cold memory. */
interface Remembered<R> {
  readonly task: SharedPart;
  readonly result: R;
  older: Remembered<R> | undefined;
}

/** Remembers the result for as long as the spec lives. `compute` must depend only on the shared part. */
export function oncePerSiblings<R>(compute: (task: ContainerTask) => R): (task: ContainerTask) => R {
  const bySpec = new WeakMap<object, Remembered<R>>();
  return (task) => {
    const newest = bySpec.get(task.spec);
    for (let known = newest, count = 1; known !== undefined; known = known.older, count += 1) {
      if (areSiblings(known.task, task)) {
        return known.result;
      }
      if (count === MAX_PARTS_PER_SPEC) {
        known.older = undefined;
      }
    }
    const result = compute(task);
    bySpec.set(task.spec, { task, result, older: newest });
    return result;
  };
}
