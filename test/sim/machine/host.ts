// Simulates one machine: its disk, clock and containers, and the processes of its daemon. That is an agent, and on
// managers the manager process. Dead processes are started again.

import type { StateMachine } from '../../../manager/raft/api.ts';
import type { ConsensusOptions } from '../../../manager/raft/options.ts';
import type { Transport } from '../../../manager/raft/transport/api.ts';
import { StreamTransport } from '../../../manager/raft/transport/transport.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { ManagerPeer } from '../../../shared/protocol/dispatcher.ts';
import type { Random } from '../../../shared/random.ts';
import { AgentProcess } from './agent_process.ts';
import { ClaimsOnMachine } from './claim_file.ts';
import { PlainContainers } from './plain_containers.ts';
import { DatagramTransport } from '../network/datagram_transport.ts';
import { SimDisk } from './disk.ts';
import { type Executor, Machine } from './executor.ts';
import { managerClock } from './manager_clock.ts';
import { addressOf, ManagerProcess, type MemberRecord, type SavedState } from './manager_process.ts';
import type { Place } from '../network/network.ts';
import { probesFrom } from '../network/probes.ts';
import type { Rpc } from '../network/rpc.ts';
import type { Transfers } from '../network/transfers.ts';
import { HostTime, Scope, SimClock, Violation, type World } from '../world.ts';
import { simulatedSteps } from './move_steps.ts';

export interface HostOptions {
  /** The name in printed lines. Each machine of a history has its own. */
  readonly name: string;
  readonly place: Place;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly role: 'manager' | 'worker';
  readonly transport: 'datagram' | 'stream';
  readonly snapshotChunkBytes: number;
  readonly raft: Partial<ConsensusOptions>;
  readonly seeds: readonly ManagerPeer[];
  /** Of a host that joins again with its name and its data. */
  readonly machine?: Machine;
}

export interface HostDependencies {
  readonly world: World;
  readonly rpc: Rpc;
  readonly hostOfNode: (nodeId: string) => Host | undefined;
  readonly hostAt: (place: Place) => Host | undefined;
  readonly transfers: Transfers;
  readonly wrap: (host: Host, store: StateMachine) => StateMachine;
  readonly onManager: (host: Host, manager: ManagerProcess) => void;
  /** Called when the container of a task starts, on any machine. */
  readonly onContainer: (task: Task) => void;
  /** The plain containers of all existing machines. */
  readonly everywhere: () => readonly PlainContainers[];
}

/** The daemon restarts a dead process after this time. */
const RESTART_MS = 300;
/** A machine that does not answer within this time counts as dead, as in `manager/hosts/probe.ts`. */
const PROBE_MS = 800;

export class Host {
  readonly place: Place;
  readonly nodeId: string;
  readonly disk: SimDisk;
  readonly time: HostTime;
  readonly containers: Machine;
  readonly claims = new ClaimsOnMachine();
  readonly plainContainers = new PlainContainers();
  readonly options: HostOptions;
  manager: ManagerProcess | undefined;
  managerScope: Scope | undefined;
  agent: AgentProcess | undefined;
  /** The role in the certificate. */
  role: 'manager' | 'worker';
  /** The member file; undefined until the manager has joined. */
  member: MemberRecord | undefined;
  bootstrap = false;
  /** The state with which the next manager begins. */
  private restored: SavedState | undefined;
  lives = 0;
  /** True while the machine has no power or its daemon is stopped. */
  down = false;
  /** False until the machine is set up. Its daemon has nothing to start before that. */
  private entered = false;
  private readonly dependencies: HostDependencies;
  /** The daemon itself, which lives as long as the machine. */
  readonly supervisor: Scope;
  /** The managers in the state file: the last reported ones, or those to ask first. */
  private readonly managers: { list: readonly ManagerPeer[] };

  constructor(dependencies: HostDependencies, options: HostOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.place = options.place;
    this.nodeId = options.nodeId;
    this.role = options.role;
    this.managers = { list: options.seeds };
    const { world } = dependencies;
    const random = world.random(`host ${options.name.slice(1)}`);
    this.containers = options.machine ?? new Machine(options.name, dependencies.onContainer);
    this.disk = new SimDisk(world, world.random(`disk ${options.name.slice(1)}`));
    this.time = new HostTime(0.97 + 0.06 * random.next(), Math.floor((random.next() - 0.5) * 2_000));
    this.supervisor = new Scope(options.name);
  }

  get name(): string {
    return this.options.name;
  }

  start(): void {
    this.down = false;
    this.entered = true;
    this.supervise();
  }

  // ---- deaths ----

  /** Kills the process. The machine and its disk stay. */
  killManager(why: string): void {
    if (this.managerScope !== undefined) {
      this.dependencies.world.log(this.name, `manager dies: ${why}`);
      this.managerScope.dead = true;
      this.manager = undefined;
      this.managerScope = undefined;
    }
  }

