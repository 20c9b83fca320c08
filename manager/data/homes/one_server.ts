// One database, one server. Finds the first copy of a program that a task would run beside, on the same files or on an
// empty twin of them. The scheduler, the control API and the doctor ask here, through second_server.ts. Pure.
import { isOneOff, ONE_OFF_LABEL } from '../../../shared/api/one_off.ts';
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { isImageVolume } from '../../../shared/image_volumes.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { NodeVolume } from '../../../shared/model/volumes/node_volumes.ts';
import { type Copy, SHARED_WRITES_LABEL, type Writer } from '../../../shared/model/volumes/volume.ts';
import { type DataUse, dataUses, nameFor, sourceOf } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import { isOnDownNode } from '../../store/lost_task.ts';
import { flagOf, isSingle } from './claims.ts';
import { managersKnowMarks } from './marks.ts';
import {
  hasOwnCommand,
  isDatabaseTarget,
  isSameCommand,
  isKnownServer,
  isSameImage,
  mayBeServer,
} from './programs.ts';
import { copiesOf, copyOn, hasStarted, isOnNode, writerOf } from './records.ts';
import { nextTask } from './next_task.ts';
import { allows, constraintsOf, type Seeker, type Site, siteOf } from './whereabouts.ts';

/** Data that a task writes, and may not share. */
export interface Written extends DataUse {
  readonly isDatabase: boolean;
  /** The records of its homes, planned or in use. */
  readonly homes: readonly Copy[];
  /** As the spec has them, with placeholders. */
  readonly sources: readonly string[];
}

/** Another service with the same program and the same data. */
export interface Rival {
  readonly service: Service;
  /** Its tasks that have a node and write the data. */
  readonly tasks: readonly Task[];
  /** Its spec asks for such a task. */
  readonly willWrite: boolean;
  /** The home names it as a writer, and not the task that asks. It keeps its place between two tasks. */
  readonly isOwner: boolean;
  /** The home of its database, if the constraints of the task that asks exclude it. That task would begin empty. */
  readonly excludedHome?: Copy;
}

/** The record keeps what the node has seen, because the rule must also hold while that node is down. */
export function withDatabase(view: ReadView, copy: Copy, { isDatabase }: NodeVolume): Copy {
  const { isDatabase: _, ...rest } = copy;
  if (isDatabase === undefined || !managersKnowMarks(view)) {
    return copy;
  }
  return isDatabase ? { ...rest, isDatabase } : rest;
}

export function writtenData({ view, places, task, service }: Seeker): readonly Written[] {
  const container = containerSpecOf(task);
  return dataUses(task)
    .filter((use) => use.isWritten && flagOf(SHARED_WRITES_LABEL, use, service) !== true)
    .map((use) => {
      const { name } = use;
      const mounts = container.mounts.filter((mount) => isMountOf(task, mount, name));
      const homes = copiesOf(view, name).filter(
        ({ state, storage }) => state !== 'left' && storage !== 'none',
      );
      const isDatabase =
        homes.some((home) => home.isDatabase) ||
        mounts.some(({ target }) => isDatabaseTarget(container, target)) ||
        [...places.nodesWith(name)].some((nodeId) => places.get(nodeId, name)?.isDatabase);
      const sources = mounts.map((mount) => sourceOf(mount)?.name ?? name);
      return { ...use, isDatabase, homes, sources };
    });
}

/**
 * The home that the data got from a single replica, if the service has several or is global. Whether a cluster began with
 * several is a fact of its data, so it does not depend on the service's name.
 */
export function outgrownHome(seeker: Seeker, data: Written): Copy | undefined {
  const { view, task, service } = seeker;
  if (isJob(service.mode) || isSingle(service) || data.isPerSlot) {
    return undefined;
  }
  const isGlobal = service.mode.kind === 'global';
  const [own] = ownHomes(task, data).filter(({ state }) => state === 'home' || !isGlobal);
  const home = own ?? data.homes.find((one) => one.state === 'home' && wasOfOneServer(seeker, data, one));
  const staysAtHome = () => allowedSites(view, service).every(({ nodeId }) => nodeId === home?.nodeId);
  return home === undefined || (isGlobal && staysAtHome()) ? undefined : home;
}

