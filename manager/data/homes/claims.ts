// Decides which data a task depends on, and what that means when its node is silent or its service is updated. Pure.
import { isOneOff, ONE_OFF_LABEL } from '../../../shared/api/one_off.ts';
import { isJob, isPerNode } from '../../../shared/model/job.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { isFolder, SHARED_WRITES_LABEL, WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import { type DataUse, dataUses, labelFlag } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { bindingCopies, copiesOf, copyOn, writerOf } from './records.ts';

export interface Claim extends DataUse {
  /**
   * A `writer` is the only replica that writes the data, and gives it a home. A `follower` runs where others have their
   * home. A `cache` would be a writer, but a label lets it start anywhere.
   */
  readonly role: 'writer' | 'follower' | 'cache';
}

/** What the orchestrator must know of a task that depends on data. */
export interface Tie {
  /** Its data is on its node, so it does not move. */
  readonly hasHome: boolean;
  /** It writes shared storage, and no successor on any node may start before it is known to have ended. */
  readonly isExclusive: boolean;
  /** A successor may run beside it. */
  readonly mayOverlap: boolean;
  /** Its mirror has taken over, so none of its writes succeeds. On a disk that hangs, it cannot even end. */
  readonly isFenced?: true;
}

export type TieLookup = (task: Task) => Tie | undefined;

/** @param spec of the task's service, if that is not stored yet */
export function claimsOf(view: ReadView, task: Task, spec?: ServiceSpec): readonly Claim[] {
  const uses = dataUses(task);
  const service = uses.length === 0 ? undefined : (spec ?? view.get('service', task.serviceId)?.spec);
  if (service === undefined || isPerNode(service.mode)) {
    return [];
  }
  const clusterLabels = clusterOf(view)?.spec.labels;
  return uses.flatMap((use): Claim[] => {
    const waits = waitsFor(use, service) ?? labelFlag(WAIT_LABEL, clusterLabels) ?? true;
    if (waits && isOneOff(service) && isGuest(view, task, use)) {
      return [{ ...use, role: 'follower' }];
    }
    if (use.isWritten && (isSingle(service) || use.isPerSlot || keepsHome(view, task, use))) {
      return [{ ...use, role: waits ? 'writer' : 'cache' }];
    }
    return waits && follows(use, service) ? [{ ...use, role: 'follower' }] : [];
  });
}

/** The claims that give a home or need one. */
export function homeClaims(view: ReadView, task: Task, spec?: ServiceSpec): readonly Claim[] {
  return claimsOf(view, task, spec).filter(({ role, isShared }) => role !== 'cache' && !isShared);
}

export function tieOf(view: ReadView, task: Task, spec?: ServiceSpec): Tie | undefined {
  const storage = ({ name, isShared }: Claim) =>
    isShared ? 'shared' : (copyOn(view, name, task.nodeId)?.storage ?? 'local');
  const claims = claimsOf(view, task, spec);
  const written = claims.filter((one) => one.role === 'writer' && storage(one) !== 'none');
  const hasHome = claims.some((one) => isAtHome(view, task, one));
  if (written.length === 0 && !hasHome) {
    return undefined;
  }
  const service = spec ?? view.get('service', task.serviceId)?.spec;
  const isTakenOver = ({ name }: Claim) =>
    copyOn(view, name, task.nodeId)?.state === 'left' &&
    view.byName('mirror', name).some(({ mirror }) => mirror?.nodeId === task.nodeId);
  return {
    ...(written.length > 0 && written.every(isTakenOver) && { isFenced: true }),
    hasHome,
    isExclusive: written.some((one) => storage(one) === 'shared' && waitsFor(one, service)),
    mayOverlap: written.every((one) => flagOf(SHARED_WRITES_LABEL, one, service)),
  };
}

/** True if this claim keeps the task on its node. A writer's data counts as local until the node says otherwise. */
export function isAtHome(view: ReadView, { nodeId }: Task, { name, role, isShared }: Claim): boolean {
  const copy = copyOn(view, name, nodeId);
  const isLocal = !isShared && (copy?.storage ?? 'local') === 'local';
  return isLocal && (role === 'writer' || (role === 'follower' && copy?.state === 'home'));
}

/** True if the service runs one task at a time. */
export function isSingle({ mode }: ServiceSpec): boolean {
  return mode.kind === 'replicated-job'
    ? Math.min(mode.maxConcurrent, mode.totalCompletions) <= 1
    : mode.kind === 'replicated' && mode.replicas <= 1;
}

/** Until the orchestrator has chosen the one replica that stays, each of them looks like the only writer. */
export function isScalingDown(view: ReadView, { serviceId, slot }: Task): boolean {
  const mode = view.get('service', serviceId)?.spec.mode;
  return (
    mode?.kind === 'replicated' &&
    mode.replicas <= 1 &&
    (view.taskCounts(serviceId).desired > 2 ||
      view.tasksByService(serviceId).some((other) => other.slot !== slot && other.desiredState !== 'remove'))
  );
}

/** A stack file has labels for the service and for its containers, and people mix them up. Both count. */
export function flagOf(label: string, use: DataUse, service: ServiceSpec | undefined): boolean | undefined {
  return labelFlag(label, use.labels, service?.labels, service?.task.container.labels);
}

/** Undefined if the spec does not say. A plugin's volume may be a disk that two writers would destroy. */
function waitsFor(use: DataUse, service: ServiceSpec | undefined): boolean | undefined {
  return flagOf(WAIT_LABEL, use, service) ?? (use.plugin === undefined ? undefined : true);
}

/** A one-off command gives no home to data that has one, or of which several replicas have a copy each. */
function isGuest(view: ReadView, { serviceName, labels }: Task, { name }: DataUse): boolean {
  return (
    bindingCopies(view, name).some((copy) => writerOf(copy, serviceName) === undefined) ||
    view.byName('service', labels[ONE_OFF_LABEL] ?? '').some(({ spec }) => !isSingle(spec))
  );
}

/** True for the replica that was the only one before its service grew. */
function keepsHome(view: ReadView, task: Task, { name }: DataUse): boolean {
  return copiesOf(view, name).some(
    (copy) =>
      copy.state !== 'left' &&
      copy.storage === 'local' &&
      writerOf(copy, task.serviceName)?.slot === task.slot,
  );
}

/** Several replicas follow a volume, unless they cannot share a node. A folder that they read is on each node by design. */
function follows({ name, isWritten }: DataUse, service: ServiceSpec): boolean {
  if (isSingle(service) || isJob(service.mode)) {
    return true;
  }
  const isSpread =
    (service.task.placement?.maxReplicas ?? 0) > 0 ||
    service.endpoint?.ports.some(({ mode, published }) => mode === 'host' && published > 0) === true;
  return !isWritten && !isFolder(name) && !isSpread;
}
