// Chooses the addresses of a container on a network of this node. Pure.
import {
  cidrHasIp,
  cidrSize,
  formatIp,
  hostOf,
  parseCidr,
  parseIp,
} from '../../shared/model/networks/cidr.ts';
import type { Subnet } from '../../shared/model/networks/network.ts';
import type { UserNetwork } from './api.ts';
import { addressOutside, addressTaken, noFreeAddress } from './errors.ts';

export interface AddressWish {
  /** Without prefix length; absent: any that is free. */
  readonly address?: string;
  readonly address6?: string;
}

export interface AddressUse {
  /** Names of the containers that run, by address without prefix length. */
  readonly held: ReadonlyMap<string, string>;
  /** What the container had when it ran last, as CIDRs. It gets them again if they are free. */
  readonly last: readonly string[];
  /** Addresses that other stopped containers had. They go to others only when no other is free. */
  readonly remembered: ReadonlySet<string>;
}

/**
 * CIDRs, IPv4 first.
 * @throws SkeinError `address-taken`, `address-outside`, `no-free-address`
 */
export function chooseAddresses(network: UserNetwork, wish: AddressWish, use: AddressUse): readonly string[] {
  const families = [
    { isSix: false, wished: wish.address },
    { isSix: true, wished: wish.address6 },
  ];
  return families.flatMap(({ isSix, wished }) => {
    const subnets = network.subnets.filter(({ subnet }) => subnet.includes(':') === isSix);
    if (wished !== undefined) {
      return [requireFree(network, subnets, wished, use)];
    }
    if (subnets.length === 0) {
      return [];
    }
    const reserved = reservedOf(network);
    const isFree = (address: string): boolean => !use.held.has(address) && !reserved.has(address);
    const last = use.last.find(
      (cidr) => cidr.includes(':') === isSix && isFree(hostOf(cidr)) && subnets.some((one) => has(one, cidr)),
    );
    const found =
      last ??
      firstFree(subnets, (address) => isFree(address) && !use.remembered.has(address)) ??
      firstFree(subnets, isFree);
    if (found === undefined) {
      throw noFreeAddress(network.spec.name);
    }
    return [found];
  });
}

function requireFree(
  network: UserNetwork,
  subnets: readonly Subnet[],
  wished: string,
  { held }: AddressUse,
): string {
  const ip = parseIp(wished);
  const subnet = subnets.find((one) => has(one, wished));
  if (ip === undefined || subnet === undefined) {
    throw addressOutside(wished, network.spec.name);
  }
  const address = formatIp(ip);
  const isReserved = reservedOf(network).has(address);
  const holder = isReserved ? 'the network itself' : held.get(address);
  if (holder !== undefined) {
    throw addressTaken(address, holder);
  }
  return withLength(address, subnet);
}

/** The lowest one that passes. */
function firstFree(subnets: readonly Subnet[], isFree: (address: string) => boolean): string | undefined {
  for (const subnet of subnets) {
    const range = parseCidr(subnet.range ?? subnet.subnet);
    const end = range === undefined ? 0n : range.base + cidrSize(range);
    for (let value = range?.base ?? 0n; range !== undefined && value < end; value += 1n) {
      const address = formatIp({ family: range.family, value });
      if (isFree(address)) {
        return withLength(address, subnet);
      }
    }
  }
  return undefined;
}

/** Gateways, the addresses that the user reserved, and the first and last ones of each subnet. */
function reservedOf({ spec, subnets }: UserNetwork): ReadonlySet<string> {
  const auxiliary = spec.ipam.configs.flatMap(({ auxAddresses }) => Object.values(auxAddresses));
  const ends = subnets.flatMap(({ subnet }) => {
    const cidr = parseCidr(subnet);
    return cidr === undefined
      ? []
      : [cidr.base, cidr.base + cidrSize(cidr) - 1n].map((value) => formatIp({ family: cidr.family, value }));
  });
  const named = [...subnets.map(({ gateway }) => gateway), ...auxiliary].flatMap((text) => {
    const ip = parseIp(hostOf(text));
    return ip === undefined ? [] : [formatIp(ip)];
  });
  return new Set([...named, ...ends]);
}

function has({ subnet }: Subnet, address: string): boolean {
  const [cidr, ip] = [parseCidr(subnet), parseIp(hostOf(address))];
  return cidr !== undefined && ip !== undefined && cidrHasIp(cidr, ip);
}

function withLength(address: string, { subnet }: Subnet): string {
  return `${address}${subnet.slice(subnet.indexOf('/'))}`;
}
