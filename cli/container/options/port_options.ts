// -p and --expose of docker run: `[address:][port:]target[/protocol]`, with ranges.
import { UsageError } from '../../errors.ts';
import { csvFields, keyValue } from '../../opts/csv.ts';

const PORT_MAX = 65_535;
const PROTOCOLS = ['tcp', 'udp', 'sctp'];

interface Binding {
  readonly HostIp: string;
  readonly HostPort: string;
}

/** Docker's PortBindings, by `80/tcp`. @throws UsageError */
export function portBindings(values: readonly string[]): Record<string, readonly Binding[]> {
  const bindings: Record<string, readonly Binding[]> = {};
  for (const value of values) {
    for (const [port, binding] of published(value.includes('=') ? shortForm(value) : value)) {
      bindings[port] = [...(bindings[port] ?? []), binding];
    }
  }
  return bindings;
}

/** Ports as Docker's ExposedPorts names them. @throws UsageError */
export function exposedPorts(values: readonly string[]): readonly string[] {
  return values.flatMap((value) => {
    const { ports, protocol } = target(value, value);
    return ports.map((port) => `${port}/${protocol}`);
  });
}

function published(value: string): readonly (readonly [port: string, binding: Binding])[] {
  const match = /^(?:(?<ip>\[[^\]]*\]|[^:]*):)??(?:(?<host>[\d-]*):)?(?<inside>[^:]+)$/.exec(value);
  if (match === null) {
    throw new UsageError(`invalid publish opts format (should be name=value but got '${value}')`);
  }
  const { ip = '', host = '', inside = '' } = match.groups ?? {};
  const { ports, protocol } = target(inside, value);
  const outside = host === '' ? [] : range(host, value);
  if (outside.length > 0 && outside.length !== ports.length && ports.length !== 1) {
    throw new UsageError(`invalid ranges specified for container and host Ports: ${inside} and ${host}`);
  }
  return ports.map((port, at) => [
    `${port}/${protocol}`,
    {
      HostIp: ip.replace(/^\[(.*)\]$/, '$1'),
      // One port of the container gets a free one of the host's range.
      HostPort: outside.length === ports.length ? String(outside[at]) : host,
    },
  ]);
}

function shortForm(value: string): string {
  const fields = new Map(csvFields(value).map((field) => [keyValue(field).key, keyValue(field).value ?? '']));
  const unknown = [...fields.keys()].find(
    (key) => !['target', 'published', 'protocol', 'mode'].includes(key),
  );
  if (unknown !== undefined || !fields.has('target')) {
    throw new UsageError(`invalid publish opts format: ${value}`);
  }
  const { published: host = '', target: inside = '', protocol = 'tcp' } = Object.fromEntries(fields);
  return `${host === '' ? '' : `${host}:`}${inside}/${protocol}`;
}

function target(
  text: string,
  whole: string,
): { readonly ports: readonly number[]; readonly protocol: string } {
  const [ports = '', protocol = 'tcp', ...more] = text.split('/');
  if (more.length > 0 || !PROTOCOLS.includes(protocol.toLowerCase())) {
    throw new UsageError(`invalid proto: ${protocol} in ${whole}`);
  }
  return { ports: range(ports, whole), protocol: protocol.toLowerCase() };
}

function range(text: string, whole: string): readonly number[] {
  const [, first = '', last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (first === '' || to < from || to > PORT_MAX) {
    throw new UsageError(`invalid port in ${whole}: write a number up to ${PORT_MAX}, or a range as 80-90`);
  }
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
}
