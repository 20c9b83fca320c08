// Checks what this kernel lacks for networking, by trying it in a scratch namespace. A list of modules would say
// little, because most of them load on demand.
import type { Clock } from '../../shared/clock.ts';
import { SkeinError, errorMessage } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { createNamespace, removeNamespace } from '../kernel/namespace.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../kernel/netlink/netlink_socket.ts';
import { applyNft } from '../kernel/netlink/nft.ts';
import { addVxlan } from '../kernel/netlink/rtnetlink.ts';
import { readSysctl } from '../kernel/sysctl.ts';
import { hasIpvs } from './balance/ipvs_balancer.ts';
import { VXLAN_LINK, vtepMac } from './desired/addressing.ts';
import { hostTable } from './table/nft_host.ts';
import { renderTable } from './table/nft_table.ts';

export interface NetworkSupport {
  readonly vxlan: boolean;
  readonly ipvs: boolean;
  readonly ipv6: boolean;
  /** Why nft refuses our tables; empty if it accepts them. */
  readonly nftProblem: string;
}

/** @param path for the scratch namespace */
export async function probeKernel(clock: Clock, path: string): Promise<NetworkSupport> {
  makeScratch(path);
  try {
    return {
      vxlan: canMakeVxlan(path),
      ipvs: hasIpvs(path),
      ipv6: readSysctl(path, 'net/ipv6/conf/all/disable_ipv6') !== '',
      nftProblem: await nftProblem(clock, path),
    };
  } finally {
    removeNamespace(path);
  }
}

/** Checks again, because a module may be loaded at any time. */
export function hasVxlan(path: string): boolean {
  makeScratch(path);
  try {
    return canMakeVxlan(path);
  } finally {
    removeNamespace(path);
  }
}

/** Replaces what a killed daemon may have left there. */
function makeScratch(path: string): void {
  removeNamespace(path);
  createNamespace(path);
}

function canMakeVxlan(path: string): boolean {
  const socket = new NetlinkSocket(path, NETLINK_ROUTE);
  try {
    const end = { name: VXLAN_LINK, index: 0, mac: vtepMac(1), mtu: 1450, up: false };
    socket.execute([addVxlan(end, 1, '127.0.0.1', 4789)]);
    return true;
  } catch (error) {
    if (hasErrno(error, 'ENOTSUP')) {
      return false;
    }
    throw error;
  } finally {
    socket.close();
  }
}

/** Tries the host's own table, which uses address translation, maps and lookups of local addresses. */
async function nftProblem(clock: Clock, path: string): Promise<string> {
  try {
    await applyNft(clock, path, renderTable(hostTable([], [], false)));
    return '';
  } catch (error) {
    if (error instanceof SkeinError && error.code.startsWith('nft-')) {
      return errorMessage(error).split('\n')[0] ?? error.code;
    }
    throw error;
  }
}

/** Warnings for `docker info`: what will not work, one line each. */
export function networkWarnings(support: NetworkSupport): string[] {
  const { vxlan, ipvs, ipv6, nftProblem: problem } = support;
  return [
    ...(vxlan
      ? []
      : [
          'WARNING: No VXLAN in this kernel: services on overlay networks and published ports will fail here',
        ]),
    ...(problem === ''
      ? []
      : [
          `WARNING: Networks do not work here: no virtual addresses, published ports or way out (${problem})`,
        ]),
    ...(ipvs ? [] : ['WARNING: No IPVS in this kernel: services are balanced by nftables instead']),
    ...(ipv6 ? [] : ['WARNING: No IPv6 in this kernel: networks are IPv4 alone here']),
  ];
}
