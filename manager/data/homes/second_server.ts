// Says what becomes of a second server that one_server.ts has found. On a database's files a command is refused, and a
// task waits. For other data, the command and the doctor warn. Pure.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { dataText, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { claimsOf, isSingle } from './claims.ts';
import {
  allowedSites,
  isLoneImageVolume,
  outgrownHome,
  predecessor,
  type Rival,
  rivalsOf,
  siblingAtHome,
  stackOf,
  suspectsOf,
  type Written,
  wantsToRun,
  writtenData,
} from './one_server.ts';
import { copiesOf, hasStarted, writerOf } from './records.ts';
import { nextTask } from './next_task.ts';
import type { HomeSources, Seeker } from './whereabouts.ts';

/** A node looks at new files within a second, and tells the leader within another. */
const REPORT_MS = 3_000;
/** A first copy that does not come up holds the second no longer than this. */
const FIRST_START_MS = 30_000;
const LABEL = `the label ${SHARED_WRITES_LABEL}=true`;

/** A service shares data with another copy of its program. */
export interface Sharing {
  /** Of the data. */
  readonly name: string;
  /** Else a warning is enough. */
  readonly isSecondServer: boolean;
  /** Absent: the service's own replicas share it. */
  readonly other?: Service;
  readonly text: string;
}

export interface Verdict {
  readonly warnings: readonly string[];
  readonly refusal?: {
    readonly text: string;
    /** The first server, if it is of the same stack. A deploy may be about to remove it. Else empty. */
    readonly rival: string;
  };
}

/** Why the task must not get a node now; undefined if it may. */
export function serverHold(sources: HomeSources, task: Task, now: number): string | undefined {
  const service = dataUses(task).length === 0 ? undefined : sources.view.get('service', task.serviceId)?.spec;
  if (service === undefined) {
    return undefined;
  }
  const seeker = { ...sources, task, service };
  for (const data of writtenData(seeker)) {
    const reason = holdFor(seeker, data, now);
    if (reason !== undefined) {
      return reason;
    }
  }
  return undefined;
}

function holdFor(seeker: Seeker, data: Written, now: number): string | undefined {
  const { task, service } = seeker;
  const home = outgrownHome(seeker, data);
  const isFurther =
    home !== undefined &&
    (service.mode.kind === 'global'
      ? task.nodeId !== home.nodeId
      : writerOf(home, task.serviceName)?.slot !== task.slot);
  if (data.isDatabase && isFurther) {
    return `waits, because ${growthText(seeker, data)}`;
  }
  const rivals = rivalsOf(seeker, data).filter(({ tasks, isOwner }) => isOwner || tasks.length > 0);
  const [rival] = rivals;
  if (data.isDatabase && rival !== undefined) {
    return `waits, because ${rivalText(service.name, rival, data)}`;
  }
  const ending =
    (data.isDatabase ? siblingAtHome(seeker, data) : undefined) ??
    (data.isDatabase || isSingle(service) ? predecessor(seeker, data) : undefined);
  if (ending !== undefined) {
    return `waiting until ${ending.serviceName}.${ending.slot} has ended, because it writes ${dataText(data.name)}`;
  }
  return (isFurther || rival !== undefined) && wantsToRun(service) && awaitsReport(seeker, rivals, now)
    ? `waiting until its node has told whether ${dataText(data.name)} is a database`
    : undefined;
}

/** The first copy may just have made a database's files. So the first task of a second copy lets the report arrive. */
function awaitsReport({ view, task }: Seeker, rivals: readonly Rival[], now: number): boolean {
  const ageMs = now - task.meta.createdAt;
  const isFresh = ({ status }: Task) => status.state !== 'running' || now < status.timestamp + REPORT_MS;
  const isEarly =
    ageMs < REPORT_MS || (ageMs < FIRST_START_MS && rivals.some(({ tasks }) => tasks.some(isFresh)));
  return isEarly && !view.tasksBySlot(task.serviceId, task.slot || task.nodeId).some(hasStarted);
}

/**
 * Judges a command. It is refused only for a second server that it adds, so a stored service can still be updated.
 * @param service as it will be stored
 */
export function judgeServers(sources: HomeSources, service: Service): Verdict {
  const stored = sources.view.get('service', service.id);
  const before = stored === undefined ? [] : sharingsOf(sources, stored);
  const grows = replicasOf(service) > replicasOf(stored);
  const added = sharingsOf(sources, service, stored).filter(
    ({ name, other, isSecondServer }) =>
      (other === undefined && grows) ||
      !before.some(
        (old) => old.name === name && old.other?.id === other?.id && old.isSecondServer === isSecondServer,
      ),
  );
  const warnings = added.filter(({ isSecondServer }) => !isSecondServer).map(({ text }) => text);
  const refused = added.filter(({ isSecondServer }) => isSecondServer);
  const stack = stackOf(service.spec);
  const isOfStack = ({ other }: Sharing) =>
    stack !== undefined && other !== undefined && stackOf(other.spec) === stack;
  const first = refused.find((one) => !isOfStack(one)) ?? refused[0];
  if (first === undefined) {
    return { warnings };
  }
  return {
    warnings,
    refusal: { text: first.text, rival: isOfStack(first) ? (first.other?.spec.name ?? '') : '' },
  };
}

/** For the doctor. Of two services, the younger one tells. */
export function storedSharings(sources: HomeSources, service: Service): readonly Sharing[] {
  return (
    isStoppedByUser(service.spec) && !isJob(service.spec.mode) ? [] : sharingsOf(sources, service)
  ).filter(({ other }) => other === undefined || other.meta.createdAt <= service.meta.createdAt);
}

