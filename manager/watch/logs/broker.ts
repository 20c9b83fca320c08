// The log broker at the leader. When a reader subscribes, the broker asks the nodes that hold the logs. They publish their
// lines, and the broker forwards them. It stores nothing.
import type { Clock } from '../../../shared/clock.ts';
import { newId } from '../../../shared/ids.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import { isRevoked } from '../../../shared/model/cluster.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import {
  type LogMessage,
  type LogOptions,
  type LogPublish,
  type LogSelector,
  type LogService,
  type LogSubscription,
  MAX_LOG_LINE_BYTES,
} from '../../../shared/protocol/logs.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { AsyncQueue } from '../../../shared/async/queue.ts';
import { Slice } from '../../../shared/async/slices.ts';
import type { Random } from '../../../shared/random.ts';
import { beginningOf } from '../../../shared/text.ts';
import type { Store, StoreEvent } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { CHANNEL_MESSAGES } from './channel.ts';
import { checkedDetails } from '../../../shared/logging/details.ts';
import {
  badRequest,
  listenerReplaced,
  noSubscription,
  notAMember,
  notAnOperator,
  notLeader,
  tooManySubscriptions,
} from './errors.ts';
import { nodesOf, selects } from './selection.ts';
import { Subscription } from './subscription.ts';

/** Readers at once. Each needs up to a few megabytes of memory. */
const MAX_SUBSCRIPTIONS = 256;
/** Ids in one selector. */
const MAX_SELECTED = 10_000;
/** Announcements waiting for one node. */
const MAX_ANNOUNCEMENTS = 1_024;
/** Characters of a node's reason why lines are missing. The reader gets it as one line. */
const MAX_REASON_LENGTH = 1_024;
/** What it takes to send a node the end of a subscription, and to end the node's call. */
const MS_PER_CLOSE = 0.5;

export interface LogBrokerDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** `host:port` of the leader as this manager knows it; empty when it knows none. */
  readonly leaderAddress: () => string;
}

/** Runs while this manager leads. It can be started again. */
export class LogBroker implements LogService, Startable {
  private readonly dependencies: LogBrokerDependencies;
  private readonly store: Store;
  private readonly subscriptions = new Map<Id, Subscription>();
  private readonly listeners = new Map<Id, AsyncQueue<LogSubscription>>();
  private unwatch: (() => void) | undefined;

  constructor(dependencies: LogBrokerDependencies) {
    this.dependencies = dependencies;
    this.store = dependencies.store;
  }

  async start(): Promise<void> {
    this.unwatch ??= this.store.watch((event) => this.follow(event));
  }

  async stop(): Promise<void> {
    this.unwatch?.();
    this.unwatch = undefined;
    const reason = notLeader(this.dependencies.leaderAddress());
    for (const subscription of this.subscriptions.values()) {
      subscription.channel.fail(reason);
      subscription.drop();
    }
    this.subscriptions.clear();
    for (const queue of this.listeners.values()) {
      queue.fail(reason);
    }
    this.listeners.clear();
  }