/** For a home that other services have written. A sidecar or a job also gives one to the copy of a cluster's member. */
function wasOfOneServer(seeker: Seeker, data: Written, home: Copy): boolean {
  const { view, places, task } = seeker;
  const hasOtherMember = [...places.nodesWith(data.name)].some(
    (nodeId) => places.get(nodeId, data.name)?.isDatabase && copyOn(view, data.name, nodeId) === undefined,
  );
  const wasServer = ({ service: name }: Writer) => {
    const [service] = view.byName('service', name);
    // Nobody knows the program of a service that is gone.
    if (service === undefined) {
      return !hasOtherMember;
    }
    const rival = isSameProgram(seeker, service.spec, data) ? asRival(seeker, service, data) : undefined;
    return rival !== undefined && !runsApart(seeker, rival, data);
  };
  const ranElsewhere = (other: Task) =>
    other.nodeId !== home.nodeId && hasStarted(other) && writing(other, data.name) !== undefined;
  return home.writers.some(wasServer) && !view.tasksByService(task.serviceId).some(ranElsewhere);
}

/**
 * True if the data is an image's `VOLUME` that only the task's slot has had. Its name has the slot, but no person chose
 * that. So the volume of the next slot would be an empty twin.
 */
export function isLoneImageVolume({ view, task }: Seeker, data: Written): boolean {
  const mount = containerSpecOf(task).mounts.find(
    (one) => isImageVolume(one) && isMountOf(task, one, data.name),
  );
  const twin = mount && nameFor({ ...task, slot: task.slot + 1 }, mount.source);
  return twin !== undefined && ownHomes(task, data).length > 0 && copiesOf(view, twin).length === 0;
}

/** Another replica of the task's service that has a place at its home. */
export function siblingAtHome({ view, task }: Seeker, data: Written): Task | undefined {
  return ownHomes(task, data)
    .flatMap(({ nodeId }) => view.tasksByNode(nodeId))
    .filter((other) => other.serviceId === task.serviceId && other.slot !== task.slot)
    .find((other) => mayWrite(view, other, data.name));
}

/** A task of a removed service that has not ended yet. A service that was renamed leaves one. */
export function predecessor({ view, task }: Seeker, { name, homes }: Written): Task | undefined {
  return homes
    .flatMap(({ nodeId }) => view.tasksByNode(nodeId))
    .filter(({ serviceId }) => serviceId !== task.serviceId && view.get('service', serviceId) === undefined)
    .find((other) => !isOnDownNode(view, other) && mayWrite(view, other, name));
}

export function rivalsOf(seeker: Seeker, data: Written): readonly Rival[] {
  return otherWriters(seeker, data, (other) => isSameProgram(seeker, other, data));
}

/** Services of another image that write a database. Their specs do not tell whether they are servers or sidecars. */
export function suspectsOf(seeker: Seeker, data: Written): readonly Rival[] {
  const looksLikeServer = ({ mode, task: { container } }: ServiceSpec) => {
    const mounts = container.mounts.filter((mount) => isMountOf(seeker.task, mount, data.name));
    const targets = mounts.map(({ target }) => target);
    return !isJob(mode) && mayBeServer(container, targets);
  };
  return data.isDatabase && looksLikeServer(seeker.service)
    ? otherWriters(seeker, data, (other) => looksLikeServer(other) && !isSameProgram(seeker, other, data))
    : [];
}

function otherWriters(
  seeker: Seeker,
  data: Written,
  counts: (other: ServiceSpec) => boolean,
): readonly Rival[] {
  const { view, task } = seeker;
  if (!data.isDatabase && data.homes.length === 0) {
    return [];
  }
  const recorded = data.homes.flatMap(({ writers }) => writers);
  const services = [
    ...[data.name, ...data.sources].flatMap((name) => view.servicesByData(name)),
    ...recorded.flatMap(({ service }) => view.byName('service', service)),
  ];
  const rivals: Rival[] = [];
  for (const service of new Map(services.map((one) => [one.id, one])).values()) {
    const isCandidate = service.id !== task.serviceId && counts(service.spec);
    const rival = isCandidate ? asRival(seeker, service, data) : undefined;
    const matters = rival !== undefined && (rival.willWrite || rival.isOwner || rival.tasks.length > 0);
    if (matters && !runsApart(seeker, rival, data)) {
      rivals.push(rival);
    }
  }
  return rivals;
}

/** False for a job, which ends by itself, and for a service that is stopped or at 0 replicas. */
export function wantsToRun(spec: ServiceSpec): boolean {
  const { mode } = spec;
  return (
    !isStoppedByUser(spec) && (mode.kind === 'global' || (mode.kind === 'replicated' && mode.replicas > 0))
  );
}

