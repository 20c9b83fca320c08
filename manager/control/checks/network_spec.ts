// Checks a network spec by itself. Pure. `networks.ts` checks it against other networks, inside the transaction.
import {
  type Cidr,
  cidrHasCidr,
  cidrHasIp,
  cidrsOverlap,
  formatCidr,
  hasHostBits,
  parseCidr,
  parseIp,
} from '../../../shared/model/networks/cidr.ts';
import {
  type IpamConfig,
  type IpamOptions,
  LOCAL_DRIVERS,
  type NetworkSpec,
  VXLAN_ID_OPTION,
  VXLAN_IDS,
} from '../../../shared/model/networks/network.ts';
import { invalid, notPermitted, notSupported } from '../errors.ts';
import { checkDnsName, checkLabels } from './names.ts';

/** Names of the networks that every node has. */
const PREDEFINED = ['host', 'none', 'bridge', 'default'];
const MTU_OPTION = 'com.docker.network.driver.mtu';
const MTU_MIN = { 4: 68, 6: 1280 } as const;
const MTU_MAX = 65_535;
/** Longest prefix. Network, broadcast and gateway take three addresses, a service and its task two more. */
const LONGEST_PREFIX = { 4: 29, 6: 125 } as const;

export function validateNetworkSpec(spec: NetworkSpec): void {
  checkDnsName(spec.name);
  checkLabels(spec);
  if (PREDEFINED.includes(spec.name)) {
    throw notPermitted(`operation is not permitted on predefined ${spec.name} network`);
  }
  if (spec.driver !== 'overlay' && !LOCAL_DRIVERS.includes(spec.driver)) {
    throw invalid(`network driver '${spec.driver}' cannot span the swarm: use overlay`);
  }
  if (spec.ingress && spec.driver !== 'overlay') {
    throw invalid('an ingress network needs the driver overlay');
  }
  if (spec.configFrom !== undefined && spec.driver === 'overlay') {
    throw invalid('an overlay network cannot take its settings from a config-only network');
  }
  if (spec.ingress && spec.internal) {
    throw invalid('an ingress network cannot be internal');
  }
  if (spec.ingress && spec.attachable) {
    throw invalid('an ingress network cannot be attachable');
  }
  validateIpam(spec.ipam);
  validateMtu(spec);
  validateVxlanIds(spec);
}

/** Docker's option; RFC 791 and RFC 8200 say how small a link may be. */
function validateMtu({ driverOptions, ipv6 }: NetworkSpec): void {
  const text = driverOptions[MTU_OPTION];
  if (text === undefined) {
    return;
  }
  const mtu = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  const least = ipv6 ? MTU_MIN[6] : MTU_MIN[4];
  if (!(mtu >= least && mtu <= MTU_MAX)) {
    throw invalid(
      `invalid MTU '${text}' (${MTU_OPTION}): give a number from ${least}${ipv6 ? ' (IPv6)' : ''} to ${MTU_MAX}`,
    );
  }
}

/** Docker takes one identifier for each IPv4 subnet and ignores further ones. Here, one carries all subnets of a network. */
function validateVxlanIds({ driverOptions, ipam }: NetworkSpec): void {
  const ids = driverOptions[VXLAN_ID_OPTION]?.split(',').map((id) => id.trim()) ?? [];
  const { first, last } = VXLAN_IDS;
  for (const id of ids) {
    if (!/^\d{1,8}$/.test(id) || Number(id) < first || Number(id) > last) {
      throw invalid(
        `invalid vxlan id value "${id}" passed (${VXLAN_ID_OPTION}): give a number from ${first} to ${last}`,
      );
    }
  }
  const subnets = ipam.configs.filter(({ subnet }) => subnet !== undefined && !subnet.includes(':'));
  if (Math.min(ids.length, subnets.length) > 1) {
    throw notSupported(
      `${VXLAN_ID_OPTION} with an identifier for each subnet is not supported: give one, which carries all subnets`,
    );
  }
}

function validateIpam(ipam: IpamOptions): void {
  if (ipam.driver !== 'default' && ipam.driver !== '') {
    throw notSupported(`IPAM driver '${ipam.driver}' is not supported: use default`);
  }
  const seen: Cidr[] = [];
  for (const config of ipam.configs) {
    const subnet = validateConfig(config);
    if (subnet === undefined) {
      continue;
    }
    if (seen.some((other) => cidrsOverlap(other, subnet))) {
      throw invalid(
        `ipam configuration: subnet ${config.subnet} overlaps with another one of the same network`,
      );
    }
    seen.push(subnet);
  }
}

function validateConfig(config: IpamConfig): Cidr | undefined {
  if (config.subnet === undefined) {
    if (config.range !== undefined || config.gateway !== undefined) {
      throw invalid('ipam configuration: a range or gateway needs a subnet');
    }
    return undefined;
  }
  const subnet = parseSubnet(config.subnet);
  if (config.range !== undefined) {
    const range = parseCidr(config.range);
    if (range === undefined || !cidrHasCidr(subnet, range)) {
      throw invalid(
        `ipam configuration: invalid range ${config.range}: it must be a part of ${config.subnet}`,
      );
    }
  }
  const addresses = [['gateway', config.gateway], ...Object.entries(config.auxAddresses)] as const;
  for (const [name, address] of addresses) {
    checkInside(subnet, name ?? '', address, config.subnet);
  }
  return subnet;
}

function parseSubnet(text: string): Cidr {
  const subnet = parseCidr(text);
  if (subnet === undefined) {
    throw invalid(`ipam configuration: invalid subnet ${text}: it must look like 10.1.0.0/24`);
  }
  if (hasHostBits(text)) {
    throw invalid(`invalid subnet ${text}: it should be ${formatCidr(subnet)}`);
  }
  const longest = LONGEST_PREFIX[subnet.family];
  if (subnet.length > longest) {
    throw invalid(`ipam configuration: subnet ${text} is too small for a network: use /${longest} or larger`);
  }
  return subnet;
}

function checkInside(subnet: Cidr, name: string, address: string | undefined, text: string): void {
  if (address === undefined) {
    return;
  }
  const ip = parseIp(address);
  if (ip === undefined || !cidrHasIp(subnet, ip) || (subnet.family === 4 && ip.value === subnet.base)) {
    throw invalid(`ipam configuration: invalid ${name} address ${address}: it must be inside ${text}`);
  }
}
