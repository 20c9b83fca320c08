// The machines of a history: the first ones, those that join later, and those that are lost for good. It also
// writes the node objects that the certificate authority would write.
import { type Random, randomInt } from '../../shared/random.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Task } from '../../shared/model/task.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import { node } from '../support/objects.ts';
import type { Machine } from './machine/executor.ts';
import { Host, type HostOptions } from './machine/host.ts';
import { addressOf, type ManagerProcess } from './machine/manager_process.ts';
import type { Place } from './network/network.ts';
import type { RaftChecks } from './checks/raft_checks.ts';
import type { Rpc } from './network/rpc.ts';
import { Transfers } from './network/transfers.ts';
import { type Scope, within, type World } from './world.ts';

const JOIN_RETRY_MS = 300;
/** Longer than the limit that the real call has. */
const ANSWER_MS = 12_000;

export interface FleetDependencies {
  readonly world: World;
  readonly rpc: Rpc;
  readonly raftChecks: RaftChecks | undefined;
  readonly onManager: (host: Host, manager: ManagerProcess) => void;
  /** Called when a container starts, with all running ones including this one. */
  readonly onContainer: (task: Task, running: readonly Task[]) => void;
}

export type FleetOptions = Pick<HostOptions, 'raft' | 'transport' | 'snapshotChunkBytes'>;

type Role = Host['role'];
/** Epoch ms long after every history, so that half of a certificate's life is never over. */
const FAR_MS = 4_000_000_000_000;

export class Fleet {
  /** The existing machines, including those without power. */
  readonly hosts: Host[] = [];
  private readonly dependencies: FleetDependencies;
  private readonly options: FleetOptions;
  private readonly byScope = new Map<Scope, Host>();
  private made = 0;
  readonly transfers: Transfers;
  /** The number of torn writes on lost machines. */
  tornBefore = 0;

  constructor(dependencies: FleetDependencies, options: FleetOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.transfers = new Transfers(dependencies.world.random('transfers'));
  }

  /** Adds a machine that is still switched off, at a new address or in place of a lost one. */
  add(role: Role, seeds: readonly ManagerPeer[], inPlaceOf?: Place, machine?: Machine): Host {
    this.made += 1;
    const { world, rpc, raftChecks } = this.dependencies;
    const place = inPlaceOf ?? this.made;
    const host = new Host(
      {
        world,
        rpc,
        everywhere: () => this.hosts.map(({ plainContainers }) => plainContainers),
        onContainer: (task) => {
          this.dependencies.onContainer(
            task,
            this.hosts.flatMap(({ containers }) => containers.running()),
          );
        },
        hostOfNode: (nodeId) => this.hosts.find((each) => each.nodeId === nodeId),
        hostAt: (at) => this.hosts.find((each) => each.place === at),
        transfers: this.transfers,
        wrap: (of, store) => raftChecks?.machine(of.managerScope?.name ?? '', of.checking(store)) ?? store,
        onManager: (of, manager) => {
          if (of.managerScope !== undefined) {
            this.byScope.set(of.managerScope, of);
            this.dependencies.onManager(of, manager);
          }
        },
      },
      {
        ...this.options,
        name: inPlaceOf === undefined ? `h${place}` : `h${place}n${this.made}`,
        place,
        nodeId: `node${this.made}`,
        clusterId: 'cluster',
        role,
        seeds,
        ...(machine && { machine }),
      },
    );
    this.hosts.push(host);
    return host;
  }

  /** Like `swarm join`: the leader writes the node object, then the machine starts. */
  join(host: Host): void {
    const { world } = this.dependencies;
    const store = this.leader()?.manager?.parts.store;
    const again = () => world.schedule(host.supervisor, JOIN_RETRY_MS, () => this.join(host));
    if (store === undefined) {
      again();
      return;
    }
    const written = store.update((tx) => {
      if (tx.get('node', host.nodeId) === undefined) {
        tx.create('node', joinedNode(host));
      }
    });
    within(world, host.supervisor, ANSWER_MS, written).then(() => host.start(), again);
  }

  /** The machine is lost for good, with its disk. */
  lose(host: Host): void {
    host.destroy();
    this.tornBefore += host.disk.torn;
    this.hosts.splice(this.hosts.indexOf(host), 1);
  }

  ofManager(scope: Scope): Host | undefined {
    return this.byScope.get(scope);
  }

  /** Of the managers that think they lead, the one with the highest term. */
  leader(): Host | undefined {
    const term = (host: Host) => host.manager?.core?.status().term ?? 0;
    return this.hosts
      .filter((host) => host.manager?.leads === true && host.managerScope?.dead === false)
      .toSorted((a, b) => term(b) - term(a))[0];
  }

  /** The managers that a new machine would ask. */
  seeds(): readonly ManagerPeer[] {
    return this.hosts
      .filter(({ role }) => role === 'manager')
      .map(({ nodeId, place }) => ({ nodeId, address: addressOf(place) }));
  }

  managerPlaces(): readonly Place[] {
    return this.hosts.filter((host) => host.manager?.raft !== undefined).map(({ place }) => place);
  }

  places(): readonly Place[] {
    return this.hosts.map(({ place }) => place);
  }
}

/** The numbers of managers and workers at the start. */
export interface FleetSize {
  readonly managers: number;
  readonly workers: number;
}

export function drawSize(random: Random): FleetSize {
  const managers = [1, 3, 3, 3, 3, 4, 5, 5][randomInt(random, 0, 7)] ?? 3;
  return { managers, workers: randomInt(random, 0, 2) };
}

/** The node object that the certificate authority writes. Every second certificate is old enough to be renewed. */
export function joinedNode({ nodeId, role, place }: Host): Node {
  const { description: _unknown, certificate, ...joined } = node({ id: nodeId, role });
  return {
    ...joined,
    certificate: { ...certificate, expiresAt: place % 2 === 0 ? FAR_MS : 0 },
    status: { state: 'unknown', message: '', address: '' },
  };
}
