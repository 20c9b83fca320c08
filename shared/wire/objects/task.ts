// Codec of tasks and of the status that workers report.
import { joinParts, type OwnPart, type SharedPart } from '../../model/task_parts.ts';
import { taskSpecOf } from '../../model/task_spec.ts';
import {
  type ContainerStatus,
  type ContainerTask,
  type Task,
  type TaskState,
  type TaskStatus,
  UNHEALTHY_ERROR,
} from '../../model/task.ts';
import { decodeClaim, encodeClaim } from './address_claim.ts';
import { decodeAttachment, decodePort, encodeAttachment, encodePort } from './endpoint.ts';
import type { Mutable } from '../fields.ts';
import { decodeTime, encodeTime, enumCodec, integer, nonEmpty, required } from '../fields.ts';
import type { ContainerStatus__Output } from '../generated/skein/v1/ContainerStatus.ts';
import type { Task__Output } from '../generated/skein/v1/Task.ts';
import type { TaskState__Output } from '../generated/skein/v1/TaskState.ts';
import type { TaskStatus__Output } from '../generated/skein/v1/TaskStatus.ts';
import { decodeExpected, encodeExpected } from './mark.ts';
import { decodeLogDriver, decodeMeta, encodeLogDriver, encodeMeta } from './meta.ts';
import { decodeGeneric, encodeGeneric } from './resources.ts';
import type { Encoded } from '../schema.ts';
import { decodeEndpoint, encodeEndpoint } from './service.ts';
import { decodeTaskSpec, encodeTaskSpec } from './task_spec.ts';

const taskState = enumCodec<TaskState__Output, TaskState>()({
  TASK_STATE_UNSPECIFIED: undefined,
  TASK_STATE_NEW: 'new',
  TASK_STATE_PENDING: 'pending',
  TASK_STATE_ASSIGNED: 'assigned',
  TASK_STATE_ACCEPTED: 'accepted',
  TASK_STATE_PREPARING: 'preparing',
  TASK_STATE_READY: 'ready',
  TASK_STATE_STARTING: 'starting',
  TASK_STATE_RUNNING: 'running',
  TASK_STATE_COMPLETE: 'complete',
  TASK_STATE_SHUTDOWN: 'shutdown',
  TASK_STATE_FAILED: 'failed',
  TASK_STATE_REJECTED: 'rejected',
  TASK_STATE_REMOVE: 'remove',
  TASK_STATE_ORPHANED: 'orphaned',
});

function encodeContainerStatus(status: ContainerStatus): Encoded<ContainerStatus__Output> {
  return { containerId: status.containerId, pid: status.pid, exitCode: status.exitCode };
}

function decodeContainerStatus(wire: ContainerStatus__Output): ContainerStatus {
  return {
    containerId: wire.containerId,
    pid: integer(wire.pid, 'ContainerStatus.pid'),
    exitCode: integer(wire.exitCode, 'ContainerStatus.exit_code'),
  };
}

export function encodeTaskStatus(status: TaskStatus): Encoded<TaskStatus__Output> {
  return {
    state: taskState.encode(status.state),
    timestampUs: encodeTime(status.timestamp),
    message: status.message,
    error: status.error,
    container: status.container && encodeContainerStatus(status.container),
    ports: status.ports.map(encodePort),
    blockedBy: status.blockedBy ?? '',
    unhealthy: status.unhealthy ?? false,
    unready: status.unready,
    exposedPort: status.exposedPort,
    errorCode: status.errorCode ?? '',
  };
}

export function decodeTaskStatus(wire: TaskStatus__Output): TaskStatus {
  const status: Mutable<TaskStatus> = {
    state: taskState.decode(wire.state, 'TaskStatus.state'),
    timestamp: decodeTime(wire.timestampUs, 'TaskStatus.timestamp'),
    message: wire.message,
    error: wire.error,
    ports: wire.ports.map(decodePort),
  };
  if (wire.container) {
    status.container = decodeContainerStatus(wire.container);
  }
  if (wire.blockedBy !== '') {
    status.blockedBy = wire.blockedBy;
  }
  if (wire.unhealthy ?? isUnhealthyByText(wire)) {
    status.unhealthy = true;
  }
  if (wire.exposedPort !== undefined) {
    status.exposedPort = wire.exposedPort;
  }
  if (wire.unready) {
    status.unready = true;
  }
  if (wire.errorCode !== '') {
    status.errorCode = wire.errorCode;
  }
  return status;
}

