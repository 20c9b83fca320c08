// The composition root of a manager: builds the store, the services, the servers and raft. `manager.ts` decides
// when each part starts.
import { join } from 'node:path';
import type { Clock } from '../shared/clock.ts';
import { isRevoked } from '../shared/model/cluster.ts';
import { CurrentIdentity, type Identity } from '../shared/identity/identity.ts';
import { IdentityWatcher } from '../shared/identity/watcher.ts';
import type { Sealing } from '../shared/identity/sealing.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { Logger } from '../shared/log.ts';
import type { AlertService } from '../shared/protocol/alerts.ts';
import type { ManagerService, ManagerState } from '../shared/protocol/control.ts';
import type { FigureService } from '../shared/protocol/figures.ts';
import type { FindingService } from '../shared/protocol/findings.ts';
import type { LogService } from '../shared/protocol/logs.ts';
import type { HistoryService } from '../shared/protocol/history.ts';
import type { ManagerConfig } from '../shared/protocol/manager_process.ts';
import type { CallContext, Peer } from '../shared/protocol/peer.ts';
import type { RaftTransportService } from '../shared/protocol/raft.ts';
import type { Random } from '../shared/random.ts';
import { client } from '../shared/rpc/client.ts';
import { type LeaderRoute, toLeader } from '../shared/rpc/forward.ts';
import { hostAndPort } from '../shared/rpc/host_and_port.ts';
import { TlsListener, type TlsListenerDependencies } from '../shared/rpc/tls/listener_tls.ts';
import { UnixListener } from '../shared/rpc/listener_unix.ts';
import type { MethodTable } from '../shared/rpc/method.ts';
import { RpcServer } from '../shared/rpc/server.ts';
import type { AccessService } from '../shared/protocol/access.ts';
import { accessFeedMethods, accessMethods } from '../shared/wire/methods/access.ts';
import { requireMethodRole } from './access/method_roles.ts';
import { LastingFeed } from './access/lasting_feed.ts';
import { AccessCalls } from './access/service.ts';
import { alertMethods } from '../shared/wire/methods/alerts.ts';
import { backupMethods } from '../shared/wire/methods/backup.ts';
import { caMethods } from '../shared/wire/methods/ca.ts';
import { channelAnnouncerMethods, channelMethods } from '../shared/wire/methods/channels.ts';
import { controlMethods } from '../shared/wire/methods/control.ts';
import { dispatcherMethods } from '../shared/wire/methods/dispatcher.ts';
import { electionMethods } from '../shared/wire/methods/elections.ts';
import { figureMethods, figureReportMethods, managerMetricsMethods } from '../shared/wire/methods/figures.ts';
import type { DataCatalogService } from '../shared/protocol/data.ts';
import { dataCatalogMethods } from '../shared/wire/methods/data.ts';
import { findingMethods } from '../shared/wire/methods/findings.ts';
import { historyMethods } from '../shared/wire/methods/history.ts';
import { imageCatalogMethods, imageRelayMethods } from '../shared/wire/methods/images.ts';
import { logMethods } from '../shared/wire/methods/logs.ts';
import { managerMethods } from '../shared/wire/methods/manager.ts';
import { overviewMethods } from '../shared/wire/methods/overview.ts';
import { raftTransportMethods } from '../shared/wire/methods/raft.ts';
import { raftMembershipMethods } from '../shared/wire/methods/raft_membership.ts';
import { workAtDaemon } from './data/backups/own_daemon.ts';
import { askFacts } from './watch/findings/ask_facts.ts';
import { ofAnyLeader, orNone } from './watch/findings/earlier_leader.ts';
import { FindingKeeper } from './watch/findings/keeper.ts';
import { sender } from './watch/alerts/channels/send.ts';
import { outageFile } from './watch/alerts/outage_file.ts';
import { OutageWatch } from './watch/alerts/outage_watch.ts';
import { AlertCalls } from './watch/alerts/service.ts';
import { BackupMaker } from './data/backups/service.ts';
import { postToNode } from './channels/node_calls.ts';
import { Switchboard } from './channels/switchboard.ts';
import { guardEarlierLeader } from './control/earlier_leader.ts';
import type { MirrorSteps } from '../shared/protocol/mirrors.ts';
import { fetchMirrorImage, mirrorStepsAt } from './data/mirrors/node_steps.ts';
import { NodeSteps } from './data/moves/node_steps.ts';
import type { Dispatcher } from './dispatcher/dispatcher.ts';
import { History } from './watch/history/history.ts';
import { clusterWatch } from './hosts/cluster_watch.ts';
import type { HostWatch } from './hosts/host_watch.ts';
import { hostLives, sendProbe } from './hosts/probe.ts';
import { electionService } from './leader/elections.ts';
import { ManagerMetrics } from './watch/metrics/manager_metrics.ts';
import { LostEntries } from './raft/core/types.ts';
import { managerBehind, raftStarting } from './raft/errors.ts';
import { raftProxy } from './raft_proxy.ts';
import { logSettings, patience } from './raft_settings.ts';
import { waitingForLeader } from './leader/leader_wait.ts';
import { LockKeeper } from './autolock/lock_keeper.ts';
import { LeaderLoops } from './leader/leader_loops.ts';
import type { LogBroker } from './watch/logs/broker.ts';
import { type MemberFile, writeMember } from './raft/member_file.ts';
import { Overview } from './watch/overview/overview.ts';
import { ImageCatalog } from './images/catalog.ts';
import { CopyKeeper } from './images/copy_keeper.ts';
import { MirrorImages } from './images/mirror_images.ts';
import { ImageRelay } from './images/relay.ts';
import { SourceChannels } from './images/source_channels.ts';
import { Spools } from './images/spools.ts';
import { managerParts, type NodeReach } from './parts.ts';
import { PeerConnections } from './peer_connections.ts';
import { ConsensusNode } from './raft/node.ts';
import { checkingMarks } from './raft/transport/snapshot_marks.ts';
import { realDisk } from './raft/storage/disk.ts';
import { openDataKey } from './raft/storage/key.ts';
import { RaftStorage } from './raft/storage/storage.ts';
import { StreamTransport } from './raft/transport/transport.ts';
import { requireFreeDisk } from './free_disk.ts';
import type { StoreChange } from './store/api.ts';
import { clusterOf } from './store/the_cluster.ts';
import type { ReplicatedStore } from './store/store.ts';

