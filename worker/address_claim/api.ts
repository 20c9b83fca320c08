// The interfaces of address claims. With a claim, a plain container gets an address on an attachable overlay network
// from the managers. worker/network makes the container's interfaces and answers its DNS queries.
import type { EndpointOptions } from '../../shared/container/endpoint_options.ts';
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import type { ClaimRefusal } from '../../shared/model/networks/address_claim.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AddressClaimTask } from '../../shared/model/task.ts';
import type { AgentMessage, StatusUpdate } from '../../shared/protocol/dispatcher.ts';

export interface ContainerNetwork {
  /** Id or name of an attachable overlay network. */
  readonly target: string;
  /** Names of the container on this network, besides its own and the first 12 characters of its id. */
  readonly aliases: readonly string[];
  /** The address that the user asks for, without prefix length. Absent: any free one. */
  readonly address?: string;
  readonly address6?: string;
  /** Of the container's interface; absent: it follows from the address. */
  readonly macAddress?: string;
  readonly driverOptions?: EndpointOptions;
  /** The network with the highest one carries the default route. Absent: 0. */
  readonly gatewayPriority?: number;
  /** `CONTAINER:ALIAS`: names that this container alone uses for others. */
  readonly links?: readonly string[];
}

export interface ContainerAttachRequest {
  /** 64 hexadecimal digits. */
  readonly containerId: Id;
  /** Without the slash. DNS knows it on each of the networks. */
  readonly containerName: string;
  /** At least one overlay network, and each only once. */
  readonly networks: readonly ContainerNetwork[];
}

/** A container has lost its address on a network. The managers may have released it while this node was away. */
export interface LostAddress {
  readonly containerId: Id;
  readonly networkId: Id;
  readonly reason: string;
}

export interface ContainerAddresses {
  /**
   * Asks the managers for an address on each of the networks, and returns the addresses in the order of the request.
   * If one network fails, the container gets no new address at all. The views of the networks may come later, and
   * `NetworkPlane.attach` waits for them. The container keeps the addresses that it has, so `network connect` is a
   * second call. While the daemon starts, this waits until the node is back in its cluster.
   * @throws SkeinError `not-in-a-swarm`, `network-not-found`, `not-attachable`, `address-taken`, `address-outside`,
   *   `no-free-address`, `too-many-attachments`, `bad-attachment`, `attachment-timeout` (30 s), the signal's reason
   */
  attach(request: ContainerAttachRequest, signal: AbortSignal): Promise<readonly NetworkAttachment[]>;
  /**
   * Releases the addresses and names of the container. Call it after `NetworkPlane.detach`. A second call does
   * nothing. Without a session, the managers learn of the release in the next one.
   * @param networkId only this network (`network disconnect`); absent: all
   */
  release(containerId: Id, networkId?: Id): Promise<void>;
  /**
   * Keeps the addresses of these containers, and releases all others of the last daemon. Call it after a restart,
   * when it is known which containers still run.
   */
  retain(containerIds: ReadonlySet<Id>): Promise<void>;
  /** The container's addresses, also right after a restart without a manager. Empty when it has none. */
  attached(containerId: Id): readonly NetworkAttachment[];
  /**
   * Calls the listener when a container has lost an address. Detach the container from the network then, because
   * another one may have the address.
   */
  onLost(listener: (lost: LostAddress) => void): () => void;
}

export type ClaimsMessage = AgentMessage & { readonly kind: 'address-claims' };

/** The agent's side. Each new leader gets all claims of this node, and then the changes. */
export interface AddressClaims {
  /** The node is in a cluster from now on, with or without a session. */
  enter(): void;
  /** The agent stops. Containers keep their addresses. */
  exit(): void;
  /** The node leaves its cluster. Its containers lose their addresses. */
  leave(): void;
  /** A session began. Calls `send` with all claims, and then with changes until `closed`. */
  opened(send: (message: ClaimsMessage) => void): void;
  closed(): void;
  /**
   * Takes the addresses that the managers gave.
   * @returns the states of these tasks, which the agent reports
   */
  assigned(tasks: readonly AddressClaimTask[]): readonly StatusUpdate[];
  /** Some tasks are no longer assigned. Asks again for the claims that containers still need. */
  unassigned(isGone: (taskId: Id) => boolean): void;
  refused(refusals: readonly ClaimRefusal[]): void;
}
