// Computes the desired state of a network's namespace on this node from the endpoint view: links, routes, neighbours,
// forwarding entries, rules, and balancing. The state is made of pieces: one for the node, and one for each local task,
// service and peer (peer_state.ts). So a change of one leaves the others alone. Pure; knows no netlink.
import { isIPv4 } from 'node:net';
import type {
  NetworkView,
  ViewEndpoint,
  ViewNode,
  ViewService,
} from '../../../shared/model/networks/view.ts';
import type { HostPortConfig, OverlayIdentity } from '../api.ts';
import {
  GATEWAY_MAC,
  LOOPBACK,
  UPLINK,
  VXLAN_LINK,
  hostCidr,
  innerAddress,
  innerAddress6,
  ipOf,
  ipv6Of,
  subnetTest,
  taskLinkName,
  taskMac,
  vtepMac,
} from './addressing.ts';
import { backendsOf, balancedMeshPorts } from './backends.ts';
import type { DesiredBalance, BalancedPort, BalancedVip } from './balance.ts';
import { portOf } from './encrypted.ts';
import { hairpinCallers } from './hairpin.ts';
import type { KernelObject, KernelState } from './kernel_state.ts';
import { ANYWHERE, ANYWHERE6, MAIN_TABLE, plain, routeVia } from './peer_state.ts';
import { HOST_MAC, TRANSFER_LENGTH, TRANSFER_LENGTH6, type Transfer } from './transfer.ts';
import { fitsIpv6 } from './underlay.ts';

/** Docker's driver option for whether containers of a bridge network reach each other. */
const BETWEEN_OPTION = 'com.docker.network.bridge.enable_icc';
const FALSE_VALUES: ReadonlySet<string> = new Set(['false', 'False', 'FALSE', 'f', 'F', '0']);

/** A task of this node on the network. */
export interface LocalAttachment {
  readonly taskId: string;
  readonly address: string;
  /** Only on networks with IPv6. */
  readonly address6?: string;
  /** Host-mode ports as bound; only on the network that carries the task's default route. */
  readonly hostPorts: readonly HostPortConfig[];
  /** Of the task's interface. Absent: it follows from the address. */
  readonly macAddress?: string;
  /**
   * Subnets of the task's other networks. The task answers callers from there through those networks. Only on the
   * network that carries the default route, because callers from outside come through no other.
   */
  readonly otherSubnets: readonly string[];
  /** The task is about to stop while others may still forward callers to it: new connections get no answer. */
  readonly isShut?: boolean;
}

export interface TunnelDevice {
  /** What the host's link allows. It stays so over a narrower path, so that tests notice when that widens again. */
  readonly mtu: number;
  /** The kernel chooses the source address, because the host does not have the advertised one. */
  readonly isUnbound: boolean;
}

export interface NetworkInput {
  readonly view: NetworkView;
  /** Absent for the node-local network, which has no peers. */
  readonly identity: OverlayIdentity | undefined;
  readonly locals: readonly LocalAttachment[];
  /** Absent for internal networks. */
  readonly transfer: Transfer | undefined;
  /** MTU of the overlay: what fits one packet of the underlay after encapsulation. */
  readonly mtu: number;
  readonly uplinkMtu: number;
  /** Absent: it has the overlay's MTU and the advertised address. */
  readonly tunnel?: TunnelDevice;
  /** Most connections that the kernel tracks for one task; undefined: not counted. */
  readonly connectionsPerTask: number | undefined;
}

export interface DesiredNetwork {
  readonly state: KernelState;
  readonly balance: DesiredBalance;
}

/** What one task or service adds to the desired state. The node's own piece balances nothing. */
export interface DesiredPiece {
  readonly objects: readonly KernelObject[];
  readonly vips: readonly BalancedVip[];
  readonly ports: readonly BalancedPort[];
}

/** Links, routes and neighbours that do not depend on tasks, services and peers. */
export function nodePiece(input: NetworkInput): DesiredPiece {
  return {
    objects: [...ownObjects(input), ...uplinkObjects(input)],
    vips: [],
    ports: [],
  };
}

/** A task of this node: its link, and its host-mode ports. */
export function taskPiece(local: LocalAttachment, { mtu, transfer }: NetworkInput): DesiredPiece {
  return {
    objects: taskObjects(local, mtu),
    vips: [],
    ports: transfer === undefined ? [] : hostPorts(local),
  };
}

/** Everything that the piece of a service depends on, besides the service. */
export interface Surroundings {
  readonly peers: { get(nodeId: string): ViewNode | undefined };
  readonly isInside: (address: string) => boolean;
  /** Whether ports of the mesh are balanced here. */
  readonly hasPorts: boolean;
  /** Set if the tunnel's device takes larger packets than the path does. */
  readonly routeMtu: number | undefined;
}

export function surroundingsOf(input: NetworkInput, peers: Surroundings['peers']): Surroundings {
  const subnets = [...subnetsOf(input.view), ...subnets6Of(input.view)];
  return {
    peers,
    isInside: subnetTest(subnets.map(({ subnet }) => subnet)),
    routeMtu: input.mtu < (input.tunnel?.mtu ?? 0) ? input.mtu : undefined,
    hasPorts: input.view.ingress && input.transfer !== undefined,
  };
}