export interface ManagerDependencies extends Pick<TlsListenerDependencies, 'handOver'> {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Called when the process must end: the disk failed, or an invariant is broken. */
  readonly onFatal: (error: unknown) => void;
  /** Called when autolock is turned on. The daemon seals the certificate's key with this lock key. */
  readonly onLock: (lockKey: Uint8Array) => void;
}

export class RunningManager {
  readonly identity: CurrentIdentity;
  readonly watcher: IdentityWatcher;
  readonly keeper: LockKeeper;
  readonly peers: PeerConnections;
  readonly store: ReplicatedStore;
  readonly cluster: RpcServer;
  readonly local: RpcServer;
  readonly metrics: ManagerMetrics;
  readonly history: History;
  readonly outages: OutageWatch;
  raft: ConsensusNode | undefined;
  leadership: LeaderLoops | undefined;
  hosts: HostWatch | undefined;
  joinAttempt = '';
  private readonly dispatcher: Dispatcher;
  private transport: StreamTransport | undefined;
  private leads = false;
  /** The control loops would trust the homes of the backup, and the reports of nodes would be judged by them. */
  private isRestoring = false;
  private isForced = false;
  private readonly dependencies: ManagerDependencies;
  private readonly config: ManagerConfig;
  private readonly createLoops: () => readonly Startable[];
  private readonly images: ImageCatalog;
  private readonly listener: TlsListener;

