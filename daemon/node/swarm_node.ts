// This node's life in a cluster: init, join, leave, promotion, demotion and the renewal of its certificate. It starts
// and stops the manager process and the agent, and knows nothing of their work.
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { CurrentIdentity, Identity } from '../../shared/identity/identity.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeDescription, NodeRole } from '../../shared/model/node.ts';
import type { BackupService } from '../../shared/protocol/backup.ts';
import type { ControlService, ManagerState } from '../../shared/protocol/control.ts';
import type { FigureService } from '../../shared/protocol/figures.ts';
import type { ImageCatalogService } from '../../shared/protocol/images.ts';
import type { LogService } from '../../shared/protocol/logs.ts';
import type { AccessService } from '../../shared/protocol/access.ts';
import type { AlertService } from '../../shared/protocol/alerts.ts';
import type { FindingService } from '../../shared/protocol/findings.ts';
import type { OverviewService } from '../../shared/protocol/overview.ts';
import type { ManagerConfig } from '../../shared/protocol/manager_process.ts';
import type { DataHome } from '../../shared/protocol/data.ts';
import type { Random } from '../../shared/random.ts';
import { ChannelStream } from '../../shared/rpc/channels/channel_stream.ts';
import type { NetworkReport } from '../../worker/network/api.ts';
import type {
  InitRequest,
  JoinRequest,
  LocalNode,
  LocalNodeState,
  NodeBackend,
  RestoreRequest,
} from '../api/backend.ts';
import { hostOf, resolveAddresses } from '../host/addresses.ts';
import { routeSource } from '../host/route_source.ts';
import {
  alreadyInSwarm,
  leaveLockedNeedsForce,
  nodeRemoved,
  noSwarm,
  notInSwarm,
  notLocked,
} from './errors.ts';
import { type Enrolment, type FirstEntry, foundCluster, joinCluster } from './first_entry.ts';
import { IdentityStore } from './identity_store.ts';
import { removeBackupFiles, withBackupFile } from './incoming_backup.ts';
import { type AgentHandle, Membership } from './membership.ts';
import {
  type LocalManager,
  ManagerSupervisor,
  type ManagerSupervisorDependencies,
} from './manager_supervisor.ts';
import { bootstrapStart, remotesOf, stateNow } from './entry.ts';
import { forceNewCluster } from './force_new_cluster.ts';
import { leaveRaft } from './leave_raft.ts';
import { usableManager } from './usable_manager.ts';
import { localContext } from './local_manager.ts';
import { NodeLock } from './node_lock.ts';
import { addressesOf, type NodeState, StateFile } from './state_file.ts';

export interface SwarmNodeDependencies extends ManagerSupervisorDependencies {
  readonly random: Random;
  readonly enrolment: Enrolment;
  readonly createAgent: (identity: CurrentIdentity, state: NodeState) => AgentHandle;
  /** Describes this node to a cluster whose root certificate it does not know yet. */
  readonly describe: () => NodeDescription;
  /** Ends the containers and networks of a cluster that this process has not entered. */
  readonly endRemains: () => Promise<void>;
}

export interface SwarmNodeOptions {
  readonly root: string;
  readonly managerSocket: string;
  readonly logLevel: ManagerConfig['logLevel'];
  /** VXLAN port of a cluster made here without one. */
  readonly dataPathPort: number;
}

/** Time limit for a question about the state of the local manager. */
const LOCAL_CALL_MS = 5_000;

export class SwarmNode implements NodeBackend, Startable {
  private readonly dependencies: SwarmNodeDependencies;
  private readonly options: SwarmNodeOptions;
  private readonly file: StateFile;
  private readonly identities: IdentityStore;
  private readonly manager: ManagerSupervisor;
  private readonly lock: NodeLock;
  private membership: Membership | undefined;
  private localState: LocalNodeState = 'inactive';
  /** Init, join, leave and role changes never overlap. */
  private readonly changes = new WorkQueue();

