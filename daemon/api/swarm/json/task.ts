// Tasks in the Engine API's JSON. They are written piece by piece, so that a long list renders each spec and network once.
import { taskContainerId } from '../../../../shared/ids.ts';
import { type GrantSpec, ownsStack } from '../../../../shared/model/access.ts';
import { STACK_LABEL } from '../../../../shared/model/dependency.ts';
import type { Id, Labels } from '../../../../shared/model/meta.ts';
import { assignedResources } from '../../../../shared/model/placement/named_resources.ts';
import type { Network } from '../../../../shared/model/networks/network.ts';
import { PAUSED_FOR_BACKUP, RUNS_WITH_WARNING, type Task } from '../../../../shared/model/task.ts';
import { isPlain, oncePerSiblings } from '../../../../shared/model/task_parts.ts';
import { taskSpecOf } from '../../../../shared/model/task_spec.ts';
import { waitsForData } from '../../../../shared/model/volumes/volume.ts';
import { keptBytes } from '../../../../shared/wire/kept_bytes.ts';
import { ATTACHED_NETWORK, TASK_OF_SERVICE } from '../../access/shown/cluster.ts';
import type { Shape } from '../../access/shown/shape.ts';
import { listOrNothing, textOrNothing, timestamp } from '../../fields.ts';
import { writeAttachedNetwork } from '../../networks/json/network.ts';
import { writeGenericResource, writePort, writeTaskSpec } from './service.ts';

const NEEDS_NO_ESCAPE = /^[\w ]*$/;
/** A UTF-16 unit takes at most so many bytes in UTF-8. */
const MOST_BYTES_PER_UNIT = 3;

/** A member of an object with its leading comma; empty for undefined. */
function member(name: string, value: unknown): string {
  return value === undefined ? '' : `,"${name}":${JSON.stringify(value)}`;
}

/** The JSON of a text without its quotes. Ids and most messages take the faster way. */
function escaped(text: string): string {
  return NEEDS_NO_ESCAPE.test(text) ? text : JSON.stringify(text).slice(1, -1);
}

function sharedMembers(task: Task, shape?: Shape): { readonly spec: Uint8Array; readonly resources: string } {
  const resources = listOrNothing(assignedResources(task).map(writeGenericResource));
  const spec = { Labels: task.labels, Spec: writeTaskSpec(taskSpecOf(task)), ServiceID: task.serviceId };
  return {
    spec: keptBytes(Buffer.from(JSON.stringify(shape === undefined ? spec : shape(spec)).slice(1, -1))),
    // Docker's command reads the first name, and the API's description has the second.
    resources: member('GenericResources', resources) + member('AssignedGenericResources', resources),
  };
}

const membersOfSiblings = oncePerSiblings((task) => sharedMembers(task));
const shownMembersOfSiblings = oncePerSiblings((task) => sharedMembers(task, TASK_OF_SERVICE));

function membersOf(task: Task, grant: GrantSpec | undefined): ReturnType<typeof sharedMembers> {
  if (isWhole(task, grant)) {
    return isPlain(task) ? membersOfSiblings(task) : sharedMembers(task);
  }
  return isPlain(task) ? shownMembersOfSiblings(task) : sharedMembers(task, TASK_OF_SERVICE);
}

function isWhole({ labels }: { readonly labels: Labels }, grant: GrantSpec | undefined): boolean {
  return grant === undefined || ownsStack(grant, labels[STACK_LABEL] ?? '');
}

/** @param grant of the client. Absent: it has all rights */
export function networkTexts(networks: readonly Network[], grant?: GrantSpec): ReadonlyMap<Id, string> {
  return new Map(
    networks.map((network) => {
      const json = writeAttachedNetwork(network);
      return [network.id, JSON.stringify(isWhole(network.spec, grant) ? json : ATTACHED_NETWORK(json))];
    }),
  );
}

/**
 * The tasks with commas between them.
 * @param networks from `networkTexts`
 * @param before text to put in front of the first task
 * @param grant of the client. Absent: it has all rights
 */
