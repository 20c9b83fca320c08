// IPVS services with weighted destinations, the marks that lead packets to them, and the changes between two such
// tables. Pure.
import { isIPv4 } from 'node:net';
import { memo, memoWith } from '../../../shared/memo.ts';
import type { IpvsDestination, IpvsRequests, IpvsService } from '../../kernel/netlink/genetlink_ipvs.ts';
import { describeService } from '../../kernel/netlink/genetlink_ipvs.ts';
import { IP_PROTOCOL } from '../../kernel/sockets/ip_protocol.ts';
import type { Request } from '../../kernel/netlink/netlink_message.ts';
import { ipv4Number } from '../desired/addressing.ts';
import type { Backend, DesiredBalance, BalancedPort, BalancedVip } from '../desired/balance.ts';
import { type BalanceRules, nftBalanceRules } from '../table/nft_balance.ts';
import type { NftChain, NftSet } from '../table/nft_table.ts';

const SCHEDULER = 'rr';
/** Service marks carry this bit; node marks (nodeMark) stay below it. */
const SERVICE_MARK_BIT = 0x4000_0000;

export interface IpvsEntry {
  readonly service: IpvsService;
  readonly destinations: readonly IpvsDestination[];
}

/** Keyed by `describeService`. */
export type IpvsTable = ReadonlyMap<string, IpvsEntry>;

/** Mark of a virtual IP. It follows from the address alone, so no other change affects it. */
export function vipMark(address: string): number {
  return (SERVICE_MARK_BIT | (ipv4Number(address) & 0x3fff_ffff)) >>> 0;
}

/** The desired IPVS table. Unchanged services keep their entry object. */
export function desiredIpvs(balance: DesiredBalance): Map<string, IpvsEntry> {
  const inside = balance.outbound?.source;
  const entries = [
    ...ipv4Vips(balance).map(entryOfVip),
    ...(inside === undefined ? [] : balance.ports.map((port) => entryOfPort(port, inside))),
  ];
  return new Map(
    entries
      // The kernel itself refuses connections to an address without a service.
      .filter(({ entry }) => entry.destinations.length > 0)
      .map(({ name, entry }) => [name, entry]),
  );
}

interface NamedEntry {
  /** By `describeService`. */
  readonly name: string;
  readonly entry: IpvsEntry;
}

/** Entries by what they were made from. Unchanged ones are reused, so a change costs the same with many services. */
const entryOfVip = memo((vip: BalancedVip) => named(vipEntry(vip)));
const entryOfPort = memoWith((port: BalancedPort, inside: string) => named(portEntry(port, inside)));

function named(entry: IpvsEntry): NamedEntry {
  return { name: describeService(entry.service), entry };
}

function vipEntry({ address, backends }: BalancedVip): IpvsEntry {
  return {
    service: { kind: 'mark', mark: vipMark(address), scheduler: SCHEDULER },
    destinations: destinationsOf(backends, 0),
  };
}

function portEntry({ protocol, published, target, backends }: BalancedPort, inside: string): IpvsEntry {
  const number = IP_PROTOCOL[protocol];
  return {
    service: { kind: 'port', protocol: number, address: inside, port: published, scheduler: SCHEDULER },
    destinations: destinationsOf(backends, target),
  };
}

function destinationsOf(backends: readonly Backend[], target: number): IpvsDestination[] {
  return backends.map(({ address, draining, port = target }) => ({
    address,
    port,
    weight: draining ? 0 : 1,
  }));
}

/** nft balances IPv6 on every kernel, because a mark has room for an IPv4 address only. */
function ipv4Vips({ vips }: DesiredBalance): DesiredBalance['vips'] {
  return vips.filter(({ address }) => isIPv4(address));
}

/**
 * Requests that turn `actual` into `desired`. A destination in use is changed in place, never removed and added again.
 */
export function diffIpvs(actual: IpvsTable, desired: IpvsTable, requests: IpvsRequests): Request[] {
  const changes: Request[] = [];
  for (const [key, { service }] of actual) {
    if (!desired.has(key)) {
      changes.push(requests.removeService(service));
    }
  }
  for (const [key, entry] of desired) {
    const present = actual.get(key);
    if (present === entry) {
      continue;
    }
    const { service, destinations } = entry;
    if (present === undefined) {
      changes.push(requests.addService(service));
    } else if (present.service.scheduler !== service.scheduler || present.service.odd === true) {
      changes.push(requests.setService(service));
    }
    const before = new Map((present?.destinations ?? []).map((item) => [destinationKey(item), item]));
    for (const destination of destinations) {
      const old = before.get(destinationKey(destination));
      before.delete(destinationKey(destination));
      if (old === undefined) {
        changes.push(requests.addDestination(service, destination));
      } else if (old.weight !== destination.weight || old.odd === true) {
        changes.push(requests.setDestination(service, destination));
      }
    }
    for (const destination of before.values()) {
      changes.push(requests.removeDestination(service, destination));
    }
  }
  return changes;
}

/** Whether the kernel needs no change. Destinations are always in the same order. */
export function sameTable(one: IpvsTable, other: IpvsTable): boolean {
  return one.size === other.size && [...one].every(([key, entry]) => sameEntry(entry, other.get(key)));
}

function sameEntry(one: IpvsEntry, other: IpvsEntry | undefined): boolean {
  return (
    one === other ||
    (other?.destinations.length === one.destinations.length &&
      one.destinations.every(({ address, port, weight }, index) => {
        const mate = other.destinations[index];
        return mate?.address === address && mate.port === port && mate.weight === weight;
      }))
  );
}

function destinationKey({ address, port }: IpvsDestination): string {
  return `${address}:${port}`;
}

/** The namespace's table beside IPVS: packets to a virtual IP get its mark. nft translates IPv6 only. */
export function ipvsRules(balance: DesiredBalance): BalanceRules {
  const marks = markRules(balance);
  if (balance.hairpin6 === undefined) {
    return marks;
  }
  const six = nftBalanceRules(balance, [6]);
  return {
    sets: new Map([...marks.sets, ...six.sets]),
    chains: new Map([...six.chains, ...marks.chains]),
  };
}

function markRules(balance: DesiredBalance): BalanceRules {
  return {
    sets: new Map<string, NftSet>([
      [
        'vips',
        {
          kind: 'map',
          type: 'ipv4_addr : mark',
          elements: new Map(
            ipv4Vips(balance).map(({ address }) => [address, `0x${vipMark(address).toString(16)}`]),
          ),
        },
      ],
    ]),
    chains: new Map<string, NftChain>([
      [
        'choose',
        {
          hook: 'type filter hook prerouting priority mangle + 5; policy accept;',
          rules: ['meta l4proto { tcp, udp, sctp } meta mark set ip daddr map @vips'],
        },
      ],
    ]),
  };
}