  constructor(dependencies: SwarmNodeDependencies, options: SwarmNodeOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.file = new StateFile(join(options.root, 'swarm'));
    const directory = join(options.root, 'manager');
    const certificates = join(options.root, 'certificates');
    this.lock = new NodeLock(dependencies, { directory });
    this.identities = new IdentityStore(
      { clock: dependencies.clock, lock: this.lock },
      { directory: certificates },
    );
    this.manager = new ManagerSupervisor(dependencies, {
      directory,
      certificates,
      socket: options.managerSocket,
      logLevel: options.logLevel,
      lockKey: () => this.lock.sealing?.key,
      onLock: (lockKey) => this.onLock(lockKey),
    });
  }

  /** Enters the cluster again in which this node was. If its manager cannot start, the worker runs all the same. */
  async start(): Promise<void> {
    await removeBackupFiles(this.options.root);
    const state = await this.file.load();
    if (state === undefined) {
      this.dependencies.onNoManager?.();
      return;
    }
    if (await this.lock.load()) {
      this.localState = 'locked';
      this.dependencies.log.warn({}, 'this manager is locked: unlock it with skein swarm unlock');
      return;
    }
    await this.takeUp(state);
  }

  private async takeUp(before: NodeState): Promise<void> {
    const state = stateNow(before);
    if (state !== before) {
      this.logMove(before, state);
      await this.file.save(state);
    }
    const identity = await this.identities.ofBefore();
    if (identity.role === 'manager') {
      await this.manager.resume(state);
    } else {
      // An interrupted demotion may have left raft's state. A raft id must never be used again.
      await this.manager.forget();
    }
    await this.enter(identity, state);
  }

  /**
   * For a machine that stops: tells the managers and ends the tasks. The node stays in its cluster. Call it before
   * `stop`.
   */
  async shutDown(): Promise<void> {
    await this.membership?.shutDown();
  }

  async stop(): Promise<void> {
    await this.changes.settled();
    this.membership?.holdRole();
    await this.manager.stop();
    await this.membership?.stop();
  }

  status(): LocalNode {
    const { membership } = this;
    const identity = membership?.identity.get();
    return {
      state: this.localState,
      nodeId: identity?.nodeId ?? '',
      nodeAddress: membership === undefined ? '' : hostOf(membership.state.advertiseAddress),
      clusterId: identity?.clusterId ?? '',
      controlAvailable: membership !== undefined && this.manager.local !== undefined,
      ...(this.manager.isBehind && { isManagerBehind: true }),
      error: this.manager.error,
      remoteManagers: membership?.state.managers ?? [],
    };
  }

  standing(): Membership['standing'] | undefined {
    return this.membership?.standing;
  }

  init(request: InitRequest): Promise<Id> {
    return this.changes.run(() => {
      const { manager, membership } = this;
      return request.forceNewCluster
        ? forceNewCluster({ manager, membership }, request)
        : this.bootstrap(request);
    });
  }

  join(request: JoinRequest): Promise<void> {
    return this.changes.run(() => this.joinCluster(request));
  }

  async restore({ backup, secret, loss, ...addresses }: RestoreRequest): Promise<Id> {
    // Checked before the backup is stored, because it could fill the disk of a manager's log.
    this.refuseInSwarm();
    return withBackupFile(this.dependencies, this.options, backup, (file) => {
      const start = { kind: 'restore', file, secret, availability: 'active', ...(loss && { loss }) } as const;
      return this.changes.run(() => this.foundCluster(addresses, start));
    });
  }

  leave(request: { readonly force: boolean }): Promise<void> {
    return this.changes.run(() => this.leaveCluster(request.force));
  }

  unlock(unlockKey: string): Promise<void> {
    return this.changes.run(async () => {
      const state = await this.file.load();
      // The package unlocks a manager after its upgrade, and a user's script may then do the same.
      if (this.localState !== 'locked' && state !== undefined && (await this.lock.fits(unlockKey))) {
        return;
      }
      if (this.localState !== 'locked' || state === undefined) {
        throw notLocked();
      }
      this.lock.unlock(unlockKey);
      await this.takeUp(state);
      this.dependencies.log.info({}, 'this manager is unlocked');
    });
  }

