// Remembers whether this host forwarded packets before skein switched forwarding on, and which links it had. If it did
// not forward, it must still not do so between those links, or neighbours could use it as a router. The first daemon
// after a boot decides this once.
import { readFileSync } from 'node:fs';
import type { Logger } from '../../../shared/log.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import type { LinkState } from '../../kernel/netlink/rtnetlink_read.ts';
import { readSysctl } from '../../kernel/sysctl.ts';
import { HOST_LINK_PREFIX } from '../desired/addressing.ts';
import type { HostLegs } from '../table/nft_host.ts';
import { writeRecord } from './host_records.ts';

/**
 * Kinds of links that lead to other machines: hardware (which has no kind), links built on it, and those of a host that
 * is a container itself. Bridges and tunnels belong to software that wants forwarding.
 */
const KINDS: ReadonlySet<string> = new Set(['', 'vlan', 'bond', 'team', 'veth']);
/** Each pair of links is an entry of the table. A host with more links is made for forwarding. */
const MAX_LINKS = 32;

/** Whether there are links to keep apart. */
export function areApart({ families, links }: HostLegs): boolean {
  return families.length > 0 && links.length > 1;
}

/**
 * @param path file that remembers the decision, because the next daemon always finds forwarding on
 * @param present reads the links of the host's namespace; called only if there is no decision yet
 */
export function decideLegs(
  { path, log }: { readonly path: string; readonly log: Logger },
  namespace: NamespaceRef,
  present: () => readonly LinkState[],
): HostLegs {
  const decided = readLegs(path);
  if (decided !== undefined) {
    return decided;
  }
  const families = [
    ...(readSysctl(namespace, 'net/ipv4/ip_forward') === '0' ? (['ipv4'] as const) : []),
    ...(readSysctl(namespace, 'net/ipv6/conf/all/forwarding') === '0' ? (['ipv6'] as const) : []),
  ];
  const links = present()
    .filter(({ kind }) => KINDS.has(kind))
    .map(({ name }) => name)
    .filter((name) => name !== 'lo' && !name.startsWith(HOST_LINK_PREFIX) && /^[\w.:-]+$/.test(name))
    .slice(0, MAX_LINKS);
  const legs = { families, links };
  if (areApart(legs)) {
    log.info(legs, 'forwarding is on for containers; the host does not forward between these links');
  }
  writeRecord(path, legs);
  return legs;
}

/** The decision since the last boot; undefined if there is none yet. */
export function readLegs(path: string): HostLegs | undefined {
  try {
    const legs: HostLegs = JSON.parse(readFileSync(path, 'utf8'));
    return legs;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
}
