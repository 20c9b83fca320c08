// The networks that users define on this node: kept on disk, and carried out by the network plane while containers are on
// them. Gives addresses to containers. A network of the swarm that is no overlay has an *instance* here, from its first
// container to its last.
import type { Clock } from '../../shared/clock.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { SkeinError, errorMessage } from '../../shared/errors.ts';
import { isId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import { hostOf } from '../../shared/model/networks/cidr.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import type { Random } from '../../shared/random.ts';
import type { EmitEvent } from '../events/api.ts';
import type { AttachRequest, NetworkPlane } from '../network/api.ts';
import type { ConfigUse, NetworkMember, RangesAround, UserNetwork } from './api.ts';
import { instanceSpec } from './config_network.ts';
import {
  configurationAlone,
  configurationInUse,
  networkInUse,
  networkNameTaken,
  networkNotFound,
  parentTaken,
} from './errors.ts';
import { type AddressUse, type AddressWish, chooseAddresses } from './member_address.ts';
import type { NetworkFile } from './network_file.ts';
import { viewOf } from './network_view.ts';
import { directLinkOf } from './options.ts';
import { chooseSubnets, type AddressPool } from './subnets.ts';

const ID_BYTES = 32;
/** Each has a namespace while containers are on it. The default pools hold fewer. */
const NETWORKS_MAX = 1_000;

export interface UserNetworksDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Absent: nobody reads events. */
  readonly emit?: EmitEvent;
  readonly file: Pick<NetworkFile, 'load' | 'save'>;
  readonly around: RangesAround;
  /** Started at its first use. */
  readonly network: () => Promise<Pick<NetworkPlane, 'setView' | 'addressesOn'>>;
  /** Removes the network from the kernel, if it is there. */
  readonly discard: (networkId: Id) => Promise<void>;
  /** What containers had on a network when they ran last, as CIDRs. */
  readonly remembered: (
    networkId: Id,
  ) => readonly { readonly containerId: Id; readonly addresses: readonly string[] }[];
}

/** A container that is about to run. */
export interface Joining extends AddressWish {
  readonly containerId: Id;
  readonly containerName: string;
  readonly aliases: readonly string[];
}

export class UserNetworks implements Startable {
  private readonly dependencies: UserNetworksDependencies;
  private readonly networks = new Map<Id, UserNetwork>();
  /** Containers that run or are about to, by network and container. */
  private readonly members = new Map<Id, Map<Id, NetworkMember>>();
  private readonly changes: WorkQueue;
  private readonly pools: readonly AddressPool[];
  private version = 0;

  constructor(
    dependencies: UserNetworksDependencies,
    options?: { readonly addressPools: readonly AddressPool[] },
  ) {
    this.pools = options?.addressPools ?? [];
    this.dependencies = dependencies;
    this.changes = new WorkQueue((error) =>
      dependencies.log.warn({ error: errorMessage(error) }, 'a change of a network failed'),
    );
  }

  async start(): Promise<void> {
    for (const network of await this.dependencies.file.load()) {
      this.networks.set(network.id, network);
    }
  }

  stop(): Promise<void> {
    return this.changes.settled();
  }

  /** With the instances. */
  all(): readonly UserNetwork[] {
    return [...this.networks.values()];
  }

  /** Those that users defined on this node. */
  list(): readonly UserNetwork[] {
    return this.all().filter(({ id }) => !isId(id));
  }

  instances(): readonly UserNetwork[] {
    return this.all().filter(({ id }) => isId(id));
  }

  /** Finds instances too. */
  get(networkId: Id): UserNetwork | undefined {
    return this.networks.get(networkId);
  }

  /** By id, name, or the beginning of an id that no other has. */
  find(reference: string): UserNetwork | undefined {
    const exact = this.list().find(({ id, spec }) => id === reference || spec.name === reference);
    const begins = /^[0-9a-f]+$/.test(reference)
      ? this.list().filter(({ id }) => id.startsWith(reference))
      : [];
    return exact ?? (begins.length === 1 ? begins[0] : undefined);
  }