  constructor(
    dependencies: ManagerDependencies,
    config: ManagerConfig,
    identity: Identity,
    lock: Sealing | undefined,
  ) {
    this.dependencies = dependencies;
    this.config = config;
    const { clock, random, log } = dependencies;
    this.identity = new CurrentIdentity(identity);
    this.watcher = new IdentityWatcher(
      { identity: this.identity, clock, log, lock: () => this.keeper.lock },
      { directory: config.certificates },
    );
    this.peers = new PeerConnections({ clock, identity: this.identity });
    const raft = raftProxy(() => this.raft);
    const send = sender(clock);
    const reach: NodeReach = {
      askFacts: (nodeId, question, signal) => askFacts(sources.openOrdinary(nodeId), question, signal),
      findImage: (name, signal) => catalog.find({ name }, localContext(signal)),
      loneImages: (signal) => catalog.listLone(localContext(signal)).catch(orNone([])),
    };
    const {
      store,
      volumes,
      ca,
      control,
      dispatcher,
      logs,
      figures,
      findings,
      membership,
      backups,
      createLoops,
    } = managerParts({
      clock,
      random,
      log,
      raft,
      defer: setImmediate,
      identity: () => this.identity.get(),
      leaderAddress: () => this.leaderAddress(),
      managerAddresses: () => this.raft?.status().members.map(({ address }) => address) ?? [],
      probe: (address, nodeId, signal) => this.probe(address, nodeId, signal),
      hostLives: (address) => hostLives(clock, address),
      moveSteps: (id, move, signal): NodeSteps =>
        new NodeSteps({ clock, channels: sources }, id, move, signal),
      mirrorSteps: (nodeId): MirrorSteps => mirrorStepsAt(() => sources.openOrdinary(nodeId)),
      takeDoubt: () => {
        const { isForced } = this;
        this.isForced = false;
        return isForced;
      },
      backupWork: (attempt, signal): Promise<string> =>
        workAtDaemon(sources.openOrdinary(this.identity.get().nodeId), attempt, signal),
      alerting: { send, ...reach },
      heard: () => this.transport?.addresses() ?? new Map(),
    });
    this.store = store;
    this.dispatcher = dispatcher;
    this.createLoops = () => [
      ...createLoops(),
      new CopyKeeper({
        store,
        clock,
        log: log.child({ part: 'images' }),
        catalog: this.images,
        order: (nodeId, { name, pinnedId }, signal) =>
          postToNode(sources.openOrdinary(nodeId), `/skein/images/${pinnedId}/copy`, { Name: name }, signal),
      }),
      new MirrorImages({
        store,
        clock,
        log: log.child({ part: 'mirrors' }),
        reports: volumes.mirrors,
        fetch: (nodeId, image, signal) => fetchMirrorImage(sources.openOrdinary(nodeId), image, signal),
      }),
    ];
    this.keeper = new LockKeeper(
      { store, raft, clock, random, log: log.child({ part: 'lock' }), onLock: dependencies.onLock },
      { directory: config.directory, lock },
    );

    const atLeader = <Service extends object>(table: MethodTable<Service>, service: Service): Service =>
      waitingForLeader(
        table,
        toLeader(table, service, () => this.route(table)),
        { raft, clock },
      );
    const switchboard = new Switchboard({
      clock,
      random,
      announcer: atLeader(channelAnnouncerMethods, dispatcher),
      self: () => ({ nodeId: this.identity.get().nodeId, address: config.advertiseAddress }),
      isDown: (nodeId) => store.view.get('node', nodeId)?.status.state === 'down',
    });
    const sources = new SourceChannels({
      clock,
      random,
      log,
      identity: this.identity,
      channels: switchboard,
    });
    const { handOver = (_ticket, socket) => socket.destroy() } = dependencies;
    this.listener = new TlsListener(
      {
        ...dependencies,
        identity: this.identity,
        handOver: (ticket, socket) => sources.take(ticket, socket) || handOver(ticket, socket),
        isRevoked: (nodeId) => isRevoked(clusterOf(store.view), nodeId),
      },
      hostAndPort(config.listenAddress),
    );
    const authorize = (path: string, peer: Peer) => requireMethodRole(store.view, path, peer, clock.now());
    this.cluster = new RpcServer({ listener: this.listener, clock, log, authorize });
    this.local = new RpcServer({
      listener: new UnixListener({}, { path: config.socket }),
      clock,
      log,
      authorize,
    });
    const manager: ManagerService = { getState: async () => this.state() };
    const atLeaderControl = guardEarlierLeader(atLeader(controlMethods, control), {
      store,
      leaderNodeId: () => this.state().leaderNodeId,
    });
    const atLeaderLogs = atLeader(logMethods, logs);
    const atLeaderMembership = atLeader(raftMembershipMethods, membership);
    const atLeaderFigures = atLeader<FigureService>(figureMethods, figures);
    const alerts = atLeader<AlertService>(alertMethods, new AlertCalls({ store, raft, send }));
    this.outages = new OutageWatch({
      clock,
      log: log.child({ part: 'alerts' }),
      store,
      raft,
      send,
      probe: (address, nodeId, signal) => this.probe(address, nodeId, signal),
      leader: alerts,
      memory: outageFile(config.directory),
    });
    const access = atLeader<AccessService>(accessMethods, new AccessCalls({ store, raft, random }));
    this.local.serve(accessFeedMethods, new LastingFeed({ store, raft, log }, config));
    for (const server of [this.cluster, this.local]) {
      server.serve(accessMethods, access);
      server.serve(alertMethods, alerts);
      server.serve(caMethods, atLeader(caMethods, ca));
      server.serve(controlMethods, atLeaderControl);
      server.serve(raftMembershipMethods, atLeaderMembership);
      server.serve(managerMethods, manager);
      server.serve(figureMethods, atLeaderFigures);
      // Agents find the leader themselves: a manager that does not lead tells them its address.
      server.serve(logMethods, server === this.local ? atLeaderLogs : agentsAnsweredHere(atLeaderLogs, logs));
    }
    for (const server of [this.cluster, this.local]) {
      server.serve(channelMethods, switchboard);
      server.serve(channelAnnouncerMethods, atLeader(channelAnnouncerMethods, dispatcher));
    }
    const atLeaderFindings = atLeader<FindingService>(findingMethods, findings);
    this.cluster.serve(findingMethods, atLeaderFindings);
    this.local.serve(
      findingMethods,
      ofAnyLeader({
        leader: atLeaderFindings,
        own: new FindingKeeper({ store, clock, volumes, ...reach, leader: atLeaderControl }),
        readBarrier: (signal) => raft.readBarrier(signal),
      }),
    );
    this.metrics = new ManagerMetrics({
      findings,
      clock,
      store,
      volumes,
      dispatcher,
      raftStatus: () => raft.status(),
      isLeader: () => this.leads,
    });
    this.local.serve(managerMetricsMethods, this.metrics);
    this.images = new ImageCatalog({ store, clock, random, selfId: () => this.identity.get().nodeId });
    const catalog = atLeader(imageCatalogMethods, this.images);
    this.local.serve(imageCatalogMethods, catalog);
    this.cluster.serve(imageCatalogMethods, catalog);
    this.cluster.serve(
      imageRelayMethods,
      new ImageRelay({ catalog, sources, spools: new Spools({ clock }, config) }),
    );
    this.local.serve(
      backupMethods,
      new BackupMaker({ store, raft, clock, random, images: this.images, volumes, drivers: backups }),
    );
    const overview = new Overview({
      store,
      clock,
      hasLeader: () => this.state().hasQuorum,
      readBarrier: (signal) => raft.readBarrier(signal),
    });
    this.history = new History(
      {
        store,
        clock,
        log: log.child({ part: 'history' }),
        figures: atLeaderFigures,
        timeline: overview.timeline,
        others: () => this.otherHistories(),
      },
      { directory: join(config.directory, 'history') },
    );
    this.local.serve(overviewMethods, {
      watch: (context) => overview.watch(context),
      listDomains: (context) => overview.listDomains(context),
      readHistory: (query, context) => this.history.readRange(query, context),
    });
    this.cluster.serve(historyMethods, this.history.archive);
    this.cluster.serve(dataCatalogMethods, atLeader<DataCatalogService>(dataCatalogMethods, control));
    this.cluster.serve(dispatcherMethods, dispatcher);
    this.cluster.serve(electionMethods, electionService(raft));
    this.cluster.serve(figureReportMethods, figures);
    this.cluster.serve(raftTransportMethods, checkingMarks(this.lateTransport()));
    store.watch((event) => {
      if (event.kind === 'restored' || event.commit.changes.some((change) => change.table === 'cluster')) {
        this.listener.recheck();
      }
      // A rotation goes on when the daemon has reported its new roots, so unwatched files cannot wait.
      if (event.kind !== 'restored' && event.commit.changes.some((change) => this.isOwnNewRoot(change))) {
        this.watcher.changed();
      }
    });
  }

