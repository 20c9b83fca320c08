// What lasts under Compose lasts in a stack: an image's volumes, and the hostname of a stateful replica. Where a stored spec
// lacks them, this writes what the tasks already have into the spec and into the tasks. So no task restarts, and all rules
// about homes hold for that data.
import { COMPOSE_LABEL, followsCompose } from '../../../shared/api/stack_labels.ts';
import {
  hostnameLabels,
  IMAGE_PATHS_LABEL,
  isLastingHostname,
  lastingHostname,
} from '../../../shared/api/stack_names.ts';
import { taskContainerId } from '../../../shared/ids.ts';
import { isImageVolume, unlistedVolumes, withImageVolumes } from '../../../shared/image_volumes.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Id, Labels } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec, TaskSpec } from '../../../shared/model/service.ts';
import { type ContainerTask, isContainerTask, isTerminal } from '../../../shared/model/task.ts';
import { mountTargetProblem } from '../../../shared/mount_target.ts';
import { nameFor, sourceOf } from '../../../shared/task_data.ts';
import { isOnHostNetwork } from '../../../shared/task_template.ts';
import type { ReadView, Store, WriteTransaction } from '../../store/api.ts';
import { firstBatch, taskWeight } from '../../store/commit/weight.ts';
import { claimsOf } from './claims.ts';
import { hasStarted, isOnNode } from './records.ts';
import type { HomeSources } from './whereabouts.ts';

/** A container without a hostname has so much of its id. */
const SHORT_ID_LENGTH = 12;
/** Images declare a few. A node cannot make a spec grow beyond this. */
const MAX_IMAGE_VOLUMES = 64;
/** Leaves room for the service in their transaction. */
const TASKS_AT_ONCE = 100;

interface Addition {
  readonly volumes?: readonly Mount[];
  readonly hostname?: string | undefined;
  readonly labels?: Labels;
}

/** The spec of an update, with the parts that its sender does not know, such as a command of 1.1.0. */
export function keepingLasting(spec: ServiceSpec, stored: ServiceSpec): ServiceSpec {
  const { mounts, hostname } = stored.task.container;
  const kept = addToSpec(spec, {
    volumes: IMAGE_PATHS_LABEL in spec.labels ? [] : mounts.filter(isImageVolume),
  });
  const writes = kept.task.container.mounts.some((mount) => !mount.readOnly && sourceOf(mount));
  const stays = writes || isLastingHostname(spec.name, hostname);
  return stays && followsCompose(spec) && !spec.task.container.hostname && !isJob(spec.mode)
    ? addToSpec(kept, { hostname, labels: hostnameLabels(stored.labels) })
    : kept;
}

/** For the services that have a task on the node. */
export async function adoptLasting(store: Store, places: HomeSources['places'], nodeId: Id): Promise<void> {
  const serviceIds = new Set(store.view.tasksByNode(nodeId).map(({ serviceId }) => serviceId));
  for (const id of serviceIds) {
    // Volumes come before the hostname, because they make a replica stateful.
    for (const find of [missingLabel, missingVolumes, missingHostname]) {
      await adopt(store, id, (view, service) => find({ view, places }, service, nodeId));
    }
  }
}

/** The service shares a transaction with its tasks. Only a huge one needs more. */
async function adopt(
  store: Store,
  serviceId: Id,
  find: (view: ReadView, service: Service) => Addition | undefined,
): Promise<void> {
  const findIn = (view: ReadView) => {
    const service = view.get('service', serviceId);
    return service && followsCompose(service.spec) && !isJob(service.spec.mode)
      ? find(view, service)
      : undefined;
  };
  let addition: Addition | undefined;
  let isOpen = findIn(store.view) !== undefined;
  while (isOpen) {
    await store.update((tx) => {
      addition ??= findIn(tx);
      isOpen = addition !== undefined && write(tx, serviceId, addition);
    });
  }
}

/** @returns true if tasks are left for another transaction */
function write(tx: WriteTransaction, serviceId: Id, addition: Addition): boolean {
  const service = tx.get('service', serviceId);
  if (service !== undefined && !same(service, addToService(service, addition))) {
    tx.update('service', addToService(service, addition));
  }
  const changed = tx
    .tasksByService(serviceId)
    .filter(isContainerTask)
    .flatMap((task) => {
      const next = {
        ...task,
        spec: addToTask(task.spec, addition),
        labels: { ...task.labels, ...addition.labels },
      };
      return same(task, next) ? [] : next;
    });
  const batch = firstBatch(changed.slice(0, TASKS_AT_ONCE), taskWeight);
  for (const task of batch) {
    tx.update('task', task);
  }
  return batch.length < changed.length;
}

