// What a user wants to run and how: the service's spec, and the object skein keeps of it.
import type { LogDriver } from './cluster.ts';
import type { ContainerSpec } from './container.ts';
import type { Annotations, Id, Meta } from './meta.ts';
import type { EndpointSpec, NetworkAttachmentConfig, PortConfig } from './networks/endpoint.ts';
import type { Platform } from './node.ts';
import type { ResourceRequirements } from './placement/resources.ts';
import type { JobRun, Rebalance, ScheduleStatus } from './service_progress.ts';

/** Tasks that one cluster is built for. A greater number is a typing error. */
export const MAX_REPLICAS = 100_000;

export type RestartCondition = 'none' | 'on-failure' | 'any';

export interface RestartPolicy {
  readonly condition: RestartCondition;
  readonly delayMs: number;
  /** 0 means no limit. */
  readonly maxAttempts: number;
  /**
   * 0 or absent: all attempts count. Absent when the user did not set it, so that `inspect` shows what the user set.
   */
  readonly windowMs?: number;
}

export interface Placement {
  /** Expressions such as `node.labels.zone == east`, all of which must hold. */
  readonly constraints: readonly string[];
  readonly preferences: readonly { readonly spreadDescriptor: string }[];
  /** 0 means no limit. */
  readonly maxReplicas: number;
  /** Empty means any. */
  readonly platforms: readonly Platform[];
}

export interface TaskSpec {
  readonly container: ContainerSpec;
  readonly resources?: ResourceRequirements;
  readonly restart?: RestartPolicy;
  readonly placement?: Placement;
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly logDriver?: LogDriver;
  /** Changed by `service update --force`. */
  readonly forceUpdate: number;
}

export type ServiceMode =
  | { readonly kind: 'replicated'; readonly replicas: number }
  | { readonly kind: 'global' }
  /** Runs until `totalCompletions` tasks have completed, `maxConcurrent` at a time. 0 means all at once. */
  | { readonly kind: 'replicated-job'; readonly maxConcurrent: number; readonly totalCompletions: number }
  /** Runs until one task has completed on every node. */
  | { readonly kind: 'global-job' };

export type UpdateOrder = 'stop-first' | 'start-first';

export interface UpdateConfig {
  /** 0 means all at once. */
  readonly parallelism: number;
  readonly delayMs: number;
  readonly failureAction: 'pause' | 'continue' | 'rollback';
  readonly monitorMs: number;
  readonly maxFailureRatio: number;
  readonly order: UpdateOrder;
}

export interface ServiceSpec extends Annotations {
  readonly task: TaskSpec;
  readonly mode: ServiceMode;
  readonly update?: UpdateConfig;
  readonly rollback?: UpdateConfig;
  readonly endpoint?: EndpointSpec;
}

export type UpdateState =
  'updating' | 'paused' | 'completed' | 'rollback_started' | 'rollback_paused' | 'rollback_completed';

export interface UpdateStatus {
  readonly state: UpdateState;
  readonly startedAt?: number;
  readonly completedAt?: number;
  /** The update is paused because its canaries run, not because of a failure. */
  readonly awaitsPromotion?: true;
  readonly message: string;
}

/** What the autoscaler says about a service. */
export interface AutoscaleStatus {
  readonly last?: AutoscaleChange;
  /** Why the service cannot follow its load now, or empty. */
  readonly note: string;
}

export interface AutoscaleChange {
  readonly at: number;
  readonly from: number;
  readonly to: number;
  readonly reason: string;
}

export interface VirtualIp {
  readonly networkId: Id;
  /** CIDR, e.g. `10.0.1.2/24`. */
  readonly address: string;
}

/** What the allocator resolved of an EndpointSpec. */
export interface Endpoint {
  readonly spec: EndpointSpec;
  /** Every port with `published` filled in. */
  readonly ports: readonly PortConfig[];
  readonly virtualIps: readonly VirtualIp[];
}

/** What a service's tasks run while its update waits for the services that it depends on. */
export interface Hold {
  readonly spec: ServiceSpec;
  readonly specVersion: number;
  /** When the update was requested. */
  readonly since: number;
}

export interface Service {
  readonly id: Id;
  readonly meta: Meta;
  readonly spec: ServiceSpec;
  /** Version of the spec. It changes only with the spec, unlike `meta.version`. */
  readonly specVersion: number;
  readonly previousSpec?: ServiceSpec;
  /** Also present without `previousSpec`, after a failed update was rolled back. So no version is used twice. */
  readonly previousSpecVersion?: number;
  readonly autoscale?: AutoscaleStatus;
  readonly endpoint?: Endpoint;
  readonly updateStatus?: UpdateStatus;
  readonly hold?: Hold;
  /** Constraints of the spec that a person has typed into `service update`. Only these give up the home of data. */
  readonly typedConstraints?: readonly string[];
  /** The runs of a job, newest first. Absent before the first. */
  readonly runs?: readonly JobRun[];
  /** Present while the managers follow a schedule for the service. */
  readonly schedule?: ScheduleStatus;
  /** The last rebalance. */
  readonly rebalance?: Rebalance;
  /** The `specVersion` whose update may go past its canaries. */
  readonly promotedVersion?: number;
  /** Newest first. Absent before the first change, and in lists of services. */
  readonly history?: readonly ServiceVersion[];
}

/** What decides how the tasks of a service run. Its scale, labels and policies are no part of it. */
export type VersionContent = Pick<ServiceSpec, 'task' | 'endpoint'>;

export interface ServiceVersion extends VersionContent {
  /** Counts from 1. */
  readonly number: number;
  readonly createdAt: number;
}
