// Decides what each session is told. It follows the store's commits, marks the sessions that a change concerns, and sends
// them assignments, facts about the cluster, and which tasks are drained. The work for a commit is proportional to its
// changes. It never writes to the store.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import { type Cluster, isRevoked } from '../../shared/model/cluster.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import { isTerminal, TASK_STATES, type Task } from '../../shared/model/task.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import { PassLoop } from '../../shared/async/pass_loop.ts';
import { inSlices, Slice, type Sliced } from '../../shared/async/slices.ts';
import type { Store, StoreChange, StoreEvent } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { presentTasks } from '../store/task_scans.ts';
import { rejectionOf } from './claims/address_claims.ts';
import { AssignmentSender } from './assignments/assignment_sender.ts';
import { StoppingTasks } from './assignments/stopping_tasks.ts';
import type { Marks } from './assignments/node_assignments.ts';
import { EntryItems } from './entry/entry_items.ts';
import { RootPace } from './sessions/root_pace.ts';
import type { Session } from './sessions/session.ts';
import { managersOf, sessionInfo, tellsTheSame } from './sessions/session_info.ts';
import { Views } from './views/views.ts';

/** Changes are collected for this long after a flush, ms. So a busy view gets 25 updates in a second. */
const FLUSH_GAP_MS = 40;
/** The end of a node leads to new tasks in about five commits, and each asks for a flush. */
const FLUSH_BURST = 8;
/** After a view went to many nodes, no view is built for a while. Each message and its answer cost about 0.25 ms. */
const REST_PER_NODE_MS = 0.5;
/** A stopping replica waits for its view, so the rest stays well below that wait's limit. */
const LONGEST_REST_MS = 500;
const FLUSH_RETRY_MS = 200;
/** The views of the last leader are kept this long. Even 5,000 nodes are back sooner. */
const INHERITED_VIEWS_MS = 600_000;
/** Wait before a slow agent, or one that waits for new roots, is tried again, ms. */
const BACKLOG_RETRY_MS = 100;

export interface DistributionDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
  /** The open sessions by node. The dispatcher maintains them. */
  readonly sessions: ReadonlyMap<Id, Session>;
  /** The node was removed, or its certificate is refused from now on. */
  readonly onRemoved: (nodeId: Id) => void;
  /** Called for each committed change of a node. */
  readonly onNode: (node: Node) => void;
}

export class Distribution {
  private readonly dependencies: DistributionDependencies;
  private readonly store: Store;
  private readonly sessions: ReadonlyMap<Id, Session>;
  private readonly views: Views;
  private readonly entries: EntryItems;
  private readonly stopping: StoppingTasks;
  private readonly sender: AssignmentSender;
  private readonly roots: RootPace;
  private readonly loop: PassLoop;
  private readonly unwatch: () => void;
  private readonly inheritedTimer: Timer;
  /**
   * Version of the newest commit since this manager leads; 0 before the first. Nothing is sent before it, because only then
   * are the versions of views greater than those of earlier leaders. Each registration is a commit.
   */
  private storeVersion = 0;
  /** Sessions that need the facts about the cluster. */
  private readonly uninformed = new Set<Session>();
  /** Undefined when they must be read from the store again. */
  private managers: readonly ManagerPeer[] | undefined;
  private drainsTouched = true;
  private backlogTimer: Timer | undefined;
  /** Runs while no view is built. Sending goes on, because a large view takes many rounds. */
  private restTimer: Timer | undefined;
  /** Sessions that were ready before the views were last built. */
  private newcomers: ReadonlySet<Session> = new Set();

  /** Follows the store from now on, until `stop`. */
  constructor(dependencies: DistributionDependencies) {
    const { clock, log, store, sessions } = dependencies;
    this.dependencies = dependencies;
    this.store = store;
    this.sessions = sessions;
    this.entries = new EntryItems({
      store,
      onItem: (nodeId, itemId) => this.mark(nodeId, (marks) => marks.entries.add(itemId)),
      onNetwork: (networkId) => this.views.mark(networkId),
    });
    this.views = new Views(store, (networkId) => this.entries.nodesOn(networkId));
    this.inheritedTimer = clock.after(INHERITED_VIEWS_MS, () => this.views.forgetInherited());
    this.stopping = new StoppingTasks({
      covers: (networkId, version) => this.views.covers(networkId, version),
      versionOf: (networkId) => this.views.versionOf(networkId),
      lowestApplied: (networkId) => this.lowestApplied(networkId),
      isReleased: (taskId) => this.entries.isReleased(taskId),
    });
    this.sender = new AssignmentSender({
      clock,
      store,
      views: this.views,
      entries: this.entries,
      stopping: this.stopping,
    });
    this.roots = new RootPace(clock);
    this.loop = new PassLoop(
      { clock, log, pass: () => this.flush() },
      { gapMs: FLUSH_GAP_MS, burst: FLUSH_BURST, retryMs: FLUSH_RETRY_MS },
    );
    this.unwatch = store.watch((event) => this.follow(event));
    void inSlices(clock, this.findDrains());
  }

