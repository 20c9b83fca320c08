// The interface of the store for the control loops: consistent reads, transactions, and an event for every commit.
// Raft replicates the store behind it.
import type { PortConfig } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ModelObjects } from '../../shared/model/objects.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import type { Volume } from '../../shared/model/volumes/volume.ts';
import type { IdIndexName } from './tables/index_names.ts';
import type { TaskCounts } from './tables/task_counts.ts';

export type Tables = ModelObjects;

export type TableName = keyof Tables;

/** Reads of one consistent state. Objects are frozen. Iteration is in the order of ids. */
export interface ReadView {
  get<T extends TableName>(table: T, id: Id): Tables[T] | undefined;
  all<T extends TableName>(table: T): Iterable<Tables[T]>;
  count(table: TableName): number;
  /** By exact name: the spec's name; for nodes the host name, which several may share; for tasks the task name. */
  byName<T extends TableName>(table: T, name: string): readonly Tables[T][];
  /** Compares names without case, like DNS. */
  byFoldedName<T extends 'service' | 'network' | 'secret' | 'config'>(
    table: T,
    name: string,
  ): readonly Tables[T][];
  byIdPrefix<T extends TableName>(table: T, prefix: string): readonly Tables[T][];
  /** Includes nodes that are being promoted or demoted. */
  managers(): readonly Node[];
  tasksByService(serviceId: Id): readonly Task[];
  taskCounts(serviceId: Id): TaskCounts;
  tasksByNode(nodeId: Id): readonly Task[];
  /** @param slot its number, or the node for a service with a task on each node (`slotOf`) */
  tasksBySlot(serviceId: Id, slot: number | Id): readonly Task[];
  /**
   * Tasks with a network attachment to this network, in any state.
   * @param holds a filter. In a transaction it is faster than filtering the result.
   */
  tasksByNetwork(networkId: Id, holds?: (task: Task) => boolean): readonly Task[];
  tasksBySecret(secretId: Id): readonly Task[];
  tasksByConfig(configId: Id): readonly Task[];
  servicesByNetwork(networkId: Id): readonly Service[];
  servicesBySecret(secretId: Id): readonly Service[];
  servicesByConfig(configId: Id): readonly Service[];
  /** Services whose domains have this secret as their login, or this config as their page. */
  servicesByRuleData(kind: 'secret' | 'config', name: string): readonly Service[];
  /** Services that ask for the published port or still have it, in any mode. */
  servicesByPort(port: PortConfig): readonly Service[];
  /** Services that mount the volume or folder by this name, without a placeholder. */
  servicesByData(name: string): readonly Service[];
  servicesWithDomains(): readonly Service[];
  /** @param name a host with its path (`domainName`) */
  servicesByDomain(name: string): readonly Service[];
  /** Services with a domain of this host, whatever its path, or with a redirect from it. */
  servicesByHost(host: string): readonly Service[];
  volumesByNode(nodeId: Id): readonly Volume[];
  volumesByHostname(hostname: string): readonly Volume[];
}

/**
 * A transaction sees its own writes. `update` throws the `conflict` error "update out of sequence" when
 * `meta.version` differs from the stored object's. At commit the store fills in `meta` (version and times) and
 * ignores the caller's times.
 */
export interface WriteTransaction extends ReadView {
  /** The time that the leader gives this transaction, epoch ms. Never before the time of a committed one. */
  readonly now: number;
  /** As `Store.timeOfDay`. */
  readonly timeOfDay: number;
  create<T extends TableName>(table: T, object: Tables[T]): void;
  update<T extends TableName>(table: T, object: Tables[T]): void;
  remove(table: TableName, id: Id): void;
  /** The line reaches the leader's log only if the transaction commits. */
  log(fields: object, message: string): void;
}

export type StoreChange = {
  [T in TableName]:
    | { readonly table: T; readonly action: 'create'; readonly object: Tables[T] }
    | {
        readonly table: T;
        readonly action: 'update';
        readonly object: Tables[T];
        readonly previous: Tables[T];
      }
    | { readonly table: T; readonly action: 'remove'; readonly object: Tables[T] };
}[TableName];

/** The changes of one committed raft entry. */
export interface Commit {
  readonly version: number;
  readonly time: number;
  readonly changes: readonly StoreChange[];
}

export type StoreEvent =
  | { readonly kind: 'commit'; readonly commit: Commit }
  /** A snapshot replaced the state, so everything may have changed. */
  | { readonly kind: 'restored' };

/** A part of a table. */
export interface Range {
  /** Only objects with a greater id. */
  readonly after?: Id | undefined;
  /** Only objects with this key. */
  readonly within?: { readonly index: IdIndexName; readonly key: string } | undefined;
}

export interface Store {
  /** The state that this manager has applied. Valid until the next await. */
  readonly view: ReadView;
  /** For one iteration over many turns, in the order of ids. It shows the state at its first step. */
  scan<T extends TableName>(table: T, range: Range): Iterable<Tables[T]>;
  /**
   * The `now` of a transaction that begins now. Compare stored times with this, not with the clock of this host.
   * It orders events and measures waits. After a wrong clock it may be years ahead, so it is no date.
   */
  now(): number;
  /** This manager's clock, whole epoch ms. It may go back. For schedules, certificates and dates that people are given. */
  timeOfDay(): number;
  /**
   * Runs the function on the newest state and commits its writes together. Resolves with its result when the writes
   * are committed and applied. If the function throws, nothing changes and the call rejects.
   *
   * The function runs once, perhaps later and in a group with others. It must be synchronous and must not keep the
   * transaction. The call rejects with `not-leader` (unavailable) when leadership is lost.
   */
  update<R>(write: (tx: WriteTransaction) => R): Promise<R>;
  /**
   * Calls the listener synchronously after each commit or restore, in order. It must not throw. Returns a function
   * that ends this.
   */
  watch(listener: (event: StoreEvent) => void): () => void;
}

/** The largest raft entry. A larger transaction is refused, and groups of transactions are split. */
export const MAX_ENTRY_BYTES = 1.5 * 1024 * 1024;
/** How many objects a control loop should change in one transaction (Swarm's batch limit). */
export const MAX_CHANGES_PER_TRANSACTION = 200;
