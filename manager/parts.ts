// Builds the parts of a manager that need neither disk nor network: the store, the services, and the leader's
// control loops. `running_manager.ts` adds raft and the servers. The simulator builds the same parts on a simulated
// network.
import { hostname } from 'node:os';
import { hookSearchPath } from '../shared/acme_hook.ts';
import type { Clock } from '../shared/clock.ts';
import type { Identity } from '../shared/identity/identity.ts';
import { makeJoinToken } from '../shared/identity/token.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { Logger } from '../shared/log.ts';
import type { Random } from '../shared/random.ts';
import { storeCodec } from '../shared/wire/objects/store.ts';
import { AlertWatcher, type WatcherDependencies } from './watch/alerts/watcher.ts';
import { FindingKeeper, type FindingKeeperDependencies } from './watch/findings/keeper.ts';
import { Allocator } from './allocator/allocator.ts';
import { Autoscaler } from './autoscaler/autoscaler.ts';
import { probesOf } from './autoscaler/scaled_services.ts';
import { BackupDrivers, type BackupDriversDependencies } from './data/backups/drivers.ts';
import { prepareRoot } from './ca/prepare_root.ts';
import { RootRotator } from './ca/root_rotator.ts';
import { CaServer } from './ca/server.ts';
import { connectAcme } from './certificates/acme/client.ts';
import { Orderer } from './certificates/acme/orderer.ts';
import { hookRunner } from './certificates/dns/hook.ts';
import { nameServers } from './certificates/dns/name_servers.ts';
import { CertificateKeeper } from './certificates/keeper.ts';
import { ControlApi } from './control/control_api.ts';
import type { MoveDependencies } from './data/moves/attempt.ts';
import { MoveDriver } from './data/moves/driver.ts';
import { Dispatcher } from './dispatcher/dispatcher.ts';
import { FigureCollector } from './watch/figures/collector.ts';
import { forecast } from './forecast/forecast.ts';
import { HomeKeeper } from './data/homes/keeper.ts';
import { LogBroker } from './watch/logs/broker.ts';
import { CompactLogSwitch } from './membership/compact_log.ts';
import { MembershipKeeper } from './membership/keeper.ts';
import { MembershipService, type MembershipServiceDependencies } from './membership/service.ts';
import { KeyManager } from './network_keys/key_manager.ts';
import { OperationProgress } from './operations/progress.ts';
import { OperationRunner } from './operations/runner.ts';
import { Orchestrator } from './orchestrator/orchestrator.ts';
import type { RaftNode } from './raft/api.ts';
import { RolloutDriver } from './rollouts/driver.ts';
import { Advisor } from './scheduler/advisor.ts';
import { Scheduler } from './scheduler/scheduler.ts';
import { ReplicatedStore } from './store/store.ts';
import type { MirrorSteps } from '../shared/protocol/mirrors.ts';
import { MirrorDriver } from './data/mirrors/driver.ts';
import { MirrorKeeper } from './data/mirrors/keeper.ts';
import { MirrorWishes } from './data/mirrors/wishes.ts';
import { VolumePlaces } from './store/volume_places.ts';
import { AutoRebalance } from './scheduler/auto_rebalance.ts';
import { DueLoop } from './store/loops/due_loop.ts';

export type NodeReach = Pick<FindingKeeperDependencies, 'askFacts' | 'findImage' | 'loneImages'>;

const NO_REACH: NodeReach = {
  askFacts: () => Promise.reject(new Error('this manager reaches no node')),
  findImage: async () => ({ claims: [] }),
  loneImages: async () => [],
};

export interface PartsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** May fail every call until raft has started. */
  readonly raft: RaftNode;
  /** Runs a callback in a later turn of the event loop; absent: in this turn. */
  readonly defer?: (callback: () => void) => void;
  /** `host:port` of the leader; empty when this manager knows none. */
  readonly leaderAddress: () => string;
  /** `host:port` of every member of raft that this manager knows. */
  readonly managerAddresses: () => readonly string[];
  /** Whether the kernel of the host answers; never rejects. */
  readonly hostLives: (address: string) => Promise<boolean>;
  /** The address that each manager last reported, by raft id; absent: addresses never change. */
  readonly heard?: () => ReadonlyMap<number, string>;
  /** What this manager shows to an external CA; absent: nothing. */
  readonly identity?: () => Identity;
  readonly probe: MembershipServiceDependencies['probe'];
  /** Reaches the nodes of a move; absent: no move is carried out. */
  readonly moveSteps?: MoveDependencies['steps'] | undefined;
  /** Absent: the nodes get no orders for mirrors. */
  readonly mirrorSteps?: ((nodeId: string) => MirrorSteps) | undefined;
  /** True once, if this manager has begun with a log that may lack the last commits. */
  readonly takeDoubt?: (() => boolean) | undefined;
  /** Reaches the daemon of this host. */
  readonly backupWork: BackupDriversDependencies['work'];
  /** Reaches the channels of alerts, and the nodes for their facts; absent: the leader sends no alerts. */
  readonly alerting?: (Pick<WatcherDependencies, 'send'> & NodeReach) | undefined;
  /** See `LoopDependencies`. */
  readonly wholePlanReplicas?: number | undefined;
  /** From so many tasks on, the log is compact. The simulator's clusters have fewer than the default. */
  readonly compactLogTasks?: number | undefined;
}