  async stop(): Promise<void> {
    this.unwatch();
    this.inheritedTimer.cancel();
    this.backlogTimer?.cancel();
    this.restTimer?.cancel();
    await this.loop.stop();
  }

  /** The session's node is ready, so it gets everything. */
  welcome(session: Session): void {
    session.isReady = true;
    this.uninformed.add(session);
    this.resync(session);
  }

  avoid(nodeId: Id, isAvoided: boolean): void {
    this.views.avoid(nodeId, isAvoided);
    this.entries.avoid(nodeId, isAvoided);
    if (this.views.isDirty) {
      this.loop.wake();
    }
  }

  /** The session sends a full set next. */
  resync(session: Session): void {
    session.resync();
    this.sender.add(session, false);
    this.loop.wake();
  }

  /** The session has ended, so no task waits for its confirmation. */
  dismiss(session: Session): void {
    this.sender.remove(session);
    this.uninformed.delete(session);
    this.roots.forget(session);
    this.drainsTouched = true;
    this.loop.wake();
  }

  /** The node has applied these versions to its kernel. */
  noteApplied(
    session: Session,
    views: readonly { readonly networkId: Id; readonly version: number }[],
  ): void {
    for (const { networkId, version } of views) {
      // Reports about other networks would only take memory.
      if (this.views.recipients(networkId).has(session.nodeId)) {
        session.applied.set(networkId, version);
      }
    }
    if (this.stopping.isWaiting) {
      this.drainsTouched = true;
      this.loop.wake();
    }
  }

  noteReleased({ nodeId }: Session, taskIds: readonly Id[]): void {
    this.entries.release(nodeId, taskIds);
    this.drainsTouched = true;
    this.loop.wake();
  }

  private follow(event: StoreEvent): void {
    if (event.kind === 'restored') {
      this.views.markAll();
      this.entries.markAll();
      this.managers = undefined;
      for (const session of this.sessions.values()) {
        session.resync();
        this.sender.add(session, false);
        this.uninformed.add(session);
      }
    } else {
      this.storeVersion = event.commit.version;
      for (const change of event.commit.changes) {
        this.views.follow(change);
        this.entries.follow(change);
        this.followChange(change);
      }
    }
    this.loop.wake();
  }

  private followChange(change: StoreChange): void {
    switch (change.table) {
      case 'task': {
        const { object: task } = change;
        this.stopping.follow(task.id, change.action === 'remove' ? undefined : task, this.storeVersion);
        this.drainsTouched ||= isTerminal(task.desiredState);
        this.refuse(change);
        const staysOnNode = change.action === 'update' && change.previous.nodeId === task.nodeId;
        if (staysOnNode && this.sessions.get(task.nodeId)?.absorb(change.previous, task)) {
          return;
        }
        const mayWait = change.action !== 'remove' && !isTerminal(task.desiredState);
        this.mark(task.nodeId, (marks) => marks.tasks.add(task.id), mayWait);
        if (change.action === 'update' && !staysOnNode) {
          this.mark(change.previous.nodeId, (marks) => marks.tasks.add(task.id));
        }
        return;
      }
      case 'secret':
        this.markNodesOf(this.store.view.tasksBySecret(change.object.id), (marks) =>
          marks.secrets.add(change.object.id),
        );
        return;
      case 'config':
        this.markNodesOf(this.store.view.tasksByConfig(change.object.id), (marks) =>
          marks.configs.add(change.object.id),
        );
        return;
      case 'node':
        this.followNode(change);
        return;
      case 'cluster':
        this.followCluster(change.object, change.action === 'update' ? change.previous : undefined);
        return;
      default:
        return;
    }
  }

  /** The allocator could not serve a claim. */
  private refuse(change: StoreChange & { readonly table: 'task' }): void {
    if (
      change.action === 'update' &&
      change.object.work === 'address-claim' &&
      change.previous.status.state !== 'rejected'
    ) {
      this.sessions.get(change.object.nodeId)?.refuse(rejectionOf(change.object));
    }
  }

  private followCluster(cluster: Cluster, before: Cluster | undefined): void {
    for (const { nodeId } of cluster.revoked) {
      if (!isRevoked(before, nodeId)) {
        this.dependencies.onRemoved(nodeId);
      }
    }
    if (before === undefined || !tellsTheSame(before, cluster)) {
      this.informAll();
    }
  }

  private followNode(change: StoreChange & { readonly table: 'node' }): void {
    const { object: node } = change;
    const before = change.action === 'update' ? change.previous : undefined;
    if (change.action === 'remove') {
      this.dependencies.onRemoved(node.id);
    } else {
      this.dependencies.onNode(node);
    }
    if (before?.managerStatus?.address !== node.managerStatus?.address) {
      this.managers = undefined;
      this.informAll();
      return;
    }
    const session = this.sessions.get(node.id);
    if (session !== undefined) {
      this.uninformed.add(session);
    }
  }