/** Undefined if the label of the service lets others write too. */
function asRival({ view, task }: Seeker, service: Service, data: Written): Rival | undefined {
  const { spec } = service;
  const use = writing(nextTask(view, service, task.slot), data.name);
  if (use !== undefined && flagOf(SHARED_WRITES_LABEL, use, spec) === true) {
    return undefined;
  }
  const all = use?.isPerSlot ? view.tasksBySlot(service.id, task.slot) : view.tasksByService(service.id);
  const tasks = all.filter((other) => mayWrite(view, other, data.name));
  const willWrite = use !== undefined && wantsToRun(spec);
  const isOwner =
    willWrite && data.homes.some((home) => writerOf(home, spec.name) && !writerOf(home, task.serviceName));
  // A typed constraint that sends the service away has given up its home.
  const homes = data.homes
    .filter((home) => home.state === 'home' && writerOf(home, spec.name))
    .filter((home) => !service.typedConstraints?.some((one) => !allows(view, [one], home)));
  const isExcluded = !homes.some((home) => allows(view, constraintsOf(task), home));
  const excludedHome = data.isDatabase && use !== undefined && isExcluded ? homes[0] : undefined;
  if (excludedHome !== undefined) {
    return { service, tasks, willWrite, isOwner: true, excludedHome };
  }
  return { service, tasks, willWrite, isOwner };
}

/**
 * An application and its workers share an image and their files by design, so for other data the command must be the same too.
 * A job with a command of its own is a tool, such as a dump or a change of owners. A one-off command may be anything.
 */
function isSameProgram({ task, service }: Seeker, other: ServiceSpec, { isDatabase }: Written): boolean {
  const mine = containerSpecOf(task);
  const theirs = other.task.container;
  const isTool = [service, other].some(
    (spec) => isJob(spec.mode) && !isOneOff(spec) && hasOwnCommand(spec.task.container),
  );
  if (!isSameCommand(mine, theirs) && (isTool || !isDatabase)) {
    return false;
  }
  if (service.labels[ONE_OFF_LABEL] === other.name || other.labels[ONE_OFF_LABEL] === service.name) {
    return true;
  }
  // A built image is named after its stack, so the name in the file counts too.
  const isNamesake = stackOf(service) !== undefined && nameInFile(service) === nameInFile(other);
  return isSameImage(mine, theirs) || isNamesake || (isKnownServer(mine) && isKnownServer(theirs));
}

/**
 * True if the task has files of its own by design. It has a home of its own, or its constraints keep it from the other's
 * nodes. A database's members come in one stack. From elsewhere, such constraints lead to an empty twin.
 */
function runsApart({ view, task, service }: Seeker, rival: Rival, data: Written): boolean {
  const { spec } = rival.service;
  const theirHomes = data.homes.filter((home) => writerOf(home, spec.name) !== undefined);
  const taken = [...theirHomes, ...rival.tasks].map(({ nodeId }) => nodeId);
  const sites = taken.length > 0 ? sitesOf(view, taken) : allowedSites(view, spec);
  const reachable = sites.filter((site) => allows(view, constraintsOf(task), site));
  const own = ownHomes(task, data);
  const kept = own.filter((home) => allows(view, constraintsOf(task), home));
  if (kept.length > 0) {
    return !reachable.some((site) => kept.some(({ nodeId }) => nodeId === site.nodeId));
  }
  const isOfStack = stackOf(service) !== undefined && stackOf(service) === stackOf(spec);
  const isMeant = !data.isDatabase || isOfStack || own.length > 0 || theirHomes.length === 0;
  return isMeant && reachable.length === 0;
}

export function allowedSites(view: ReadView, { task }: ServiceSpec): readonly Site[] {
  const all = Array.from(view.all('node'), ({ id }) => siteOf(view, id));
  return all.filter((site) => allows(view, task.placement?.constraints ?? [], site));
}

export function stackOf({ labels }: ServiceSpec): string | undefined {
  return labels[STACK_LABEL];
}

function nameInFile(spec: ServiceSpec): string | undefined {
  const stack = stackOf(spec);
  return stack === undefined ? undefined : spec.name.slice(stack.length);
}

function sitesOf(view: ReadView, nodeIds: readonly Id[]): readonly Site[] {
  return [...new Set(nodeIds)].map((nodeId) => siteOf(view, nodeId));
}

function ownHomes({ serviceName }: Task, { homes }: Written): readonly Copy[] {
  return homes.filter((home) => writerOf(home, serviceName) !== undefined);
}

/** A task that was given up on a node that is down does not count. It counts again once its node is back. */
function mayWrite(view: ReadView, task: Task, name: string): boolean {
  const isLost = isTerminal(task.desiredState) && isOnDownNode(view, task);
  return isOnNode(task) && !isLost && writing(task, name) !== undefined;
}

function writing(task: Task, name: string): DataUse | undefined {
  return dataUses(task).find((use) => use.name === name && use.isWritten);
}

function isMountOf(task: Task, mount: Mount, name: string): boolean {
  const source = sourceOf(mount);
  return source !== undefined && nameFor(task, source.name) === name;
}