  async startRaft(member: MemberFile, kind: ManagerConfig['start']['kind']): Promise<void> {
    const { clock, random, onFatal } = this.dependencies;
    const { directory, advertiseAddress } = this.config;
    const { nodeId } = this.identity.get();
    await requireFreeDisk(directory);
    const dataKey = await openDataKey(realDisk, random, directory, this.keeper.lock);
    const storage = new RaftStorage({ disk: realDisk, random }, { directory, dataKey });
    const connect = (address: string, peerId: string) => this.peers.raftTransport(address, peerId);
    const log = this.dependencies.log.child({ part: 'raft' });
    this.transport = new StreamTransport(
      { clock, random, log, connect },
      { address: advertiseAddress, nodeId },
    );
    const { raftId, members } = member;
    this.raft = new ConsensusNode(
      {
        clock,
        random,
        log,
        storage,
        transport: this.transport,
        stateMachine: this.store,
        defer: setImmediate,
        onFatal: (error) => (error instanceof LostEntries ? this.endBehind(member) : onFatal(error)),
      },
      {
        first:
          kind === 'bootstrap'
            ? { kind: 'bootstrap', member: { raftId, nodeId, address: advertiseAddress } }
            : { kind: 'join', raftId, members },
        transferOnStop: true,
        forceNewCluster: kind === 'force-new-cluster',
        logSettings: () => logSettings(this.store.view),
        patience: () => patience(this.store.view),
      },
    );
    const leadership = new LeaderLoops({ clock, log, createLoops: this.createLoops });
    this.leadership = leadership;
    this.isRestoring = kind === 'restore';
    this.isForced = kind === 'force-new-cluster';
    this.raft.onLeadership(({ leader }) => {
      this.leads = leader;
      this.images.clear();
      leadership.set(leader && !this.isRestoring).catch(onFatal);
    });
    await this.raft.start();
    this.hosts = clusterWatch({
      clock,
      log: this.dependencies.log.child({ part: 'hosts' }),
      defer: (callback) => setImmediate(callback),
      sendProbe,
      raft: this.raft,
      dispatcher: this.dispatcher,
    });
    this.hosts.start();
    await this.outages.start();
    await this.watcher.start();
    await this.history.start();
  }