  killAgent(why: string): void {
    if (this.agent !== undefined) {
      this.dependencies.world.log(this.name, `agent dies: ${why}`);
      this.agent.scope.dead = true;
      this.agent = undefined;
    }
  }

  powerLoss(): void {
    this.down = true;
    this.killManager('power loss');
    this.killAgent('power loss');
    this.disk.powerLoss();
    this.containers.powerLoss();
    this.plainContainers.powerLoss();
  }

  /** The managers that its agent knows from its last session. */
  get knownManagers(): readonly ManagerPeer[] {
    return this.managers.list;
  }

  /** The machine is lost for good. */
  destroy(): void {
    this.powerLoss();
    this.supervisor.dead = true;
  }

  /** Stops the machine for a while, like a suspended guest or a stopped process. */
  pause(until: number): void {
    for (const scope of [this.managerScope, this.agent?.scope]) {
      if (scope !== undefined) {
        scope.pausedUntil = until;
      }
    }
  }

  unpause(): void {
    this.pause(0);
  }

  /** Checks that after a restore the store has the version of the snapshot. */
  checking(store: StateMachine): StateMachine {
    return {
      apply: (entry) => store.apply(entry),
      snapshot: () => store.snapshot(),
      restore: async (index, chunks) => {
        await store.restore(index, chunks);
        const version = this.manager?.parts.store.version;
        if (version !== index) {
          const what = `${this.name} restored a snapshot of entry ${index}, its store is at ${version}`;
          this.dependencies.world.violate(new Violation('snapshot-index', what));
        }
      },
    };
  }

  // ---- the manager ----

  /** Like `swarm init --force-new-cluster` on this machine. */
  forceNewCluster(): void {
    this.killManager('a new cluster is forced');
    this.startManager(true);
  }

  /** The first half of `swarm restore`: the manager begins alone, with that state. No agent runs yet. */
  startFrom(saved: SavedState, raftId: number): void {
    this.member = { raftId, members: [] };
    this.restored = saved;
    this.managers.list = [{ nodeId: this.nodeId, address: addressOf(this.place) }];
    this.startManager();
  }

  startManager(forceNewCluster = false): void {
    if (this.managerScope !== undefined || this.down || this.supervisor.dead) {
      return;
    }
    const { world } = this.dependencies;
    this.lives += 1;
    const scope = new Scope(`${this.name}.m${this.lives}`);
    this.managerScope = scope;
    const clock = managerClock(world, scope, this.time);
    const random = world.random(scope.name);
    const { rpc, hostAt } = this.dependencies;
    const sendProbe = probesFrom(this.place, rpc.network, clock, (place) => hostAt(place)?.down === false);
    const manager = new ManagerProcess({
      scope,
      clock,
      random,
      log: this.log(scope),
      disk: this.disk,
      rpc,
      ...(world.hasProbes && { sendProbe }),
      ...(world.hasDataMoves && {
        moveSteps: (...move) =>
          simulatedSteps({ clock, random, reach: (nodeId) => this.reach(nodeId) }, ...move),
      }),
      mirrorSteps: world.mirrorSteps?.(this.nodeId, clock),
      alerting: world.alerting?.(this.nodeId, clock),
      place: this.place,
      nodeId: this.nodeId,
      clusterId: this.options.clusterId,
      placeOf: (nodeId) => this.dependencies.hostOfNode(nodeId)?.place,
      hostLives: (place) => this.answers(clock, place),
      makeTransport: () => this.transport(scope, clock, random, manager),
      transfers: this.dependencies.transfers,
      wrap: (store) => this.dependencies.wrap(this, store),
      onFatal: (error) => this.fatal(scope, error),
    });
    this.manager = manager;
    this.dependencies.onManager(this, manager);
    this.enter(manager, scope, forceNewCluster).catch((error: unknown) => this.fatal(scope, error));
  }

  /** The daemon of another node, if this one can talk to it now. */
  reach(nodeId: string): Executor | undefined {
    const { world, rpc, hostOfNode } = this.dependencies;
    const { place = this.place, agent } = hostOfNode(nodeId) ?? {};
    const isOpen = rpc.network.isOpen(this.place, place) && rpc.network.isOpen(place, this.place);
    return isOpen && agent?.scope.dead === false && agent.scope.pausedUntil <= world.now
      ? agent.executor
      : undefined;
  }

  /**
   * The result of probing another machine. In bad weather all packets may be lost, and a running machine counts as
   * dead.
   */
  private async answers(clock: Clock, place: Place): Promise<boolean> {
    const { network } = this.dependencies.rpc;
    const isThere =
      this.dependencies.hostAt(place)?.down === false &&
      network.isOpen(this.place, place) &&
      network.isOpen(place, this.place) &&
      !network.chance(network.weather.loss);
    await clock.sleep(isThere ? 2 * network.delay(this.place, place) : PROBE_MS);
    return isThere;
  }

