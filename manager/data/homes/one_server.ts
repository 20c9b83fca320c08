// What the managers do about second servers. The node is the guard (worker/volume/databases), so this covers only what no
// node can see: a replica that begins empty elsewhere, a file server, and a node of 1.2.0. Pure.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { isImageVolume } from '../../../shared/image_volumes.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { type Copy, dataText, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import {
  hasOnlyFlags,
  isSameImage,
  isSameProgram,
  type Program,
  startedKind,
} from '../../../shared/server_command.ts';
import { type DataUse, dataUses, nameFor, unsharedWrites } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import { isOnDownNode } from '../../store/lost_task.ts';
import { isSingle } from './claims.ts';
import { type Database, databaseOf, programOf, writersOf } from './databases.ts';
import { nextTask } from './next_task.ts';
import { copiesOf, hasStarted, isOnNode, usersOn, writerOf } from './records.ts';
import { allows, type HomeSources, siteOf } from './whereabouts.ts';

const LABEL = `the label ${SHARED_WRITES_LABEL}=true`;

export interface Verdict {
  readonly warnings: readonly string[];
  readonly refusal?: {
    readonly text: string;
    /** The first server, if it is of the same stack. A deploy may be about to remove it. Else empty. */
    readonly rival: string;
  };
}

/**
 * Judges only what a command adds, so a stored service can always be updated.
 * @param service as it will be stored
 */
export function judgeServers(sources: HomeSources, service: Service): Verdict {
  const { view } = sources;
  const { spec } = service;
  const stored = view.get('service', service.id);
  const grows = tasksOf(spec) > tasksOf(stored?.spec);
  const growth = grows ? growthRefusal(sources, service) : undefined;
  if (growth !== undefined) {
    return { warnings: [], refusal: { text: growth, rival: '' } };
  }
  const hadSplit = stored !== undefined && splitsOf(view, stored).length > 0;
  const warnings = grows || !hadSplit ? splitsOf(view, service).map(({ text }) => text) : [];
  const written = stored === undefined ? [] : unsharedWrites(nextTask(view, stored, 1));
  const task = nextTask(view, service, 1);
  const mayStart = tasksOf(spec) > 0 && !isOneOff(spec);
  for (const use of mayStart ? guardedUses(task).filter(({ name }) => !written.includes(name)) : []) {
    const database = databaseOf(sources, use);
    const first = unguardedServer(view, task, use, database);
    if (first !== undefined) {
      const rival = isSameStack(spec, first) ? first.name : '';
      return { warnings, refusal: { text: secondServerText(use, first.name, spec.name), rival } };
    }
    warnings.push(...twinWarnings(view, service, use, database));
  }
  return { warnings };
}

/** Why a service with several replicas would have second servers. Undefined if it would not. */
export function growthRefusal(sources: HomeSources, service: Service): string | undefined {
  const { view } = sources;
  const { spec } = service;
  if (isJob(spec.mode) || isSingle(spec)) {
    return undefined;
  }
  const task = nextTask(view, service, 1);
  const use = guardedUses(task).find((one) => {
    const database = databaseOf(sources, one);
    if (!database?.servers.includes(spec.name) || (one.isPerSlot && !isLoneImageVolume(view, task, one))) {
      return false;
    }
    // Without a home, the service began with several replicas, as a cluster does.
    return database.isShared || (ownHome(view, spec, one) !== undefined && !keepsApart(spec));
  });
  return use && growthText(use, spec, view.get('service', service.id) !== undefined);
}

/** Why the task must not get a node now. No command was there to refuse it, as for a service that 1.2.0 has stored. */
export function serverHold(sources: HomeSources, task: Task): string | undefined {
  const { view } = sources;
  const spec = view.get('service', task.serviceId)?.spec;
  // The service may have got the label after the task was made.
  for (const use of guardedUses({ ...task, labels: spec?.labels ?? {} })) {
    const database = databaseOf(sources, use);
    if (spec === undefined || database === undefined) {
      continue;
    }
    const home = database.servers.includes(spec.name) ? ownHome(view, spec, use) : undefined;
    const isFurther = home !== undefined && writerOf(home, spec.name)?.slot !== task.slot;
    const mayBeHeld = isFurther && !isJob(spec.mode) && !isSingle(spec) && !keepsApart(spec);
    if (mayBeHeld && !view.tasksBySlot(task.serviceId, task.slot).some(hasStarted)) {
      return `waits, because ${growthText(use, spec, true)}`;
    }
    const first =
      unguardedServer(view, task, use, database)?.name ?? unguardedTask(view, task, use, database);
    if (first !== undefined) {
      return `waits, because ${first === spec.name ? growthText(use, spec, true) : secondServerText(use, first, spec.name)}`;
    }
  }
  return undefined;
}

/** The data that has a home from a single replica, and of which further replicas get an empty copy on other nodes. */
export function splitsOf(view: ReadView, service: Service): readonly { name: string; text: string }[] {
  const { spec } = service;
  if (isJob(spec.mode) || isSingle(spec) || isStoppedByUser(spec)) {
    return [];
  }
  const constraints = spec.task.placement?.constraints ?? [];
  const splits = [];
  for (const use of guardedUses(nextTask(view, service, 1)).filter(({ isPerSlot }) => !isPerSlot)) {
    const home = ownHome(view, spec, use);
    const isElsewhere = ({ id }: { id: string }) =>
      id !== home?.nodeId && allows(view, constraints, siteOf(view, id));
    if (home !== undefined && [...view.all('node')].some(isElsewhere)) {
      const ways = home.isDatabase
        ? `Keep one replica. If the replicas form a cluster, set ${LABEL}`
        : `Keep one replica, constrain them to ${home.hostname}, or use shared storage. If that is meant, set ${LABEL}`;
      const fact = `${dataText(use.name)} is on ${home.hostname}, so the replicas of ${spec.name} on other nodes write a separate copy that begins empty`;
      splits.push({ name: use.name, text: `${fact}. ${ways}` });
    }
  }
  return splits;
}

