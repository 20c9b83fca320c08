// Chooses and checks the addresses on which a node listens, and those that it advertises, as Docker does.
import { networkInterfaces } from 'node:os';
import { isIP } from 'node:net';
import { SkeinError } from '../../shared/errors.ts';

export const DEFAULT_CLUSTER_PORT = 2377;

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

function invalid(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-address', message);
}

/** `host`, `host:port`, `[v6]:port` or a bare IPv6 address. @throws SkeinError `bad-address` */
export function parseHostPort(text: string, flag: string, defaultPort: number): HostPort {
  if (isIP(text) === 6) {
    return { host: text, port: defaultPort };
  }
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]*))(?::(\d+))?$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const number = port === undefined ? defaultPort : Number(port);
  if (host === undefined || number < 1 || number > 65535) {
    throw invalid(
      `invalid ${flag} '${text}': it takes an IP address or an interface, with an optional :port`,
    );
  }
  return { host, port: number };
}

export function joinHostPort(host: string, port: number): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The host of `host:port`. */
export function hostOf(address: string): string {
  return parseHostPort(address, 'address', DEFAULT_CLUSTER_PORT).host;
}

/** The interface's first address (IPv4 before IPv6), or the address itself. */
function resolveHost(host: string, flag: string): string {
  if (isIP(host) !== 0) {
    return host;
  }
  const addresses = networkInterfaces()[host];
  if (addresses === undefined) {
    throw invalid(`${flag} '${host}' is neither an IP address nor an interface of this machine`);
  }
  const usable = addresses.filter((address) => !address.address.startsWith('fe80:'));
  const chosen = usable.find((address) => address.family === 'IPv4') ?? usable[0];
  if (chosen === undefined) {
    throw invalid(`interface '${host}' has no usable address`);
  }
  return chosen.address;
}

/** The addresses of this machine by interface, as node:os returns them. */
export type Interfaces = Readonly<
  Record<
    string,
    readonly { readonly address: string; readonly family: string; readonly internal?: boolean }[] | undefined
  >
>;

/** A host gives itself such an address when DHCP fails. */
const LINK_LOCAL = /^(fe80:|169\.254\.)/;
/** Interfaces of containers. No node advertises their addresses. */
const VIRTUAL = /^(docker|veth|br-|skein|sk-)/;

/**
 * The address that a node advertises by default: its only IPv4 address, or without IPv4 its only IPv6 address.
 * @param source of the route to the manager. It decides among several
 * @throws SkeinError `bad-address` if there is none, or if there are several, which it lists
 */
export function systemAddress(machine: Interfaces = networkInterfaces(), source?: string): string {
  const all = Object.entries(machine).flatMap(([name, addresses]) =>
    VIRTUAL.test(name) ? [] : (addresses ?? []).map((each) => ({ name, ...each })),
  );
  const usable = all.filter(({ internal, address }) => internal !== true && !address.startsWith('fe80:'));
  const four = usable.filter(({ family }) => family === 'IPv4');
  const found = four.length > 0 ? four : usable;
  const [first, second] = found;
  if (found.length !== 1 && source !== undefined) {
    return source;
  }
  if (first === undefined) {
    throw invalid('could not find an address to advertise: name one with --advertise-addr');
  }
  if (second !== undefined) {
    const list = found.map(({ name, address }) => `${address} on interface ${name}`).join(', ');
    throw invalid(
      `could not choose an IP address to advertise since this system has multiple addresses (${list}) - specify one with --advertise-addr`,
    );
  }
  return first.address;
}

export interface NodeAddresses {
  /** `host:port` to bind. */
  readonly listenAddress: string;
  /** `host:port` told to others. */
  readonly advertiseAddress: string;
  /** Address of the VTEP. */
  readonly dataPathAddress: string;
}

/**
 * By default a node listens on all IPv4 addresses. A node that advertises an IPv6 address listens on the addresses of
 * both families, because others could not reach it otherwise.
 * @param source see `systemAddress`
 * @throws SkeinError `bad-address` with Docker's wording
 */
export function resolveAddresses(
  request: {
    readonly listenAddr: string;
    readonly advertiseAddr: string;
    readonly dataPathAddr: string;
  },
  source?: string,
): NodeAddresses {
  const listen = parseHostPort(
    request.listenAddr === '' ? '0.0.0.0' : request.listenAddr,
    '--listen-addr',
    DEFAULT_CLUSTER_PORT,
  );
  const bindHost = listen.host === '' ? '0.0.0.0' : resolveHost(listen.host, '--listen-addr');
  const unspecified = bindHost === '0.0.0.0' || bindHost === '::';
  const advertise =
    request.advertiseAddr === ''
      ? { host: unspecified ? systemAddress(networkInterfaces(), source) : bindHost, port: listen.port }
      : parseHostPort(request.advertiseAddr, '--advertise-addr', listen.port);
  const advertiseHost = resolveHost(advertise.host, '--advertise-addr');
  if (advertiseHost === '0.0.0.0' || advertiseHost === '::') {
    throw invalid('advertise address must be a non-zero IP address');
  }
  const listenHost = bindHost === '0.0.0.0' && isIP(advertiseHost) === 6 ? '::' : bindHost;
  return {
    listenAddress: joinHostPort(listenHost, listen.port),
    advertiseAddress: joinHostPort(advertiseHost, advertise.port),
    dataPathAddress:
      request.dataPathAddr === '' ? advertiseHost : resolveHost(request.dataPathAddr, '--data-path-addr'),
  };
}

/**
 * Maps each of these addresses to its interface. Leaves out addresses that this machine does not have, such as a
 * router's.
 */
export function interfacesOf(
  { listenAddress, advertiseAddress, dataPathAddress }: NodeAddresses,
  machine: Interfaces = networkInterfaces(),
): Readonly<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const text of [listenAddress, advertiseAddress, dataPathAddress]) {
    const { host } = parseHostPort(text, 'address', DEFAULT_CLUSTER_PORT);
    const on = Object.entries(machine).find(([, addresses]) =>
      addresses?.some(({ address }) => address === host),
    );
    if (on !== undefined) {
      found[host] = on[0];
    }
  }
  return found;
}

/**
 * Replaces addresses that this machine has lost. The first address of the same family on the same interface takes the
 * place of each. Addresses that were never on an interface of this machine stay.
 */
export function addressesNow(
  before: NodeAddresses,
  interfaces: Readonly<Record<string, string>>,
  machine: Interfaces = networkInterfaces(),
): NodeAddresses {
  const all = Object.values(machine).flatMap((addresses) => addresses ?? []);
  const now = (text: string): string => {
    const { host, port } = parseHostPort(text, 'address', DEFAULT_CLUSTER_PORT);
    const on = interfaces[host];
    if (on === undefined || all.some(({ address }) => address === host)) {
      return text;
    }
    const family = isIP(host) === 6 ? 'IPv6' : 'IPv4';
    const next = machine[on]?.find((each) => each.family === family && !LINK_LOCAL.test(each.address));
    return next === undefined ? text : text === host ? next.address : joinHostPort(next.address, port);
  };
  return {
    listenAddress: now(before.listenAddress),
    advertiseAddress: now(before.advertiseAddress),
    dataPathAddress: now(before.dataPathAddress),
  };
}