/** A service: its virtual IPs, the routes to its endpoints on other nodes, and its balancing. */
export function servicePiece(service: ViewService, around: Surroundings): DesiredPiece {
  const virtual = ipOf(service.virtualIps);
  return {
    objects: [
      ...virtual.map((address) => ({ type: 'address' as const, link: LOOPBACK, address: hostCidr(address) })),
      ...service.endpoints.flatMap((endpoint) => remoteRoutes(endpoint, around)),
    ],
    vips: virtual.map((address) => ({
      serviceId: service.serviceId,
      address,
      backends: backendsOf(service.endpoints, isIPv4(address)),
    })),
    ports: around.hasPorts ? balancedMeshPorts(service) : [],
  };
}

interface GatewaySubnet {
  readonly subnet: string;
  readonly gateway: string;
}

/** IPv4 subnets of the view. The first gateway stands for the namespace. */
export function subnetsOf(view: NetworkView): readonly GatewaySubnet[] {
  return view.subnets
    .filter(({ subnet }) => !subnet.includes(':'))
    .map(({ subnet, gateway }) => ({ subnet, gateway: gateway.split('/')[0] ?? gateway }));
}

/** The same for IPv6. */
export function subnets6Of(view: NetworkView): readonly GatewaySubnet[] {
  return view.subnets.flatMap(({ subnet, gateway }) => {
    const [base] = ipv6Of([subnet]);
    const [router] = ipv6Of([gateway]);
    return base === undefined || router === undefined
      ? []
      : [{ subnet: `${base}/${subnet.split('/')[1] ?? ''}`, gateway: router }];
  });
}

/** The view for a kernel without IPv6. */
export function withoutIpv6(view: NetworkView): NetworkView {
  const isV4 = (address: string): boolean => !address.includes(':');
  return {
    ...view,
    subnets: view.subnets.filter(({ subnet }) => isV4(subnet)),
    services: view.services.map((service) => ({
      ...service,
      virtualIps: service.virtualIps.filter(isV4),
      endpoints: service.endpoints.map((endpoint) => ({
        ...endpoint,
        addresses: endpoint.addresses.filter(isV4),
      })),
    })),
  };
}

function ownObjects({ view, identity, mtu, tunnel }: NetworkInput): KernelObject[] {
  const subnets = [...subnetsOf(view), ...subnets6Of(view)];
  return [
    ...subnets.map(({ gateway }) => ({
      type: 'address' as const,
      link: LOOPBACK,
      address: hostCidr(gateway),
    })),
    // An address that no endpoint has gives "host unreachable". Without this, packets to it would leave by the uplink.
    ...subnets.map(({ subnet }) => ({
      type: 'route' as const,
      destination: subnet,
      table: MAIN_TABLE,
      kind: 'unreachable' as const,
    })),
    ...(identity === undefined
      ? []
      : [
          {
            type: 'link' as const,
            name: VXLAN_LINK,
            kind: 'vxlan' as const,
            mac: vtepMac(identity.overlayIndex),
            mtu: tunnel?.mtu ?? mtu,
            vxlan: {
              vni: view.vni,
              local: tunnel?.isUnbound ? '' : plain(identity.vtepAddress),
              port: portOf(view, identity),
            },
          },
          // Target of the other nodes' tunnel tests. Not on the tunnel itself, or ICMP errors would leave it with this
          // source address.
          {
            type: 'address' as const,
            link: LOOPBACK,
            address: hostCidr(innerAddress(identity.overlayIndex)),
          },
        ]),
  ];
}

function uplinkObjects(input: NetworkInput): KernelObject[] {
  const { transfer, uplinkMtu } = input;
  if (transfer === undefined) {
    return [];
  }
  const six = transfer6Of(input);
  return [
    { type: 'link', name: UPLINK, kind: 'uplink', mac: GATEWAY_MAC, mtu: uplinkMtu },
    { type: 'address', link: UPLINK, address: `${transfer.inside}/${TRANSFER_LENGTH}` },
    routeVia(ANYWHERE, MAIN_TABLE, transfer.host, UPLINK),
    ...(six === undefined
      ? []
      : ([
          { type: 'address', link: UPLINK, address: `${six.inside}/${TRANSFER_LENGTH6}` },
          { type: 'neighbour', link: UPLINK, address: six.host, mac: HOST_MAC },
          routeVia(ANYWHERE6, MAIN_TABLE, six.host, UPLINK),
        ] satisfies KernelObject[])),
  ];
}

/** Only on networks with IPv6, if the host has it. */
function transfer6Of({ view, transfer }: NetworkInput): Transfer['six'] {
  return subnets6Of(view).length > 0 ? transfer?.six : undefined;
}

