// Gives a network its VXLAN identifier and its subnets, from the user's spec or from the cluster's address pools. If they
// are in use, `allocationError` says why, and the network waits until something becomes free.
import type { Cluster } from '../../shared/model/cluster.ts';
import type { Id } from '../../shared/model/meta.ts';
import {
  type IpamConfig,
  type Network,
  type Subnet,
  VXLAN_ID_OPTION,
  VXLAN_IDS,
} from '../../shared/model/networks/network.ts';
import {
  type Family,
  formatIp,
  formatCidr,
  type Cidr,
  parseIp,
  parseCidr,
  cidrHasIp,
  cidrsOverlap,
  cidrSize,
} from '../../shared/model/networks/cidr.ts';
import type { ReadView } from '../store/api.ts';
import type { FreedKey, UsedAddresses } from './used_addresses.ts';
import { type NodeRanges, nodesWithin, rangesOf } from './node_ranges.ts';
import { chooseSubnet, poolsOf } from './subnet_choice.ts';

/** The smallest subnet with room for a gateway and a task. */
const LONGEST_PREFIX: Readonly<Record<Family, number>> = { 4: 30, 6: 126 };

/** The network as it should be stored, or why it waits and for what. */
export type NetworkOutcome =
  { readonly done: Network } | { readonly error: string; readonly waitsFor: readonly FreedKey[] };

/** Decides what the network gets and records it as used. */
export function allocateNetwork(
  network: Network,
  cluster: Cluster,
  view: ReadView,
  used: UsedAddresses,
  now: number,
): NetworkOutcome {
  const nameOf = (other: Id): string => view.get('network', other)?.spec.name ?? other;
  const chosen = chooseSubnets(network, cluster, used, { nameOf, ranges: rangesOf(view.all('node')) });
  if ('error' in chosen) {
    return chosen;
  }
  const vni = chooseVni(network, used, nameOf, now);
  if (typeof vni !== 'number') {
    return vni;
  }
  const { allocationError: _, ...rest } = network;
  const done: Network = { ...rest, vni, subnets: chosen.subnets };
  used.noteNetwork(done);
  return { done };
}

function chooseVni(
  network: Network,
  used: UsedAddresses,
  nameOf: (networkId: Id) => string,
  now: number,
): number | { readonly error: string; readonly waitsFor: readonly FreedKey[] } {
  const wish = network.vni ?? wishedVni(network);
  if (wish === undefined) {
    const vni = used.vnis.take(network.id, now);
    return vni ?? { error: 'all VXLAN identifiers are in use: remove a network', waitsFor: ['vni'] };
  }
  if (used.vnis.claim(wish, network.id)) {
    return wish;
  }
  const holder = used.vnis.holder(wish);
  return holder === undefined
    ? {
        error: `VXLAN identifier ${wish} is out of bounds: choose one from ${VXLAN_IDS.first} to ${VXLAN_IDS.last}`,
        waitsFor: [],
      }
    : { error: `VXLAN identifier ${wish} is in use by network ${nameOf(holder)}`, waitsFor: ['vni'] };
}

function wishedVni(network: Network): number | undefined {
  const text = network.spec.driverOptions[VXLAN_ID_OPTION]?.split(',')[0]?.trim();
  return text !== undefined && /^\d{1,8}$/.test(text) ? Number(text) : undefined;
}

type SubnetsOutcome =
  | { readonly subnets: readonly Subnet[] }
  | { readonly error: string; readonly waitsFor: readonly FreedKey[] };

function chooseSubnets(
  network: Network,
  cluster: Cluster,
  used: UsedAddresses,
  { nameOf, ranges }: { readonly nameOf: (networkId: Id) => string; readonly ranges: NodeRanges },
): SubnetsOutcome {
  const others = [...used.takenSubnets()].filter(({ networkId }) => networkId !== network.id);
  const subnets: Subnet[] = [];
  const own: Cidr[] = [];
  for (const config of network.spec.ipam.configs) {
    if (config.subnet === undefined) {
      continue;
    }
    const prefix = parseCidr(config.subnet);
    if (prefix === undefined || prefix.length > LONGEST_PREFIX[prefix.family]) {
      return { error: `${config.subnet} is no usable subnet: give one such as 10.9.0.0/24`, waitsFor: [] };
    }
    const rival = others.find((other) => cidrsOverlap(other.prefix, prefix));
    if (rival !== undefined) {
      const name = `${nameOf(rival.networkId)} (${formatCidr(rival.prefix)})`;
      return { error: `subnet ${config.subnet} overlaps with network ${name}`, waitsFor: ['subnet'] };
    }
    if (own.some((mine) => cidrsOverlap(mine, prefix))) {
      return { error: `subnet ${config.subnet} overlaps with another of this network`, waitsFor: [] };
    }
    own.push(prefix);
    subnets.push(resolve(prefix, config));
  }
  const wanted: readonly Family[] = network.spec.ipv6 ? [4, 6] : [4];
  const pools = {
    pools: cluster.defaultAddressPool,
    subnetSize: cluster.subnetSize,
    clusterId: cluster.id,
  };
  for (const family of wanted) {
    if (own.some((prefix) => prefix.family === family)) {
      continue;
    }
    const taken = [...others, ...ranges.addresses].map(({ prefix }) => prefix).concat(own);
    const free = chooseSubnet(family, pools, taken, ranges.networks);
    if (free === undefined) {
      const cidrs = poolsOf(family, pools);
      const nodes = nodesWithin(cidrs, ranges);
      const inTheWay = nodes === '' ? '' : `, where ${nodes} must stay reachable`;
      return {
        error: `no free IPv${family} subnet in the address pool (${cidrs.map(formatCidr).join(', ')})${inTheWay}: remove a network or give a --subnet`,
        waitsFor: ['subnet'],
      };
    }
    own.push(free);
    subnets.push(resolve(free, { auxAddresses: {} }));
  }
  return { subnets };
}

/** Adds the gateway, which is the first address by default, and drops a range outside the subnet. */
function resolve(prefix: Cidr, config: IpamConfig): Subnet {
  const given = config.gateway === undefined ? undefined : parseIp(config.gateway);
  const gateway =
    given !== undefined && cidrHasIp(prefix, given)
      ? formatIp(given)
      : formatIp({ family: prefix.family, value: prefix.base + 1n });
  const range = config.range === undefined ? undefined : parseCidr(config.range);
  const inside =
    range !== undefined &&
    range.family === prefix.family &&
    range.base >= prefix.base &&
    range.base + cidrSize(range) <= prefix.base + cidrSize(prefix);
  const subnet = { subnet: formatCidr(prefix), gateway };
  return inside ? { ...subnet, range: formatCidr(range) } : subnet;
}
