// The nft table of a network's namespace: virtual IPs and ports lead to serving endpoints, mesh connections are marked
// by their origin, and source addresses are replaced where needed. Pure.
import { isIPv4 } from 'node:net';
import { TASK_LINKS, UPLINK, VXLAN_LINK } from '../desired/addressing.ts';
import type { Backend, DesiredBalance, BalancedPort, BalancedVip } from '../desired/balance.ts';
import type { HairpinCaller } from '../desired/hairpin.ts';
import { meshSourceRules } from './mesh_source.ts';
import type { NftChain, NftSet, NftTable } from './nft_table.ts';

export const TABLE_NAME = 'skein';

/** The part of the table that depends on the balancer. */
export interface BalanceRules {
  readonly sets: ReadonlyMap<string, NftSet>;
  readonly chains: ReadonlyMap<string, NftChain>;
}

export type AddressFamily = 4 | 6;
const BOTH: readonly AddressFamily[] = [4, 6];

/**
 * Balancing by nft itself: a verdict map leads to one chain per virtual IP or port, which picks the endpoint.
 * @param families that nft balances; another program balances the rest
 */
export function nftBalanceRules(balance: DesiredBalance, families = BOTH): BalanceRules {
  const vips = new Map<string, string>();
  const vips6 = new Map<string, string>();
  const ports = new Map<string, string>();
  const picks = new Map<string, NftChain>();
  const hasV4 = families.includes(4);
  const hasV6 = families.includes(6) && balance.hairpin6 !== undefined;
  const made = hasV4 ? madeChains : madeChains6;
  for (const vip of balance.vips) {
    const isV4 = isIPv4(vip.address);
    const chain = !(isV4 ? hasV4 : hasV6) ? undefined : chainOf(vip, made, () => vipChain(vip));
    if (chain !== undefined) {
      (isV4 ? vips : vips6).set(vip.address, `goto ${chain.name}`);
      picks.set(chain.name, chain.chain);
    }
  }
  for (const port of balance.ports) {
    const chain = chainOf(port, made, () => portChain(port, hasV4, hasV6));
    if (chain !== undefined) {
      ports.set(`${port.protocol} . ${port.published}`, `goto ${chain.name}`);
      picks.set(chain.name, chain.chain);
    }
  }
  const rules = [
    ...(hasV4 ? ['meta l4proto { tcp, udp, sctp } ip daddr vmap @vips'] : []),
    ...(hasV6 ? ['meta l4proto { tcp, udp, sctp } ip6 daddr vmap @vips6'] : []),
    `iifname "${UPLINK}" fib daddr type local meta l4proto . th dport vmap @ports`,
  ];
  return {
    sets: new Map<string, NftSet>([
      ...(hasV4 ? [['vips', { kind: 'map', type: 'ipv4_addr : verdict', elements: vips }] as const] : []),
      ...(hasV6 ? [['vips6', { kind: 'map', type: 'ipv6_addr : verdict', elements: vips6 }] as const] : []),
      ['ports', { kind: 'map', type: 'inet_proto . inet_service : verdict', elements: ports }],
    ]),
    chains: new Map<string, NftChain>([
      ...picks,
      ['translate', { hook: 'type nat hook prerouting priority dstnat; policy accept;', rules }],
      // A packet that is in the first chain while a change commits may find no endpoint there, and would be refused. The
      // kernel takes only such untranslated packets to the next chain, which sees the complete change.
      ['translate-again', { hook: 'type nat hook prerouting priority dstnat + 1; policy accept;', rules }],
    ]),
  };
}

interface NamedChain {
  readonly name: string;
  readonly chain: NftChain;
}

/**
 * Chains by what they were made from. Unchanged services keep their chain object, so that no texts are compared. One
 * map is for tables of both families, the other for those of IPv6 alone.
 */
const madeChains = new WeakMap<object, NamedChain>();
const madeChains6 = new WeakMap<object, NamedChain>();

/** Undefined if no endpoint serves. */
function chainOf(
  balanced: object,
  memory: WeakMap<object, NamedChain>,
  make: () => NamedChain,
): NamedChain | undefined {
  const made = memory.get(balanced) ?? make();
  memory.set(balanced, made);
  return made.chain.rules.length === 0 ? undefined : made;
}

function vipChain({ address, backends }: BalancedVip): NamedChain {
  const serving = servingOf(backends);
  const rules = serving.length === 0 ? [] : [pick(serving)];
  return { name: `vip-${address.replaceAll(/[.:]/g, '-')}`, chain: { hook: '', rules } };
}

