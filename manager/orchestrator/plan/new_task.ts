// Makes a new task from its service's spec.
import { isAttached } from '../../../shared/api/one_off.ts';
import type { Cluster, LogDriver } from '../../../shared/model/cluster.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { hasDomains } from '../../../shared/model/networks/domains.ts';
import type { Endpoint, Service } from '../../../shared/model/service.ts';
import { type ContainerTask, PENDING_MESSAGE, type TaskState } from '../../../shared/model/task.ts';
import { taskSpecToRun } from '../../../shared/schedule/labels.ts';

const CREATED = { state: 'new', message: 'created' } as const;
const PENDING = { state: 'pending', message: PENDING_MESSAGE } as const;

export interface NewTask {
  readonly id: Id;
  /** 0 for global services. */
  readonly slot: number;
  /** Set for global services and rebalances. */
  readonly nodeId: Id;
  readonly desiredState: TaskState;
  readonly jobIteration?: number;
  readonly replaces?: Id;
  /** Epoch ms. */
  readonly now: number;
}

/**
 * The allocator gives a `new` task its addresses, then the scheduler gives it a node. A task that needs nothing from the
 * allocator begins as `pending`, which saves one of its four writes.
 */
export function newTask(service: Service, cluster: Cluster | undefined, made: NewTask): ContainerTask {
  const { spec } = service;
  const logDriver = logDriverOf(service, cluster);
  const place = isPerNode(spec.mode) ? made.nodeId : String(made.slot);
  const endpoint = emptyEndpoint(service);
  const { state, message } = endpoint === undefined ? CREATED : PENDING;
  const task: ContainerTask = {
    id: made.id,
    work: 'container',
    meta: { version: 0, createdAt: made.now, updatedAt: made.now },
    // V8 stores the result of `join` as a flat string. A template would make a tree of strings.
    name: [spec.name, place, made.id].join('.'),
    labels: spec.labels,
    serviceId: service.id,
    serviceName: spec.name,
    slot: made.slot,
    nodeId: made.nodeId,
    spec: taskSpecToRun(spec),
    specVersion: service.specVersion,
    desiredState: made.desiredState,
    status: { state, timestamp: made.now, message, error: '', ports: [] },
    networks: [],
    ...(endpoint !== undefined && { endpoint }),
    ...(made.replaces !== undefined && { replaces: made.replaces }),
    ...(made.jobIteration !== undefined && { jobIteration: made.jobIteration }),
  };
  return logDriver === undefined ? task : { ...task, logDriver };
}

/** The output of an attached command belongs to its client. In a log, other roles and log servers would get it too. */
function logDriverOf({ spec }: Service, cluster: Cluster | undefined): LogDriver | undefined {
  return isAttached(spec)
    ? { name: 'none', options: {} }
    : (spec.task.logDriver ?? cluster?.spec.taskDefaults.logDriver);
}

/** The endpoint of a service without networks, ports and domains, once the allocator has written it for this spec. */
function emptyEndpoint({ spec, endpoint }: Service): Endpoint | undefined {
  const isEmpty =
    spec.task.networks.length + (spec.endpoint?.ports.length ?? 0) === 0 &&
    !hasDomains(spec) &&
    endpoint?.spec.mode === (spec.endpoint?.mode ?? 'vip') &&
    endpoint.ports.length + endpoint.virtualIps.length === 0;
  return isEmpty ? endpoint : undefined;
}