  control(): ControlService {
    return this.localManager().control;
  }

  figures(): FigureService {
    return this.localManager().figures;
  }

  logs(): LogService {
    return this.localManager().logs;
  }

  /** A stream of bytes to the API of another node. @throws SkeinError `not-a-manager` */
  openChannel(nodeId: Id): Duplex {
    const stream = new ChannelStream();
    const context = { peer: { kind: 'local' }, signal: stream.signal } as const;
    const messages = this.localManager().channels.open(stream.outgoing({ kind: 'open', nodeId }), context);
    stream.receive(messages[Symbol.asyncIterator]());
    return stream;
  }

  /** @throws SkeinError `not-in-swarm` */
  async checkNetworks(): Promise<readonly NetworkReport[]> {
    if (this.membership === undefined) {
      throw noSwarm();
    }
    return this.membership.checkNetworks();
  }

  async homesOf(names: readonly string[], signal: AbortSignal): Promise<readonly DataHome[]> {
    return (await this.membership?.homesOf(names, signal)) ?? [];
  }

  async isMounted(name: string, signal: AbortSignal): Promise<boolean | undefined> {
    return this.status().state === 'inactive' ? false : this.membership?.isMounted(name, signal);
  }

  access(): AccessService {
    return this.localManager().access;
  }

  alerts(): AlertService {
    return this.localManager().alerts;
  }

  findings(): FindingService {
    return this.localManager().findings;
  }

  overview(): OverviewService {
    return this.localManager().overview;
  }

  imageCatalog(): ImageCatalogService {
    return this.localManager().images;
  }

  backup(): BackupService {
    return this.localManager().backup;
  }

  async managerMetrics(): Promise<string> {
    return await this.localManager().metrics.read(localContext(LOCAL_CALL_MS));
  }

  managerState(): Promise<ManagerState> {
    return this.localManager().getState(localContext(LOCAL_CALL_MS));
  }

  private localManager(): LocalManager {
    const { localState, membership, manager } = this;
    if (membership?.isRemoved) {
      // Its manager would find no leader, and advise a new cluster beside the living one.
      throw nodeRemoved();
    }
    return usableManager({ localState, role: membership?.role, local: manager.local, error: manager.error });
  }

  private bootstrap(request: InitRequest): Promise<Id> {
    const { dataPathPort } = this.options;
    const description = this.dependencies.describe();
    return this.foundCluster(request, bootstrapStart(request, { description, dataPathPort }));
  }

  private async foundCluster(
    request: Parameters<typeof resolveAddresses>[0],
    start: Parameters<typeof foundCluster>[2],
  ): Promise<Id> {
    this.refuseInSwarm();
    const { manager, identities, file } = this;
    const addresses = resolveAddresses(request);
    return this.enterFirst(() => foundCluster({ manager, identities, file }, addresses, start));
  }

  private refuseInSwarm(): void {
    if (this.membership !== undefined || this.localState === 'locked') {
      throw alreadyInSwarm();
    }
  }

  private async joinCluster(request: JoinRequest): Promise<void> {
    if (request.remoteAddrs.length > 0 && (await this.membership?.redirect(remotesOf(request)))) {
      return;
    }
    this.refuseInSwarm();
    const { manager, identities, file } = this;
    const { clock, log, enrolment } = this.dependencies;
    const remotes = remotesOf(request);
    const addresses = resolveAddresses(request, await routeSource(remotes));
    await this.enterFirst(() =>
      joinCluster({ clock, log, manager, identities, file, enrolment }, addresses, remotes, request),
    );
  }