function portChain(port: BalancedPort, hasV4: boolean, hasV6: boolean): NamedChain {
  const { protocol, published, target, backends, backends6 } = port;
  const rules = [hasV4 ? servingOf(backends) : [], hasV6 ? servingOf(backends6) : []]
    .filter((serving) => serving.length > 0)
    .map((serving) => `meta l4proto ${protocol} ${pick(serving, target)}`);
  return { name: `port-${protocol}-${published}`, chain: { hook: '', rules } };
}

function servingOf(backends: readonly Backend[]): Backend[] {
  return backends.filter(({ draining }) => !draining);
}

/**
 * Round robin over new connections. Later packets follow their conntrack entry and never come here.
 * @param target of a published port; absent: the destination port stays unchanged
 */
function pick(backends: readonly Backend[], target?: number): string {
  const [only] = backends;
  const isV4 = isIPv4(only?.address ?? '');
  const family = isV4 ? 'ip' : 'ip6';
  if (only !== undefined && backends.length === 1) {
    const { address, port = target } = only;
    return `dnat ${family} to ${port === undefined ? address : `${isV4 ? address : `[${address}]`}:${port}`}`;
  }
  const isMixed = backends.some(({ port }) => port !== undefined);
  const choices = backends.map(
    ({ address, port = target }, index) => `${index} : ${address}${isMixed ? ` . ${port}` : ''}`,
  );
  const suffix = isMixed || target === undefined ? '' : `:${target}`;
  return `dnat ${family} to numgen inc mod ${backends.length} map { ${choices.join(', ')} }${suffix}`;
}

/** Pairs of caller and called task for which the source address is replaced. */
export function hairpinSet(type: 'ipv4_addr' | 'ipv6_addr', callers: readonly HairpinCaller[]): NftSet {
  return {
    ...{ kind: 'set', type: `${type} . ${type}`, hasSubnets: true },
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
      [
        'tasks',
        {
          ...{ kind: 'map', type: 'ifname : verdict' },
          elements: new Map(countedLinks(balance).map((link) => [`"${link}"`, `jump ${link}`])),
        },
      ],
      [
        'shut',
        {
          ...{ kind: 'set', type: 'ifname' },
          elements: new Map(limited.shut.map((link) => [`"${link}"`, ''])),
        },
      ],
      ['hairpin', hairpinSet('ipv4_addr', hairpin?.callers ?? [])],
      ...(hairpin6 === undefined ? [] : [['hairpin6', hairpinSet('ipv6_addr', hairpin6.callers)] as const]),
      ...(marksOrigins(balance) ? originSets(balance) : []),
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

/** The sets by their peers, so that unchanged peers are neither rendered nor compared. */
const madeOrigins = new WeakMap<object, readonly (readonly [string, NftSet])[]>();

/** By the MAC of the node that a packet comes from: its mark, and the same number as a zone of connection tracking. */
function originSets({ peers }: DesiredBalance): readonly (readonly [string, NftSet])[] {
  const made = madeOrigins.get(peers);
  if (made !== undefined) {
    return made;
  }
  const marks = peers.map(({ mac, mark }) => [mac, `0x${mark.toString(16).padStart(8, '0')}`] as const);
  const zones = peers.map(({ mac, mark }) => [mac, `${mark}`] as const);
  const sets: (readonly [string, NftSet])[] = [
    ['peers', { kind: 'map', type: 'ether_addr : mark', elements: new Map(marks) }],
    ['zones', { kind: 'map', type: 'ether saddr : ct zone', byExpressions: true, elements: new Map(zones) }],
  ];
  madeOrigins.set(peers, sets);
  return sets;
}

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
    'iifname vmap @tasks',
  ];
  const limit = { hook: '', rules: [`ct count over ${connections} drop`] };
  return [...countedLinks(balance).map((link) => [link, limit] as const), ['admit', { hook, rules }]];
}

function countedLinks({ limited }: DesiredBalance): readonly string[] {
  return limited.connections === undefined ? [] : limited.links;
}

function sourceRules(balance: DesiredBalance): string[] {
  const { hairpin, hairpin6, outbound, outbound6 } = balance;
  return [
    'oifname @shut drop',
    ...(balance.limited.isApart ? [`iifname "${TASK_LINKS}" oifname "${TASK_LINKS}" drop`] : []),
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
