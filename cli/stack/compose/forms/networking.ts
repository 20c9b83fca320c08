// The forms of a service's ports, networks and extra hosts.
import { isIP } from 'node:net';
import { entriesOf, itemsOf, refuse, textAt, type Tree, treeOf } from '../tree.ts';
import { type Form, hasVariables, listOf, mapOf, orList, orNull, parsed, record, withTypes } from './form.ts';
import { between, emptyHint, INTEGER, OPTIONS, scalar, TEXT, TEXT_SET, wholeNumber } from './values.ts';

const LAST_PORT = 65535;

function rangeOf(text: string): { readonly first: number; readonly size: number } | undefined {
  const [, from = '', to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const last = wholeNumber(to, Number(from), LAST_PORT);
  return last === undefined ? undefined : { first: Number(from), size: last - Number(from) + 1 };
}

const withoutBrackets = (address: string) => address.replace(/^\[(.*)\]$/, '$1');

const PORT = record(
  {
    name: TEXT,
    mode: scalar('string', 'ingress or host', (text) => /^(?:ingress|host|)$/.exec(text.toLowerCase())?.[0]),
    host_ip: scalar('string', 'bound to an IP address, such as 127.0.0.1', (text) =>
      isIP(text) ? text : undefined,
    ),
    target: between(1, LAST_PORT),
    published: scalar('number', `a port up to ${LAST_PORT}, or a range`, (text) =>
      text === '' || rangeOf(text) ? text : undefined,
    ),
    protocol: scalar(
      'string',
      'tcp, udp or sctp',
      (text) => /^(?:tcp|udp|sctp|)$/.exec(text.toLowerCase())?.[0],
    ),
    app_protocol: TEXT,
  },
  { required: ['target'], defaults: () => ({ mode: 'ingress', protocol: 'tcp' }) },
);

/** One long form for each port of a range. */
function longPorts(tree: Tree): Tree[] {
  if (tree.value instanceof Map || hasVariables(tree)) {
    return [tree];
  }
  const parts = String(tree.value).split(':');
  const [, inner = '', protocol] =
    /^([\d-]+)(?:\/(tcp|udp|sctp)?)?$/.exec(parts.pop()?.toLowerCase() ?? '') ?? [];
  const outer = parts.pop() ?? '';
  const address = withoutBrackets(parts.join(':'));
  const targets = rangeOf(inner);
  const published = rangeOf(outer);
  if (targets === undefined || (outer !== '' && published === undefined)) {
    refuse(
      tree,
      `must look like 80, 8080:80 or 127.0.0.1:53:53/udp, with ports up to ${LAST_PORT}${emptyHint(tree)}`,
    );
  }
  if (published !== undefined && targets.size > 1 && targets.size !== published.size) {
    refuse(tree, 'both ranges must have the same number of ports');
  }
  tree.origin.scope.tally.count(tree.origin, 3 * targets.size);
  const ports = Array.from({ length: targets.size }, (_item, index) => ({
    host_ip: address || undefined,
    target: targets.first + index,
    published: published && (published.size === targets.size ? String(published.first + index) : outer),
    protocol,
  }));
  // Compose sorts the ports of a range as text.
  return ports
    .sort((a, b) => (`${a.target}` < `${b.target}` ? -1 : 1))
    .map((port) => treeOf(port, tree.origin));
}

const PORT_LIST = listOf(parsed(PORT), (port) =>
  [
    textAt(port, 'host_ip') ?? '0.0.0.0',
    textAt(port, 'published'),
    textAt(port, 'target') ?? textAt(port),
    textAt(port, 'protocol') ?? 'tcp',
  ].join(' '),
);

export const PORTS: Form = {
  ...PORT_LIST,
  schema: { type: ['array'], items: withTypes(PORT.schema, 'string', 'number') },
  read: (tree) => PORT_LIST.read({ ...tree, value: itemsOf(tree).flatMap(longPorts) }),
};

const ATTACHMENT = record({
  aliases: TEXT_SET,
  driver_opts: OPTIONS,
  gw_priority: INTEGER,
  interface_name: TEXT,
  ipv4_address: TEXT,
  ipv6_address: TEXT,
  link_local_ips: TEXT_SET,
  mac_address: TEXT,
  priority: INTEGER,
});

export const ATTACHMENTS = orList(mapOf(orNull(ATTACHMENT)), (name) => [name, null]);

function hostLines(tree: Tree): Tree[] {
  if (hasVariables(tree)) {
    return [tree];
  }
  const [, name, addresses = ''] = /^([^:=]+)[:=](.*)$/s.exec(String(tree.value)) ?? [];
  if (name === undefined) {
    refuse(tree, `must look like name=address${emptyHint(tree)}`);
  }
  return addresses.split(',').map((address) => treeOf(`${name}=${withoutBrackets(address)}`, tree.origin));
}

export const EXTRA_HOSTS: Form = {
  ...TEXT_SET,
  schema: {
    ...withTypes(TEXT_SET.schema, 'object'),
    additionalProperties: withTypes(TEXT_SET.schema, 'string'),
  },
  read(tree) {
    const ofMapping = entriesOf(tree).flatMap(([name, child]) =>
      (Array.isArray(child.value) ? child.value : [child]).map(({ value, origin }) =>
        treeOf(`${name}=${value}`, origin),
      ),
    );
    return { ...tree, value: [...itemsOf(tree), ...ofMapping].flatMap(hostLines) };
  },
  finish: (tree) =>
    itemsOf(tree)
      .map(({ value }) => String(value))
      .sort(),
};
