// The rules by which proxies reach the tasks of an overlay without an address in it. Between nodes, a proxy has its node's
// inner address. The task sees the network's gateway, which it can answer whatever its default route is. Pure.
import { ENTRY_LINK, INNER_RANGE, TASK_LINKS, UPLINK, VXLAN_LINK } from '../desired/addressing.ts';
import type { DesiredBalance } from '../desired/balance.ts';
import type { NftSet } from './nft_table.ts';

export function entrySets({ entry }: DesiredBalance): (readonly [string, NftSet])[] {
  const elements = new Map(entry?.secluded.map((link) => [`"${link}"`, '']));
  return elements.size === 0 ? [] : [['secluded', { kind: 'set', type: 'ifname', elements }]];
}

/** Before balancing, so that a secluded task reaches no virtual IP either. */
export function entryAdmitRules({ entry }: DesiredBalance): string[] {
  return entry === undefined || entry.secluded.length === 0
    ? []
    : entry.subnets.map(
        (subnet) => `iifname @secluded ${subnet.includes(':') ? 'ip6' : 'ip'} daddr ${subnet} drop`,
      );
}

/** For the chain of source addresses. */
export function entrySourceRules({ entry }: DesiredBalance): string[] {
  if (entry === undefined) {
    return [];
  }
  return [
    `oifname "${ENTRY_LINK}" drop`,
    `iifname "${ENTRY_LINK}" oifname "${VXLAN_LINK}" snat ip to ${entry.inner}`,
    `ip saddr ${INNER_RANGE} iifname "${TASK_LINKS}" iifname != "${ENTRY_LINK}" drop`,
    `ip saddr ${INNER_RANGE} oifname "${TASK_LINKS}" snat ip to ${entry.gateway}`,
    // Its ports in host mode stay open.
    ...(entry.secluded.length === 0 ? [] : [`oifname @secluded iifname != "${UPLINK}" drop`]),
  ];
}
