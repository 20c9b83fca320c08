// A container's networks and ports in the Engine API's JSON: `NetworkSettings` of GET /containers/{id}/json.
import type { NetworkAttachment } from '../../../../shared/model/networks/endpoint.ts';
import type { Subnet } from '../../../../shared/model/networks/network.ts';
import type { ContainerNetwork } from '../../../../worker/address_claim/api.ts';
import type { ImageConfig } from '../../../../worker/image/api.ts';
import type { HostPortConfig } from '../../../../worker/network/api.ts';
import { cidrContains, taskMac } from '../../../../worker/network/desired/addressing.ts';
import { LOCAL_NETWORK } from '../../../../worker/network/desired/local_network.ts';
import { type ContainerView, isUp } from '../../../../worker/plain_container/api.ts';
import { exposedPorts, portKey } from '../../../../worker/plain_container/exposed_ports.ts';
import { BRIDGE } from '../../networks/json/bridge_network.ts';
import { compact, listOrNothing } from '../../fields.ts';

/** Of a network of this node, by its id or name. Empty for others. */
export type SubnetsOf = (network: string) => readonly Subnet[];

/** By the name of the network. */
export function writeEndpoints(
  { record, status }: ContainerView,
  subnetsOf: SubnetsOf,
): Record<string, Record<string, unknown>> {
  const { networking } = record.config;
  const run = isUp(status) ? record.run : undefined;
  const networks =
    networking.kind === 'overlay'
      ? networking.networks
      : networking.kind === 'container'
        ? []
        : [{ target: networking.kind, aliases: [] }];
  const endpoints = networks.map((network, at) => {
    const attachment = run?.attachments[at];
    const subnets =
      attachment?.networkId === BRIDGE ? LOCAL_NETWORK : subnetsOf(attachment?.networkId ?? network.target);
    const names = [
      record.name,
      ...network.aliases,
      record.id.slice(0, 12),
      record.config.spec.hostname ?? '',
    ];
    const hasNames = attachment !== undefined && attachment.networkId !== BRIDGE;
    const endpoint: Record<string, unknown> = {
      ...writeEndpoint(network, attachment, subnets),
      EndpointID: attachment === undefined ? '' : record.id,
      DNSNames: hasNames ? [...new Set(names)].filter((name) => name !== '') : null,
    };
    return [network.target, endpoint] as const;
  });
  return Object.fromEntries(endpoints);
}

export function writeNetworkSettings(
  view: ContainerView,
  image: ImageConfig | undefined,
  subnetsOf: SubnetsOf,
): Record<string, unknown> {
  const { record, status, pid } = view;
  const run = isUp(status) ? record.run : undefined;
  const endpoints = writeEndpoints(view, subnetsOf);
  return {
    Bridge: '',
    HairpinMode: false,
    LinkLocalIPv6Address: '',
    LinkLocalIPv6PrefixLen: 0,
    SecondaryIPAddresses: null,
    SecondaryIPv6Addresses: null,
    SandboxID: pid > 0 ? record.id : '',
    SandboxKey: pid > 0 ? `/proc/${pid}/ns/net` : '',
    ...defaultEndpoint(endpoints[BRIDGE] ?? NOWHERE),
    Ports: {
      // Exposed and not published.
      ...(run !== undefined &&
        Object.fromEntries(exposedPorts(record.config, image).map((port) => [portKey(port), null]))),
      ...portBindings(run?.ports ?? [], (port) => String(port.published)),
    },
    Networks: endpoints,
  };
}

/** Of a container that is not on the default network. */
const NOWHERE = {
  EndpointID: '',
  Gateway: '',
  IPAddress: '',
  IPPrefixLen: 0,
  IPv6Gateway: '',
  GlobalIPv6Address: '',
  GlobalIPv6PrefixLen: 0,
  MacAddress: '',
};

/** Older programs look for the address on the default network here. */
function defaultEndpoint(endpoint: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.keys(NOWHERE).map((name) => [name, endpoint[name]]));
}

function writeEndpoint(
  {
    aliases,
    address: wished,
    address6: wished6,
    macAddress,
    driverOptions,
    gatewayPriority = 0,
    links = [],
  }: ContainerNetwork,
  attachment: NetworkAttachment | undefined,
  subnets: readonly Subnet[],
): Record<string, unknown> {
  const ofFamily = (isSix: boolean) => {
    const cidr = attachment?.addresses.find((one) => one.includes(':') === isSix) ?? '';
    const [address = '', length = '0'] = cidr.split('/');
    const gateway = subnets.find(({ subnet }) => address !== '' && cidrContains(subnet, address))?.gateway;
    return { address, length: Number(length), gateway: gateway ?? '' };
  };
  const [four, six] = [ofFamily(false), ofFamily(true)];
  const isWished = wished !== undefined || wished6 !== undefined;
  return compact({
    IPAMConfig: isWished ? compact({ IPv4Address: wished, IPv6Address: wished6 }) : null,
    Links: listOrNothing(links) ?? null,
    Aliases: listOrNothing(aliases) ?? null,
    NetworkID: attachment?.networkId ?? '',
    Gateway: four.gateway,
    IPAddress: four.address,
    IPPrefixLen: four.length,
    IPv6Gateway: six.gateway,
    GlobalIPv6Address: six.address,
    GlobalIPv6PrefixLen: six.length,
    MacAddress: macAddress ?? (four.address === '' ? '' : taskMac(four.address)),
    GwPriority: gatewayPriority,
    DriverOpts: driverOptions ?? null,
  });
}

/** @param unnamed stands for the address of a port that names none */
export function portBindings(
  ports: readonly HostPortConfig[],
  hostPort: (port: HostPortConfig) => string,
  unnamed = '0.0.0.0',
): Record<string, readonly unknown[]> {
  const bindings: Record<string, readonly unknown[]> = {};
  for (const port of ports) {
    const key = portKey(port);
    const { hostAddresses = [port.isEverywhere === true ? '0.0.0.0' : unnamed] } = port;
    const own = hostAddresses.map((address) => ({ HostIp: address, HostPort: hostPort(port) }));
    bindings[key] = [...(bindings[key] ?? []), ...own];
  }
  return bindings;
}

/** As the user wrote it: a port, a range, or nothing. */
export function askedPort({ published, publishedLast }: HostPortConfig): string {
  return [published, publishedLast].filter((port) => port !== undefined && port !== 0).join('-');
}
