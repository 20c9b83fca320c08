// Makes a new task from its service's spec.
import type { Cluster, LogDriver } from '../../shared/model/cluster.ts';
import { isPerNode } from '../../shared/model/job.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import type { ContainerTask, TaskState } from '../../shared/model/task.ts';
import { taskSpecToRun } from '../../shared/schedule/labels.ts';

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

/** The task has the state `new`. The allocator gives it addresses, then the scheduler gives it a node. */
export function newTask(service: Service, cluster: Cluster | undefined, made: NewTask): ContainerTask {
  const { spec } = service;
  const logDriver: LogDriver | undefined = spec.task.logDriver ?? cluster?.spec.taskDefaults.logDriver;
  const place = isPerNode(spec.mode) ? made.nodeId : String(made.slot);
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
    status: { state: 'new', timestamp: made.now, message: 'created', error: '', ports: [] },
    networks: [],
    ...(made.replaces !== undefined && { replaces: made.replaces }),
    ...(made.jobIteration !== undefined && { jobIteration: made.jobIteration }),
  };
  return logDriver === undefined ? task : { ...task, logDriver };
}