  /** Starts the control loops of a restored state, once its former managers are replaced. */
  async endRestore(): Promise<void> {
    this.isRestoring = false;
    await this.leadership?.set(this.leads);
  }

  get leader(): boolean {
    return this.leads;
  }

  private endBehind(member: MemberFile): void {
    const { onFatal } = this.dependencies;
    writeMember(this.config.directory, { ...member, isBehind: true }).then(
      () => onFatal(managerBehind(this.identity.get().nodeId)),
      onFatal,
    );
  }

  private isOwnNewRoot(change: StoreChange): boolean {
    return (
      change.table === 'node' &&
      change.action === 'update' &&
      change.object.id === this.identity.get().nodeId &&
      change.object.description?.trustRootPem !== change.previous.description?.trustRootPem
    );
  }

  private lateTransport(): RaftTransportService {
    const now = () => {
      if (this.transport === undefined) {
        throw raftStarting();
      }
      return this.transport.service;
    };
    return {
      messages: async (batches, context) => now().messages(batches, context),
      snapshot: async (parts, context) => now().snapshot(parts, context),
    };
  }

  private route<Service>(table: MethodTable<Service>): LeaderRoute<Service> {
    if (this.leads) {
      return { kind: 'here' };
    }
    const status = this.raft?.status();
    const leader = status?.members.find((member) => member.raftId === status.leaderId);
    if (status === undefined || leader === undefined || leader.raftId === status.raftId) {
      return { kind: 'none' };
    }
    const service = client(table, this.peers.get(leader.address, leader.nodeId), { forwardPeer: true });
    return { kind: 'elsewhere', address: leader.address, service };
  }

  private otherHistories(): readonly HistoryService[] {
    const status = this.raft?.status();
    return (status?.members ?? [])
      .filter(({ raftId }) => raftId !== status?.raftId)
      .map(({ address, nodeId }) => client(historyMethods, this.peers.get(address, nodeId, 'history')));
  }

  private leaderAddress(): string {
    const status = this.raft?.status();
    return status?.members.find((member) => member.raftId === status.leaderId)?.address ?? '';
  }

  private async probe(address: string, nodeId: string, signal: AbortSignal): Promise<ManagerState> {
    // Use a new connection. One that was refused a moment ago would report that refusal again.
    const connection = this.peers.open(address, nodeId);
    try {
      return await client(managerMethods, connection).getState(localContext(signal));
    } finally {
      connection.close();
    }
  }

  private state(): ManagerState {
    const { nodeId } = this.identity.get();
    const status = this.raft?.status();
    const leader = status?.members.find((member) => member.raftId === status.leaderId);
    return {
      nodeId,
      leader: this.leads,
      leaderNodeId: leader?.nodeId ?? '',
      leaderAddress: leader?.address ?? '',
      managers: status?.members.length ?? 0,
      hasQuorum: leader !== undefined,
      joinAttempt: this.joinAttempt,
      ...(this.outages.hasTold && { hasToldOutage: true }),
    };
  }
}

/**
 * Forwards subscriptions of operators to the leader. `listen` and `publish` of agents are answered here, or
 * refused.
 */
function agentsAnsweredHere(forwarded: LogService, local: LogBroker): LogService {
  return {
    subscribe: forwarded.subscribe.bind(forwarded),
    listen: local.listen.bind(local),
    publish: local.publish.bind(local),
  };
}

export function localContext(signal: AbortSignal): CallContext {
  return { peer: { kind: 'local' }, signal };
}
