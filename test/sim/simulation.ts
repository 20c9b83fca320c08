// One history: a cluster starts, grows, works under faults, and comes to rest. This file combines machines,
// clients, faults and checks.
import { createIngressNetwork } from '../../manager/allocator/ingress_network.ts';
import { SNAPSHOT_CHUNK_BYTES } from '../../manager/raft/transport/transport.ts';
import { type Random, randomInt } from '../../shared/random.ts';
import { cluster, network, secret } from '../support/objects.ts';
import { applyFault, type FaultHost } from './faults/apply_fault.ts';
import { Client } from './users/clients.ts';
import { drawFaults, drawMachineFaults, type Fault, type FaultKind, faultLine } from './faults/faults.ts';
import { compareStores, explainHistory } from './checks/final_checks.ts';
import { drawSize, Fleet, type FleetDependencies, type FleetSize, joinedNode } from './fleet.ts';
import type { Host } from './machine/host.ts';
import { addressOf } from './machine/manager_process.ts';
import { Network } from './network/network.ts';
import { Operator } from './users/operator.ts';
import { RaftChecks } from './checks/raft_checks.ts';
import { restlessness } from './checks/at_rest.ts';
import { Rpc } from './network/rpc.ts';
import { StoreChecks } from './checks/store_checks.ts';
import { Scope, Violation, World } from './world.ts';
import type { Stats } from './stats.ts';
import { LifeUser } from './users/life.ts';

/** Virtual time, ms. */
const SETUP_MS = 30_000;
/** Within this time after the last fault, all replicas must run and all stores must be equal. */
export const REST_WITHIN_MS = 60_000;
const REST_LOOK_MS = 200;
const MACHINES_SHARE = 0.4;
/** Sizes of snapshot chunks. Stores are small here, so with the last size a snapshot is one chunk. */
const CHUNK_BYTES = [200, 500, 2_000, SNAPSHOT_CHUNK_BYTES];

export type Observer = Pick<FleetDependencies, 'onManager' | 'onContainer'>;

export interface SimulationOptions {
  readonly seed: number;
  /** Replaces the faults of the seed. */
  readonly faults?: readonly Fault[];
  /** Limits the faults of the seed to these kinds. */
  readonly faultKinds?: readonly FaultKind[];
  /** Replaces the size that the seed gives. */
  readonly size?: FleetSize;
  /** The share of histories in which machines are added and lost for good; 0.4. */
  readonly machinesShare?: number;
  /** Whether jobs, schedules, versions, drains and rebalances are part of the work. By default they are for even seeds. */
  readonly life?: boolean;
  /** Whether hosts are probed. By default as `life`. */
  readonly probes?: boolean;
  /**
   * For a caller that drives the cluster by itself after `comeUp`, and may move volumes. It takes the place of the checks
   * of raft and the store, which cannot follow a restore of an older state.
   */
  readonly observer?: Observer;
  readonly onLine?: (line: string) => void;
}

export interface Outcome {
  readonly seed: number;
  readonly fingerprint: string;
  readonly faults: readonly Fault[];
  readonly violation: Violation | undefined;
  readonly stats: Stats;
}

/** Runs one history to its end or its first violation. Any other error is a defect of the simulator. */
export async function simulate(options: SimulationOptions): Promise<Outcome> {
  const simulation = new Simulation(options);
  const violation = await simulation.run();
  return {
    seed: options.seed,
    fingerprint: simulation.world.fingerprint,
    faults: simulation.faults,
    violation,
    stats: simulation.stats(),
  };
}

export class Simulation implements FaultHost {
  readonly world: World;
  readonly network: Network;
  readonly rpc: Rpc;
  readonly raftChecks: RaftChecks;
  readonly storeChecks: StoreChecks;
  readonly fleet: Fleet;
  readonly operator: Operator;
  readonly clients: Client[] = [];
  readonly harness = new Scope('harness');
  readonly faults: readonly Fault[];
  private readonly random: Random;
  private readonly managers: number;
  private readonly workers: number;
  private readonly faultMs: number;
  private readonly life: LifeUser | undefined;
  private restMs = 0;

  constructor(options: SimulationOptions) {
    this.world = new World(options.seed);
    this.world.onLine = options.onLine;
    this.random = this.world.random('shape');
    this.network = new Network(this.world, this.world.random('network'));
    this.rpc = new Rpc(this.world, this.network);
    this.raftChecks = new RaftChecks(this.world);
    this.storeChecks = new StoreChecks(this.world);
    const drawn = drawSize(this.random);
    ({ managers: this.managers, workers: this.workers } = options.size ?? drawn);
    this.faultMs = randomInt(this.random, 8_000, 20_000);
    this.faults = options.faults ?? this.drawFaults(options);
    this.fleet = this.makeFleet(options.observer);
    this.operator = new Operator({ world: this.world, scope: this.harness, fleet: this.fleet });
    this.world.hasFeatures = options.life ?? options.seed % 2 === 0;
    this.world.hasProbes = options.probes ?? this.world.hasFeatures;
    this.world.hasDataMoves = options.observer !== undefined;
    this.life = this.world.hasFeatures
      ? new LifeUser({ world: this.world, scope: this.harness, fleet: this.fleet })
      : undefined;
    if (options.observer === undefined) {
      this.world.afterEvent = (scope) => this.check(scope);
    }
  }

