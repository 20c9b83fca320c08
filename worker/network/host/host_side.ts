// The host's namespace, where the daemon runs: transfer addresses, published ports, and the underlay's MTU. Changes only
// links named sk-*, the table `inet skein`, rules that let containers pass the host's firewall, and forwarding sysctls.
import { closeSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ENTRY_PORTS } from '../../../shared/api/domain_label.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { cidrsOverlap, parseCidr } from '../../../shared/model/networks/cidr.ts';
import { same } from '../../../shared/model/same.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { openNamespace } from '../../kernel/namespace.ts';
import { NETLINK_NETFILTER, NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { applyNft, generationBy } from '../../kernel/netlink/nft.ts';
import {
  type AddressState,
  hasRoute,
  readAddresses,
  readLinks,
} from '../../kernel/netlink/rtnetlink_read.ts';
import { differingSysctls, readSysctl, writeSysctls } from '../../kernel/sysctl.ts';
import type { OverlayIdentity } from '../api.ts';
import { Coalescer } from '../coalescer.ts';
import { rangeExhausted } from '../errors.ts';
import { HOST_LINK_PREFIX, ipv4Range, ipv4Text } from '../desired/addressing.ts';
import { encryptedPort } from '../desired/encrypted.ts';
import {
  TRANSFER_LENGTH,
  TRANSFER_RANGE,
  type Transfer,
  type TransferPair,
  transferPair6,
} from '../desired/transfer.ts';
import { forgetStaleHostFlows } from '../table/stale_flows.ts';
import { type HostLegs, type HostPort, hostTable } from '../table/nft_host.ts';
import { TABLE_NAME } from '../table/nft_network.ts';
import { renderTable } from '../table/nft_table.ts';
import { TableKeeper } from '../table/table_keeper.ts';
import { HostForwarding } from '../firewall/host_forwarding.ts';
import { areApart, decideLegs, readLegs } from './host_legs.ts';
import { readHostNetworks } from './host_networks.ts';
import { type HostRecord, type Published, readHostRecords, writeHostRecords } from './host_records.ts';
import { readListeners } from './listeners.ts';
import { LoopbackRelays } from './loopback_relays.ts';
import { MeshClaims } from './mesh_claims.ts';
import { decidePorts, portName } from './port_decision.ts';
import { UnderlayLink } from './underlay_link.ts';
import { Uplinks } from './uplinks.ts';

/** The kernel's default on machines with 4 GiB and more (nf_conntrack_core.c). */
const DEFAULT_TRACKED = 262_144;
/** One task may fill a quarter of the kernel's table for a namespace, so that a flood leaves room for others. */
const TASKS_SHARE = 4;
const HOST_SYSCTLS = { 'net/ipv4/ip_forward': '1' } as const;
const FORWARDING6 = 'net/ipv6/conf/all/forwarding';

export interface HostSideDependencies {
  readonly clock: Clock;
  readonly log: Logger;
}

export interface HostSideOptions {
  readonly hostNamespace: NamespaceRef;
  /** For files that keep transfer addresses and ports across restarts of the daemon, until the views are back. */
  readonly recordDirectory: string;
  /** False: behaves as on a kernel without IPv6. */
  readonly ipv6?: boolean;
}

export class HostSide {
  /** False if the kernel has no IPv6 (`ipv6.disable=1`). Networks then have IPv4 only. */
  readonly kernelHasIpv6: boolean;
  /** False also if the host has IPv6 switched off. Then there is no way out by IPv6, and no published port. */
  readonly hasIpv6: boolean;
  /** Most connections of one task that the kernel tracks at a time. Those in TIME_WAIT do not count. */
  readonly connectionsPerTask: number;
  readonly socket: NetlinkSocket;
  /** Descriptor of the host's namespace, for links that have an end there. */
  readonly namespaceFd: number;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly transfers = new Map<string, TransferPair>();
  private readonly published = new Map<string, Published>();
  /** Subnets that the host has routes to, by network. */
  private readonly ways = new Map<string, readonly string[]>();
  /** The cluster's own ports, by `portName`. */
  private reserved: ReadonlySet<string> = new Set();
  private readonly recordPath: string;
  private written: readonly HostRecord[] | undefined;
  private readonly legsPath: string;
  private legs: HostLegs | undefined;
  private readonly ownsDescriptor: boolean;
  private netfilter: NetlinkSocket | undefined;
  private closed = false;
  readonly underlay: UnderlayLink;
  private readonly uplinks: Uplinks;
  private readonly relays: LoopbackRelays;
  private readonly keeper: TableKeeper;
  private readonly runner: Coalescer;
  private readonly forwarding: HostForwarding;
  private readonly claims: MeshClaims;

  constructor({ clock, log }: HostSideDependencies, options: HostSideOptions) {
    const { hostNamespace, recordDirectory } = options;
    this.clock = clock;
    this.log = log;
    this.recordPath = join(recordDirectory, 'host.json');
    // Outside the directory, which is removed when the node leaves its swarm. Forwarding stays on then.
    this.legsPath = `${recordDirectory}-legs.json`;
    this.ownsDescriptor = typeof hostNamespace === 'string';
    this.namespaceFd = typeof hostNamespace === 'number' ? hostNamespace : openNamespace(hostNamespace);
    this.socket = new NetlinkSocket(this.namespaceFd, NETLINK_ROUTE);
    const disabled = readSysctl(this.namespaceFd, 'net/ipv6/conf/all/disable_ipv6');
    this.kernelHasIpv6 = options.ipv6 !== false && disabled !== '';
    this.hasIpv6 = this.kernelHasIpv6 && disabled === '0';
    const tracked = Number(readSysctl(this.namespaceFd, 'net/netfilter/nf_conntrack_max'));
    this.connectionsPerTask = Math.floor((tracked > 0 ? tracked : DEFAULT_TRACKED) / TASKS_SHARE);
    this.uplinks = new Uplinks({ socket: this.socket }, { namespaceFd: this.namespaceFd });
    this.underlay = new UnderlayLink(this.socket);
    this.relays = new LoopbackRelays({ log }, { namespaceFd: this.namespaceFd });
    this.keeper = new TableKeeper(
      { clock, log },
      {
        namespace: this.namespaceFd,
        exclusive: false,
        recordPath: join(recordDirectory, 'host.table'),
      },
    );
    this.forwarding = new HostForwarding({ clock, log }, this.namespaceFd);
    this.runner = new Coalescer(() => this.reconcile());
    for (const { networkId, transfer, ...published } of readHostRecords(this.recordPath)) {
      this.transfers.set(networkId, transfer);
      this.published.set(networkId, published);
    }
    this.claims = new MeshClaims(
      { clock, log, listeners: async () => this.relays.othersAmong(await readListeners(this.namespaceFd)) },
      this.ports,
    );
  }

  /** Removes what other networks than these have here. */
  retain(networkIds: ReadonlySet<string>): Promise<void> {
    for (const networkId of [...this.transfers.keys()]) {
      if (!networkIds.has(networkId)) {
        this.removeLink(networkId);
        this.releaseTransfer(networkId);
      }
    }
    return this.follow();
  }

  /** Addresses of both ends of a network's uplink. They stay as long as the network is on this node. */
  transferOf(networkId: string): Transfer {
    const held = this.transfers.get(networkId);
    if (held !== undefined) {
      return this.completed(held);
    }
    const { first, size } = ipv4Range(TRANSFER_RANGE);
    const taken = new Set(Array.from(this.transfers.values(), ({ host }) => host));
    for (let offset = 0; offset < size; offset += 2) {
      const transfer = { host: ipv4Text(first + offset), inside: ipv4Text(first + offset + 1) };
      if (!taken.has(transfer.host)) {
        this.transfers.set(networkId, transfer);
        this.writeRecords();
        return this.completed(transfer);
      }
    }
    throw rangeExhausted('transfer-exhausted', TRANSFER_RANGE);
  }

  /** Takes over the address that an existing namespace has. */
  adoptTransfer(networkId: string, inside: string): void {
    const { first } = ipv4Range(`${inside}/${TRANSFER_LENGTH}`);
    this.transfers.set(networkId, { host: ipv4Text(first), inside });
    this.writeRecords();
  }

  /**
   * The host reaches the containers of a network by their addresses. It keeps its own routes: a subnet that overlaps with
   * one of them is left out.
   */
  openWay(networkId: string, subnets: readonly string[]): void {
    const around = this.networksAround().flatMap((cidr) => parseCidr(cidr) ?? []);
    const free = subnets.filter((subnet) => {
      const cidr = parseCidr(subnet);
      return cidr?.family === 4 && !around.some((other) => cidrsOverlap(other, cidr));
    });
    this.ways.set(networkId, free);
    this.ensureLink(networkId);
  }

  releaseTransfer(networkId: string): void {
    this.ways.delete(networkId);
    this.transfers.delete(networkId);
    this.published.delete(networkId);
    this.writeRecords();
  }

  removeLink(networkId: string): void {
    this.uplinks.remove(networkId);
  }

  /** Sets up the host's end of an uplink. Returns what differed, one line each. */
  ensureLink(networkId: string, addresses?: readonly AddressState[]): string[] {
    const transfer = this.transfers.get(networkId);
    return transfer === undefined
      ? []
      : this.uplinks.ensure(networkId, this.completed(transfer), this.ways.get(networkId) ?? [], addresses);
  }

  /** Reserves the ports that this node uses to talk to others: they lead into no network, even if a service publishes them. */
  setIdentity({ dataPathPort, managerPort }: OverlayIdentity): void {
    const ports = [`${dataPathPort}/udp`, `${encryptedPort(dataPathPort)}/udp`];
    const reserved = new Set(managerPort === undefined ? ports : [...ports, `${managerPort}/tcp`]);
    if ([...reserved].join() !== [...this.reserved].join()) {
      this.reserved = reserved;
      this.writeRecords();
      void this.follow();
    }
  }

  /** Sets the ports of the host that lead into a network. Settles when the host's table has them. */
  setPorts(networkId: string, ports: readonly HostPort[], subnets: readonly string[]): Promise<void> {
    if (ports.length === 0) {
      this.published.delete(networkId);
    } else {
      this.published.set(networkId, { ports, subnets });
    }
    this.writeRecords();
    return this.runner.request();
  }

  /** The network is about to be removed: no port of the host leads into it any more. */
  withdraw(networkId: string): Promise<void> {
    this.published.delete(networkId);
    this.writeRecords();
    return this.follow();
  }

  /** Whether the host has a route to the address. */
  hasRoute(address: string): boolean {
    return hasRoute(this.socket, address);
  }

  /** CIDRs that the host's own routes lead to, without default routes. */
  networksAround(): string[] {
    return readHostNetworks(this.namespaceFd);
  }

  /** Problems of the host that concern all networks, one line each, as of the last `check`. */
  get problems(): readonly string[] {
    return [
      ...this.forwarding.problems,
      ...this.claims.problems,
      ...decidePorts(this.ports, this.reserved).problems,
    ];
  }

  /** Ports that services publish on every node, as in the host's table; by `portName`. */
  get meshPorts(): ReadonlySet<string> {
    return new Set(this.ports.filter(({ isMesh }) => isMesh === true).map(portName));
  }

  /** A port of the proxy for domains that is translated to a container. */
  get takenEntryPort(): number | undefined {
    return this.ports.find(({ protocol, published }) => protocol === 'tcp' && ENTRY_PORTS.includes(published))
      ?.published;
  }

  /** Opens or closes the ports of that proxy in the host's firewall. Failures become `problems`. */
  admitEntry(isEntry: boolean): Promise<void> {
    return this.forwarding.admitEntry(isEntry);
  }

  /** Repairs links, table, sysctls and forwarding policy. Returns what differed, one line each. */
  async check(): Promise<string[]> {
    const differences: string[] = [];
    const strays = this.uplinks.retain(this.transfers.keys());
    differences.push(...strays.map((name) => `remove link ${name}`));
    this.underlay.forget();
    const addresses = readAddresses(this.socket);
    for (const networkId of this.transfers.keys()) {
      differences.push(...this.ensureLink(networkId, addresses));
    }
    if (this.hasIpv6) {
      this.keepAdvertisements();
    }
    const sysctls = differingSysctls(this.namespaceFd, this.hostSysctls());
    differences.push(...Object.keys(sysctls).map((key) => `set sysctl ${key}`));
    this.claims.refresh();
    return [...(await this.checkFirewall()), ...differences];
  }

  /** The part of `check` that repairs a reload of the host's firewall. */
  async checkFirewall(): Promise<string[]> {
    const isIntact = await this.keeper.verify();
    await this.runner.request();
    // Without a reference listing, each further change of the firewall would make the keeper replace the table.
    await this.keeper.record();
    await this.forwarding.open();
    return isIntact ? [] : ['change table inet skein'];
  }

  /** Changes when others write to the host's nftables. Undefined while skein writes. */
  firewallStamp(): number | undefined {
    this.netfilter ??= new NetlinkSocket(this.namespaceFd, NETLINK_NETFILTER);
    return this.runner.isIdle ? generationBy(this.netfilter) - this.keeper.transactions : undefined;
  }

  /** Follows what changes without a sign: legacy iptables, and processes that have a port of the mesh. */
  async poll(): Promise<void> {
    await this.forwarding.openLegacy();
    if (this.claims.isWaiting) {
      await this.runner.request();
    }
  }

  /** Waits for changes under way, and leaves the kernel as it is. */
  async close(): Promise<void> {
    await this.runner.idle();
    if (!this.closed) {
      this.closed = true;
      this.relays.follow([]);
      await this.keeper.close();
      this.socket.close();
      this.netfilter?.close();
      if (this.ownsDescriptor) {
        closeSync(this.namespaceFd);
      }
    }
  }

  /** Removes our links and our table. The rules that keep the host from being a router stay. */
  async destroy(): Promise<void> {
    await this.runner.idle();
    this.uplinks.retain([]);
    const table = `inet ${TABLE_NAME}`;
    try {
      const legs = this.legs ?? readLegs(this.legsPath);
      if (legs !== undefined && areApart(legs)) {
        await applyNft(this.clock, this.namespaceFd, renderTable(hostTable([], [], this.hasIpv6, legs)));
      } else {
        await applyNft(this.clock, this.namespaceFd, `table ${table} {}\ndelete table ${table}\n`);
        rmSync(this.legsPath, { force: true });
      }
      await this.forwarding.close();
    } catch (error) {
      // If nft fails here, it usually could not make the table either. A node must be able to leave all the same.
      this.log.error(
        { reason: errorMessage(error) },
        `table ${table} may have stayed: nft delete table ${table}`,
      );
    }
    this.keeper.forget();
  }

  /** For removals: a failed update of the table is logged, not thrown. The next one that succeeds leaves the entry out. */
  private follow(): Promise<void> {
    return this.runner.request().catch((error: unknown) => {
      this.log.warn(
        { reason: errorMessage(error) },
        "the host's table still has an entry that is gone; trying again",
      );
    });
  }

  private completed(pair: TransferPair): Transfer {
    return this.hasIpv6 ? { ...pair, six: transferPair6(pair) } : pair;
  }

  /**
   * A router ignores router advertisements (RFC 4861) unless it is told not to. The host may have its own addresses and
   * routes from them, so they must go on. This also covers links that came later.
   */
  private keepAdvertisements(): void {
    const accepting = readLinks(this.socket)
      .filter(({ name }) => !name.startsWith(HOST_LINK_PREFIX) && /^[\w.:-]+$/.test(name))
      .map(({ name }) => `net/ipv6/conf/${name}/accept_ra`)
      .filter((key) => readSysctl(this.namespaceFd, key) === '1');
    writeSysctls(this.namespaceFd, Object.fromEntries(accepting.map((key) => [key, '2'])));
  }

  private hostSysctls(): Readonly<Record<string, string>> {
    return this.hasIpv6 ? { ...HOST_SYSCTLS, [FORWARDING6]: '1' } : HOST_SYSCTLS;
  }

  private async reconcile(): Promise<void> {
    this.legs ??= decideLegs({ path: this.legsPath, log: this.log }, this.namespaceFd, () =>
      readLinks(this.socket),
    );
    const wanted = decidePorts(this.ports, this.reserved).leading;
    // Relays that end do so first, and new ones open last, so that none looks like a process of the host.
    this.relays.follow(this.closed ? [] : wanted.filter((port) => this.claims.allows(port)));
    await this.claims.follow(wanted);
    this.writeRecords();
    const leading = wanted.filter((port) => this.claims.allows(port));
    this.relays.follow(this.closed ? [] : leading);
    const networks = Array.from(this.transfers, ([networkId, transfer]) => {
      const { inside, six } = this.completed(transfer);
      return {
        addresses: six === undefined ? [inside] : [inside, six.inside],
        subnets: this.published.get(networkId)?.subnets ?? [],
      };
    });
    const table = hostTable(leading, networks, this.hasIpv6, this.legs);
    const before = await this.keeper.apply(table);
    writeSysctls(this.namespaceFd, differingSysctls(this.namespaceFd, this.hostSysctls()));
    const addresses = (): string[] => readAddresses(this.socket).map(({ address }) => address);
    await forgetStaleHostFlows(this.namespaceFd, before, table, addresses);
  }

  private writeRecords(): void {
    const records = Array.from(this.transfers, ([networkId, transfer]) => {
      const { ports = [], ...more } = this.published.get(networkId) ?? {};
      const open = ports.filter((port) => !this.reserved.has(portName(port)) && this.claims.allows(port));
      return { networkId, transfer, ...more, ports: open };
    });
    if (!same(records, this.written)) {
      writeHostRecords(this.recordPath, records);
      this.written = records;
    }
  }

  private get ports(): HostPort[] {
    return Array.from(this.published.values()).flatMap(({ ports }) => ports);
  }
}