  membersOf(networkId: Id): readonly NetworkMember[] {
    return [...(this.members.get(networkId)?.values() ?? [])];
  }

  /** @throws SkeinError `network-name-taken`, `bad-network`, `subnet-overlaps`, `no-free-subnet` */
  create(spec: NetworkSpec, use: ConfigUse = {}): Promise<UserNetwork> {
    return this.changes.run(async () => {
      if (this.all().some((other) => other.spec.name === spec.name)) {
        throw networkNameTaken(spec.name);
      }
      return this.add(Buffer.from(this.dependencies.random.bytes(ID_BYTES)).toString('hex'), spec, use);
    });
  }

  remove(reference: string): Promise<void> {
    return this.changes.run(async () => {
      const network = this.find(reference);
      if (network === undefined) {
        throw networkNotFound(reference);
      }
      await this.drop(network);
    });
  }

  /**
   * Takes up containers that outlived the last daemon, or the last network plane.
   * @returns views of the networks that they are on, and of those whose ports may still lead to a container that has left
   */
  takeUp(
    survivors: readonly AttachRequest[],
    isInKernel: (networkId: Id) => boolean = () => false,
  ): readonly NetworkView[] {
    for (const { taskId, taskName, networks } of survivors) {
      for (const { networkId, addresses, aliases } of networks) {
        if (this.networks.has(networkId)) {
          const member = { containerId: taskId, containerName: taskName, aliases, addresses };
          this.membersIn(networkId).set(taskId, member);
        }
      }
    }
    return this.all()
      .filter(({ id }) => this.membersOf(id).length > 0 || (!isId(id) && isInKernel(id)))
      .map((network) => this.nextView(network));
  }

  /** The container gets its addresses, and the others find it by name. Idempotent. */
  async join(networkId: Id, joining: Joining): Promise<NetworkAttachment> {
    // Starting the plane takes up the containers that live. Their addresses must be known here.
    const plane = await this.dependencies.network();
    const network = this.networks.get(networkId);
    if (network === undefined) {
      throw networkNotFound(networkId);
    }
    if (network.configOnly === true) {
      throw configurationAlone(network.spec.name);
    }
    const { containerId, containerName, aliases } = joining;
    const members = this.membersIn(networkId);
    const addresses =
      members.get(containerId)?.addresses ??
      chooseAddresses(network, joining, this.useOf(networkId, containerId, plane.addressesOn(networkId)));
    members.set(containerId, { containerId, containerName, aliases, addresses });
    plane.setView(this.nextView(network));
    return { networkId, addresses, aliases };
  }

  /** As `join`, for a network of the swarm. Makes its instance if this is the first container. */
  async joinInstance(networkId: Id, spec: NetworkSpec, joining: Joining): Promise<NetworkAttachment> {
    try {
      return await this.changes.run(async () => {
        if (!this.networks.has(networkId)) {
          const { configFrom } = spec;
          await this.add(
            networkId,
            instanceSpec(spec, this.list()),
            configFrom === undefined ? {} : { configFrom },
          );
        }
        return this.join(networkId, joining);
      });
    } catch (error) {
      await this.dropUnusedInstances();
      throw error;
    }
  }

  /** @param networkId this one alone; absent: all */
  async leave(containerId: Id, networkId?: Id): Promise<void> {
    const left = this.all().filter(
      ({ id }) => (networkId === undefined || id === networkId) && this.members.get(id)?.delete(containerId),
    );
    if (left.length > 0) {
      const plane = await this.dependencies.network();
      for (const network of left.filter(({ id }) => this.networks.has(id))) {
        plane.setView(this.nextView(network));
      }
    }
    if (left.some(({ id }) => isId(id))) {
      await this.dropUnusedInstances();
    }
  }