/** A task that the docker command has made runs on when `skein stack deploy` takes its service over. */
function missingLabel({ view }: HomeSources, { id }: Service, nodeId: Id): Addition | undefined {
  const isTakenOver = (task: ContainerTask) => isWanted(task) && !followsCompose(task);
  return tasksOn(view, id, nodeId).some(isTakenOver) ? { labels: { [COMPOSE_LABEL]: 'true' } } : undefined;
}

function missingVolumes(
  { view, places }: HomeSources,
  { id, spec }: Service,
  nodeId: Id,
): Addition | undefined {
  const volumes = places.on(nodeId).flatMap(({ name, unlisted }) => {
    const task = unlisted && view.get('task', unlisted.taskId);
    if (unlisted === undefined || task?.serviceId !== id || task.nodeId !== nodeId) {
      return [];
    }
    return isContainerTask(task) && isWanted(task) && mountTargetProblem(unlisted.target) === undefined
      ? unlistedVolumes(task, [unlisted.target]).filter(({ source }) => nameFor(task, source) === name)
      : [];
  });
  if (
    volumes.length === 0 ||
    volumes.length + spec.task.container.mounts.filter(isImageVolume).length > MAX_IMAGE_VOLUMES
  ) {
    return undefined;
  }
  // On a node of an earlier release, a replica's volume has no such name yet.
  const nodes = openTasks(view, id).flatMap((task) => view.get('node', task.nodeId) ?? []);
  return nodes.every((node) => hasFeature(node, 'stack-data')) ? { volumes } : undefined;
}

function missingHostname({ view }: HomeSources, { id, spec }: Service, nodeId: Id): Addition | undefined {
  // The host's name lasts by itself.
  const needsName = (task: ContainerTask) =>
    !isOnHostNetwork(task) && claimsOf(view, task).some(({ role }) => role !== 'follower');
  if (spec.task.container.hostname || !tasksOn(view, id, nodeId).some(needsName)) {
    return undefined;
  }
  // The newest container of each slot counts.
  const known = view
    .tasksByService(id)
    .filter(isContainerTask)
    .filter((task) => (hasStarted(task) || isOnNode(task)) && task.desiredState !== 'remove')
    .filter((task) => !task.spec.container.hostname)
    .sort((a, b) => a.meta.createdAt - b.meta.createdAt)
    .map((task) => [String(task.slot), taskContainerId(task.id).slice(0, SHORT_ID_LENGTH)] as const);
  return lastingHostname(spec.name, new Map(known));
}

function tasksOn(view: ReadView, serviceId: Id, nodeId: Id): readonly ContainerTask[] {
  return view
    .tasksByNode(nodeId)
    .filter(isContainerTask)
    .filter((task) => task.serviceId === serviceId);
}

function openTasks(view: ReadView, serviceId: Id): readonly ContainerTask[] {
  return view
    .tasksByService(serviceId)
    .filter(isContainerTask)
    .filter(({ status }) => !isTerminal(status.state));
}

function isWanted({ desiredState, status }: ContainerTask): boolean {
  return !isTerminal(desiredState) && !isTerminal(status.state);
}

/** Its version stays, because no task differs from it. A rollback must not take the addition away. */
function addToService(service: Service, addition: Addition): Service {
  const { spec, previousSpec, hold, history } = service;
  return {
    ...service,
    spec: addToSpec(spec, addition),
    ...(previousSpec && { previousSpec: addToSpec(previousSpec, addition) }),
    ...(hold && { hold: { ...hold, spec: addToSpec(hold.spec, addition) } }),
    ...(history && { history: history.map((one) => ({ ...one, task: addToTask(one.task, addition) })) }),
  };
}

function addToSpec(spec: ServiceSpec, addition: Addition): ServiceSpec {
  return { ...spec, labels: { ...spec.labels, ...addition.labels }, task: addToTask(spec.task, addition) };
}

function addToTask(task: TaskSpec, { volumes = [], hostname }: Addition): TaskSpec {
  const { container } = task;
  return {
    ...task,
    container: {
      ...container,
      mounts: withImageVolumes(container.mounts, volumes),
      ...(hostname && !container.hostname && { hostname }),
    },
  };
}
