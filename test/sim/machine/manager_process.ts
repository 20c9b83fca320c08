// Simulates a manager process: the real parts of `manager/running_manager.ts` on a simulated disk and network.
// Certificates, sockets and TLS are left out, and the simulated network says who calls.

import { OutageWatch } from '../../../manager/watch/alerts/outage_watch.ts';
import { AlertCalls } from '../../../manager/watch/alerts/service.ts';
import { decideRole } from '../../../manager/ca/role.ts';
import { clusterWatch } from '../../../manager/hosts/cluster_watch.ts';
import type { SendProbe } from '../../../manager/hosts/probe.ts';
import { electionService } from '../../../manager/leader/elections.ts';
import { raftProxy } from '../../../manager/raft_proxy.ts';
import { waitingForLeader } from '../../../manager/leader/leader_wait.ts';
import { LeaderLoops } from '../../../manager/leader/leader_loops.ts';
import { type ManagerParts, managerParts, type PartsDependencies } from '../../../manager/parts.ts';
import type { StateMachine } from '../../../manager/raft/api.ts';
import type { RaftCore } from '../../../manager/raft/core/raft.ts';
import { ConsensusNode } from '../../../manager/raft/node.ts';
import type { ConsensusOptions } from '../../../manager/raft/options.ts';
import { openDataKey } from '../../../manager/raft/storage/key.ts';
import { RaftStorage } from '../../../manager/raft/storage/storage.ts';
import type { Transport } from '../../../manager/raft/transport/api.ts';
import { StreamTransport } from '../../../manager/raft/transport/transport.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NodeRole } from '../../../shared/model/node.ts';
import type { AlertService } from '../../../shared/protocol/alerts.ts';
import type { ControlService, ManagerState, ManagerService } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type {
  RaftMember,
  RaftMembershipService,
  RaftTransportService,
} from '../../../shared/protocol/raft.ts';
import type { Random } from '../../../shared/random.ts';
import { type LeaderRoute, toLeader } from '../../../shared/rpc/forward.ts';
import type { MethodTable } from '../../../shared/rpc/method.ts';
import { alertMethods } from '../../../shared/wire/methods/alerts.ts';
import { controlMethods } from '../../../shared/wire/methods/control.ts';
import { dispatcherMethods } from '../../../shared/wire/methods/dispatcher.ts';
import { electionMethods } from '../../../shared/wire/methods/elections.ts';
import { figureReportMethods } from '../../../shared/wire/methods/figures.ts';
import { managerMethods } from '../../../shared/wire/methods/manager.ts';
import { raftTransportMethods } from '../../../shared/wire/methods/raft.ts';
import { raftMembershipMethods } from '../../../shared/wire/methods/raft_membership.ts';
import type { SimDisk } from './disk.ts';
import type { Place } from '../network/network.ts';
import type { Caller, Rpc } from '../network/rpc.ts';
import type { Transfers } from '../network/transfers.ts';
import type { Scope, SimulatedAlerting } from '../world.ts';
import type { MoveDependencies } from '../../../manager/data/moves/attempt.ts';

/** So the switch comes in the middle of a history, if its nodes list their features. */
const COMPACT_LOG_TASKS = 6;

export interface MemberRecord {
  readonly raftId: number;
  readonly members: readonly RaftMember[];
}

/** What `swarm backup` saves. */
export interface SavedState {
  readonly index: number;
  readonly term: number;
  readonly chunks: readonly Uint8Array[];
}

export interface ManagerDependencies {
  readonly scope: Scope;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly disk: SimDisk;
  readonly rpc: Rpc;
  readonly place: Place;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly placeOf: (nodeId: string) => Place | undefined;
  /** True when the machine has power and answers. */
  readonly hostLives: (place: Place) => Promise<boolean>;
  /** Absent: this manager watches no hosts. */
  readonly sendProbe?: SendProbe;
  /** Absent: this manager moves no volumes. */
  readonly moveSteps?: MoveDependencies['steps'];
  /** Absent: this manager keeps no mirrors. */
  readonly mirrorSteps?: PartsDependencies['mirrorSteps'];
  /** Absent: this manager sends no alerts. */
  readonly alerting?: SimulatedAlerting | undefined;
  readonly makeTransport: () => Transport;
  readonly transfers: Transfers;
  readonly wrap: (store: StateMachine) => StateMachine;
  readonly onFatal: (error: unknown) => void;
}

export const DIRECTORY = '/raft';

/** Stands for the renewal of certificates: answers with the role that the node gets. */
export interface RenewalService {
  renew(request: { readonly nodeId: string }, context: CallContext): Promise<NodeRole>;
}
export const renewalMethods = {
  renew: { kind: 'unary', path: '/sim/Renew', timeoutMs: 10_000 },
} as unknown as MethodTable<RenewalService>;

