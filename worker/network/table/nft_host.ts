// The nft table of the host's namespace. Published ports lead to the namespace that balances them, and packets that
// leave the node take the node's address. Pure. The host's other tables are never touched here.
import type { PortProtocol } from '../../../shared/model/networks/endpoint.ts';
import { type Called, type HairpinCaller, hairpinCallers } from '../desired/hairpin.ts';
import { TRANSFER_RANGE, TRANSFER_RANGE6 } from '../desired/transfer.ts';
import { hopChains } from './nft_hops.ts';
import { TABLE_NAME, hairpinSet } from './nft_network.ts';
import type { NftChain, NftSet, NftTable } from './nft_table.ts';

/** Names of our interfaces on the host. */
export const HOST_LINKS = 'sk-*';

export interface HostPort {
  readonly protocol: PortProtocol;
  readonly published: number;
  /** Inner transfer address of the namespace that balances the port. */
  readonly to: string;
  /** The same for callers by IPv6; absent: the port answers by IPv4 only. */
  readonly to6?: string;
  /** Addresses of the host that it is published on. Absent: all. */
  readonly at?: readonly string[];
  /** Only with `at`: its number at the transfer address. Absent: `published`. */
  readonly inner?: number;
  /** Set if a service publishes the port on every node; absent: a task of this node does, in host mode. */
  readonly isMesh?: true;
}

/** The host still reaches its own name server (systemd-resolved, dnsmasq) if a service publishes port 53. */
const OWN_NAMES = 'ip daddr 127.0.0.0/8 meta l4proto { tcp, udp } th dport 53 return';

/** A neighbour can send packets for 127.0.0.1 to this host. The kernel drops them, unless they were translated first. */
const FOREIGN_LOOPBACK = 'ip daddr 127.0.0.0/8 return';

/** The host forwards nothing between these links in these families, except what its own rules translate. */
export interface HostLegs {
  readonly families: readonly ('ipv4' | 'ipv6')[];
  readonly links: readonly string[];
}

/** The parts of the table that depend on the address family. */
interface Share {
  readonly ip: 'ip' | 'ip6';
  readonly type: 'ipv4_addr' | 'ipv6_addr';
  readonly suffix: '' | '6';
  readonly range: string;
  readonly callers: readonly HairpinCaller[];
  readonly ports: ReadonlyMap<string, string>;
  /** Ports that are published on some addresses of the host alone. */
  readonly at: ReadonlyMap<string, string>;
}

/**
 * @param networks that can be reached from the host: their inner transfer addresses, and the subnets of those that
 * publish ports. A namespace looks for callers from these subnets in itself, and may even hold the caller's address
 * @param hasIpv6 whether this host has it
 * @param legs absent: the host forwards between all its links
 */
