// The calls of operators to the managers, as the Engine REST API needs them.
import type { AcmeKeys } from '../model/certificate.ts';
import type { Cluster, ClusterSpec, SigningCa } from '../model/cluster.ts';
import type { Id } from '../model/meta.ts';
import type { Network, NetworkSpec } from '../model/networks/network.ts';
import type { Node, NodeCounts, NodeSpec } from '../model/node.ts';
import type { Config, ConfigSpec, Secret, SecretSpec } from '../model/secret.ts';
import type { Service, ServiceSpec } from '../model/service.ts';
import type { Rollout } from '../model/stack.ts';
import type { Rebalance } from '../model/service_progress.ts';
import type { Task } from '../model/task.ts';
import type { DryRun, TaskExplanation } from './advice.ts';
import type {
  DataList,
  DataMoves,
  DataRelease,
  ListDataRequest,
  MoveDataRequest,
  ReleaseDataRequest,
} from './data.ts';
import type { ListedMirror, MirrorAnswer, MirrorRequest, PromoteRequest } from './mirrors.ts';
import type { CancelOperationRequest, GetOperationRequest, OperationView } from './operations.ts';
import type { CallContext } from './peer.ts';
import type {
  GetStackRequest,
  RemoveStackRequest,
  StackView,
  SubmitRolloutRequest,
  SubmittedRollout,
} from './stacks.ts';
import type { ListedTask } from './task_stream.ts';

/**
 * Docker's filters, for example `{ label: ['a=b'], 'desired-state': ['running'] }`. Names are joined by AND, values
 * of one name by OR. Values of `label` are joined by AND too. An unknown name is an `invalid` error. `id` matches by
 * prefix, and `name` by prefix or substring, as in Docker.
 */
export type Filters = Readonly<Record<string, readonly string[]>>;

/** A part of a list, which is in the order of ids. A leader of an earlier release answers with the whole list. */
export interface Page {
  /** The last id of the page before. */
  readonly after?: string;
  readonly limit?: number;
}

export interface ListRequest {
  readonly filters: Filters;
}

/** Full id, unambiguous name, or unambiguous id prefix, tried in that order. */
export interface Reference {
  readonly ref: string;
}

export interface ServiceStatusCounts {
  readonly runningTasks: number;
  readonly desiredTasks: number;
  readonly completedTasks: number;
}

export interface ListedService {
  readonly service: Service;
  /** Present when asked for. */
  readonly status?: ServiceStatusCounts;
}

/** One fact for `docker events`, scope swarm. */
export interface ClusterEvent {
  readonly type: 'node' | 'service' | 'network' | 'secret' | 'config';
  readonly action: 'create' | 'update' | 'remove';
  readonly actor: { readonly id: Id; readonly attributes: Readonly<Record<string, string>> };
  /** Epoch milliseconds of the commit. */
  readonly time: number;
  /** Raft index: events of one commit share it. */
  readonly index: number;
}

/**
 * Every manager serves this. One that does not lead forwards the call. An update has the version that the caller
 * saw. An old version is a `conflict` error "update out of sequence". Secrets are returned without data, and the
 * cluster without the root's key and the unlock key.
 */
export interface ControlService {
  getCluster(context: CallContext): Promise<Cluster>;
  updateCluster(
    request: {
      readonly version: number;
      readonly spec: ClusterSpec;
      readonly rotateWorkerToken: boolean;
      readonly rotateManagerToken: boolean;
      readonly rotateUnlockKey: boolean;
      readonly signingCa?: SigningCa;
      /** An absent key stays as it is. */
      readonly acmeKeys?: AcmeKeys;
    },
    context: CallContext,
  ): Promise<Cluster>;
  /** The only call that tells the unlock key; empty without autolock. */
  getUnlockKey(context: CallContext): Promise<{ readonly unlockKey: string }>;
  /** Of the CA that signs for domains without ACME. The first call may make it. */
  getLocalRoot(context: CallContext): Promise<{ readonly certPem: string }>;
  /** Asks for a new certificate of a domain, and does not wait for it. */
  renewCertificate(request: Reference, context: CallContext): Promise<void>;

  listNodes(request: ListRequest & Page, context: CallContext): Promise<readonly Node[]>;
  /** A leader of an earlier release does not serve it. */
  countNodes(context: CallContext): Promise<NodeCounts>;
  getNode(request: Reference, context: CallContext): Promise<Node>;
  /** Begins a drain in order, or gives it a new deadline. A change of the node's availability ends it. */
  drainNode(request: Reference & { readonly withinMs: number }, context: CallContext): Promise<Node>;
  updateNode(
    request: Reference & { readonly version: number; readonly spec: NodeSpec },
    context: CallContext,
  ): Promise<Node>;
  /** Refuses a node that is up (unless forced) and a node that is a manager. */
  removeNode(request: Reference & { readonly force: boolean }, context: CallContext): Promise<void>;

  listServices(
    request: ListRequest & Page & { readonly status: boolean },
    context: CallContext,
  ): Promise<readonly ListedService[]>;
  getService(
    request: Reference & { readonly insertDefaults: boolean },
    context: CallContext,
  ): Promise<Service>;
  createService(
    request: { readonly spec: ServiceSpec },
    context: CallContext,
  ): Promise<{ readonly service: Service; readonly warnings: readonly string[] }>;
  updateService(
    request: Reference & {
      readonly version: number;
      readonly spec: ServiceSpec;
      readonly rollback: 'none' | 'previous';
      /** A person has typed the change into `service update`. Only then may new constraints give up the home of data. */
      readonly isTyped?: true;
    },
    context: CallContext,
  ): Promise<{ readonly service: Service; readonly warnings: readonly string[] }>;
  removeService(request: Reference, context: CallContext): Promise<void>;
  /** Plans the moves that even out the replicas, and begins them. While a rebalance runs, that one is returned. */
  rebalanceService(
    request: Reference & { readonly dryRun: boolean },
    context: CallContext,
  ): Promise<Rebalance>;
  /** Lets an update go on that waits behind its canaries. */
  promoteService(request: Reference, context: CallContext): Promise<void>;
  cancelRebalance(request: Reference, context: CallContext): Promise<void>;