export class ManagerProcess {
  readonly parts: ManagerParts;
  readonly control: ControlService;
  readonly alerts: AlertService;
  raft: ConsensusNode | undefined;
  leads = false;
  /** Starts the control loops of a restored state. */
  endRestore = (): void => undefined;
  /** Stands for the daemon of this host. */
  backupWork: PartsDependencies['backupWork'] = async () => 'this host runs no restic';
  private readonly dependencies: ManagerDependencies;
  private transport: Transport | undefined;
  private joinAttempt = '';
  private outages: OutageWatch | undefined;

  constructor(dependencies: ManagerDependencies) {
    this.dependencies = dependencies;
    const { clock, random, log, rpc, place, scope } = dependencies;
    const raft = raftProxy(() => this.raft);
    this.parts = managerParts({
      clock,
      random,
      log,
      raft,
      // Half of the managers plan every service as a large one.
      wholePlanReplicas: random.next() < 0.5 ? 0 : undefined,
      moveSteps: dependencies.moveSteps,
      mirrorSteps: dependencies.mirrorSteps,
      backupWork: (attempt, signal) => this.backupWork(attempt, signal),
      alerting: dependencies.alerting,
      compactLogTasks: COMPACT_LOG_TASKS,
      defer: (callback) => void clock.after(0, callback),
      leaderAddress: () => this.leader()?.address ?? '',
      managerAddresses: () => this.raft?.status().members.map(({ address }) => address) ?? [],
      probe: (address, _nodeId, signal) => this.probe(address, signal),
      hostLives: (address) => dependencies.hostLives(placeOfHost(address)),
    });
    const atLeader = <Service extends object>(table: MethodTable<Service>, service: Service): Service =>
      waitingForLeader(
        table,
        toLeader(table, service, () => this.route(table)),
        { raft, clock },
      );
    this.control = atLeader(controlMethods, this.parts.control);
    const send = dependencies.alerting?.send ?? (async () => undefined);
    this.alerts = atLeader<AlertService>(
      alertMethods,
      new AlertCalls({ store: this.parts.store, raft, send }),
    );
    const manager: ManagerService = {
      getState: async () => ({
        nodeId: dependencies.nodeId,
        leader: this.leads,
        leaderNodeId: this.leader()?.nodeId ?? '',
        leaderAddress: this.leader()?.address ?? '',
        managers: 0,
        hasQuorum: this.leader() !== undefined,
        joinAttempt: this.joinAttempt,
        ...(this.outages?.hasTold && { hasToldOutage: true }),
      }),
    };
    const services = new Map<object, object>([
      [controlMethods, this.control],
      [alertMethods, this.alerts],
      [raftMembershipMethods, atLeader<RaftMembershipService>(raftMembershipMethods, this.parts.membership)],
      [managerMethods, manager],
      [dispatcherMethods, this.parts.dispatcher],
      [electionMethods, electionService(raft)],
      [figureReportMethods, this.parts.figures],
      [renewalMethods, atLeader(renewalMethods, { renew: (request) => this.renew(request.nodeId) })],
      [raftTransportMethods, this.lateTransport()],
    ]);
    rpc.listen(place, { scope, services });
  }

  get clock(): Clock {
    return this.dependencies.clock;
  }

  get core(): RaftCore | undefined {
    return this.raft === undefined ? undefined : (Reflect.get(this.raft, 'core') as RaftCore | undefined);
  }