  /** Runs an init or join. If it fails, the node is in no cluster, as before. */
  private async enterFirst(work: () => Promise<FirstEntry>): Promise<Id> {
    await this.clearRemains();
    this.localState = 'pending';
    try {
      const { identity, state } = await work();
      await this.enter(identity, state);
      await this.membership?.untilKnown();
      return identity.nodeId;
    } catch (error) {
      await this.forgetCluster().catch((failure: unknown) => {
        this.dependencies.log.error(
          { error: errorMessage(failure) },
          'cannot remove all traces of a failed init or join: run skein swarm leave --force',
        );
      });
      throw error;
    }
  }

  private async enter(identity: Identity, state: NodeState): Promise<void> {
    const { clock, log, enrolment, createAgent } = this.dependencies;
    const { identities, file } = this;
    const onRole = (role: NodeRole): Promise<void> => this.changes.run(() => this.changeRole(role));
    const onMove = (moved: NodeState): Promise<void> =>
      this.changes.run(() => this.move(identity.nodeId, moved));
    this.membership = new Membership(
      { clock, log, renewals: enrolment, createAgent, identities, file, onRole, onMove },
      { identity, state },
    );
    await this.membership.start();
    this.localState = 'active';
  }

  private async move(nodeId: Id, state: NodeState): Promise<void> {
    const { membership } = this;
    if (membership?.nodeId !== nodeId) {
      return;
    }
    this.logMove(membership.state, state);
    await membership.move(state).catch((error: unknown) => {
      // The next start finds the new address again.
      this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot save the new address');
    });
    if (membership.role === 'manager') {
      await this.manager.stop();
      await this.manager.resume(membership.state);
    }
  }

  private logMove({ advertiseAddress: before }: NodeState, { advertiseAddress }: NodeState): void {
    this.dependencies.log.info({ before, advertiseAddress }, 'the address of this machine has changed');
  }

  private onLock(lockKey: Uint8Array): void {
    this.lock.adopt(lockKey);
    if (this.membership !== undefined) {
      this.identities.seal().catch((error: unknown) => {
        this.dependencies.log.error({ error: errorMessage(error) }, "cannot seal the certificate's key yet");
      });
    }
  }

  private async changeRole(role: NodeRole): Promise<void> {
    const { membership } = this;
    if (membership === undefined) {
      return;
    }
    await this.manager.stop();
    // A worker's key is not sealed. So it is saved again without the seal before the lock file goes.
    this.lock.forget();
    await this.identities.save(membership.identity.get());
    await this.manager.forget();
    if (role === 'manager') {
      const managers = addressesOf(membership.state);
      await this.manager.startInsistently(membership.state, { kind: 'join', managers });
    }
  }

  private async leaveCluster(force: boolean): Promise<void> {
    if (this.localState === 'locked') {
      await this.leaveLocked(force);
      return;
    }
    const { membership } = this;
    if (membership === undefined) {
      throw notInSwarm();
    }
    const { role, nodeId } = membership;
    if (role === 'manager' && !force && membership.isRemoved) {
      throw nodeRemoved();
    }
    if (role !== 'manager' || force) {
      await membership.handOver();
    }
    if (role === 'manager') {
      await leaveRaft({ manager: () => this.localManager(), log: this.dependencies.log }, { nodeId, force });
    }
    await this.forgetCluster();
    this.dependencies.log.info({}, 'this node has left the swarm');
  }

  /** Ends the tasks of the cluster and removes its files. */
  private async forgetCluster(): Promise<void> {
    this.membership?.holdRole();
    await this.manager.stop();
    await this.membership?.leave();
    this.membership = undefined;
    this.localState = 'inactive';
    await this.file.remove();
    await this.clearRemains();
  }

  /** A locked manager cannot take itself out of raft, so the other managers learn nothing. */
  private async leaveLocked(force: boolean): Promise<void> {
    if (!force) {
      throw leaveLockedNeedsForce();
    }
    await this.dependencies.endRemains();
    await this.forgetCluster();
    this.dependencies.log.warn({}, 'this node has left a swarm that it could not unlock');
  }

  private async clearRemains(): Promise<void> {
    this.lock.forget();
    await this.identities.remove();
    await this.manager.forget();
  }
}