  async *subscribe(
    request: { readonly selector: LogSelector; readonly options: LogOptions },
    context: CallContext,
  ): AsyncGenerator<LogMessage, void, undefined> {
    this.requireLeader();
    const { peer, signal } = context;
    if (peer.kind !== 'local' && !(peer.kind === 'node' && peer.role === 'manager')) {
      throw notAnOperator();
    }
    const { serviceIds, taskIds, nodeIds } = request.selector;
    if (serviceIds.length + taskIds.length + nodeIds.length > MAX_SELECTED) {
      throw badRequest(`more than ${MAX_SELECTED} services, tasks and nodes`);
    }
    const nodes = await nodesOf(request.selector, this.store, this.dependencies.clock);
    this.requireLeader();
    if (this.subscriptions.size >= MAX_SUBSCRIPTIONS) {
      throw tooManySubscriptions(MAX_SUBSCRIPTIONS);
    }
    const subscription = this.open(request, nodes);
    const onAbort = () => subscription.channel.close();
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      if (!signal.aborted) {
        yield* subscription.channel;
      }
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.close(subscription);
    }
  }

  async *listen(context: CallContext): AsyncGenerator<LogSubscription, void, undefined> {
    this.requireLeader();
    const nodeId = this.requireMember(context);
    this.listeners.get(nodeId)?.fail(listenerReplaced());
    const queue = new AsyncQueue<LogSubscription>(MAX_ANNOUNCEMENTS);
    this.listeners.set(nodeId, queue);
    for (const subscription of this.subscriptions.values()) {
      if (subscription.wants(nodeId)) {
        queue.push(subscription.announcement(nodeId));
      }
    }
    const onAbort = () => queue.close();
    context.signal.addEventListener('abort', onAbort, { once: true });
    try {
      if (!context.signal.aborted) {
        yield* queue;
      }
    } finally {
      context.signal.removeEventListener('abort', onAbort);
      queue.close();
      if (this.listeners.get(nodeId) === queue) {
        this.listeners.delete(nodeId);
      }
    }
  }

  async publish(messages: AsyncIterable<LogPublish>, context: CallContext): Promise<void> {
    this.requireLeader();
    const nodeId = this.requireMember(context);
    let subscription: Subscription | undefined;
    let sender = context.signal;
    try {
      for await (const message of messages) {
        if (subscription === undefined) {
          subscription = this.subscriptionOf(message, nodeId);
          sender = subscription.begin(nodeId, context.signal);
        } else if (message.kind === 'messages') {
          const lines = this.accept(message.messages, nodeId, subscription);
          if (!(await subscription.take(nodeId, lines, sender))) {
            return;
          }
        } else if (message.kind === 'done') {
          if (!sender.aborted) {
            subscription.finish(nodeId, beginningOf(message.error, MAX_REASON_LENGTH));
          }
          return;
        } else {
          throw badRequest('a stream belongs to one subscription');
        }
      }
    } finally {
      subscription?.interrupt(nodeId, sender);
    }
  }

  private subscriptionOf(message: LogPublish, nodeId: Id): Subscription {
    if (message.kind !== 'open') {
      throw badRequest('the first message must name the subscription');
    }
    const subscription = this.subscriptions.get(message.subscriptionId);
    if (subscription === undefined || !subscription.wants(nodeId)) {
      throw noSubscription(message.subscriptionId);
    }
    return subscription;
  }

  /** Keeps lines of the node's own tasks that the reader asked for. The broker fills in the node and service itself. */
  private accept(messages: readonly LogMessage[], nodeId: Id, subscription: Subscription): LogMessage[] {
    if (messages.length > CHANNEL_MESSAGES) {
      throw badRequest(`more than ${CHANNEL_MESSAGES} lines in one message`);
    }
    const accepted: LogMessage[] = [];
    for (const message of messages) {
      const task = this.store.view.get('task', message.taskId);
      if (task?.nodeId === nodeId && selects(subscription.selector, task)) {
        // No agent of ours sends longer lines. A copy, because a view would keep the whole message in memory.
        const data =
          message.data.length > MAX_LOG_LINE_BYTES
            ? new Uint8Array(message.data.subarray(0, MAX_LOG_LINE_BYTES))
            : message.data;
        const { details: told = '', isWarning: _, ...line } = message;
        const details = checkedDetails(told);
        accepted.push({
          ...line,
          nodeId,
          serviceId: task.serviceId,
          data,
          ...(details !== '' && { details }),
        });
      }
    }
    return accepted;
  }

  private open(
    request: { readonly selector: LogSelector; readonly options: LogOptions },
    nodes: ReadonlyMap<Id, Task>,
  ): Subscription {
    const id = newId(this.dependencies.random);
    const nameOf = (nodeId: Id) => this.store.view.get('node', nodeId)?.description?.hostname ?? nodeId;
    const subscription = new Subscription(
      { clock: this.dependencies.clock, nameOf },
      { id, selector: request.selector, options: request.options },
    );
    this.subscriptions.set(id, subscription);
    void subscription.askAll(nodes, (nodeId) => this.ask(subscription, nodeId));
    return subscription;
  }

  private ask(subscription: Subscription, nodeId: Id): void {
    const listener = this.listeners.get(nodeId);
    const state = this.store.view.get('node', nodeId)?.status.state;
    if (listener !== undefined) {
      listener.push(subscription.announcement(nodeId));
    } else if (state === undefined || state === 'down') {
      subscription.finish(nodeId, state === undefined ? 'the node was removed' : 'the node is down');
    }
  }

  private close(subscription: Subscription): void {
    this.subscriptions.delete(subscription.id);
    void this.tellClosed(subscription.id, subscription.nodeIds);
    subscription.drop();
  }

  private async tellClosed(id: Id, nodeIds: readonly Id[]): Promise<void> {
    const slice = new Slice(this.dependencies.clock);
    for (const nodeId of nodeIds) {
      this.listeners.get(nodeId)?.push({ action: 'close', id });
      slice.charge(MS_PER_CLOSE);
      if (slice.isOver) {
        await slice.next();
      }
    }
  }

  /** Asks the nodes of tasks that are placed later, for readers that follow. */
  private follow(event: StoreEvent): void {
    const following = [...this.subscriptions.values()].filter(({ follows }) => follows);
    if (event.kind !== 'commit' || following.length === 0) {
      return;
    }
    for (const change of event.commit.changes) {
      if (change.table !== 'task' || change.action === 'remove') {
        continue;
      }
      const task = change.object;
      for (const subscription of following) {
        if (!subscription.has(task.nodeId) && selects(subscription.selector, task)) {
          subscription.expect(task.nodeId, task);
          this.ask(subscription, task.nodeId);
        }
      }
    }
  }

  private requireLeader(): void {
    if (this.unwatch === undefined) {
      throw notLeader(this.dependencies.leaderAddress());
    }
  }

  private requireMember(context: CallContext): Id {
    const { peer } = context;
    const cluster = clusterOf(this.store.view);
    if (
      peer.kind !== 'node' ||
      peer.clusterId !== cluster?.id ||
      isRevoked(cluster, peer.nodeId) ||
      this.store.view.get('node', peer.nodeId) === undefined
    ) {
      throw notAMember();
    }
    return peer.nodeId;
  }
}