  /** Asks the given managers to admit this one. */
  async join(managers: readonly string[], address: string): Promise<MemberRecord> {
    let failure: unknown = new SkeinError('unavailable', 'no-managers', 'no manager is known');
    for (const manager of managers) {
      try {
        const remote = this.dependencies.rpc.client(
          raftMembershipMethods,
          this.caller(),
          placeOfAddress(manager),
        );
        this.joinAttempt = `${this.dependencies.scope.name} at ${manager}`;
        return await remote.join(
          { address, attempt: this.joinAttempt, readsCompactLog: true, keepsHomes: true, keepsMarks: true },
          this.context(),
        );
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  async start(
    member: MemberRecord,
    address: string,
    bootstrap: boolean,
    options: Partial<ConsensusOptions>,
    restored?: SavedState,
  ): Promise<void> {
    const { clock, random, log, disk, scope, onFatal, nodeId } = this.dependencies;
    const view = disk.for(scope);
    const dataKey = await openDataKey(view, random, DIRECTORY);
    const { segmentBytes } = { segmentBytes: 16 * 1024, ...options };
    const openStorage = () =>
      new RaftStorage({ disk: view, random }, { directory: DIRECTORY, dataKey, segmentBytes });
    const { raftId, members } = member;
    if (restored !== undefined) {
      const { index, term, chunks } = restored;
      const seed = openStorage();
      await seed.load();
      await seed.createFrom(
        raftId,
        { index, term, members: [{ raftId, nodeId, address, learner: false }] },
        chunks,
      );
      await seed.close();
    }
    const storage = openStorage();
    const transport = this.dependencies.makeTransport();
    this.transport = transport;
    const raft = new ConsensusNode(
      {
        clock,
        random,
        log: log.child({ part: 'raft' }),
        storage,
        transport: this.dependencies.transfers.through(transport),
        stateMachine: this.dependencies.wrap(this.parts.store),
        defer: (callback) => void clock.after(0, callback),
        onFatal,
      },
      {
        first: bootstrap
          ? { kind: 'bootstrap', member: { raftId, nodeId, address } }
          : { kind: 'join', raftId, members },
        transferOnStop: true,
        ...options,
      },
    );
    this.raft = raft;
    const leadership = new LeaderLoops({ clock, log, createLoops: this.parts.createLoops });
    let isRestoring = restored !== undefined;
    raft.onLeadership(({ leader }) => {
      this.leads = leader;
      leadership.set(leader && !isRestoring).catch(onFatal);
    });
    this.endRestore = () => {
      isRestoring = false;
      leadership.set(this.leads).catch(onFatal);
    };
    await raft.start();
    const { sendProbe, alerting } = this.dependencies;
    if (alerting !== undefined) {
      this.outages = new OutageWatch({
        ...alerting,
        clock,
        log,
        raft,
        store: this.parts.store,
        leader: this.alerts,
        probe: (address, _nodeId, signal) => this.probe(address, signal),
      });
      await this.outages.start();
    }
    if (sendProbe !== undefined) {
      const defer = (callback: () => void) => void clock.after(0, callback);
      clusterWatch({ clock, log, defer, sendProbe, raft, dispatcher: this.parts.dispatcher }).start();
    }
  }

  private probe(address: string, signal: AbortSignal): Promise<ManagerState> {
    const { rpc } = this.dependencies;
    return rpc.client(managerMethods, this.caller(), placeOfAddress(address)).getState(this.context(signal));
  }

  /** This node, as other managers see it. */
  private caller(forwards = false): Caller {
    const { scope, place, nodeId, clusterId } = this.dependencies;
    const peer = { kind: 'node', nodeId, role: 'manager', clusterId, address: hostOf(place) } as const;
    return { scope, place, peer, forwards };
  }

  private context(signal = new AbortController().signal): CallContext {
    return { peer: { kind: 'local' }, signal };
  }

  connect(address: string): RaftTransportService {
    return this.dependencies.rpc.client(raftTransportMethods, this.caller(), placeOfAddress(address));
  }

  private leader(): RaftMember | undefined {
    const status = this.raft === undefined || this.core === undefined ? undefined : this.raft.status();
    return status?.members.find((member) => member.raftId === status.leaderId);
  }

  private route<Service extends object>(table: MethodTable<Service>): LeaderRoute<Service> {
    if (this.leads) {
      return { kind: 'here' };
    }
    const leader = this.leader();
    if (leader === undefined || leader.nodeId === this.dependencies.nodeId) {
      return { kind: 'none' };
    }
    const service = this.dependencies.rpc.client(table, this.caller(true), placeOfAddress(leader.address));
    return { kind: 'elsewhere', address: leader.address, service };
  }

  private lateTransport(): RaftTransportService {
    const service = (): RaftTransportService => {
      if (this.transport instanceof StreamTransport) {
        return this.transport.service;
      }
      throw new SkeinError('unavailable', 'raft-starting', 'not yet');
    };
    return {
      messages: async (batches, context) => service().messages(batches, context),
      snapshot: async (parts, context) => service().snapshot(parts, context),
    };
  }

  private renew(nodeId: string): Promise<NodeRole> {
    return this.parts.store.update((tx) => {
      const node = tx.get('node', nodeId);
      const decision = node === undefined ? { kind: 'wait' as const } : decideRole(node, tx.now);
      if (node === undefined || decision.kind === 'wait') {
        throw new SkeinError('unavailable', 'demotion-pending', 'it must leave raft first');
      }
      if (node.role !== decision.role) {
        tx.update('node', { ...node, role: decision.role });
      }
      return decision.role;
    });
  }
}

export function addressOf(place: Place): string {
  return `${hostOf(place)}:2377`;
}

export function hostOf(place: Place): string {
  return `10.0.0.${place}`;
}

export function placeOfAddress(address: string): Place {
  return placeOfHost(address.replace(/:\d+$/, ''));
}

function placeOfHost(host: string): Place {
  return Number(/^10\.0\.0\.(\d+)$/.exec(host)?.[1] ?? Number.NaN);
}