  listData(request: ListDataRequest, context: CallContext): Promise<DataList>;
  releaseData(request: ReleaseDataRequest, context: CallContext): Promise<DataRelease>;
  /** Makes the copy on `node` the home. Without a node, there must be only one copy to choose. */
  useData(request: ReleaseDataRequest, context: CallContext): Promise<DataRelease>;
  moveData(request: MoveDataRequest, context: CallContext): Promise<DataMoves>;
  listDataMoves(context: CallContext): Promise<DataMoves>;
  /** @param request names one of the move's volumes */
  cancelDataMove(request: CancelOperationRequest, context: CallContext): Promise<void>;

  listMirrors(context: CallContext): Promise<readonly ListedMirror[]>;
  changeMirror(request: MirrorRequest, context: CallContext): Promise<MirrorAnswer>;
  promoteMirror(request: PromoteRequest, context: CallContext): Promise<MirrorAnswer>;

  listOperations(context: CallContext): Promise<readonly OperationView[]>;
  getOperation(request: GetOperationRequest, context: CallContext): Promise<OperationView>;
  /** The operation ends soon after the answer. */
  cancelOperation(request: CancelOperationRequest, context: CallContext): Promise<void>;

  listStacks(context: CallContext): Promise<readonly StackView[]>;
  getStack(request: GetStackRequest, context: CallContext): Promise<StackView>;
  /** Refused with `stack-changed` if another command was faster, or is still at work. */
  submitRollout(request: SubmitRolloutRequest, context: CallContext): Promise<SubmittedRollout>;
  /** @param request names its operation */
  getRollout(request: Reference, context: CallContext): Promise<Rollout>;
  /** Cancels the stack's open rollout, and removes its releases. */
  removeStack(request: RemoveStackRequest, context: CallContext): Promise<void>;

  /** These two refuse what the real calls would, and store nothing. */
  tryCreateService(request: { readonly spec: ServiceSpec }, context: CallContext): Promise<DryRun>;
  tryUpdateService(
    request: Parameters<ControlService['updateService']>[0],
    context: CallContext,
  ): Promise<DryRun>;

  /** @throws SkeinError `list-too-long` if `most` is given, and the tasks are more than that or large */
  listTasks(
    request: ListRequest & Page & { readonly most?: number },
    context: CallContext,
  ): Promise<readonly Task[]>;
  /** The same list in slices, all from one state of the store. Without `takesFamilies`, all tasks come whole. */
  streamTasks(
    request: ListRequest & Page & { readonly takesFamilies?: boolean },
    context: CallContext,
  ): AsyncIterable<readonly ListedTask[]>;
  getTask(request: Reference, context: CallContext): Promise<Task>;
  explainTask(request: Reference, context: CallContext): Promise<TaskExplanation>;

  listNetworks(request: ListRequest, context: CallContext): Promise<readonly Network[]>;
  getNetwork(request: Reference, context: CallContext): Promise<Network>;
  createNetwork(request: { readonly spec: NetworkSpec }, context: CallContext): Promise<Network>;
  removeNetwork(request: Reference, context: CallContext): Promise<void>;
  /**
   * Starts an early rotation of the keys of encrypted networks. It happens when all their nodes have the next key.
   */
  rotateNetworkKeys(context: CallContext): Promise<void>;

  listSecrets(request: ListRequest & Page, context: CallContext): Promise<readonly Secret[]>;
  getSecret(request: Reference, context: CallContext): Promise<Secret>;
  createSecret(request: { readonly spec: SecretSpec }, context: CallContext): Promise<Secret>;
  updateSecret(
    request: Reference & { readonly version: number; readonly spec: SecretSpec },
    context: CallContext,
  ): Promise<Secret>;
  removeSecret(request: Reference, context: CallContext): Promise<void>;

  listConfigs(request: ListRequest & Page, context: CallContext): Promise<readonly Config[]>;
  getConfig(request: Reference, context: CallContext): Promise<Config>;
  createConfig(request: { readonly spec: ConfigSpec }, context: CallContext): Promise<Config>;
  updateConfig(
    request: Reference & { readonly version: number; readonly spec: ConfigSpec },
    context: CallContext,
  ): Promise<Config>;
  removeConfig(request: Reference, context: CallContext): Promise<void>;

  /**
   * Yields events from now on. Ends when aborted, or when this manager can no longer report them. Then connect
   * again.
   */
  watchEvents(context: CallContext): AsyncIterable<ClusterEvent>;
}

/** The state of a manager. The asked manager answers itself and never forwards the call. */
export interface ManagerState {
  readonly nodeId: Id;
  readonly leader: boolean;
  readonly leaderNodeId: Id;
  readonly leaderAddress: string;
  readonly managers: number;
  readonly hasQuorum: boolean;
  /** The last call with which this process asked to join raft. Empty if it made none. */
  readonly joinAttempt: string;
  /** It has told a channel of alerts that there is no leader. */
  readonly hasToldOutage?: true;
}

export interface ManagerService {
  getState(context: CallContext): Promise<ManagerState>;
}
