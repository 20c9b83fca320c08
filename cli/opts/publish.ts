// --publish: the short form (`127.0.0.1:8080:80/tcp`, ranges) and the long form (`published=…,target=…`).
import { isIP } from 'node:net';
import { addressesOf, withAddresses } from '../../shared/api/port_address.ts';
import type { Port } from '../client/types.ts';
import { UsageError } from '../errors.ts';
import { csvFields, keyValue } from './csv.ts';

const PROTOCOLS = ['tcp', 'udp', 'sctp'];
const MODES = ['ingress', 'host'];
const MAX_PORT = 65_535;

/** @throws UsageError */
export function parsePublish(value: string): Port[] {
  return /=/.test(value) ? [longForm(value)] : shortForm(value);
}

function longForm(value: string): Port {
  let port: Port = { Protocol: 'tcp', PublishMode: 'ingress' };
  for (const field of csvFields(value)) {
    const { key, value: text } = keyValue(field);
    if (text === undefined || text === '') {
      throw new UsageError(`invalid field: ${field}`);
    }
    port = { ...port, ...portField(key, text.toLowerCase()) };
  }
  if (port.TargetPort === undefined) {
    throw new UsageError('missing mandatory field "target"');
  }
  return port;
}

function portField(key: string, value: string): Port {
  switch (key) {
    case 'protocol':
      return { Protocol: oneOf(value, PROTOCOLS, 'protocol') };
    case 'mode':
      return { PublishMode: oneOf(value, MODES, 'publish mode') };
    case 'target':
      return { TargetPort: portNumber(value, 'target') };
    case 'published':
      return { PublishedPort: portNumber(value, 'published') };
    case 'host_ip':
      return onAddress(value);
    default:
      throw new UsageError(`invalid field key: ${key}`);
  }
}

function shortForm(value: string): Port[] {
  const match =
    /^(?:(?:(?<address>\[.*\]|[^:/]+):)?(?<published>[^:/]*):)?(?<target>[^:/]+)(?:\/(?<protocol>\w+))?$/.exec(
      value,
    );
  if (match === null) {
    throw new UsageError(`invalid port format '${value}' (write [address:]published:target/protocol)`);
  }
  const { address, published = '', target = '', protocol = 'tcp' } = match.groups ?? {};
  const inside = range(target);
  const outside = published === '' ? undefined : range(published);
  if (outside !== undefined && outside.length !== inside.length) {
    throw new UsageError(`invalid ranges specified for container and host ports: ${target} and ${published}`);
  }
  return inside.map((port, index) => {
    const to = outside?.[index];
    return {
      ...(address !== undefined && onAddress(address)),
      Protocol: oneOf(protocol.toLowerCase(), PROTOCOLS, 'protocol'),
      TargetPort: port,
      ...(to !== undefined && { PublishedPort: to }),
      PublishMode: 'ingress',
    };
  });
}

function onAddress(text: string): Port {
  const address = text.replace(/^\[(.*)\]$/, '$1');
  if (isIP(address) === 0) {
    throw new UsageError(`invalid IP address '${text}' (write for example 127.0.0.1 or [::1])`);
  }
  return { Name: withAddresses('', [address]) };
}

/** Makes one port of those that differ only in their address. */
export function mergeAddresses(ports: readonly Port[]): Port[] {
  const merged = new Map<string | Port, Port>();
  for (const port of ports) {
    const own = addressesOf(port.Name);
    const key =
      own === undefined
        ? port
        : [port.PublishedPort, port.TargetPort, port.Protocol, port.PublishMode].join();
    const before = addressesOf(merged.get(key)?.Name);
    merged.set(key, before && own ? { ...port, Name: withAddresses('', [...before, ...own]) } : port);
  }
  return [...merged.values()];
}

function range(text: string): number[] {
  const [from = '', to = from, ...rest] = text.split('-');
  const first = portNumber(from);
  const last = portNumber(to);
  if (rest.length > 0 || last < first) {
    throw new UsageError(`invalid port range: ${text}`);
  }
  return Array.from({ length: last - first + 1 }, (_value, index) => first + index);
}

/** @param what `target` or `published`, when the text names it */
function portNumber(text: string, what = ''): number {
  const port = Number(text);
  if (!/^\d+$/.test(text) || port > MAX_PORT || port === 0) {
    const name = what === '' ? 'port' : `${what} port`;
    throw new UsageError(`invalid ${name} '${text}': it takes a number from 1 to ${MAX_PORT}`);
  }
  return port;
}

function oneOf(value: string, words: readonly string[], what: string): string {
  if (!words.includes(value)) {
    throw new UsageError(`invalid ${what} value '${value}' (must be ${words.join(', ')})`);
  }
  return value;
}
