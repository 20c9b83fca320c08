// Writes the home of a task's data, in the transaction that assigns the task or stores its start.
import { isJob } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import type { ExpectedData } from '../../../shared/model/volumes/mark.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import { type Copy, markOf } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { taskWeight } from '../../store/commit/weight.ts';
import { claimsOf, homeClaims, isScalingDown } from './claims.ts';
import {
  confirmed,
  expectedAt,
  foundMark,
  type HomeWriter,
  leftBehind,
  withMark,
  withNextMark,
} from './marks.ts';
import { destinationOf, isSomewhere } from './destination.ts';
import { changeHome, noRecord } from './change_home.ts';
import { bindingCopies, copiesOf, copyOn, homesProblem, isOnNode, writerOf } from './records.ts';
import { isOnMirror } from './mirror_records.ts';
import { homesOf } from './heirs.ts';
import { nextTasks } from './next_task.ts';
import { stopUsers } from './release.ts';
import { allows, constraintsOf, siteOf } from './whereabouts.ts';

/** A reader that is younger than this came with the same deploy as the writer, and has no copy of its own. */
const SAME_DEPLOY_MS = 60_000;
/** Above this, a record forgets the writers whose services are gone. */
const MAX_REMEMBERED_WRITERS = 100;
/** Bytes of a record without its lists. Generous on purpose. */
const RECORD_BYTES = 1_024;

/** Estimated bytes of the task and of the records that it may change. */
export function weightWithHomes(view: ReadView, task: Task): number {
  return dataUses(task).reduce(
    (sum, { name }) =>
      sum + RECORD_BYTES + JSON.stringify([name, constraintsOf(task), copiesOf(view, name)]).length,
    taskWeight(task),
  );
}

/** The home of a waiting task's data may be known only from reports and old tasks, or have lost its writers. This stores it. */
export function adoptFound(on: HomeWriter, task: Task): void {
  const { tx, places } = on;
  const destination = destinationOf({ view: tx, places }, task);
  if (destination.kind !== 'home' || homesProblem(tx) !== undefined) {
    return;
  }
  const service = tx.get('service', task.serviceId);
  if (service !== undefined) {
    inherit(tx, task, service);
  }
  const { nodeId } = destination.site;
  for (const { name } of destination.data.filter(isSomewhere)) {
    const isWriter = homeClaims(tx, task).some((claim) => claim.name === name && claim.role === 'writer');
    // On a copy with an old mark, only the start of a task begins a generation.
    const state = places.marks.get(nodeId, name)?.state;
    const isOld = (state === 'current' || state === 'left') && foundMark(on, name, nodeId) === undefined;
    if (isWriter && !isOld && copyOn(tx, name, nodeId) === undefined && !hasHome(tx, name, task)) {
      settle(on, { ...task, nodeId }, name, 'found');
    }
  }
}

/**
 * For a task that is being assigned. Other users of its data follow it from now on.
 * @returns the task with the marks that it must find on its node
 */
export function planHomes(on: HomeWriter, task: Task): Task {
  const { tx } = on;
  const data: ExpectedData[] = [];
  const awaitsMirror = dataUses(task).some(({ labels }) => MIRROR_LABEL in labels);
  for (const name of writtenBy(tx, task)) {
    const before = copyOn(tx, name, task.nodeId) ?? newCopy(on, name, task.nodeId);
    if (before.state === 'home') {
      continue;
    }
    // Data that was given up may begin again on its old copy. The task may write there before the leader hears of it.
    const returns = before.mark !== undefined && bindingCopies(tx, name).length === 0;
    const isPlan = before.state === 'planned' || returns;
    const planned = isPlan ? withWriter(tx, { ...before, state: 'planned' }, task) : before;
    const copy = planned.storage === 'local' ? withNextMark(on, name, planned, task) : planned;
    changeHome(tx, 'assigned', name, copy.nextMark === undefined ? copy : { ...copy, beganAt: tx.now });
    if (copy.nextMark !== undefined) {
      data.push({ name, mark: copy.nextMark, accepts: 'any', ...(awaitsMirror && { awaitsMirror }) });
    }
  }
  data.push(...expectAtHomes(on, task));
  return data.length === 0 ? task : { ...task, data };
}

/** Readers and further replicas are checked too, because their start would make an empty volume under the home's name. */
function expectAtHomes(on: HomeWriter, task: Task): readonly ExpectedData[] {
  const caches = claimsOf(on.tx, task).filter(({ role }) => role === 'cache');
  const data: ExpectedData[] = [];
  for (const { name, isShared } of dataUses(task)) {
    const copy = copyOn(on.tx, name, task.nodeId);
    if (
      copy?.state !== 'home' ||
      copy.storage !== 'local' ||
      isShared ||
      caches.some((one) => one.name === name)
    ) {
      continue;
    }
    const home = withMark(on, name, copy);
    changeHome(on.tx, 'assigned', name, home);
    const expected = expectedAt(name, home);
    if (expected !== undefined) {
      data.push(isOnMirror(on.tx, name, task.nodeId) ? { ...expected, awaitsMirror: true } : expected);
    }
  }
  return data;
}