/** @param stored the service before a command changes it */
function sharingsOf(sources: HomeSources, service: Service, stored?: Service): readonly Sharing[] {
  const { spec } = service;
  const hasNoReplica = spec.mode.kind === 'replicated' && spec.mode.replicas === 0;
  if (spec.task.container.mounts.length === 0 || hasNoReplica) {
    return [];
  }
  const seeker = { ...sources, task: nextTask(sources.view, service, 1), service: spec, changed: service };
  const sharings: Sharing[] = [];
  for (const data of writtenData(seeker)) {
    const { name, isDatabase: isSecondServer } = data;
    const text = replicasText(seeker, data, stored);
    if (text !== undefined) {
      sharings.push({ name, isSecondServer, text });
    }
    // A stopped service is nobody's rival. Its own replicas count, because they all come with its start.
    if (!isJob(spec.mode) && !wantsToRun(spec)) {
      continue;
    }
    const rival = rivalsOf(seeker, data).find((one) => one.willWrite || one.excludedHome);
    if (rival !== undefined) {
      sharings.push({ name, isSecondServer, other: rival.service, text: rivalText(spec.name, rival, data) });
    }
    const suspect = suspectsOf(seeker, data).find(({ willWrite }) => willWrite);
    if (suspect !== undefined) {
      sharings.push({
        name,
        isSecondServer: false,
        other: suspect.service,
        text: suspectText(spec.name, suspect, data),
      });
    }
  }
  return sharings;
}

/** Undefined if the replicas of the service do the data no harm. */
function replicasText(seeker: Seeker, data: Written, stored: Service | undefined): string | undefined {
  const { view, service } = seeker;
  const home = outgrownHome(seeker, data);
  if (data.isDatabase) {
    // Shared storage has no home, so only the command shows that the service had one replica.
    const wasOnlyWriter =
      stored !== undefined &&
      replicasOf(stored) === 1 &&
      claimsOf(view, nextTask(view, stored, 1)).some(
        ({ name, role }) => name === data.name && role === 'writer',
      );
    const wasReleased =
      stored?.spec.mode.kind === 'replicated' &&
      replicasOf(stored) === 0 &&
      copiesOf(view, data.name).some(
        (copy) => copy.state === 'left' && writerOf(copy, service.name) !== undefined,
      );
    const grows = (wasOnlyWriter || wasReleased) && !isSingle(service) && !data.isPerSlot;
    const hadOne = stored === undefined ? !isStored(seeker) : replicasOf(stored) <= 1;
    const getsTwin =
      hadOne && service.mode.kind === 'replicated' && !isSingle(service) && isLoneImageVolume(seeker, data);
    return home !== undefined || grows || getsTwin ? growthText(seeker, data) : undefined;
  }
  if (
    home?.storage !== 'local' ||
    allowedSites(view, service).every(({ nodeId }) => nodeId === home.nodeId)
  ) {
    return undefined;
  }
  return `${dataText(data.name)} is on ${home.hostname}, so the replicas of ${service.name} on other nodes write a separate copy that begins empty. Keep one replica, constrain them to ${home.hostname}, or use shared storage. If that is meant, set ${LABEL}`;
}

function growthText(seeker: Seeker, data: Written): string {
  const { name } = data;
  const home = seeker.service.mode.kind === 'global' ? outgrownHome(seeker, data) : undefined;
  const pin = home === undefined ? '' : `, or let it run only on ${home.hostname}, which has the data`;
  const { mode, name: serviceName } = seeker.service;
  const harm = 'would be a second server on its files, or begin empty';
  const way =
    mode.kind === 'replicated' && isStored(seeker)
      ? `, and a further replica of ${serviceName} ${harm}. Keep one replica: \`skein service scale ${serviceName}=1\``
      : ` that has had one server. A further task ${harm}. Use the mode replicated, with one replica${pin}`;
  return `${dataText(name)} is a database${way}. If the replicas form a cluster, set ${LABEL}`;
}

function suspectText(serviceName: string, { service }: Rival, { name }: Written): string {
  const other = service.spec.name;
  return `${dataText(name)} is a database, and both ${other} and ${serviceName} mount it as a server would. Two servers lose rows, so remove one of them. If one is no server, mount the data read-only there, or set ${LABEL}`;
}

function isStored({ view, task }: Seeker): boolean {
  return view.get('service', task.serviceId) !== undefined;
}

function rivalText(
  serviceName: string,
  { service, excludedHome }: Rival,
  { name, isDatabase }: Written,
): string {
  const other = service.spec.name;
  if (isDatabase && isOneOff(service.spec)) {
    return `the command ${other} writes ${dataText(name)}, which is a database. Let it end, or end it with \`skein service rm ${other}\``;
  }
  if (excludedHome !== undefined) {
    return `${dataText(name)} is the database of ${other}, and ${serviceName} would be a second server that begins empty, because its constraints exclude ${excludedHome.hostname}. Let it run there, or give it other data. If that is meant, set ${LABEL}`;
  }
  const stop =
    service.spec.mode.kind === 'replicated'
      ? `Stop the first with \`skein service scale ${other}=0\``
      : `Remove the first with \`skein service rm ${other}\``;
  return isDatabase
    ? `${dataText(name)} is the database of ${other}, and ${serviceName} would be a second server for it. ${stop}, or give ${serviceName} other data. If it is no second server, mount the data read-only or set ${LABEL}`
    : `${other} and ${serviceName} run the same program, and both write ${dataText(name)}. Remove one of them, or give it other data. If that is meant, set ${LABEL}`;
}

function replicasOf(service: Service | undefined): number {
  return service?.spec.mode.kind === 'replicated' ? service.spec.mode.replicas : 0;
}
