// Chooses and checks the subnets of a network of this node. Pure.
import {
  type Cidr,
  type Family,
  cidrAt,
  cidrHasCidr,
  cidrHasIp,
  cidrSize,
  cidrsOverlap,
  formatCidr,
  formatIp,
  hasHostBits,
  hostOf,
  parseCidr,
  parseIp,
} from '../../shared/model/networks/cidr.ts';
import type { IpamConfig, NetworkSpec, Subnet } from '../../shared/model/networks/network.ts';
import { badNetwork, noFreeSubnet, subnetOverlaps } from './errors.ts';

/** Docker's default pools, with the prefix length of each network. Docker keeps 172.17.0.0/16 for its own bridge. */
const POOLS: readonly AddressPool[] = Object.entries({
  '172.18.0.0/15': 16,
  '172.20.0.0/14': 16,
  '172.24.0.0/13': 16,
  '192.168.0.0/16': 20,
}).flatMap(([range, size]) => {
  const base = parseCidr(range);
  return base === undefined ? [] : [{ base, size }];
});
/** Network, gateway, one container and broadcast. */
const LONGEST_PREFIX = 30;
const LONGEST_PREFIX6 = 126;
/** A unique local prefix (RFC 4193): `fd`, 40 random bits, and a subnet number of 16 bits. */
const RANDOM_BYTES6 = 5;

export interface AddressPool {
  readonly base: Cidr;
  /** Prefix length of each network. */
  readonly size: number;
}

export function longestPrefix(family: Family): number {
  return family === 4 ? LONGEST_PREFIX : LONGEST_PREFIX6;
}

export interface Taken {
  /** Subnets of the other networks of this node. */
  readonly networks: readonly { readonly name: string; readonly subnets: readonly Subnet[] }[];
  /** CIDRs that the host, or the cluster, uses. */
  readonly around: readonly string[];
}

/**
 * The subnets of a new network, IPv4 first.
 * @param random makes random bytes, for an automatic IPv6 subnet
 * @param pools replace the default of their family
 * @throws SkeinError `bad-network`, `subnet-overlaps`, `no-free-subnet`
 */
export function chooseSubnets(
  { ipam, ipv6 }: NetworkSpec,
  taken: Taken,
  random: (length: number) => Uint8Array,
  pools: readonly AddressPool[] = [],
): readonly Subnet[] {
  const asked = ipam.configs.flatMap((config) => {
    const cidr = cidrOf(config);
    return cidr === undefined ? [] : [{ config, cidr }];
  });
  for (const [index, { cidr }] of asked.entries()) {
    refuseOverlap(cidr, taken);
    if (asked.slice(0, index).some((other) => cidrsOverlap(other.cidr, cidr))) {
      throw badNetwork(`subnet ${formatCidr(cidr)} overlaps with another one of the network`);
    }
  }
  if (!ipv6 && asked.some(({ cidr }) => cidr.family === 6)) {
    throw badNetwork('an IPv6 subnet needs a network with IPv6: add --ipv6');
  }
  const wanted = asked.map(({ config, cidr }) => subnetOf(config, cidr));
  const has = (family: Family): boolean =>
    wanted.some(({ subnet }) => subnet.includes(':') === (family === 6));
  const automatic = (family: Family): Cidr => {
    const own = pools.filter(({ base }) => base.family === family);
    if (own.length > 0) {
      return freeSubnet(taken, own);
    }
    return family === 4 ? freeSubnet(taken, POOLS) : randomSubnet6(random(RANDOM_BYTES6));
  };
  return [
    ...(has(4) ? [] : [subnetOf({ auxAddresses: {} }, automatic(4))]),
    ...wanted.filter(({ subnet }) => !subnet.includes(':')),
    ...wanted.filter(({ subnet }) => subnet.includes(':')),
    ...(ipv6 && !has(6) ? [subnetOf({ auxAddresses: {} }, automatic(6))] : []),
  ];
}

function cidrOf({ subnet, range, gateway }: IpamConfig): Cidr | undefined {
  if (subnet === undefined) {
    if (range !== undefined || gateway !== undefined) {
      throw badNetwork('a gateway or an address range needs its subnet (--subnet)');
    }
    return undefined;
  }
  const cidr = parseCidr(subnet);
  if (cidr === undefined) {
    throw badNetwork(`invalid subnet ${subnet}: write it as 172.30.0.0/16`);
  }
  if (hasHostBits(subnet)) {
    throw badNetwork(`invalid subnet ${subnet}: it should be ${formatCidr(cidr)}`);
  }
  if (cidr.length > longestPrefix(cidr.family)) {
    throw badNetwork(`invalid subnet ${subnet}: it has no room for a gateway and a container`);
  }
  return cidr;
}

function refuseOverlap(cidr: Cidr, { networks }: Taken): void {
  const other = networks.find(({ subnets }) =>
    subnets.some(({ subnet }) => {
      const held = parseCidr(subnet);
      return held !== undefined && cidrsOverlap(held, cidr);
    }),
  );
  if (other !== undefined) {
    throw subnetOverlaps(formatCidr(cidr), other.name);
  }
}

function subnetOf({ range, gateway, auxAddresses }: IpamConfig, cidr: Cidr): Subnet {
  const subnet = formatCidr(cidr);
  const part = range === undefined ? undefined : parseCidr(range);
  if (range !== undefined && (part === undefined || !cidrHasCidr(cidr, part))) {
    throw badNetwork(`invalid ip-range ${range}: it is no part of subnet ${subnet}`);
  }
  for (const address of [...(gateway === undefined ? [] : [gateway]), ...Object.values(auxAddresses)]) {
    const ip = parseIp(hostOf(address));
    if (ip === undefined || !cidrHasIp(cidr, ip)) {
      throw badNetwork(`invalid address ${address}: it is not in subnet ${subnet}`);
    }
  }
  const router = gateway ?? formatIp({ family: cidr.family, value: (part ?? cidr).base + 1n });
  return { subnet, gateway: hostOf(router), ...(part !== undefined && { range: formatCidr(part) }) };
}

function freeSubnet({ networks, around }: Taken, pools: readonly AddressPool[]): Cidr {
  const used = [...networks.flatMap(({ subnets }) => subnets.map(({ subnet }) => subnet)), ...around].flatMap(
    (text) => parseCidr(text) ?? [],
  );
  for (const { base, size } of pools) {
    for (let start = base.base; start < base.base + cidrSize(base);) {
      const cidr = cidrAt(base.family, start, size);
      const other = used.find((one) => cidrsOverlap(one, cidr));
      if (other === undefined) {
        return cidr;
      }
      const wider = other.length < size ? other : cidr;
      start = wider.base + cidrSize(wider);
    }
  }
  throw noFreeSubnet();
}

function randomSubnet6(bytes: Uint8Array): Cidr {
  const prefix = bytes.reduce((value, byte) => (value << 8n) | BigInt(byte), 0xfdn);
  return cidrAt(6, prefix << 80n, 64);
}