  private async enter(manager: ManagerProcess, scope: Scope, forceNewCluster: boolean): Promise<void> {
    const address = addressOf(this.place);
    if (this.member === undefined) {
      const others = this.managers.list.map((peer) => peer.address).filter((peer) => peer !== address);
      const joined = await manager.join(others, address);
      if (scope.dead) {
        return;
      }
      this.member = joined;
    }
    // Histories without the features send all entries at once, as earlier releases do.
    const raft = {
      ...this.options.raft,
      forceNewCluster,
      ...(!this.dependencies.world.hasFeatures && { holdMs: 0 }),
    };
    const { restored } = this;
    this.restored = undefined;
    await manager.start(this.member, address, this.bootstrap, raft, restored);
    this.dependencies.world.log(this.name, `manager runs as ${manager.raft?.status().raftId}`);
  }

  private transport(scope: Scope, clock: Clock, random: Random, manager: ManagerProcess): Transport {
    const { world, rpc } = this.dependencies;
    const { snapshotChunkBytes } = this.options;
    if (this.options.transport === 'stream') {
      return new StreamTransport(
        { clock, random, log: this.log(scope), connect: (address) => manager.connect(address) },
        { address: addressOf(this.place), nodeId: this.nodeId, snapshotChunkBytes },
      );
    }
    const transport = new DatagramTransport(
      {
        world,
        network: rpc.network,
        scope,
        place: this.place,
        placeOf: (nodeId) => this.dependencies.hostOfNode(nodeId)?.place,
        peerAt: (place) => this.dependencies.hostAt(place)?.datagrams,
      },
      { snapshotChunkBytes },
    );
    this.transports.set(scope, transport);
    return transport;
  }

  private readonly transports = new WeakMap<Scope, DatagramTransport>();

  /** Receives the datagrams for this machine's manager. */
  get datagrams(): DatagramTransport | undefined {
    return this.managerScope === undefined ? undefined : this.transports.get(this.managerScope);
  }

  /** The manager process ends itself. Good reasons are only a disk fault, or that it cannot join the cluster. */
  private fatal(scope: Scope, error: unknown): void {
    if (scope.dead || this.managerScope !== scope) {
      return;
    }
    const { world } = this.dependencies;
    const expected =
      this.disk.faultsMet > 0
        ? /ENOSPC|EIO/.test(messages(error))
        : error instanceof SkeinError && (error.kind === 'unavailable' || error.kind === 'timeout');
    const entering = error instanceof SkeinError && this.member === undefined;
    if (!expected && !entering) {
      const rule = /^raft invariant broken/.test(errorMessage(error)) ? 'core-asserts' : 'no-fatal';
      world.violate(new Violation(rule, `${this.name}: ${errorMessage(error)}`, error));
    }
    this.killManager(errorMessage(error));
    world.schedule(this.supervisor, RESTART_MS, () => this.supervise());
  }

  /** Starts the processes that should run but do not. */
  supervise(): void {
    if (this.down || !this.entered || this.supervisor.dead) {
      return;
    }
    if (this.agent === undefined) {
      this.startAgent();
    }
    if (this.role === 'manager' && this.managerScope === undefined) {
      this.startManager();
    }
  }

  // ---- the agent ----

  private startAgent(): void {
    const { world, rpc } = this.dependencies;
    this.lives += 1;
    const scope = new Scope(`${this.name}.a${this.lives}`);
    this.agent = new AgentProcess(
      {
        scope,
        clock: new SimClock(world, scope, this.time),
        random: world.random(scope.name),
        log: this.log(scope),
        rpc,
        containers: this.containers,
        claims: this.claims,
        world,
        plainContainers: this.plainContainers,
        everywhere: this.dependencies.everywhere,
        managers: this.managers,
        role: () => this.role,
        certify: (role) => {
          this.role = role;
        },
        takeUp: (role) => this.takeUp(role),
      },
      {
        place: this.place,
        nodeId: this.nodeId,
        clusterId: this.options.clusterId,
        hostname: this.containers.name,
      },
    );
    this.agent.start();
  }

  /** Like the daemon: removes raft's old state, and a manager joins again. */
  private takeUp(role: 'manager' | 'worker'): void {
    this.dependencies.world.log(this.name, `becomes ${role}`);
    this.killManager('its role is taken up');
    this.member = undefined;
    this.bootstrap = false;
    this.disk.wipe();
    if (role === 'manager') {
      this.startManager();
    }
  }

  private log(scope: Scope): Logger {
    const { world } = this.dependencies;
    const line = (level: string) => (fields: object, message: string) => {
      world.onLine?.(
        `${world.now.toFixed(2).padStart(10)} ${scope.name.padEnd(10)} ${level} ${message} ${JSON.stringify(fields)}`,
      );
    };
    const log: Logger = {
      debug: () => undefined,
      info: line('info'),
      warn: line('warn'),
      error: line('error'),
      child: () => log,
    };
    return log;
  }
}

function messages(error: unknown): string {
  const cause = error instanceof Error && error.cause !== undefined ? ` ${messages(error.cause)}` : '';
  return errorMessage(error) + cause;
}
