// Which networks a container joins, and which of its ports the host publishes, from Docker's NetworkMode,
// EndpointsConfig and PortBindings.
import { endpointProblems } from '../../../../shared/container/endpoint_options.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import { formatIp, parseIp } from '../../../../shared/model/networks/cidr.ts';
import type { ContainerNetwork } from '../../../../worker/address_claim/api.ts';
import type { HostPortConfig } from '../../../../worker/network/api.ts';
import type { ContainerNetworking } from '../../../../worker/plain_container/api.ts';
import { type ExposedPort, parsePort, portKey } from '../../../../worker/plain_container/exposed_ports.ts';
import { containerOfMode } from '../../../../worker/runtime/host_options.ts';
import { notImplemented } from '../../errors.ts';
import type { Fields } from '../../fields.ts';

const PORT_MAX = 65_535;
/** `target` and `aliases`: nothing else was asked of the network. */
const PLAIN_FIELDS = 2;
/** All addresses of the host: what skein publishes on. */
const ANY_ADDRESS: ReadonlySet<string> = new Set(['', '0.0.0.0', '::', '[::]']);

/** A container's networks, from its `HostConfig` and its `NetworkingConfig`. */
export function readNetworking(json: Fields, host: Fields): ContainerNetworking {
  const networking = json.section('NetworkingConfig');
  const mode = host.string('NetworkMode') || 'default';
  const container = containerOfMode(mode);
  if (container !== undefined) {
    return readJoined(mode, container, networking.section('EndpointsConfig').names());
  }
  const endpoints = networking.section('EndpointsConfig');
  // With the default mode, the endpoints alone say which networks the container joins.
  const first = mode === 'default' && endpoints.names().length > 0 ? [] : [mode];
  const networks = new Map<string, ContainerNetwork>();
  for (const name of [...first, ...endpoints.names()]) {
    const target = name === 'default' ? 'bridge' : name;
    networks.set(target, readEndpoint(target, endpoints.section(name)));
  }
  checkOptions([...networks.values()]);
  const [main] = networks.values();
  if (main !== undefined) {
    networks.set(main.target, withOldFields(main, json.string('MacAddress'), host.strings('Links')));
  }
  const [only] = networks.keys();
  const alone = [...networks.keys()].find((name) => name === 'host' || name === 'none');
  if (alone !== undefined && networks.size > 1) {
    throw badEndpoint(
      `conflicting options: a container on the network ${alone} can join no other: name the others alone`,
    );
  }
  for (const own of networks.values()) {
    const isLocal = own.target === 'bridge' || own.target === alone;
    if (isLocal && (own.aliases.length > 0 || own.address !== undefined || own.address6 !== undefined)) {
      throw badEndpoint(
        'invalid endpoint settings: network-scoped aliases and user specified IP addresses are only supported for user-defined networks',
      );
    }
  }
  const isPlain = networks.size === 1 && Object.keys(networks.get(only ?? '') ?? {}).length === PLAIN_FIELDS;
  return isPlain && (only === 'bridge' || only === 'host' || only === 'none')
    ? { kind: only }
    : { kind: 'overlay', networks: [...networks.values()] };
}

/** A container with another one's network has no networks of its own. */
function readJoined(mode: string, container: string, endpoints: readonly string[]): ContainerNetworking {
  const other = endpoints.find((name) => name !== mode);
  if (container === '' || other !== undefined) {
    throw new SkeinError(
      'invalid',
      'bad-container-config',
      container === ''
        ? 'invalid network mode: invalid container format container:<name|id>'
        : `conflicting options: network ${other} and the container type network mode`,
    );
  }
  return { kind: 'container', container };
}

/** Older clients write these beside the networks. They concern the first one. */
function withOldFields(
  network: ContainerNetwork,
  macAddress: string,
  links: readonly string[],
): ContainerNetwork {
  return {
    ...network,
    ...(network.macAddress === undefined && macAddress !== '' && { macAddress: readMac(macAddress) }),
    ...(network.links === undefined && links.length > 0 && { links }),
  };
}

/** As the kernel's tables show it. */
function readMac(text: string): string {
  const mac = text.toLowerCase().replaceAll('-', ':');
  if (!/^[0-9a-f]{2}(?::[0-9a-f]{2}){5}$/.test(mac) || (Number.parseInt(mac.slice(0, 2), 16) & 1) === 1) {
    throw badEndpoint(`invalid MAC address: ${text}: write it as 02:42:ac:12:00:02`);
  }
  return mac;
}

function checkOptions(networks: readonly ContainerNetwork[]): void {
  const [problem] = endpointProblems(networks);
  if (problem !== undefined) {
    throw badEndpoint(problem);
  }
}

function badEndpoint(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-endpoint', message);
}