export function hostTable(
  ports: readonly HostPort[],
  networks: readonly Called[],
  hasIpv6: boolean,
  legs: HostLegs = { families: [], links: [] },
): NftTable {
  const shares: Share[] = [
    {
      ip: 'ip',
      type: 'ipv4_addr',
      suffix: '',
      range: TRANSFER_RANGE,
      callers: hairpinCallers(networks, 4),
      ports: portMap(ports, ({ to }) => to),
      at: addressMap(ports, false),
    },
  ];
  if (hasIpv6) {
    shares.push({
      ip: 'ip6',
      type: 'ipv6_addr',
      suffix: '6',
      range: TRANSFER_RANGE6,
      callers: hairpinCallers(networks, 6),
      ports: portMap(ports, ({ to6 }) => to6),
      at: addressMap(ports, true),
    });
  }
  // Answers to ::1 can come from nowhere else, so calls to it are refused. Clients of "localhost" then try 127.0.0.1.
  const publish = [
    ...(hasIpv6 ? ['ip6 daddr ::1 return'] : []),
    ...shares.map(
      ({ ip, suffix }) => `fib daddr type local dnat ${ip} to meta l4proto . th dport map @ports${suffix}`,
    ),
  ];
  // Only tables with such ports have their sets and rules.
  const publishAt = shares
    .filter(({ at }) => at.size > 0)
    .map(
      ({ ip, suffix }) =>
        `meta l4proto { tcp, udp, sctp } fib daddr type local dnat ${ip} to ${ip} daddr . meta l4proto . th dport map @at${suffix}`,
    );
  const pairs = legPairs(legs);
  return {
    name: TABLE_NAME,
    sets: new Map<string, NftSet>([
      ...shares.flatMap(setsOf),
      ...(pairs.size === 0
        ? []
        : [['legs', { kind: 'set', type: 'ifname . ifname', elements: pairs }] as const]),
    ]),
    chains: new Map<string, NftChain>([
      ...hopChains(HOST_LINKS, hasIpv6),
      [
        'publish',
        {
          hook: 'type nat hook prerouting priority dstnat; policy accept;',
          rules: [...(publishAt.length > 0 ? [FOREIGN_LOOPBACK] : []), ...publishAt, ...publish],
        },
      ],
      [
        'publish-local',
        {
          hook: 'type nat hook output priority -100; policy accept;',
          rules: [...publishAt, OWN_NAMES, ...publish],
        },
      ],
      [
        'source',
        {
          hook: 'type nat hook postrouting priority srcnat; policy accept;',
          rules: [
            // This chain sees only the first packet of a connection, so the others cost nothing.
            ...(pairs.size === 0
              ? []
              : legs.families.map(
                  (family) => `meta nfproto ${family} iifname . oifname @legs ct status ! dnat drop`,
                )),
            // The host itself reaches containers by their addresses. Neighbours and other networks need a published port.
            `oifname "${HOST_LINKS}" fib saddr type != local ct status ! dnat drop`,
            `oifname "${HOST_LINKS}" ip saddr 127.0.0.0/8 masquerade`,
            ...shares.flatMap(({ ip, suffix, range }) => [
              `${ip} saddr . ${ip} daddr @hairpin${suffix} masquerade`,
              `oifname != "${HOST_LINKS}" ${ip} saddr ${range} masquerade`,
            ]),
          ],
        },
      ],
    ]),
  };
}

/** Pairs of different links. A pair of the same link would drop packets that a bridge shows to the firewall. */
function legPairs({ families, links }: HostLegs): ReadonlyMap<string, string> {
  return new Map(
    (families.length === 0 ? [] : links).flatMap((from) =>
      links.filter((to) => to !== from).map((to) => [`"${from}" . "${to}"`, ''] as const),
    ),
  );
}

function portMap(
  ports: readonly HostPort[],
  target: (port: HostPort) => string | undefined,
): ReadonlyMap<string, string> {
  return new Map(
    ports.flatMap((port) => {
      const to = port.at === undefined ? target(port) : undefined;
      return to === undefined ? [] : [[`${port.protocol} . ${port.published}`, to] as const];
    }),
  );
}

function addressMap(ports: readonly HostPort[], isSix: boolean): ReadonlyMap<string, string> {
  return new Map(
    ports.flatMap(({ protocol, published, to, to6, at = [], inner = published }) => {
      const target = isSix ? to6 : to;
      return at
        .filter((address) => target !== undefined && address !== '::1' && address.includes(':') === isSix)
        .map((address) => [`${address} . ${protocol} . ${published}`, `${target} . ${inner}`] as const);
    }),
  );
}

function setsOf({ type, suffix, callers, ports, at }: Share): (readonly [string, NftSet])[] {
  return [
    [`ports${suffix}`, { kind: 'map', type: `inet_proto . inet_service : ${type}`, elements: ports }],
    [`hairpin${suffix}`, hairpinSet(type, callers)],
    ...(at.size === 0
      ? []
      : [
          [
            `at${suffix}`,
            {
              kind: 'map' as const,
              type: `${type} . inet_proto . inet_service : ${type} . inet_service`,
              elements: at,
            },
          ] as const,
        ]),
  ];
}
