// A task's side of its networks: interfaces, addresses, routes and kernel parameters of its namespace. Pure.
import { type EndpointOptions, interfaceNameOf } from '../../../shared/container/endpoint_options.ts';
import type { Request } from '../../kernel/netlink/netlink_message.ts';
import { putAddress, setLink } from '../../kernel/netlink/rtnetlink.ts';
import { putNeighbour, putRoute } from '../../kernel/netlink/rtnetlink_routes.ts';
import { GATEWAY_MAC, ipv4Range, ipv4Text } from '../desired/addressing.ts';

const LOOPBACK_INDEX = 1;
const MAIN_TABLE = 254;
/** Lower indexes belong to fallback tunnels that some kernels put into every new namespace. */
const FIRST_INDEX = 16;

export interface SandboxNetwork {
  readonly networkId: string;
  readonly address: string;
  readonly prefixLength: number;
  readonly gateway: string;
  readonly internal: boolean;
  readonly ingress: boolean;
  readonly mtu: number;
  /** Absent: it follows from the address. */
  readonly macAddress?: string;
  readonly driverOptions?: EndpointOptions;
  readonly gatewayPriority?: number;
  /** Set if no namespace routes the network. On layer 3 there is no gateway either. */
  readonly direct?: 'layer-2' | 'layer-3';
  /** On networks with IPv6. */
  readonly six?: {
    readonly address: string;
    /** CIDR. */
    readonly subnet: string;
    readonly gateway: string;
  };
  /**
   * CIDRs of the network's other subnets, of the families that the task has there. Other tasks have addresses in them.
   * Absent in records of releases before 1.0.0.
   */
  readonly moreSubnets?: readonly string[];
}

/** Its addresses with the subnet's prefix length, IPv4 first. */
export function cidrsOf({ address, prefixLength, six }: SandboxNetwork): readonly string[] {
  const own6 = six === undefined ? [] : [`${six.address}${six.subnet.slice(six.subnet.indexOf('/'))}`];
  return [`${address}/${prefixLength}`, ...own6];
}

export interface SandboxInterface extends SandboxNetwork {
  readonly name: string;
  readonly index: number;
  /** Carries the default route. */
  readonly isDefault: boolean;
  /** The same for IPv6. */
  readonly isDefault6?: boolean;
}

/**
 * Names the interfaces and chooses the one for the default route: the ingress network's, else the first of the highest
 * priority with a way out.
 * The mesh keeps callers' addresses, so answers to them follow the default route. A udp server that is bound to no
 * address also takes its source address from that route, and this must be the address that was called.
 */
export function chooseInterfaces(networks: readonly SandboxNetwork[]): SandboxInterface[] {
  const chosen = defaultOf(networks);
  const chosen6 = defaultOf(networks.filter(({ six }) => six !== undefined));
  const taken = new Set(networks.flatMap(({ driverOptions }) => interfaceNameOf(driverOptions) ?? []));
  return networks.map((network, position) => ({
    ...network,
    name: takeName(network, taken),
    index: FIRST_INDEX + position,
    isDefault: network === chosen,
    isDefault6: network === chosen6,
  }));
}

/**
 * The interface for one more network. It takes the lowest free number. It takes the default route from another
 * interface only with a higher priority, so that open connections go on.
 */
export function oneMoreInterface(
  present: readonly SandboxInterface[],
  network: SandboxNetwork,
): SandboxInterface {
  let position = 0;
  while (present.some(({ index }) => index === FIRST_INDEX + position)) {
    position += 1;
  }
  const yields = (other: SandboxInterface): boolean => priorityOf(other) < priorityOf(network);
  return {
    ...network,
    name: takeName(network, new Set(present.map(({ name }) => name))),
    index: FIRST_INDEX + position,
    isDefault: !network.internal && present.every((other) => !other.isDefault || yields(other)),
    isDefault6:
      !network.internal &&
      network.six !== undefined &&
      present.every((other) => other.isDefault6 !== true || yields(other)),
  };
}

/** The interfaces after these have come. They may take default routes from the others. */
export function withAdded(
  present: readonly SandboxInterface[],
  added: readonly SandboxInterface[],
): readonly SandboxInterface[] {
  const lost = {
    ...(added.some(({ isDefault }) => isDefault) && { isDefault: false }),
    ...(added.some(({ isDefault6 }) => isDefault6 === true) && { isDefault6: false }),
  };
  return [...present.map((item) => ({ ...item, ...lost })), ...added];
}

/** The name that the user asked for, else the lowest free `ethN`. Adds it to `taken`. */
function takeName({ driverOptions }: SandboxNetwork, taken: Set<string>): string {
  let number = 0;
  while (taken.has(`eth${number}`)) {
    number += 1;
  }
  const name = interfaceNameOf(driverOptions) ?? `eth${number}`;
  taken.add(name);
  return name;
}

/** The interfaces after one has gone. If it carried a default route, another one takes it over. */
export function withDefaults(interfaces: readonly SandboxInterface[]): readonly SandboxInterface[] {
  const chosen = interfaces.find(({ isDefault }) => isDefault) ?? defaultOf(interfaces);
  const chosen6 =
    interfaces.find(({ isDefault6 }) => isDefault6 === true) ??
    defaultOf(interfaces.filter(({ six }) => six !== undefined));
  return interfaces.map((item) => ({ ...item, isDefault: item === chosen, isDefault6: item === chosen6 }));
}

