// Conditions of networks of this node that callers can act on, in Docker's words where its clients know them.
//
// network-not-found      no network of that name or id
// network-name-taken     another network has the name
// network-in-use         containers that run are on it
// bad-network            a subnet, address or option that cannot work
// subnet-overlaps        another network of this node has some of the addresses
// parent-taken           another network of this node shares the interface
// configuration-alone    no container can join a configuration-only network
// no-free-subnet         the default pools are used up
// address-taken, address-outside, no-free-address   of a container
// not-on-network, already-on-network                of a container
import { SkeinError } from '../../shared/errors.ts';

export function networkNotFound(reference: string): SkeinError {
  return new SkeinError('not-found', 'network-not-found', `network ${reference} not found`);
}

export function notOfSwarm(name: string): SkeinError {
  return new SkeinError(
    'not-found',
    'network-not-found',
    `network ${name} not found in the swarm, it belongs to this node alone: services need one with --scope swarm or --driver overlay`,
  );
}

export function networkNameTaken(name: string): SkeinError {
  return new SkeinError('conflict', 'network-name-taken', `network with name ${name} already exists`);
}

export function networkInUse(name: string, members: readonly string[]): SkeinError {
  return new SkeinError(
    'denied',
    'network-in-use',
    `error while removing network: network ${name} has active endpoints (${members.join(', ')}): disconnect or stop these containers first`,
  );
}

export function parentTaken(network: string, parent: string): SkeinError {
  return new SkeinError(
    'denied',
    'parent-taken',
    `network ${network} is already using parent interface ${parent}`,
  );
}

export function configurationInUse(name: string, user: string): SkeinError {
  return new SkeinError(
    'denied',
    'network-in-use',
    `configuration network "${name}" is in use by network ${user}: remove that one first`,
  );
}

export function configurationAlone(name: string): SkeinError {
  return new SkeinError(
    'denied',
    'configuration-alone',
    `network ${name} is a configuration-only network: create one with its settings (--config-from ${name})`,
  );
}

export function badNetwork(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-network', message);
}

export function subnetOverlaps(subnet: string, other: string): SkeinError {
  return new SkeinError(
    'denied',
    'subnet-overlaps',
    `invalid pool request: Pool overlaps with other one on this address space: ${subnet} has addresses of network ${other}`,
  );
}

export function noFreeSubnet(): SkeinError {
  return new SkeinError(
    'exhausted',
    'no-free-subnet',
    'all predefined address pools have been fully subnetted: remove networks that nobody uses (docker network prune), or choose a subnet (--subnet)',
  );
}

export function addressTaken(address: string, holder: string): SkeinError {
  return new SkeinError('denied', 'address-taken', `Address already in use: ${address} belongs to ${holder}`);
}

export function addressOutside(address: string, network: string): SkeinError {
  return new SkeinError(
    'invalid',
    'address-outside',
    `invalid address ${address}: It does not belong to any of the subnets of network ${network}`,
  );
}

export function noFreeAddress(network: string): SkeinError {
  return new SkeinError(
    'exhausted',
    'no-free-address',
    `no available IPv4 addresses on this network's address pools: ${network}`,
  );
}