  private informAll(): void {
    for (const session of this.sessions.values()) {
      this.uninformed.add(session);
    }
  }

  private mark(nodeId: Id, set: (marks: Marks) => void, mayWait = false): void {
    const session = this.sessions.get(nodeId);
    if (session !== undefined) {
      set(session.marks);
      this.sender.add(session, mayWait);
    }
  }

  /** Marks all nodes if that is less work. A node gets only the marked files that its tasks need. */
  private markNodesOf(tasks: readonly Task[], set: (marks: Marks) => void): void {
    const areMany = tasks.length > this.sessions.size;
    for (const { nodeId } of areMany ? this.sessions.values() : tasks) {
      this.mark(nodeId, set);
    }
  }

  /** Builds the changed views and sends the changes. Commits may come between its slices. */
  private async flush(): Promise<void> {
    if (this.storeVersion === 0) {
      return;
    }
    const slice = new Slice(this.dependencies.clock);
    const mayBuild = this.restTimer === undefined;
    if (mayBuild) {
      this.newcomers = this.sender.newcomers;
    }
    await this.inform(slice);
    const mostNodes = mayBuild ? await slice.run(this.buildViews()) : 0;
    if (await slice.run(this.sender.sendAll(this.newcomers, slice))) {
      this.loop.rest(FLUSH_GAP_MS);
      this.loop.wake();
    }
    this.restViews(Math.min(mostNodes * REST_PER_NODE_MS, LONGEST_REST_MS));
    await this.tellDrained(slice);
    if (
      (this.sender.hasWork || this.roots.isWaiting) &&
      this.backlogTimer === undefined &&
      !this.loop.stopped
    ) {
      this.backlogTimer = this.dependencies.clock.after(BACKLOG_RETRY_MS, () => {
        this.backlogTimer = undefined;
        this.loop.wake();
      });
    }
  }

  /** Returns the most nodes that one of the new views concerns. */
  private *buildViews(): Sliced<number> {
    // First, so that no route names a replica that its view lacks.
    this.drainsTouched ||= this.entries.isStale;
    yield* this.entries.rebuild();
    let mostNodes = 0;
    for (const networkId of this.views.marked) {
      yield* this.views.readAhead(networkId);
      const nodeIds = this.views.rebuild(networkId, this.storeVersion);
      mostNodes = Math.max(mostNodes, nodeIds.size);
      for (const nodeId of nodeIds) {
        this.mark(nodeId, (marks) => marks.views.add(networkId));
      }
      this.drainsTouched = true;
      yield;
    }
    return mostNodes;
  }

  private restViews(restMs: number): void {
    if (restMs > FLUSH_GAP_MS && !this.loop.stopped) {
      this.restTimer = this.dependencies.clock.after(restMs, () => {
        this.restTimer = undefined;
        this.loop.wake();
      });
    }
  }

  /** Finds the tasks that an earlier leader has begun to stop. */
  private *findDrains(): Sliced<void> {
    for (const key of TASK_STATES.filter(isTerminal)) {
      for (const task of presentTasks(this.store, { within: { index: 'desiredState', key } })) {
        if (this.loop.stopped) {
          return;
        }
        this.stopping.follow(task.id, task, this.storeVersion);
        yield;
      }
    }
    this.drainsTouched = true;
    this.loop.wake();
  }

  private async inform(slice: Slice): Promise<void> {
    const { view } = this.store;
    for (const session of new Set([...this.uninformed, ...this.roots.due()])) {
      const [cluster, node] = [clusterOf(view), view.get('node', session.nodeId)];
      const isOpen = session.isReady && this.sessions.get(session.nodeId) === session;
      if (isOpen && node !== undefined && cluster !== undefined) {
        this.managers ??= managersOf(view);
        const info = sessionInfo(node, cluster, this.managers);
        session.tell({ ...info, rootCertPem: this.roots.rootsFor(session, node, info.rootCertPem) }, slice);
        this.uninformed.delete(session);
      }
      if (slice.isOver) {
        await slice.next();
      }
    }
  }

  private async tellDrained(slice: Slice): Promise<void> {
    if (!this.drainsTouched) {
      return;
    }
    this.drainsTouched = false;
    for (const [nodeId, taskIds] of await inSlices(this.dependencies.clock, this.stopping.settle())) {
      this.sessions.get(nodeId)?.push({ kind: 'drained', taskIds }, slice);
      if (slice.isOver) {
        await slice.next();
      }
    }
  }

  private lowestApplied(networkId: Id): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const nodeId of this.views.recipients(networkId)) {
      const session = this.sessions.get(nodeId);
      if (session !== undefined) {
        lowest = Math.min(lowest, session.applied.get(networkId) ?? 0);
      }
    }
    return lowest;
  }
}