/** False for a job, which ends by itself, and for a service that is stopped or at 0 replicas. */
export function wantsToRun(spec: ServiceSpec): boolean {
  return !isStoppedByUser(spec) && !isJob(spec.mode) && tasksOf(spec) > 0;
}

/** One file was deployed under two names. The services of one stack share their data by design. */
function twinWarnings(
  view: ReadView,
  { id, spec }: Service,
  use: DataUse,
  database?: Database,
): readonly string[] {
  const twin = writersOf(view, use.name)
    .filter((other) => other.id !== id && wantsToRun(other.spec) && !isSameStack(spec, other.spec))
    .find((other) =>
      isSameProgram(programOf(spec.task.container), programOf(other.spec.task.container)),
    )?.spec;
  if (twin === undefined) {
    return [];
  }
  return database?.servers.includes(twin.name)
    ? [`its task will wait, because ${secondServerText(use, twin.name, spec.name)}`]
    : [
        `${twin.name} has the same image and command, and also writes ${dataText(use.name)}. If that is not meant, remove one of them or give it other data`,
      ];
}

/** The service that serves the database, where no node would keep this task from it. */
function unguardedServer(
  view: ReadView,
  task: Task,
  use: DataUse,
  database?: Database,
): ServiceSpec | undefined {
  if (database === undefined || database.isGuarded || database.servers.includes(task.serviceName)) {
    return undefined;
  }
  return writersOf(view, use.name)
    .map(({ spec }) => spec)
    .filter((spec) => database.servers.includes(spec.name) && wantsToRun(spec))
    .find((spec) => isSameServer(programOf(containerSpecOf(task)), programOf(spec.task.container)));
}

/** The same for a task, which may be another replica, or of a service that was just removed. @returns its service */
function unguardedTask(view: ReadView, task: Task, use: DataUse, database: Database): string | undefined {
  const isSameReplica = (other: Task) => other.serviceId === task.serviceId && other.slot === task.slot;
  const isGivenUp = (other: Task) => isTerminal(other.desiredState) && isOnDownNode(view, other);
  return (database.isGuarded ? [] : database.nodeIds)
    .flatMap((nodeId) => usersOn(view, use.name, nodeId))
    .filter((other) => isOnNode(other) && !isSameReplica(other) && !isGivenUp(other))
    .filter((other) => unsharedWrites(other).includes(use.name))
    .find((other) => isSameServer(programOf(containerSpecOf(task)), programOf(containerSpecOf(other))))
    ?.serviceName;
}

/** The managers do not know the command of an image. So two specs of one image also count if neither runs a tool. */
function isSameServer(a: Program, b: Program): boolean {
  const runsNoTool = ({ words }: Program) =>
    words.length === 0 || hasOnlyFlags(words) || startedKind(words) !== undefined;
  return isSameProgram(a, b) || (isSameImage(a, b) && runsNoTool(a) && runsNoTool(b));
}

function guardedUses(task: Task): readonly DataUse[] {
  const names = unsharedWrites(task);
  return dataUses(task).filter(({ name }) => names.includes(name));
}

function ownHome(view: ReadView, { name }: ServiceSpec, use: DataUse): Copy | undefined {
  return copiesOf(view, use.name)
    .filter(({ state, storage }) => state !== 'left' && storage === 'local')
    .find((copy) => writerOf(copy, name) !== undefined);
}

/** True if no two tasks of the service can share a node. */
function keepsApart({ mode, task, endpoint }: ServiceSpec): boolean {
  const hasHostPort = endpoint?.ports.some((port) => port.mode === 'host' && port.published > 0) === true;
  return mode.kind === 'global' || task.placement?.maxReplicas === 1 || hasHostPort;
}

/** The name of an image's `VOLUME` has the slot, but no person chose that. So the second slot would get an empty twin. */
function isLoneImageVolume(view: ReadView, task: Task, { name }: DataUse): boolean {
  const mount = containerSpecOf(task).mounts.find(
    (one) => isImageVolume(one) && nameFor(task, one.source) === name,
  );
  const twin = mount && nameFor({ ...task, slot: task.slot + 1 }, mount.source);
  return twin !== undefined && copiesOf(view, twin).length === 0;
}

function tasksOf(spec: ServiceSpec | undefined): number {
  if (spec === undefined) {
    return 0;
  }
  return spec.mode.kind === 'replicated' ? spec.mode.replicas : Number.POSITIVE_INFINITY;
}

function isSameStack(a: ServiceSpec, b: ServiceSpec): boolean {
  return STACK_LABEL in a.labels && a.labels[STACK_LABEL] === b.labels[STACK_LABEL];
}

function growthText({ name }: DataUse, spec: ServiceSpec, isStored: boolean): string {
  const canScale = isStored && spec.mode.kind === 'replicated';
  const way = canScale ? `Keep one replica: \`skein service scale ${spec.name}=1\`` : 'Use one replica';
  const harm = `a further replica of ${spec.name} would be a second server on its files, or begin empty`;
  return `${dataText(name)} is a database, and ${harm}. ${way}. If the replicas form a cluster, set ${LABEL}`;
}

function secondServerText({ name }: DataUse, first: string, second: string): string {
  return `${dataText(name)} is the database of ${first}, and ${second} would be a second server for it. Stop or remove the first, or give ${second} other data. If it is no second server, mount the data read-only or set ${LABEL}`;
}
