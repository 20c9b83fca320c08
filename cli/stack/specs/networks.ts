// Translates networks, the names of services in them, and published ports. Pure.
import { BlockList, isIP } from 'node:net';
import { withAddresses } from '../../../shared/api/port_address.ts';
import { INTERFACE_NAME_OPTION } from '../../../shared/api/compose_keys.ts';
import type { Port, ServiceNetwork } from '../../client/types.ts';
import type * as Compose from '../compose/project.ts';
import { type NetworkSpec, STACK_LABEL } from '../model.ts';
import { defined, type Notes, type Subject } from './subject.ts';

const BRIDGE_OPTION = 'com.docker.network.bridge.';

function networkName({ name, external }: Compose.Network): string {
  return external ? name : name.replaceAll('.', '-');
}

export function fixedAddresses({
  networks = {},
}: Compose.Service): readonly { readonly network: string; readonly address: string }[] {
  return Object.entries(networks).flatMap(([network, own]) =>
    [own?.ipv4_address, own?.ipv6_address].flatMap((address) => (address ? { network, address } : [])),
  );
}

export function networksOf(project: Compose.Project, notes: Notes): readonly NetworkSpec[] {
  const fixed = Map.groupBy(
    Object.values(project.services).flatMap(fixedAddresses),
    ({ network }) => network,
  );
  return Object.entries(project.networks ?? {})
    .filter(([, { external }]) => !external)
    .map(([key, network]) => {
      checkNetwork(key, network, notes);
      const { driver, options, config = [] } = network.ipam;
      const addresses = (fixed.get(key) ?? []).map(({ address }) => address);
      return {
        Name: networkName(network),
        Driver: 'overlay',
        Labels: { ...network.labels, [STACK_LABEL]: project.name },
        Attachable: network.attachable ?? true,
        Internal: network.internal ?? false,
        EnableIPv6: network.enable_ipv6 ?? false,
        Options: Object.fromEntries(
          Object.entries(network.driver_opts ?? {}).filter(([name]) => !name.startsWith(BRIDGE_OPTION)),
        ),
        IPAM: defined({
          Driver: driver,
          Options: options,
          Config: config.map((pool) => poolOf(pool, addresses)),
        }),
      };
    });
}

function checkNetwork(
  key: string,
  { driver = 'bridge', driver_opts = {}, enable_ipv4 }: Compose.Network,
  notes: Notes,
): void {
  if (driver !== 'bridge' && driver !== 'overlay') {
    notes.refuse(
      ['networks', key, 'driver'],
      `a deploy makes no ${driver} network: create it yourself, and mark it as external`,
    );
  }
  if (enable_ipv4 === false) {
    notes.refuse(['networks', key, 'enable_ipv4'], 'every network has IPv4');
  }
  for (const option of Object.keys(driver_opts).filter((name) => name.startsWith(BRIDGE_OPTION))) {
    const path = ['networks', key, 'driver_opts', option];
    if (option.endsWith('.host_binding_ipv4') && driver_opts[option] !== '0.0.0.0') {
      notes.refuse(path, 'write the address before each published port');
    } else {
      notes.warn(path, 'ignored: the network becomes an overlay');
    }
  }
}

/** Fixed addresses are set aside, so that no other task takes them first. */
function poolOf({ subnet, gateway, ip_range, aux_addresses }: Compose.Pool, fixed: readonly string[]) {
  const own = fixed.filter((address) => isInSubnet(address, subnet)).map((address) => [address, address]);
  return defined({
    Subnet: subnet,
    Gateway: gateway,
    IPRange: ip_range,
    AuxiliaryAddresses: { ...aux_addresses, ...Object.fromEntries(own) },
  });
}

export function isInSubnet(address: string, subnet = ''): boolean {
  const [base = '', length = ''] = subnet.split('/');
  const version = isIP(base);
  if (
    version === 0 ||
    isIP(address) !== version ||
    !/^\d+$/.test(length) ||
    Number(length) > (version === 4 ? 32 : 128)
  ) {
    return false;
  }
  const [list, family] = [new BlockList(), version === 4 ? 'ipv4' : 'ipv6'] as const;
  list.addSubnet(base, Number(length), family);
  return list.check(address, family);
}

/** @param linked the names that other services give it by `links` */
export function attachmentsOf(
  { key, service, sources, refuse, warn }: Subject,
  linked: readonly string[],
): readonly ServiceNetwork[] {
  const { network_mode: mode, networks = {}, container_name, hostname } = service;
  const declared = sources.loaded.project.networks ?? {};
  if (mode?.includes(':')) {
    // The node puts it into the other one's namespace. Without that it has no way out.
    return [{ Target: 'none' }];
  }
  if (mode !== undefined) {
    return [{ Target: mode === 'default' ? 'bridge' : mode }];
  }
  for (const { network, address } of fixedAddresses(service)) {
    const { external, ipam } = declared[network] ?? {};
    if (!external && !ipam?.config?.some(({ subnet }) => isInSubnet(address, subnet))) {
      refuse(['networks', network], `${address} is in no subnet that the network names under ipam`);
    }
    warn(
      ['networks', network, isIP(address) === 6 ? 'ipv6_address' : 'ipv4_address'],
      'others reach the service at this address, but its own connections come from another one. To allow it by address, allow the subnet',
    );
  }
  const names = [key, container_name ?? [], hostname?.includes('{{') ? [] : (hostname ?? []), linked].flat();
  return Object.entries(networks)
    .sort(([a, one], [b, other]) => (other?.priority ?? 0) - (one?.priority ?? 0) || (a < b ? -1 : 1))
    .map(([name, own]) => {
      const Target = networkName(declared[name] ?? { name, ipam: {} });
      const Aliases = /^(?:host|none|bridge)$/.test(Target)
        ? []
        : [...new Set([...(own?.aliases ?? []), ...names])];
      const DriverOpts = {
        ...defined({ [INTERFACE_NAME_OPTION]: own?.interface_name }),
        ...own?.driver_opts,
      };
      return { Target, Aliases, DriverOpts };
    });
}

export function portsOf({ service: { ports = [], network_mode: mode }, warn }: Subject): readonly Port[] {
  if (ports.length > 0 && (mode === 'host' || mode === 'none')) {
    warn(['ports'], `ignored: network_mode is ${mode}`);
    return [];
  }
  const alike = Map.groupBy(ports, (port) =>
    [port.published, port.target, port.protocol, port.mode].join(' '),
  );
  return [...alike.values()].flatMap((same) => {
    const addresses = [...new Set(same.map(({ host_ip = '0.0.0.0' }) => host_ip))];
    const isPublic = addresses.includes('0.0.0.0') || addresses.includes('::');
    return same.slice(0, 1).map((port) => ({
      Name: withAddresses(port.name ?? '', isPublic ? [] : addresses),
      Protocol: port.protocol,
      TargetPort: port.target,
      PublishedPort: Number.parseInt(port.published || '0', 10),
      PublishMode: port.mode,
    }));
  });
}
