// The network of tasks that join no overlay: the same routed namespace, without VXLAN. Only this node knows its address
// range. Pure.
import type { Subnet } from '../../../shared/model/networks/network.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { rangeExhausted } from '../errors.ts';
import { ipv4Number, ipv4Range, ipv4Text } from './addressing.ts';
import { MTU_OPTION } from './underlay.ts';

export const LOCAL_NETWORK_ID = 'local';
/** The other half of RFC 2544's range (the first half holds the transfer addresses). */
const LOCAL_SUBNET = '198.19.0.0/16';
/** Next to the transfer addresses of that family. */
const LOCAL_PREFIX6 = 'fd73:6b65:696e:1::';
const GATEWAY_OFFSET = 1;

const GATEWAY = ipv4Text(ipv4Range(LOCAL_SUBNET).first + GATEWAY_OFFSET);
/** Its subnets, IPv4 first. */
export const LOCAL_NETWORK: readonly Subnet[] = [
  { subnet: LOCAL_SUBNET, gateway: GATEWAY },
  { subnet: `${LOCAL_PREFIX6}/64`, gateway: localAddress6(GATEWAY) },
];

/** @param hasIpv6 whether the host has a way out by IPv6 */
export function localView(hasIpv6: boolean, mtu?: number): NetworkView {
  return {
    networkId: LOCAL_NETWORK_ID,
    version: 1,
    name: LOCAL_NETWORK_ID,
    vni: 0,
    subnets: hasIpv6 ? LOCAL_NETWORK : LOCAL_NETWORK.slice(0, 1),
    internal: false,
    ingress: false,
    driverOptions: mtu === undefined ? {} : { [MTU_OPTION]: String(mtu) },
    nodes: [],
    services: [],
  };
}

/** The IPv6 address that belongs to an address of `LOCAL_SUBNET`. */
export function localAddress6(address: string): string {
  return `${LOCAL_PREFIX6}${(ipv4Number(address) % 0x10000).toString(16)}`;
}

/** The lowest free address. @throws SkeinError `local-exhausted` */
export function freeLocalAddress(taken: ReadonlySet<string>): string {
  const { first, size } = ipv4Range(LOCAL_SUBNET);
  for (let offset = GATEWAY_OFFSET + 1; offset < size - 1; offset += 1) {
    const address = ipv4Text(first + offset);
    if (!taken.has(address)) {
      return address;
    }
  }
  throw rangeExhausted('local-exhausted', LOCAL_SUBNET);
}