  /** @param disaster runs after the faults of the seed, while clients still work */
  async run(disaster: () => Promise<void> = async () => undefined): Promise<Violation | undefined> {
    try {
      await this.comeUp();
      await this.work();
      await disaster();
      await this.rest();
      await this.lastAnswers();
      await this.finalReads();
      // A drain may have ended meanwhile.
      await this.untilRest();
      await this.sameVersions();
      compareStores(this.fleet.hosts);
      explainHistory(this.clients);
      return undefined;
    } catch (error) {
      if (error instanceof Violation) {
        return error;
      }
      throw error;
    }
  }

  stats(): Stats {
    const sum = (of: (client: Client) => number) => this.clients.reduce((total, each) => total + of(each), 0);
    return {
      events: this.world.events,
      virtualMs: Math.round(this.world.now),
      restMs: Math.round(this.restMs),
      elections: this.raftChecks.elections,
      commits: this.raftChecks.commits,
      acknowledged: sum((client) => client.acknowledged),
      unknown: sum((client) => client.unknown),
      torn: this.fleet.hosts.reduce((total, host) => total + host.disk.torn, this.fleet.tornBefore),
      snapshots: this.fleet.transfers.whole,
      broken: this.fleet.transfers.broken,
      attached: this.fleet.hosts.reduce((total, host) => total + host.plainContainers.given, 0),
      unattached: this.fleet.hosts.reduce((total, host) => total + host.plainContainers.refused, 0),
      managers: this.managers,
      workers: this.workers,
      replaced: this.operator.replaced,
      ...this.storeChecks.life.counts,
      ...this.storeChecks.data.counts,
    };
  }

  // ---- phases ----

  /** Starts the cluster, and waits until all machines are in it. */
  async comeUp(): Promise<void> {
    this.build();
    await this.until(SETUP_MS, 'the cluster comes up', () => this.isUp());
  }

  private drawFaults({ faultKinds, machinesShare = MACHINES_SHARE }: SimulationOptions): readonly Fault[] {
    const faults = drawFaults(this.world.random('faults'), 0, this.faultMs, faultKinds);
    const random = this.world.random('machines');
    const machines = random.next() < machinesShare ? drawMachineFaults(random, 0, this.faultMs) : [];
    return [...faults, ...machines].toSorted((a, b) => a.at - b.at);
  }

  private makeFleet(observer: Observer | undefined): Fleet {
    const snapshotEveryEntries = [15, 40, 150, 1_000][randomInt(this.random, 0, 3)] ?? 40;
    const keepEntries = [0, 5, 20][randomInt(this.random, 0, 2)] ?? 5;
    const transport = this.random.next() < 0.7 ? 'datagram' : 'stream';
    const raft = { snapshotEveryEntries, keepEntries, proposalTimeoutMs: 8_000, readTimeoutMs: 4_000 };
    const { world, rpc, raftChecks, storeChecks, managers, workers } = this;
    const snapshotChunkBytes =
      CHUNK_BYTES[randomInt(world.random('chunks'), 0, CHUNK_BYTES.length - 1)] ?? SNAPSHOT_CHUNK_BYTES;
    world.log(
      'harness',
      `${managers} managers, ${workers} workers, ${JSON.stringify(raft)}, ${transport} of ${snapshotChunkBytes} bytes`,
    );
    return new Fleet(
      {
        world,
        rpc,
        raftChecks: observer === undefined ? raftChecks : undefined,
        onManager: (host, manager) => storeChecks.watch(host.managerScope?.name ?? '', manager.parts.store),
        onContainer: (task, running) => storeChecks.slots.started(task, running),
        ...observer,
      },
      { transport, raft, snapshotChunkBytes },
    );
  }

  private build(): void {
    const seeds = Array.from({ length: this.managers }, (_, at) => ({
      nodeId: `node${at + 1}`,
      address: addressOf(at + 1),
    }));
    for (let at = 0; at < this.managers + this.workers; at += 1) {
      this.fleet.add(at < this.managers ? 'manager' : 'worker', seeds);
    }
    const first = this.fleet.hosts[0];
    if (first !== undefined) {
      first.bootstrap = true;
      first.member = { raftId: 1_001, members: [] };
      first.start();
      this.found(first);
    }
  }

  /** Like `swarm init` and the joins after it. It writes the node objects that the CA would write. */
  private found(first: Host): void {
    this.poll(20, () => {
      const manager = first.manager;
      if (manager === undefined || !manager.leads) {
        return false;
      }
      void manager.parts.store
        .update((tx) => {
          tx.create('cluster', cluster());
          createIngressNetwork(tx, this.world.random('ingress'));
          tx.create(
            'network',
            network({
              id: 'net-blue',
              spec: { ...network({ id: 'blue' }).spec, name: 'blue', attachable: true },
            }),
          );
          tx.create('secret', secret({ id: 'secret-0' }));
          for (const host of this.fleet.hosts) {
            tx.create('node', joinedNode(host));
          }
        })
        .then(() => {
          for (const host of this.fleet.hosts.slice(1)) {
            host.start();
          }
        });
      return true;
    });
  }

