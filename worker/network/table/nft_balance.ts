// Balancing by nftables: virtual IPs and ports lead to serving endpoints. The kernel names each map in a rule by reading the
// names of all others, so 8,000 such maps take it 15 s. Therefore few endpoints get no map, and many ports share one. Pure.
import { isIPv4 } from 'node:net';
import { memo, memoWith } from '../../../shared/memo.ts';
import { same } from '../../../shared/model/same.ts';
import { UPLINK } from '../desired/addressing.ts';
import type { Backend, BalancedPort, BalancedVip, DesiredBalance } from '../desired/balance.ts';
import type { NftChain, NftSet } from './nft_table.ts';

/** Up to so many endpoints get a rule each. */
const RULES_MAX = 8;
/** Up to so many ports of a service get a chain each, and so a round robin of their own. */
const OWN_CHAINS_MAX = 16;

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
  for (const vip of balance.vips) {
    const isV4 = isIPv4(vip.address);
    const chain = !(isV4 ? hasV4 : hasV6) ? undefined : chainOfVip(vip);
    if (chain !== undefined) {
      (isV4 ? vips : vips6).set(vip.address, `goto ${chain.name}`);
      picks.set(chain.name, chain.chain);
    }
  }
  for (const group of groupsOf(balance.ports)) {
    const chain = chainOfPorts(group[0], { group, hasV4, hasV6 });
    if (chain !== undefined) {
      for (const { protocol, published } of group) {
        ports.set(`${protocol} . ${published}`, `goto ${chain.name}`);
      }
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

/** Unchanged services keep their chain object, so that no texts are compared. */
const chainOfVip = memo((vip: BalancedVip) => unlessEmpty(vipChain(vip)));
const chainOfPorts = memoWith(
  (_first: BalancedPort, { group, hasV4, hasV6 }: { group: PortGroup; hasV4: boolean; hasV6: boolean }) =>
    unlessEmpty(portChain(group, hasV4, hasV6)),
  same,
);

/** Undefined if no endpoint serves. */
function unlessEmpty(made: NamedChain): NamedChain | undefined {
  return made.chain.rules.length === 0 ? undefined : made;
}

function vipChain({ address, backends }: BalancedVip): NamedChain {
  return { name: `vip-${address.replaceAll(/[.:]/g, '-')}`, chain: { hook: '', rules: pick(backends, '') } };
}

type PortGroup = readonly [BalancedPort, ...BalancedPort[]];

/** Neighbours in the list belong together if they lead to the same endpoints. The order stays for each protocol. */
function groupsOf(ports: readonly BalancedPort[]): PortGroup[] {
  const groups: [BalancedPort, ...BalancedPort[]][] = [];
  const latest = new Map<string, (typeof groups)[number]>();
  for (const port of ports) {
    const group = latest.get(port.protocol);
    if (group?.[0].backends === port.backends && group[0].backends6 === port.backends6) {
      group.push(port);
    } else {
      const begun: [BalancedPort] = [port];
      groups.push(begun);
      latest.set(port.protocol, begun);
    }
  }
  return groups.flatMap((group): PortGroup[] => (isRange(group) ? [group] : group.map((port) => [port])));
}

/** An endpoint with a port of its own, as during an update, needs rules for each published port. */
function isRange(group: PortGroup): boolean {
  const [{ backends, backends6 }] = group;
  return group.length > OWN_CHAINS_MAX && [...backends, ...backends6].every(({ port }) => port === undefined);
}

function portChain(group: PortGroup, hasV4: boolean, hasV6: boolean): NamedChain {
  const [{ protocol, published, target, backends, backends6 }] = group;
  const pairs = new Map(group.map((port) => [port.published, `${port.published} : ${port.target}`]));
  const to =
    group.length === 1 ? `${target}` : ` ${protocol} dport map { ${[...pairs.values()].join(', ')} }`;
  const rules = [hasV4 ? backends : [], hasV6 ? backends6 : []].flatMap((ofFamily) =>
    pick(ofFamily, `meta l4proto ${protocol} `, to),
  );
  const name = group.length === 1 ? `${published}` : `${published}-${group.at(-1)?.published}`;
  return { name: `port-${protocol}-${name}`, chain: { hook: '', rules } };
}

/**
 * Rules for a round robin over new connections. Later packets follow their conntrack entry and never come here.
 * @param condition begins each rule
 * @param target of a published port, as nft writes it; absent: the destination port stays unchanged
 */
function pick(backends: readonly Backend[], condition: string, target?: string): string[] {
  const serving = backends.filter(({ draining }) => !draining);
  const isV4 = isIPv4(serving[0]?.address ?? '');
  const dnat = `dnat ${isV4 ? 'ip' : 'ip6'} to`;
  if (serving.length <= RULES_MAX) {
    // Of three endpoints, the first takes every third connection, and the second every other one of the rest.
    return serving.map(({ address, port = target }, index) => {
      const left = serving.length - index;
      const turn = left === 1 ? '' : `meta nfproto ${isV4 ? 'ipv4' : 'ipv6'} numgen inc mod ${left} 0 `;
      const to = port === undefined ? address : `${isV4 ? address : `[${address}]`}:${port}`;
      return `${condition}${turn}${dnat} ${to}`;
    });
  }
  const isMixed = serving.some(({ port }) => port !== undefined);
  const choices = serving.map(
    ({ address, port = target }, index) => `${index} : ${address}${isMixed ? ` . ${port}` : ''}`,
  );
  const suffix = isMixed || target === undefined ? '' : `:${target}`;
  return [`${condition}${dnat} numgen inc mod ${serving.length} map { ${choices.join(', ')} }${suffix}`];
}