/** The network's side of a task's interface. */
export function taskObjects(local: LocalAttachment, mtu: number): KernelObject[] {
  const link = taskLinkName(local.taskId);
  return [
    { type: 'link', name: link, kind: 'task', mac: GATEWAY_MAC, mtu },
    ...(fitsIpv6(mtu) ? localAddresses(local) : [local.address]).flatMap((address): KernelObject[] => [
      { type: 'neighbour', link, address, mac: local.macAddress ?? taskMac(local.address) },
      { type: 'route', destination: hostCidr(address), table: MAIN_TABLE, kind: 'unicast', link },
    ]),
  ];
}

function localAddresses({ address, address6 }: LocalAttachment): string[] {
  return address6 === undefined ? [address] : [address, address6];
}

function remoteRoutes(endpoint: ViewEndpoint, { peers, isInside, routeMtu }: Surroundings): KernelObject[] {
  const node = peers.get(endpoint.nodeId);
  return node === undefined
    ? []
    : ipOf(endpoint.addresses)
        .filter(isInside)
        .map((address) => {
          const via = isIPv4(address) ? innerAddress(node.overlayIndex) : innerAddress6(node.overlayIndex);
          const route = routeVia(hostCidr(address), MAIN_TABLE, via, VXLAN_LINK);
          return routeMtu === undefined ? route : { ...route, mtu: routeMtu };
        });
}

/** Combines the balancing of all pieces with what holds for the whole network. */
export function desiredBalance(
  input: NetworkInput,
  pieces: readonly DesiredPiece[],
  peers: DesiredBalance['peers'],
): DesiredBalance {
  const { view, transfer } = input;
  const subnets = subnetsOf(view);
  const gateway = subnets[0]?.gateway;
  const gateway6 = subnets6Of(view)[0]?.gateway;
  const vips = pieces.flatMap((piece) => piece.vips);
  // Tasks come last: a task that has a port keeps it when a service publishes the same one.
  const ports = pieces.toReversed().flatMap((piece) => piece.ports);
  // Without either, no call comes back to its task. Then a start or an end needs no change of the table.
  const isBalanced = vips.length + ports.length > 0;
  const called = input.locals
    .filter(({ otherSubnets }) => isBalanced || otherSubnets.length > 0)
    .map((local) => ({
      addresses: localAddresses(local),
      subnets: local.otherSubnets,
    }));
  const six = transfer6Of(input);
  return {
    vips,
    ports,
    hairpin: gateway === undefined ? undefined : { gateway, callers: hairpinCallers(called, 4) },
    hairpin6: gateway6 === undefined ? undefined : { gateway: gateway6, callers: hairpinCallers(called, 6) },
    outbound:
      transfer === undefined
        ? undefined
        : { source: transfer.inside, subnets: subnets.map(({ subnet }) => subnet) },
    outbound6:
      six === undefined
        ? undefined
        : { source: six.inside, subnets: subnets6Of(view).map(({ subnet }) => subnet) },
    ...(view.vni === 0 && { gateways: hostGateways(input) }),
    ...entryOf(input),
    limited: {
      ...(FALSE_VALUES.has(view.driverOptions[BETWEEN_OPTION] ?? '') && { isApart: true }),
      links: input.locals.map(({ taskId }) => taskLinkName(taskId)).sort(),
      connections: input.connectionsPerTask,
      shut: input.locals.filter(({ isShut }) => isShut === true).map(({ taskId }) => taskLinkName(taskId)),
    },
    peers,
  };
}

function entryOf({ view, identity }: NetworkInput): Pick<DesiredBalance, 'entry'> {
  const gateway = subnetsOf(view)[0]?.gateway;
  if (identity === undefined || gateway === undefined || view.vni === 0) {
    return {};
  }
  const secluded = (view.ingress ? view.services : [])
    .filter(({ ports, virtualIps }) => ports.length + virtualIps.length === 0)
    .flatMap(({ endpoints }) => endpoints.filter(({ nodeId }) => nodeId === identity.nodeId))
    .map(({ taskId }) => taskLinkName(taskId));
  const subnets = [...subnetsOf(view), ...subnets6Of(view)].map(({ subnet }) => subnet);
  return { entry: { inner: innerAddress(identity.overlayIndex), gateway, subnets, secluded } };
}

/** In Docker the gateway of a bridge is an address of the host, and programs call the host by it. */
function hostGateways(input: NetworkInput): NonNullable<DesiredBalance['gateways']> {
  const lead = (subnets: readonly GatewaySubnet[], host: string | undefined) =>
    host === undefined ? [] : subnets.map(({ gateway }) => ({ gateway, host }));
  return [
    ...lead(subnetsOf(input.view), input.transfer?.host),
    ...lead(subnets6Of(input.view), transfer6Of(input)?.host),
  ];
}

function hostPorts(local: LocalAttachment): BalancedPort[] {
  return local.hostPorts.map((port) => ({
    protocol: port.protocol,
    published: port.inner ?? port.published,
    target: port.target,
    ...(port.inner !== undefined && { hostPort: port.published }),
    ...(port.hostAddresses !== undefined && { hostAddresses: port.hostAddresses }),
    backends: [{ address: local.address, draining: false }],
    backends6: local.address6 === undefined ? [] : [{ address: local.address6, draining: false }],
  }));
}