export function tasksJson(
  tasks: readonly Task[],
  networks: ReadonlyMap<Id, string>,
  before = '',
  grant?: GrantSpec,
): Buffer {
  const pieces: (string | Uint8Array)[] = [];
  let text = before;
  for (const task of tasks) {
    const { spec, resources } = membersOf(task, grant);
    pieces.push(text + (pieces.length === 0 ? '' : ',') + textBeforeSpec(task), spec);
    text = textAfterSpec(task, resources, networks);
  }
  return joinedBytes([...pieces, text]);
}

function joinedBytes(pieces: readonly (string | Uint8Array)[]): Buffer {
  const most = pieces.reduce(
    (sum, piece) => sum + piece.length * (typeof piece === 'string' ? MOST_BYTES_PER_UNIT : 1),
    0,
  );
  const bytes = Buffer.allocUnsafe(most);
  let at = 0;
  for (const piece of pieces) {
    if (typeof piece === 'string') {
      at += bytes.write(piece, at);
    } else {
      bytes.set(piece, at);
      at += piece.length;
    }
  }
  return bytes.subarray(0, at);
}

function textBeforeSpec({ id, meta }: Task): string {
  return (
    `{"ID":"${escaped(id)}","Version":{"Index":${meta.version}},"CreatedAt":"${timestamp(meta.createdAt)}` +
    `","UpdatedAt":"${timestamp(meta.updatedAt)}",`
  );
}

function textAfterSpec(task: Task, resources: string, networks: ReadonlyMap<Id, string>): string {
  const { jobIteration } = task;
  return (
    (task.slot === 0 ? '' : `,"Slot":${task.slot}`) +
    (task.nodeId === '' ? '' : `,"NodeID":"${escaped(task.nodeId)}"${resources}`) +
    `,"Status":${statusText(task)},"DesiredState":"${isJobDone(task) ? 'complete' : task.desiredState}"` +
    member('JobIteration', jobIteration === undefined ? undefined : { Index: jobIteration }) +
    // Not in Docker: the task that this one moves to another node.
    member('Replaces', task.replaces) +
    // Not in Docker: the task whose end this one waits for.
    member('BlockedBy', task.status.blockedBy) +
    // Not in Docker: the task does not serve, and `Status.Err` names the node that it waits for.
    member('WaitsForData', waitsForData(task) || undefined) +
    member('Unhealthy', task.status.unhealthy) +
    // Not in Docker: what its node could not give as the spec asks.
    member('Warning', task.status.errorCode === RUNS_WITH_WARNING ? task.status.message : undefined) +
    // Not in Docker: a backup has paused its container.
    member('Paused', task.status.errorCode === PAUSED_FOR_BACKUP || undefined) +
    `${attachmentsMember(task, networks)}}`
  );
}

function statusText(task: Task): string {
  const { timestamp: at, state, message, error, container, ports } = task.status;
  // Agents report the runtime's id, which clients do not know.
  const shown =
    container &&
    `{"ContainerID":"${escaped(containerIdOf(task))}","PID":${container.pid},"ExitCode":${container.exitCode}}`;
  return (
    `{"Timestamp":"${timestamp(at)}","State":"${state}"` +
    (message === '' ? '' : `,"Message":"${escaped(message)}"`) +
    member('Err', textOrNothing(error)) +
    (shown === undefined ? '' : `,"ContainerStatus":${shown}`) +
    `,"PortStatus":${ports.length === 0 ? '{}' : JSON.stringify({ Ports: ports.map(writePort) })}}`
  );
}

function attachmentsMember(task: Task, networks: ReadonlyMap<Id, string>): string {
  const texts = task.networks
    .filter(({ networkId }) => networks.has(networkId))
    .map(
      ({ networkId, addresses }) => `{"Network":${networks.get(networkId)}${member('Addresses', addresses)}}`,
    );
  return texts.length === 0 ? '' : `,"NetworksAttachments":[${texts.join(',')}]`;
}

function isJobDone({ jobIteration, status, desiredState }: Task): boolean {
  return jobIteration !== undefined && status.state === 'complete' && desiredState !== 'remove';
}

/** As users know the container. The runtime knows a task's container by the task's id. */
export function containerIdOf(task: Task): string {
  return task.work === 'container' ? taskContainerId(task.id) : task.claim.containerId;
}
