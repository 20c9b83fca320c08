// Reads the networks around this host from its routes. An overlay with the same range would hide them from its tasks.
// The managers avoid these ranges for automatic subnets, and `network check` reports overlaps.
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { AF } from '../../kernel/netlink/rtnetlink.ts';
import { readLinks, readRoutes } from '../../kernel/netlink/rtnetlink_read.ts';
import { HOST_LINK_PREFIX } from '../desired/addressing.ts';

const MAIN_TABLE = 254;
/** Wider routes are parts of a default route (0.0.0.0/1), as VPN clients make them. No private range is so wide. */
const SHORTEST_PREFIX = 8;
/** A router may know thousands of routes. The widest cover the most. */
const MAX_NETWORKS = 64;

/** CIDRs, the widest first. */
export function readHostNetworks(namespace: NamespaceRef): string[] {
  const socket = new NetlinkSocket(namespace, NETLINK_ROUTE);
  try {
    const links = readLinks(socket).filter(({ name }) => name.startsWith(HOST_LINK_PREFIX));
    const ours = new Set(links.map(({ index }) => index));
    const found = [AF.INET, AF.INET6]
      .flatMap((family) => [...readRoutes(socket, family, { kernels: true })])
      .filter(({ table, type, index }) => table === MAIN_TABLE && type === 'unicast' && !ours.has(index ?? 0))
      .map(({ destination }) => destination)
      .filter((cidr) => !cidr.startsWith('fe80:') && lengthOf(cidr) >= SHORTEST_PREFIX);
    return [...new Set(found)].sort((one, other) => lengthOf(one) - lengthOf(other)).slice(0, MAX_NETWORKS);
  } finally {
    socket.close();
  }
}

function lengthOf(cidr: string): number {
  return Number(cidr.split('/')[1]);
}