/** Clients may name a network of this node by its id. The container keeps the name, which a new network may have too. */
export function withNetworkNames(
  networking: ContainerNetworking,
  nameOf: (target: string) => string | undefined,
): ContainerNetworking {
  return networking.kind === 'overlay'
    ? {
        ...networking,
        networks: networking.networks.map((one) => ({ ...one, target: nameOf(one.target) ?? one.target })),
      }
    : networking;
}

export function readEndpoint(target: string, endpoint: Fields): ContainerNetwork {
  const ipam = endpoint.section('IPAMConfig');
  const gatewayPriority = endpoint.number('GwPriority');
  const driverOptions = endpoint.stringMap('DriverOpts');
  checkOptions([{ target, aliases: [], driverOptions }]);
  if (ipam.strings('LinkLocalIPs').length > 0) {
    throw notImplemented(
      `EndpointsConfig.${target}.IPAMConfig.LinkLocalIPs, because skein routes its networks: give a network that subnet, and use --ip`,
    );
  }
  const [macAddress, links] = [endpoint.string('MacAddress'), endpoint.strings('Links')];
  const [address, address6] = [ipam.string('IPv4Address'), ipam.string('IPv6Address')];
  return {
    target,
    aliases: endpoint.strings('Aliases'),
    ...(address !== '' && { address }),
    ...(address6 !== '' && { address6 }),
    ...(macAddress !== '' && { macAddress: readMac(macAddress) }),
    ...(links.length > 0 && { links }),
    ...(gatewayPriority !== 0 && { gatewayPriority }),
    ...(Object.keys(driverOptions).length > 0 && { driverOptions }),
  };
}

/** A port for all addresses of one family or both is one port here: it is reached by both. */
export function readPorts(bindings: Fields): readonly HostPortConfig[] {
  const ports = new Map<string, HostPortConfig>();
  for (const key of bindings.names()) {
    const { target, protocol } = requirePort(key);
    const wanted = bindings.objects(key);
    if (wanted.length === 0) {
      ports.set(`${key} 0`, { name: '', protocol, target, published: 0, mode: 'host' });
    }
    for (const binding of wanted) {
      const range = readHostPort(binding.string('HostPort'));
      const place = `${key} ${range.published}`;
      const hostAddresses = readHostAddress(binding.string('HostIp'), ports.get(place));
      if (protocol !== 'tcp' && hostAddresses?.includes('::1') === true) {
        throw notImplemented(`publishing on [::1] with ${protocol}: take 127.0.0.1`);
      }
      ports.set(place, {
        name: '',
        protocol,
        target,
        mode: 'host',
        ...range,
        ...(hostAddresses !== undefined && { hostAddresses }),
        ...(hostAddresses === undefined && binding.string('HostIp') !== '' && { isEverywhere: true }),
      });
    }
  }
  return [...ports.values()];
}

/** @returns undefined for all addresses */
function readHostAddress(text: string, present: HostPortConfig | undefined): readonly string[] | undefined {
  if (ANY_ADDRESS.has(text) || (present !== undefined && present.hostAddresses === undefined)) {
    return undefined;
  }
  const ip = parseIp(text.replace(/^\[(.*)\]$/, '$1'));
  if (ip === undefined) {
    throw new SkeinError(
      'invalid',
      'bad-port',
      `invalid IP address: ${text}: publish on an address of the host`,
    );
  }
  const address = formatIp(ip);
  return [...new Set([...(present?.hostAddresses ?? []), address])];
}

/** Names of the ports, as `80/tcp`. */
export function readExposedPorts(json: Fields): readonly string[] {
  return json.names().map((key) => portKey(requirePort(key)));
}

function requirePort(key: string): ExposedPort {
  const port = parsePort(key);
  if (port === undefined) {
    throw new SkeinError(
      'invalid',
      'bad-port',
      `invalid port specification: "${key}": write PORT/PROTOCOL, such as 80/tcp`,
    );
  }
  return port;
}

/** `8000`, a range to choose from (`8000-8010`), or nothing for any port. */
function readHostPort(text: string): Pick<HostPortConfig, 'published' | 'publishedLast'> {
  const [, first = '', last] = /^(\d{0,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const [published, publishedLast] = [Number(first), last === undefined ? undefined : Number(last)];
  const isWrong = (first === '' && text !== '') || Math.max(published, publishedLast ?? 0) > PORT_MAX;
  if (isWrong || (publishedLast !== undefined && (publishedLast < published || published === 0))) {
    throw new SkeinError(
      'invalid',
      'bad-port',
      `invalid port specification: "${text}": a port of the host is a number from 1 to ${PORT_MAX}`,
    );
  }
  return { published, ...(publishedLast !== undefined && { publishedLast }) };
}
