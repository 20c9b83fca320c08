// The networks of a container after one came or went. Pure.
import type { ContainerNetwork } from '../address_claim/api.ts';
import { type ContainerNetworking, networkNames } from './api.ts';
import { alreadyConnected, notConnected, sharesNoNetwork } from './errors.ts';

/** @throws SkeinError `already-connected`, `no-own-network` */
export function withNetwork(networking: ContainerNetworking, network: ContainerNetwork): NamedNetworks {
  const { mode, networks } = named(networking);
  if (network.target === 'host' || network.target === 'none') {
    throw sharesNoNetwork(network.target);
  }
  if (networks.some(({ target }) => target === network.target)) {
    throw alreadyConnected(network.target);
  }
  return { kind: 'overlay', mode, networks: [...networks, network] };
}

/** @throws SkeinError `not-connected`, `no-own-network` */
export function withoutNetwork(networking: ContainerNetworking, target: string): NamedNetworks {
  if (networking.kind === 'none' && target === 'none') {
    return { kind: 'overlay', mode: 'none', networks: [] };
  }
  const { mode, networks } = named(networking);
  const left = networks.filter((one) => one.target !== target);
  if (left.length === networks.length) {
    throw notConnected(target);
  }
  return { kind: 'overlay', mode, networks: left };
}

export type NamedNetworks = Extract<ContainerNetworking, { readonly kind: 'overlay' }>;

function named(networking: ContainerNetworking): Required<Pick<NamedNetworks, 'mode' | 'networks'>> {
  switch (networking.kind) {
    case 'overlay':
      return { mode: networkMode(networking), networks: networking.networks };
    case 'bridge':
      return { mode: 'bridge', networks: [{ target: 'bridge', aliases: [] }] };
    default:
      throw sharesNoNetwork(networking.kind);
  }
}

/** Docker's `NetworkMode`: what the container was created with. */
export function networkMode(networking: ContainerNetworking): string {
  const [first = 'none'] = networkNames(networking);
  return networking.kind === 'overlay' ? (networking.mode ?? first) : first;
}