  /** Removes the instances that no container is on. One that cannot be removed now goes at the next call. */
  async dropUnusedInstances(): Promise<void> {
    const work = this.changes.run(async () => {
      for (const network of this.instances().filter(({ id }) => this.membersOf(id).length === 0)) {
        if ((await this.dependencies.network()).addressesOn(network.id).size === 0) {
          await this.drop(network);
        }
      }
    });
    await work.catch((error: unknown) =>
      this.dependencies.log.warn({ error: errorMessage(error) }, 'an unused network could not be removed'),
    );
  }

  private async add(id: Id, spec: NetworkSpec, use: ConfigUse): Promise<UserNetwork> {
    if (this.networks.size >= NETWORKS_MAX) {
      throw new SkeinError(
        'exhausted',
        'too-many-networks',
        `this node has ${NETWORKS_MAX} networks, the most that it looks after: remove some (docker network prune)`,
      );
    }
    this.refuseSharedParent(spec);
    const { clock, random, around } = this.dependencies;
    const taken = {
      networks: this.all().map((other) => ({ name: other.spec.name, subnets: other.subnets })),
      around: around(),
    };
    const network: UserNetwork = {
      id,
      createdAt: clock.now(),
      spec,
      subnets:
        use.configOnly === true
          ? []
          : chooseSubnets(spec, taken, (length) => random.bytes(length), this.pools),
      ...use,
    };
    await this.dependencies.file.save([...this.all(), network]);
    this.networks.set(network.id, network);
    this.emit('create', network);
    return network;
  }

  /** The kernel's part goes first. If the daemon is killed in between, the network is still there. */
  private async drop(network: UserNetwork): Promise<void> {
    const { id, spec } = network;
    this.refuseInUse(network);
    await this.dependencies.discard(id);
    // A container may have joined meanwhile.
    this.refuseInUse(network);
    await this.dependencies.file.save(this.all().filter((other) => other.id !== id));
    this.networks.delete(id);
    this.members.delete(id);
    this.emit('destroy', network);
    this.dependencies.log.info({ network: spec.name }, 'a network was removed');
  }

  private nextView(network: UserNetwork): NetworkView {
    this.version += 1;
    return viewOf(network, this.membersOf(network.id), this.version);
  }

  private membersIn(networkId: Id): Map<Id, NetworkMember> {
    return this.members.getOrInsert(networkId, new Map());
  }

  /** @param sandboxes after a restart, tasks have addresses before the agent has made them members again */
  private useOf(networkId: Id, containerId: Id, sandboxes: ReadonlyMap<Id, readonly string[]>): AddressUse {
    const ofTasks = [...sandboxes].flatMap(([id, addresses]) =>
      isId(id) ? addresses.map((address) => [hostOf(address), `task ${id}`] as const) : [],
    );
    const held = this.membersOf(networkId).flatMap(({ containerName, addresses }) =>
      addresses.map((address) => [hostOf(address), containerName] as const),
    );
    const known = this.dependencies.remembered(networkId);
    return {
      held: new Map([...ofTasks, ...held]),
      last: known.flatMap((one) => (one.containerId === containerId ? one.addresses : [])),
      remembered: new Set(
        known.flatMap((one) => (one.containerId === containerId ? [] : one.addresses.map(hostOf))),
      ),
    };
  }

  private emit(action: 'create' | 'destroy', { id, spec }: UserNetwork): void {
    const attributes = { name: spec.name, type: spec.driver };
    this.dependencies.emit?.({ type: 'network', action, id, attributes });
  }

  /** The kernel would mix up their addresses. */
  private refuseSharedParent(spec: NetworkSpec): void {
    const parent = directLinkOf(spec)?.parent;
    const other = this.all().find((one) => directLinkOf(one.spec)?.parent === parent);
    if (parent !== undefined && other !== undefined) {
      throw parentTaken(other.spec.name, parent);
    }
  }

  private refuseInUse({ id, spec }: UserNetwork): void {
    const members = this.membersOf(id);
    const user = this.all().find(({ configFrom }) => configFrom === spec.name);
    if (user !== undefined) {
      throw configurationInUse(spec.name, user.spec.name);
    }
    if (members.length > 0) {
      throw networkInUse(
        spec.name,
        members.map(({ containerName }) => containerName),
      );
    }
  }
}
