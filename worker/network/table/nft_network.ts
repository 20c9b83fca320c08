// The nft table of a network's namespace: the balancer's rules, marks for the origin of mesh connections, and source
// addresses that are replaced where needed. Pure.
import { memo } from '../../../shared/memo.ts';
import { ENTRY_LINK, TASK_LINKS, UPLINK, VXLAN_LINK } from '../desired/addressing.ts';
import type { DesiredBalance } from '../desired/balance.ts';
import type { HairpinCaller } from '../desired/hairpin.ts';
import { meshSourceRules } from './mesh_source.ts';
import type { BalanceRules } from './nft_balance.ts';
import { entryAdmitRules, entrySets, entrySourceRules } from './nft_entry.ts';
import type { NftChain, NftSet, NftTable } from './nft_table.ts';

export const TABLE_NAME = 'skein';

/** Pairs of caller and called task for which the source address is replaced. */
export function hairpinSet(type: 'ipv4_addr' | 'ipv6_addr', callers: readonly HairpinCaller[]): NftSet {
  return {
    kind: 'set',
    type: `${type} . ${type}`,
    hasSubnets: true,
    elements: new Map(callers.map(([from, to]) => [`${from} . ${to}`, ''])),
  };
}

/** The whole table: the common part, and the balancer's own part. */
export function networkTable(balance: DesiredBalance, balancer: BalanceRules): NftTable {
  const { hairpin, hairpin6, limited } = balance;
  return {
    name: TABLE_NAME,
    sets: new Map<string, NftSet>([
      ...balancer.sets,
      ...entrySets(balance),
      [
        'tasks',
        {
          kind: 'map',
          type: 'ifname : verdict',
          elements: new Map(countedLinks(balance).map((link) => [`"${link}"`, `jump ${link}`])),
        },
      ],
      [
        'shut',
        {
          kind: 'set',
          type: 'ifname',
          elements: new Map(limited.shut.map((link) => [`"${link}"`, ''])),
        },
      ],
      ['hairpin', hairpinSet('ipv4_addr', hairpin?.callers ?? [])],
      ...(hairpin6 === undefined ? [] : [['hairpin6', hairpinSet('ipv6_addr', hairpin6.callers)] as const]),
      ...(marksOrigins(balance) ? originSets(balance.peers) : []),
    ]),
    chains: new Map<string, NftChain>([
      ...(marksOrigins(balance)
        ? [['zones', zonesChain()] as const, ['way-back', wayBackChain()] as const]
        : []),
      ...admitChains(balance),
      ...balancer.chains,
      [
        'source',
        { hook: 'type nat hook postrouting priority srcnat; policy accept;', rules: sourceRules(balance) },
      ],
    ]),
  };
}

/** Only the mesh leads connections from callers that no route leads back to. */
function marksOrigins({ peers }: DesiredBalance): boolean {
  return peers.length > 0;
}

/** By the MAC of the node that a packet comes from: its mark, and the same number as a zone of connection tracking. */
const originSets = memo((peers: DesiredBalance['peers']): readonly (readonly [string, NftSet])[] => {
  const marks = peers.map(({ mac, mark }) => [mac, `0x${mark.toString(16).padStart(8, '0')}`] as const);
  const zones = peers.map(({ mac, mark }) => [mac, `${mark}`] as const);
  return [
    ['peers', { kind: 'map', type: 'ether_addr : mark', elements: new Map(marks) }],
    ['zones', { kind: 'map', type: 'ether saddr : ct zone', byExpressions: true, elements: new Map(zones) }],
  ];
});

/**
 * A client may use one of its ports towards several nodes at a time. To the client these are different connections, but
 * all may lead to the same replica with the same source address. So packets from each node are tracked in a zone of
 * their own, and answers in the zone that all share. There the kernel sees that the port is taken, even by a connection
 * that closed a moment ago, and gives the new one another port.
 */
function zonesChain(): NftChain {
  return {
    hook: 'type filter hook prerouting priority raw; policy accept;',
    rules: [`iifname "${VXLAN_LINK}" ct original zone set ether saddr map @zones`],
  };
}

/** Every packet passes this chain, so it exists only where it is needed. The cheapest condition comes first. */
function wayBackChain(): NftChain {
  return {
    hook: 'type filter hook prerouting priority mangle; policy accept;',
    rules: [`ct mark != 0x00000000 ct direction reply iifname != "${VXLAN_LINK}" meta mark set ct mark`],
  };
}

/**
 * Rules for the first packet of a connection. They are in a chain of address translation, which later packets never
 * enter. A filter chain costs each packet 0.1 to 0.2 us. The rules note where the connection came from. They also keep
 * a task that opens endless connections within its own share of the kernel's table.
 */
function admitChains(balance: DesiredBalance): (readonly [string, NftChain])[] {
  const { connections } = balance.limited;
  const hook = 'type nat hook prerouting priority dstnat - 1; policy accept;';
  const rules = [
    ...(marksOrigins(balance) ? [`iifname "${VXLAN_LINK}" ct mark set ether saddr map @peers`] : []),
    ...entryAdmitRules(balance),
    'iifname vmap @tasks',
    ...(balance.gateways ?? []).map(({ gateway, host }) => {
      const ip = gateway.includes(':') ? 'ip6' : 'ip';
      return `iifname "${TASK_LINKS}" ${ip} daddr ${gateway} meta l4proto { tcp, udp, sctp } dnat ${ip} to ${host}`;
    }),
  ];
  const limit = { hook: '', rules: [`ct count over ${connections} drop`] };
  return [...countedLinks(balance).map((link) => [link, limit] as const), ['admit', { hook, rules }]];
}

/** The proxy has a limit of its own. */
function countedLinks({ limited }: DesiredBalance): readonly string[] {
  return limited.connections === undefined ? [] : limited.links.filter((link) => link !== ENTRY_LINK);
}

function sourceRules(balance: DesiredBalance): string[] {
  const { hairpin, hairpin6, outbound, outbound6 } = balance;
  return [
    'oifname @shut drop',
    ...(balance.limited.isApart ? [`iifname "${TASK_LINKS}" oifname "${TASK_LINKS}" drop`] : []),
    ...entrySourceRules(balance),
    ...meshSourceRules(balance),
    ...(hairpin === undefined ? [] : [`ip saddr . ip daddr @hairpin snat ip to ${hairpin.gateway}`]),
    ...(hairpin6 === undefined ? [] : [`ip6 saddr . ip6 daddr @hairpin6 snat ip6 to ${hairpin6.gateway}`]),
    ...(outbound?.subnets ?? []).map(
      (subnet) => `oifname "${UPLINK}" ip saddr ${subnet} snat ip to ${outbound?.source ?? ''}`,
    ),
    ...(outbound6?.subnets ?? []).map(
      (subnet) => `oifname "${UPLINK}" ip6 saddr ${subnet} snat ip6 to ${outbound6?.source ?? ''}`,
    ),
  ];
}