/** For a task that has just started. Its node becomes the home, and an earlier home is left behind. */
export function noteStart(on: HomeWriter, task: Task): void {
  const { tx } = on;
  const isWanted = !isTerminal(task.desiredState);
  for (const { name, role } of isWanted ? claimsOf(tx, task) : []) {
    if (role === 'cache') {
      leaveOthers(tx, task, name);
    }
  }
  const written = isWanted ? writtenBy(tx, task) : [];
  // A replica that was placed while its service had several must not take the home with it.
  const isInPlace = written.length > 0 && !isAstray(on, task);
  for (const name of written) {
    if (copyOn(tx, name, task.nodeId) !== undefined ? isInPlace : !hasHome(tx, name, task)) {
      settle(on, task, name, 'started');
    }
  }
  // The report is late: the service is gone, or has another task. What this one wrote must still be found.
  for (const { name, isWritten } of dataUses(task)) {
    const copy = copyOn(tx, name, task.nodeId);
    if (isWritten && copy?.state === 'planned' && writerOf(copy, task.serviceName) !== undefined) {
      settleLate(tx, name, copy);
    }
  }
}

/** For a plan on which a task may have written unnoticed. It yields to another copy of its data, whatever service has that now. */
export function settleLate(tx: WriteTransaction, name: string, plan: Copy): void {
  const isKin = (other: Copy) =>
    plan.writers.some(({ service }) => writerOf(other, service) !== undefined) ||
    (markOf(plan) !== undefined && markOf(other)?.id === markOf(plan)?.id);
  const others = bindingCopies(tx, name).filter((other) => other.nodeId !== plan.nodeId && isKin(other));
  // A home from a backup of the state is older than the plan's start, which may have been long ago.
  const hasMovedOn = others.some(({ restoredAt }) => restoredAt === undefined);
  for (const outdated of hasMovedOn ? [] : others) {
    stopUsers(tx, [name], outdated.nodeId);
    changeHome(tx, 'newer-copy', name, leftBehind(outdated));
  }
  changeHome(tx, 'started-unseen', name, {
    ...plan,
    state: hasMovedOn && plan.storage === 'local' ? 'left' : 'home',
  });
}

/** For a task that runs. Data without a home gets one here, and the record follows the service's constraints. */
export function adoptRunning(on: HomeWriter, task: Task): void {
  for (const name of writtenBy(on.tx, task)) {
    const copy = copyOn(on.tx, name, task.nodeId);
    if (!hasHome(on.tx, name, task)) {
      settle(on, task, name, 'found');
    } else if (copy?.state === 'home' && writerOf(copy, task.serviceName) !== undefined) {
      changeHome(on.tx, 'noted', name, withWriter(on.tx, copy, task));
    }
  }
}

/** For a service that was just created. */
export function inheritHomes(tx: WriteTransaction, service: Service): void {
  const hasMounts = service.spec.task.container.mounts.length > 0;
  for (const task of hasMounts ? nextTasks(tx, service) : []) {
    inherit(tx, task, service);
  }
}

function inherit(tx: WriteTransaction, task: Task, { spec }: Service): void {
  for (const claim of homeClaims(tx, task)) {
    for (const home of homesOf(tx, task, claim, spec).filter((one) => !writerOf(one, task.serviceName))) {
      changeHome(tx, 'noted', claim.name, withWriter(tx, { ...home, writers: [] }, task));
    }
  }
}

/** A backup from before 1.1.0 has no homes. Those on a manager are written before the restore removes it. */
export function adoptRestored(on: HomeWriter, task: Task): void {
  for (const { name, role } of homeClaims(on.tx, task)) {
    if (role === 'writer' && !hasHome(on.tx, name, task)) {
      settle(on, task, name, 'found');
    }
  }
}

/** True for a placed task whose data has its home on another node. */
export function isAstray({ tx, places }: HomeWriter, task: Task): boolean {
  const destination = destinationOf({ view: tx, places }, task);
  return (
    destination.kind === 'home' &&
    destination.site.nodeId !== task.nodeId &&
    destination.data.some(({ name }) => copyOn(tx, name, destination.site.nodeId)?.state === 'home')
  );
}

