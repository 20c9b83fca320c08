// --network of docker run, by name or as fields, with the options that belong to the first network.
import { UsageError } from '../../errors.ts';
import { csvFields, keyValue } from '../../opts/csv.ts';
import { toMap } from '../../opts/pairs.ts';

export interface FirstNetworkFlags {
  readonly network: readonly string[];
  readonly 'network-alias': readonly string[];
  readonly ip: string | undefined;
  readonly ip6: string | undefined;
  readonly 'link-local-ip': readonly string[];
  readonly 'mac-address': string | undefined;
}

interface Network {
  readonly name: string;
  readonly endpoint: Readonly<Record<string, unknown>>;
}

/** @throws UsageError */
export function networkOptions(flags: FirstNetworkFlags): {
  readonly mode: string;
  readonly endpoints: Readonly<Record<string, unknown>>;
} {
  const networks = flags.network.map(parseNetwork);
  const [first = { name: 'default', endpoint: {} }, ...others] = networks;
  const addresses = {
    ...(flags.ip !== undefined && { IPv4Address: flags.ip }),
    ...(flags.ip6 !== undefined && { IPv6Address: flags.ip6 }),
    ...(flags['link-local-ip'].length > 0 && { LinkLocalIPs: flags['link-local-ip'] }),
  };
  const endpoint = {
    ...first.endpoint,
    ...(flags['network-alias'].length > 0 && { Aliases: flags['network-alias'] }),
    ...(Object.keys(addresses).length > 0 && { IPAMConfig: addresses }),
    ...(flags['mac-address'] !== undefined && { MacAddress: flags['mac-address'] }),
  };
  const isOwn =
    ['default', 'bridge', 'host', 'none'].includes(first.name) || first.name.startsWith('container:');
  const all = [
    ...(isOwn && Object.keys(endpoint).length === 0 ? [] : [{ name: first.name, endpoint }]),
    ...others,
  ];
  return { mode: first.name, endpoints: Object.fromEntries(all.map((one) => [one.name, one.endpoint])) };
}

function parseNetwork(value: string): Network {
  if (!value.includes('=')) {
    return { name: value, endpoint: {} };
  }
  const aliases: string[] = [];
  const driverOptions: string[] = [];
  const ipam: Record<string, string> = {};
  let [name, mac, priority]: (string | undefined)[] = [];
  for (const field of csvFields(value)) {
    const { key, value: text = '' } = keyValue(field);
    if (key === 'name') {
      name = text;
    } else if (key === 'alias') {
      aliases.push(text);
    } else if (key === 'ip' || key === 'ip6') {
      ipam[key === 'ip' ? 'IPv4Address' : 'IPv6Address'] = text;
    } else if (key === 'mac-address') {
      mac = text;
    } else if (key === 'driver-opt') {
      driverOptions.push(text);
    } else if (key === 'gw-priority' && /^-?\d{1,9}$/.test(text)) {
      priority = text;
    } else {
      throw new UsageError(`invalid field key ${key} in --network ${value}`);
    }
  }
  if (name === undefined || name === '') {
    throw new UsageError(`--network ${value} names no network: write name=NETWORK`);
  }
  const endpoint = {
    ...(aliases.length > 0 && { Aliases: aliases }),
    ...(driverOptions.length > 0 && { DriverOpts: toMap(driverOptions) }),
    ...(Object.keys(ipam).length > 0 && { IPAMConfig: ipam }),
    ...(mac !== undefined && { MacAddress: mac }),
    ...(priority !== undefined && { GwPriority: Number(priority) }),
  };
  return { name, endpoint };
}
