// A network that a user defined on this node. It works without a cluster, and no other node knows it.
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkSpec, Subnet } from '../../shared/model/networks/network.ts';

export interface UserNetwork {
  /** 64 hexadecimal digits, as in Docker. An instance of a network of the swarm has that network's shorter id. */
  readonly id: Id;
  /** Epoch ms. */
  readonly createdAt: number;
  readonly spec: NetworkSpec;
  /** IPv4 first. Empty if it is a configuration alone. */
  readonly subnets: readonly Subnet[];
  /** No container can join it. Other networks are created with its settings. */
  readonly configOnly?: true;
  /** Name of the configuration that it was created with. */
  readonly configFrom?: string;
}

export type ConfigUse = Pick<UserNetwork, 'configOnly' | 'configFrom'>;

/** A container's place on a network, while it runs. */
export interface NetworkMember {
  readonly containerId: Id;
  readonly containerName: string;
  /** Names besides the container's own and its short id. */
  readonly aliases: readonly string[];
  /** CIDRs, IPv4 first. */
  readonly addresses: readonly string[];
}

/** What the host and the cluster use already. Automatic subnets stay clear of it. */
export type RangesAround = () => readonly string[];