function defaultOf<Network extends SandboxNetwork>(networks: readonly Network[]): Network | undefined {
  const [best] = networks
    .filter(({ internal }) => !internal)
    .sort((one, other) => priorityOf(other) - priorityOf(one));
  return networks.find(({ ingress }) => ingress) ?? best;
}

function priorityOf({ gatewayPriority = 0 }: SandboxNetwork): number {
  return gatewayPriority;
}

/** A task that switches IPv6 off for itself gets no IPv6 address, because the kernel would refuse it. */
export function withoutIpv6(
  networks: readonly SandboxNetwork[],
  sysctls: Readonly<Record<string, string>>,
): readonly SandboxNetwork[] {
  const isOff = ['all', 'default'].some((place) => sysctls[`net.ipv6.conf.${place}.disable_ipv6`] === '1');
  return isOff ? networks.map(ipv4Only) : networks;
}

export function ipv4Only<Network extends SandboxNetwork>({ six: _, moreSubnets = [], ...network }: Network) {
  return { ...network, moreSubnets: moreSubnets.filter((subnet) => !isIpv6(subnet)) };
}

/** Subnets that the task reaches by this interface, whatever its default route. */
export function subnetsBehind({ address, prefixLength, six, moreSubnets = [] }: SandboxInterface): string[] {
  const { first, length } = ipv4Range(`${address}/${prefixLength}`);
  return [`${ipv4Text(first)}/${length}`, ...(six === undefined ? [] : [six.subnet]), ...moreSubnets];
}

/** Requests for the task's namespace. Its interfaces must exist. */
export function sandboxRequests(interfaces: readonly SandboxInterface[]): Request[] {
  return [setLink(LOOPBACK_INDEX, true), ...interfaces.flatMap(interfaceRequests)];
}

/** The network's other subnets are behind the gateway, as in Docker. So the task needs one neighbour instead of many. */
function interfaceRequests(item: SandboxInterface): Request[] {
  const { index, gateway, moreSubnets = [] } = item;
  if (item.direct !== undefined) {
    return directRequests(item);
  }
  const beyond = [
    ...moreSubnets.filter((subnet) => !isIpv6(subnet)),
    ...(item.isDefault ? ['0.0.0.0/0'] : []),
  ];
  return [
    setLink(index, true),
    putAddress(index, `${item.address}/${item.prefixLength}`),
    ...beyond.map((destination) =>
      putRoute({ destination, table: MAIN_TABLE, type: 'unicast', via: gateway, index }),
    ),
    ...interfaceRequests6(item),
  ];
}

/** The kernel finds neighbours by itself, as on any Ethernet. */
function directRequests(item: SandboxInterface): Request[] {
  const { index, gateway, six, isDefault, isDefault6 = false } = item;
  const route = { table: MAIN_TABLE, index, type: 'unicast' as const };
  const via = (router: string) => (item.direct === 'layer-3' ? {} : { via: router });
  return [
    setLink(index, true),
    ...cidrsOf(item).map((address) => putAddress(index, address)),
    ...(isDefault ? [putRoute({ ...route, destination: '0.0.0.0/0', ...via(gateway) })] : []),
    ...(six === undefined ? [] : [putRoute({ ...route, destination: six.subnet })]),
    ...(six !== undefined && isDefault6
      ? [putRoute({ ...route, destination: '::/0', ...via(six.gateway) })]
      : []),
  ];
}

/**
 * All packets to the subnets go through the gateway, whose neighbour entry is permanent. The task never asks for
 * neighbours, because Linux can answer for single IPv6 addresses only, not for a subnet.
 */
function interfaceRequests6({ six, index, isDefault6, moreSubnets = [] }: SandboxInterface): Request[] {
  if (six === undefined) {
    return [];
  }
  const route = { table: MAIN_TABLE, index, type: 'unicast' as const };
  const beyond = [six.subnet, ...moreSubnets.filter(isIpv6), ...(isDefault6 ? ['::/0'] : [])];
  return [
    putAddress(index, `${six.address}/${six.subnet.split('/')[1] ?? '64'}`),
    putNeighbour(index, six.gateway, GATEWAY_MAC),
    putRoute({ ...route, destination: `${six.gateway}/128` }),
    ...beyond.map((destination) => putRoute({ ...route, destination, via: six.gateway })),
  ];
}

function isIpv6(cidr: string): boolean {
  return cidr.includes(':');
}

/** Sysctls of a task's namespace: those that Docker sets, and the task's own, which win. */
export function sandboxSysctls(
  own: Readonly<Record<string, string>>,
  hasV6 = false,
  kernelHasV6 = true,
): Record<string, string> {
  const wanted: Record<string, string> = {
    'net/ipv4/ip_unprivileged_port_start': '0',
    'net/ipv4/ping_group_range': '0 2147483647',
    ...(kernelHasV6 && { 'net/ipv6/conf/default/disable_ipv6': hasV6 ? '0' : '1' }),
    ...(hasV6 && {
      'net/ipv6/conf/default/accept_ra': '0',
      'net/ipv6/conf/default/addr_gen_mode': '1',
    }),
  };
  for (const [name, value] of Object.entries(own)) {
    if (name.startsWith('net.')) {
      wanted[name.replaceAll('.', '/')] = value;
    }
  }
  return wanted;
}