function writtenBy(view: ReadView, task: Task): readonly string[] {
  const claims = homeClaims(view, task).filter(
    ({ role, isPerSlot }) => role === 'writer' && (isPerSlot || !isScalingDown(view, task)),
  );
  return claims.length === 0 || homesProblem(view) !== undefined ? [] : claims.map(({ name }) => name);
}

function hasHome(view: ReadView, name: string, { serviceName }: Task): boolean {
  return copiesOf(view, name).some(
    (copy) => copy.state === 'home' && writerOf(copy, serviceName) !== undefined,
  );
}

function settle(on: HomeWriter, task: Task, name: string, cause: 'found' | 'started'): void {
  const { tx } = on;
  const before = copyOn(tx, name, task.nodeId) ?? newCopy(on, name, task.nodeId);
  const marked = (): Copy => {
    const found = markOf(before) === undefined ? foundMark(on, name, task.nodeId) : undefined;
    return found === undefined ? withNextMark(on, name, before, task) : confirmed(before, found);
  };
  // A removed service that only had a plan here must not keep the home when the data moves on.
  const planners = before.writers.filter(({ service }) => tx.byName('service', service).length > 0);
  const born = (): Copy => ({
    ...(before.storage === 'local' ? marked() : before),
    state: 'home',
    writers: before.state === 'left' || before.mark !== undefined ? [] : planners,
    apart: readersElsewhere(tx, name, task.nodeId, cause === 'found' ? 0 : SAME_DEPLOY_MS),
  });
  const { restoredAt: _, ...written } = before;
  const home = cause === 'started' ? written : before;
  changeHome(tx, cause, name, withWriter(tx, before.state === 'home' ? home : born(), task));
  leaveOthers(tx, task, name);
}

/** Takes the task's service out of the records of other nodes. Jobs go with it, because they work on its data. */
function leaveOthers(tx: WriteTransaction, task: Task, name: string): void {
  const isOfJob = (service: string) => tx.byName('service', service).some(({ spec }) => isJob(spec.mode));
  for (const copy of copiesOf(tx, name).filter(({ nodeId }) => nodeId !== task.nodeId)) {
    const isRemoved = tx.get('node', copy.nodeId) === undefined;
    if (copy.state === 'left' ? !isRemoved : writerOf(copy, task.serviceName) === undefined) {
      continue;
    }
    const writers = copy.writers.filter(
      ({ service }) => service !== task.serviceName && (isOfJob(task.serviceName) || !isOfJob(service)),
    );
    if (writers.length > 0 && copy.state !== 'left') {
      changeHome(tx, 'started-elsewhere', name, { ...copy, writers });
    } else if (isRemoved || copy.storage !== 'local') {
      changeHome(tx, 'started-elsewhere', name, noRecord(copy.nodeId));
    } else if (copy.state === 'home') {
      changeHome(tx, 'started-elsewhere', name, leftBehind(copy));
    }
  }
}

function newCopy({ tx, places }: HomeWriter, name: string, nodeId: Id): Copy {
  const storage = places.get(nodeId, name)?.storage ?? 'local';
  return { ...siteOf(tx, nodeId), state: 'planned', storage, writers: [], apart: [] };
}

function withWriter(view: ReadView, copy: Copy, task: Task): Copy {
  const known = writerOf(copy, task.serviceName);
  const present = view.get('service', task.serviceId)?.spec.task.placement?.constraints ?? [];
  const constraints = allows(view, present, copy) ? present : (known?.constraints ?? constraintsOf(task));
  const isFull = copy.writers.length >= MAX_REMEMBERED_WRITERS;
  const writers = copy.writers
    .filter((one) => one !== known && !(isFull && view.byName('service', one.service).length === 0))
    .concat({ ...known, service: task.serviceName, slot: task.slot, constraints })
    .sort((a, b) => (a.service < b.service ? -1 : 1));
  const hostname = view.get('node', copy.nodeId)?.description?.hostname ?? copy.hostname;
  return { ...copy, hostname, writers };
}

/** Names of the services that have read a copy of their own on another node for at least so long. */
function readersElsewhere(tx: WriteTransaction, name: string, nodeId: Id, ageMs: number): readonly string[] {
  const readsOwnCopy = (task: Task) =>
    isOnNode(task) &&
    task.nodeId !== nodeId &&
    copyOn(tx, name, task.nodeId) === undefined &&
    homeClaims(tx, task).some((claim) => claim.name === name && claim.role === 'follower');
  return tx
    .servicesByData(name)
    .filter(({ meta, spec }) => meta.createdAt <= tx.now - ageMs && !isJob(spec.mode))
    .filter(({ id }) => tx.tasksByService(id).some(readsOwnCopy))
    .map(({ spec }) => spec.name);
}
