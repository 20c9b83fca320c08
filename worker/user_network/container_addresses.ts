// Gives a container its addresses on all its networks, whoever manages them: this node, or the cluster.
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type {
  ContainerAddresses,
  ContainerAttachRequest,
  ContainerNetwork,
  LostAddress,
} from '../address_claim/api.ts';
import type { UserNetworks } from './user_networks.ts';

/** The node's own network. The network plane chooses addresses there. */
const BRIDGE = 'bridge';

export interface AllNetworksDependencies {
  readonly networks: UserNetworks;
  readonly cluster: ContainerAddresses;
}

export class AllNetworks implements ContainerAddresses {
  private readonly dependencies: AllNetworksDependencies;

  constructor(dependencies: AllNetworksDependencies) {
    this.dependencies = dependencies;
  }

  async attach(request: ContainerAttachRequest, signal: AbortSignal): Promise<readonly NetworkAttachment[]> {
    const { networks, cluster } = this.dependencies;
    const before = new Set(this.attached(request.containerId).map(({ networkId }) => networkId));
    const given = new Map<ContainerNetwork, NetworkAttachment>();
    const others: ContainerNetwork[] = [];
    try {
      for (const wish of request.networks) {
        const own = networks.find(wish.target);
        if (wish.target === BRIDGE) {
          given.set(wish, { networkId: BRIDGE, addresses: [], aliases: [] });
        } else if (own !== undefined) {
          given.set(wish, await networks.join(own.id, { ...request, ...wish }));
        } else {
          others.push(wish);
        }
      }
      const more = others.length === 0 ? [] : await cluster.attach({ ...request, networks: others }, signal);
      for (const [position, wish] of others.entries()) {
        const attachment = more[position];
        if (attachment !== undefined) {
          const { networkId, local } = attachment;
          given.set(
            wish,
            local === undefined
              ? attachment
              : await networks.joinInstance(networkId, local, { ...request, ...wish }),
          );
        }
      }
    } catch (error) {
      for (const { networkId } of this.attached(request.containerId).filter(
        (one) => !before.has(one.networkId),
      )) {
        await this.release(request.containerId, networkId);
      }
      throw error;
    }
    return request.networks.flatMap((wish) => given.get(wish) ?? []);
  }

  async release(containerId: Id, networkId?: Id): Promise<void> {
    await this.dependencies.networks.leave(containerId, networkId);
    await this.dependencies.cluster.release(containerId, networkId);
  }

  /** Networks of this node take up their containers with the network plane. */
  retain(containerIds: ReadonlySet<Id>): Promise<void> {
    return this.dependencies.cluster.retain(containerIds);
  }

  attached(containerId: Id): readonly NetworkAttachment[] {
    const { networks, cluster } = this.dependencies;
    const own = networks.all().flatMap(({ id }) =>
      networks
        .membersOf(id)
        .filter((member) => member.containerId === containerId)
        .map(({ addresses, aliases }) => ({ networkId: id, addresses, aliases })),
    );
    const claimed = cluster
      .attached(containerId)
      .filter(({ networkId }) => !own.some((one) => one.networkId === networkId));
    return [...own, ...claimed];
  }

  onLost(listener: (lost: LostAddress) => void): () => void {
    return this.dependencies.cluster.onLost(listener);
  }
}