/** Releases before 1.0.0 tell the health of a task only by the text of its error. */
function isUnhealthyByText({ error }: TaskStatus__Output): boolean {
  return error === UNHEALTHY_ERROR;
}

export function encodeOwnPart(task: OwnPart): Pick<Encoded<Task__Output>, keyof OwnPart> {
  return {
    id: task.id,
    meta: encodeMeta(task.meta),
    name: task.name,
    slot: task.slot,
    nodeId: task.nodeId,
    desiredState: taskState.encode(task.desiredState),
    status: encodeTaskStatus(task.status),
    networks: task.networks.map(encodeAttachment),
  };
}

export function encodeTask(task: Task): Encoded<Task__Output> {
  return {
    ...encodeOwnPart(task),
    labels: task.labels,
    serviceId: task.serviceId,
    serviceName: task.serviceName,
    spec: encodeTaskSpec(taskSpecOf(task)),
    specVersion: task.specVersion,
    endpoint: task.endpoint && encodeEndpoint(task.endpoint),
    logDriver: task.logDriver && encodeLogDriver(task.logDriver),
    replaces: task.replaces,
    namedResources: task.namedResources?.map(encodeGeneric) ?? [],
    data: task.data?.map(encodeExpected) ?? [],
    jobIteration: task.jobIteration,
    attachment: task.work === 'address-claim' ? encodeClaim(task.claim) : undefined,
  };
}

export function decodeOwnPart(wire: Task__Output): OwnPart {
  return {
    id: nonEmpty(wire.id, 'Task.id'),
    meta: decodeMeta(wire.meta, 'Task'),
    name: wire.name,
    slot: integer(wire.slot, 'Task.slot'),
    nodeId: wire.nodeId,
    desiredState: taskState.decode(wire.desiredState, 'Task.desired_state'),
    status: decodeTaskStatus(required(wire.status, 'Task.status')),
    networks: wire.networks.map(decodeAttachment),
  };
}

export function decodeSharedPart(wire: Task__Output): SharedPart {
  const shared: Mutable<SharedPart> = {
    work: 'container',
    labels: wire.labels,
    serviceId: wire.serviceId,
    serviceName: wire.serviceName,
    spec: decodeTaskSpec(required(wire.spec, 'Task.spec')),
    specVersion: integer(wire.specVersion, 'Task.spec_version'),
  };
  if (wire.endpoint) {
    shared.endpoint = decodeEndpoint(wire.endpoint);
  }
  if (wire.logDriver) {
    shared.logDriver = decodeLogDriver(wire.logDriver);
  }
  if (wire.jobIteration !== undefined) {
    shared.jobIteration = integer(wire.jobIteration, 'Task.job_iteration');
  }
  return shared;
}

/** As `isPlain`: `decodeTask` would add nothing to the two parts. */
export function isPlainOnWire(wire: Task__Output): boolean {
  return (
    wire.replaces === undefined &&
    wire.namedResources.length === 0 &&
    wire.data.length === 0 &&
    !wire.attachment
  );
}

export function decodeTask(wire: Task__Output): Task {
  const own = decodeOwnPart(wire);
  const task: Mutable<ContainerTask> = joinParts(decodeSharedPart(wire), own);
  if (wire.replaces !== undefined) {
    task.replaces = wire.replaces;
  }
  if (wire.namedResources.length > 0) {
    task.namedResources = wire.namedResources.map(decodeGeneric);
  }
  if (wire.data.length > 0) {
    task.data = wire.data.map(decodeExpected);
  }
  if (wire.attachment) {
    const { networks } = task.spec;
    return { ...task, work: 'address-claim', claim: decodeClaim(wire.attachment), spec: { networks } };
  }
  return task;
}