  private async work(): Promise<void> {
    const begin = this.world.now;
    const pauseMs = randomInt(this.random, 30, 200);
    for (let number = 1; number <= 3; number += 1) {
      const client = new Client(
        { world: this.world, rpc: this.rpc, managers: () => this.fleet.managerPlaces() },
        { name: `c${number}`, registers: 3, services: 4, pauseMs },
      );
      this.clients.push(client);
      client.start();
    }
    this.life?.start();
    for (const fault of this.faults) {
      this.world.schedule(this.harness, fault.at, () => {
        this.world.log('fault', faultLine(fault));
        applyFault(this, fault);
      });
    }
    await this.world.run(begin + this.faultMs);
  }

  /** Ends all faults. The cluster must then come to rest by itself. */
  private async rest(): Promise<void> {
    this.world.log('harness', 'faults are over');
    this.network.healAll();
    this.fleet.transfers.brokenShare = 0;
    this.life?.stop();
    for (const client of this.clients) {
      client.stopped = true;
    }
    for (const host of this.fleet.hosts) {
      Object.assign(host.disk.faults, { slowness: 1, failSync: false, full: false });
      host.containers.failures = 0;
      host.plainContainers.stopped = true;
      host.unpause();
      host.down = false;
      host.supervise();
    }
    let isOver = false;
    this.poll(500, () => {
      if (!isOver) {
        this.operator.activateAll();
        this.operator.readmitStranded();
      }
      return isOver;
    });
    const begin = this.world.now;
    await this.untilRest();
    this.restMs = this.world.now - begin;
    isOver = true;
  }

  private untilRest(): Promise<void> {
    return this.until(
      REST_WITHIN_MS,
      'everything comes to rest',
      () => this.operator.todo ?? this.life?.todo ?? restlessness(this.fleet.hosts),
    );
  }

  private lastAnswers(): Promise<void> {
    return this.until(REST_WITHIN_MS, 'every call ends', () =>
      this.clients.some(({ calling }) => calling) ? 'a client still waits' : undefined,
    );
  }

  private async finalReads(): Promise<void> {
    const client = this.clients[0];
    let left = this.fleet.managerPlaces().length;
    for (const place of this.fleet.managerPlaces()) {
      void client?.readAll(place).then((done) => {
        left -= done ? 1 : 0;
      });
    }
    await this.until(REST_WITHIN_MS, 'every manager answers', () =>
      left === 0 ? undefined : `${left} do not`,
    );
  }

  /** A follower learns of the last commit with the next heartbeat. */
  private sameVersions(): Promise<void> {
    return this.until(REST_WITHIN_MS, 'every manager has applied the same', () => {
      const versions = this.fleet.hosts.flatMap((host) => host.manager?.parts.store.version ?? []);
      return new Set(versions).size <= 1 ? undefined : `stores at ${versions.join(', ')}`;
    });
  }

  // ---- while it runs ----

  private check(scope: Scope): void {
    const host = this.fleet.ofManager(scope);
    if (host !== undefined && !scope.dead) {
      const core = host.manager?.core;
      if (core !== undefined && host.managerScope === scope) {
        // A paused process may still handle messages from before the cut when it continues.
        const isolated =
          scope.pausedUntil < this.world.now && this.network.isIsolated(host.place, this.fleet.places());
        this.raftChecks.check(scope.name, core, isolated);
      }
      return;
    }
    for (const each of this.fleet.hosts) {
      if (each.agent?.scope === scope && each.agent.assignments !== undefined) {
        this.storeChecks.checkNode(each.name, each.agent.assignments);
      }
    }
  }

  private isUp(): string | undefined {
    const leader = this.fleet.leader()?.manager;
    const members = leader?.raft?.status().members ?? [];
    const voters = members.filter((member) => !member.learner).length;
    const ready = [...(leader?.parts.store.view.all('node') ?? [])].filter(
      (each) => each.status.state === 'ready',
    );
    return voters === this.managers && ready.length === this.fleet.hosts.length
      ? undefined
      : `${voters} voters, ${ready.length} nodes are ready`;
  }

  /** Calls `done` regularly until it returns true. */
  poll(everyMs: number, done: () => boolean): void {
    this.world.schedule(this.harness, everyMs, () => {
      if (!done()) {
        this.poll(everyMs, done);
      }
    });
  }

  /** @param missing returns what is still missing; undefined when nothing is */
  async until(limitMs: number, what: string, missing: () => string | undefined): Promise<void> {
    const end = this.world.now + limitMs;
    let lacks: string | undefined = '?';
    while (this.world.now < end) {
      await this.world.run(Math.min(end, this.world.now + REST_LOOK_MS));
      lacks = missing();
      if (lacks === undefined) {
        return;
      }
    }
    throw new Violation('comes-to-rest', `in ${limitMs} ms of virtual time not: ${what}: ${lacks}`);
  }
}