export interface ManagerParts {
  readonly store: ReplicatedStore;
  readonly volumes: VolumePlaces;
  readonly ca: CaServer;
  readonly control: ControlApi;
  readonly dispatcher: Dispatcher;
  readonly logs: LogBroker;
  readonly figures: FigureCollector;
  readonly findings: FindingKeeper;
  readonly membership: MembershipService;
  readonly backups: BackupDrivers;
  /** Makes the control loops, in the order in which they start. */
  readonly createLoops: () => readonly Startable[];
}

export function managerParts(dependencies: PartsDependencies): ManagerParts {
  const { clock, random, log, raft, leaderAddress, managerAddresses, probe, hostLives, heard } = dependencies;
  const store = new ReplicatedStore({
    proposer: raft,
    codec: storeCodec,
    clock,
    log: log.child({ part: 'store' }),
    defer: dependencies.defer,
  });
  const { identity, moveSteps, mirrorSteps, takeDoubt } = dependencies;
  const volumes = new VolumePlaces();
  const progress = new OperationProgress();
  const ca = new CaServer({ store, clock, random, identity, log: log.child({ part: 'ca' }) });
  const startedAt = clock.monotonic();
  const uptimeMs = () => clock.monotonic() - startedAt;
  const advisor = new Advisor({ clock, random, volumes, uptimeMs });
  const control = new ControlApi({
    store,
    membership: raft,
    advisor,
    forecast: (service, tasks, view) => forecast(service, tasks, advisor.sources(view), clock.now()),
    clock,
    random,
    makeToken: (digest) => makeJoinToken(digest, random),
    prepareRoot: (cluster, request, signal) =>
      prepareRoot({ clock, random, identity, signal }, cluster, request),
    volumes,
    progress,
  });
  const served = (part: string) => ({
    store,
    clock,
    random,
    log: log.child({ part }),
    leaderAddress,
  });
  const dispatcher = new Dispatcher({ ...served('dispatcher'), managerAddresses, hostLives, volumes });
  const logs = new LogBroker(served('logs'));
  const figures = new FigureCollector({ store, clock, probes: (nodeId) => probesOf(store.view, nodeId) });
  const membership = new MembershipService({ store, raft, random, log, probe });
  const backups = new BackupDrivers({ store, clock, work: dependencies.backupWork });
  const { alerting } = dependencies;
  const findings = new FindingKeeper({ store, clock, volumes, ...(alerting ?? NO_REACH) });
  const loop = (part: string) => ({ store, clock, random, log: log.child({ part }) });
  const createLoops = () => [
    // First, because lists of nodes name the old leader until it has written.
    new MembershipKeeper({ ...loop('membership'), raft, ...(heard === undefined ? {} : { heard }) }),
    new Allocator({ ...loop('allocator'), log: log.child({ part: 'allocator' }) }),
    new Scheduler({ ...loop('scheduler'), volumes, advisor, uptimeMs }),
    figures,
    dispatcher,
    logs,
    new Orchestrator({ ...loop('orchestrator'), wholePlanReplicas: dependencies.wholePlanReplicas }),
    new HomeKeeper({ ...loop('homes'), volumes }),
    ...(mirrorSteps
      ? [
          new MirrorKeeper({ ...loop('mirrors'), volumes, steps: mirrorSteps, takeDoubt }),
          new MirrorWishes({ ...loop('mirrors'), volumes }),
        ]
      : []),
    new Autoscaler({ ...loop('autoscaler'), volumes, collect: () => figures.collect() }),
    new DueLoop(loop('rebalance'), new AutoRebalance({ store, clock, advisor })),
    new RootRotator(loop('ca')),
    new KeyManager(loop('network-keys')),
    new CertificateKeeper(loop('certificates')),
    new Orderer({
      ...loop('acme'),
      connect: (settings, signal) => connectAcme(clock, settings, signal),
      runHook: hookRunner({ clock, hostname: hostname(), searchPath: hookSearchPath(process.env) }),
      nameServers: nameServers(),
      tokensAt: (nodeId) => dispatcher.sessions.get(nodeId)?.tokens ?? [],
    }),
    new CompactLogSwitch(loop('membership'), { leastTasks: dependencies.compactLogTasks }),
    findings,
    ...(alerting ? [new AlertWatcher({ ...loop('alerts'), send: alerting.send, findings, logs })] : []),
    new OperationRunner({
      ...loop('operations'),
      progress,
      drivers: {
        rollout: new RolloutDriver({ store, clock, random, volumes, progress }),
        backup: backups.backup,
        restore: backups.restore,
        ...(mirrorSteps && { mirror: new MirrorDriver({ store, clock, volumes, steps: mirrorSteps }) }),
        ...(moveSteps && { move: new MoveDriver({ ...loop('data-moves'), volumes, steps: moveSteps }) }),
      },
    }),
  ];
  return {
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
  };
}
