// How full a network is, as `network inspect` shows it (`Status` of the Engine API 1.52): counted from the
// services and tasks that hold addresses. Pure.
import {
  type Cidr,
  cidrHasIp,
  cidrSize,
  hostOf,
  parseCidr,
  parseIp,
} from '../../../../shared/model/networks/cidr.ts';
import type { Network, Subnet } from '../../../../shared/model/networks/network.ts';
import type { Service } from '../../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../../shared/model/task.ts';
import { Fields } from '../../fields.ts';

export function writeNetworkStatus(
  network: Network,
  services: readonly Service[],
  tasks: readonly Task[],
): Record<string, unknown> {
  const held = [
    ...services.flatMap(({ endpoint }) =>
      (endpoint?.virtualIps ?? []).flatMap((vip) => (vip.networkId === network.id ? [vip.address] : [])),
    ),
    ...tasks
      .filter((task) => !isTerminal(task.status.state))
      .flatMap((task) => task.networks.filter(({ networkId }) => networkId === network.id))
      .flatMap(({ addresses }) => addresses),
  ];
  return {
    IPAM: writeUse(network.subnets, held, auxiliaryOf(network)),
    ...(network.allocationError !== undefined && { AllocationError: network.allocationError }),
  };
}

/** @param network the JSON of a network of this node, which lists all its members */
export function writeLocalStatus(network: object): Record<string, unknown> {
  const json = new Fields(network, 'Network');
  const [configs, members] = [json.section('IPAM').objects('Config'), json.section('Containers')];
  const subnets = configs.map((one) => ({
    subnet: one.string('Subnet'),
    gateway: one.string('Gateway'),
    range: one.string('IPRange') || one.string('Subnet'),
  }));
  const held = members
    .names()
    .flatMap((id) => ['IPv4Address', 'IPv6Address'].map((name) => members.section(id).string(name)));
  const auxiliary = configs.flatMap((one) => Object.values(one.stringMap('AuxiliaryAddresses')));
  return { IPAM: writeUse(subnets, held, auxiliary) };
}

function writeUse(subnets: readonly Subnet[], addresses: readonly string[], auxiliary: readonly string[]) {
  const held = addresses.flatMap((address) => parseIp(hostOf(address)) ?? []);
  const entries = subnets.flatMap((subnet) => {
    const cidr = parseCidr(subnet.subnet);
    const range = subnet.range === undefined ? cidr : parseCidr(subnet.range);
    if (cidr === undefined || range === undefined) {
      return [];
    }
    const count = (
      part: Cidr,
      among: readonly { readonly family: 4 | 6; readonly value: bigint }[],
    ): bigint => BigInt(among.filter((address) => cidrHasIp(part, address)).length);
    const reserved = reservedIn(cidr, subnet, auxiliary);
    const free = cidrSize(range) - count(range, [...held, ...reserved]);
    const status = {
      IPsInUse: Number(count(cidr, [...held, ...reserved])),
      // JSON's numbers end long before a /64 does.
      DynamicIPsAvailable: Math.min(Number(free), Number.MAX_SAFE_INTEGER),
    };
    return [[subnet.subnet, status] as const];
  });
  return { Subnets: Object.fromEntries(entries) };
}

function auxiliaryOf({ spec }: Network): string[] {
  return spec.ipam.configs.flatMap(({ auxAddresses }) => Object.values(auxAddresses));
}

/**
 * Addresses that nobody gets: the subnet's own, the IPv4 broadcast address, the gateway, and those that the user
 * reserved.
 */
function reservedIn(cidr: Cidr, { gateway }: Subnet, auxiliary: readonly string[]) {
  const { family, base } = cidr;
  const ends = family === 4 ? [base, base + cidrSize(cidr) - 1n] : [base];
  const named = [gateway, ...auxiliary].flatMap((address) => parseIp(hostOf(address)) ?? []);
  const values = new Set([...ends, ...named.filter((ip) => cidrHasIp(cidr, ip)).map(({ value }) => value)]);
  return Array.from(values, (value) => ({ family, value }));
}
