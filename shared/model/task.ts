// One run of one slot of a service. A task is never restarted, it is replaced.
import { CONTAINER_NAME_LABEL } from '../api/stack_labels.ts';
import type { AddressClaim } from './networks/address_claim.ts';
import type { LogDriver } from './cluster.ts';
import type { Endpoint, TaskSpec } from './service.ts';
import type { NetworkAttachment, PortConfig } from './networks/endpoint.ts';
import type { Id, Labels, Meta } from './meta.ts';
import type { GenericResource } from './placement/resources.ts';
import type { ExpectedData } from './volumes/mark.ts';

/** In the order in which a task moves through them. It never moves back. */
export const TASK_STATES = [
  'new',
  'pending',
  'assigned',
  'accepted',
  'preparing',
  'ready',
  'starting',
  'running',
  'complete',
  'shutdown',
  'failed',
  'rejected',
  'remove',
  'orphaned',
] as const;

export type TaskState = (typeof TASK_STATES)[number];

/** Swarm's message for a task that waits for the scheduler. */
export const PENDING_MESSAGE = 'pending task scheduling';

const RANKS: ReadonlyMap<TaskState, number> = new Map(TASK_STATES.map((state, rank) => [state, rank]));

/** Position of a state in the life of a task; a greater one is later. */
export function taskStateRank(state: TaskState): number {
  return RANKS.get(state) ?? -1;
}

/** True once the task has ended and can never run again (complete and later). */
export function isTerminal(state: TaskState): boolean {
  return taskStateRank(state) > taskStateRank('running');
}

/** The node has begun and has nothing more to tell. The leader stores such a status only if it lasts. */
export function isPassingStatus({ state, message, error }: TaskStatus): boolean {
  return (state === 'accepted' || state === 'preparing') && message === state && error === '';
}

/** The `errorCode` of a task whose container vanished while no daemon ran, as in a reboot. */
export const CONTAINER_LOST = 'container-lost';

/** The `errorCode` of a task whose container a backup has paused. It is no error, so only the message has a text. */
export const PAUSED_FOR_BACKUP = 'paused-for-backup';

/** The `errorCode` of a task that runs, but not quite as its spec asks. The message says how. */
export const RUNS_WITH_WARNING = 'runs-with-warning';

/** The `errorCode` of a pending task whose wait ends by itself. */
export const PASSING_WAIT = 'passing-wait';

/** The `errorCode` of a task whose hook has failed. */
export const HOOK_FAILED = 'hook-failed';

/** Docker's error of a task that failed its health check. */
export const UNHEALTHY_ERROR = 'unhealthy container';

/** True while the task runs after a failed health check. Its node is stopping it, and it must get no new connection. */
export function isUnhealthy({ state, unhealthy }: TaskStatus): boolean {
  return state === 'running' && unhealthy === true;
}

/** True while the task runs and passes its checks. */
export function isServing({ status }: Pick<Task, 'status'>): boolean {
  return status.state === 'running' && !status.unhealthy && !status.unready;
}

export interface ContainerStatus {
  readonly containerId: string;
  readonly pid: number;
  readonly exitCode: number;
}

export interface TaskStatus {
  readonly state: TaskState;
  /** When the reporter saw the state. */
  readonly timestamp: number;
  readonly message: string;
  /** For users: why the task failed, waits or is being stopped. Empty when all is well. */
  readonly error: string;
  /** Code of the SkeinError behind `error`. Texts of one code may differ, for example in a time or an address. */
  readonly errorCode?: string;
  /** The task failed its health check. */
  readonly unhealthy?: true;
  /** The task fails its readiness check. It runs on without new connections, and may recover. */
  readonly unready?: true;
  readonly container?: ContainerStatus;
  /** The only TCP port that the image of a running task exposes. */
  readonly exposedPort?: number;
  /** Host-mode ports as bound on the node. */
  readonly ports: readonly PortConfig[];
  /** The earlier task of the same slot whose host-mode port alone keeps this one from its node. */
  readonly blockedBy?: Id;
}

interface TaskFields {
  readonly id: Id;
  readonly meta: Meta;
  /** `<service>.<slot>.<id>`, or `<service>.<node>.<id>` for global services. For an address claim: the name of its container. */
  readonly name: string;
  /** The service's labels at the time of creation. */
  readonly labels: Labels;
  /** Empty when the task belongs to no service. */
  readonly serviceId: Id;
  readonly serviceName: string;
  /** 1 and up for replicated services, 0 for global ones. */
  readonly slot: number;
  /** Empty until the scheduler assigned it. */
  readonly nodeId: Id;
  /** The service's `specVersion` that this task was made from. */
  readonly specVersion: number;
  readonly desiredState: TaskState;
  readonly status: TaskStatus;
  readonly networks: readonly NetworkAttachment[];
  /** Copy of the service's endpoint when the task was allocated (host ports are taken from here). */
  readonly endpoint?: Endpoint;
  readonly logDriver?: LogDriver;
  /** The run of its job that the task belongs to. */
  readonly jobIteration?: number;
  /** The task of the same slot that this one was made to move to another node. */
  readonly replaces?: Id;
  /** The named resources of its node that the scheduler gave to this task alone. */
  readonly namedResources?: readonly GenericResource[];
  /** The data with a home that the task must find on its node. The scheduler writes it with the node. */
  readonly data?: readonly ExpectedData[];
}

/** Runs a container on its node. */
export interface ContainerTask extends TaskFields {
  readonly work: 'container';
  readonly spec: TaskSpec;
}

/**
 * Runs nothing. It holds the addresses of a plain container, which its node runs by itself. It has no service, and is
 * bound to its node from the beginning.
 */
export interface AddressClaimTask extends TaskFields {
  readonly work: 'address-claim';
  readonly claim: AddressClaim;
  /** The one network of the claim, by id. */
  readonly spec: Pick<TaskSpec, 'networks'>;
}

/** `work` says what the task does on its node. */
export type Task = ContainerTask | AddressClaimTask;

export function isContainerTask(task: Task): task is ContainerTask {
  return task.work === 'container';
}

export function isAddressClaimTask(task: Task): task is AddressClaimTask {
  return task.work === 'address-claim';
}

/** The number of the task's slot. For a global service or job, the id of the task's node. */
export function slotOf({ slot, nodeId }: Task): number | Id {
  return slot || nodeId;
}

/** True for a name that all tasks of a replica have: `web.1`, or the `container_name` of a compose file. */
export function isReplicaName({ id, name, labels }: Task, reference: string): boolean {
  return name === `${reference}.${id}` || labels[CONTAINER_NAME_LABEL] === reference;
}
