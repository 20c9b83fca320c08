// Asks the DNS where the record of a challenge belongs, and whether it has arrived. Only the zone's own servers are asked
// for the record, because a resolver would remember that it was missing.
import { Resolver } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { OrderError } from '../errors.ts';
import type { NameServers, Sighting, TxtRecord } from './api.ts';

const QUERY = { timeout: 2_000, tries: 2 };
const MAX_ALIASES = 8;
/** The root zone has as many. */
const MAX_SERVERS = 13;
/** The name goes to a shell script, and the owner of any zone may have chosen it. */
const PLAIN_NAME = /^\w[\w-]{0,62}(?:\.\w[\w-]{0,62})+$/;

/** @param port of the zones' servers */
export function nameServers(port = 53): NameServers {
  return {
    recordName: (host, { resolver }, signal) => asking(resolver, signal, (dns) => recordName(dns, host)),
    async look(record, { resolver }, signal) {
      const addresses = await asking(resolver, signal, (dns) => serversOf(dns, record.name));
      const sightings = await Promise.all(
        addresses.map((address) =>
          asking(`${isIPv6(address) ? `[${address}]` : address}:${port}`, signal, (dns) => look(dns, record)),
        ),
      );
      return (['missing', 'shown'] as const).find((one) => sightings.includes(one)) ?? 'unknown';
    },
  };
}

/** @param server empty: the host's resolvers */
async function asking<T>(
  server: string,
  signal: AbortSignal,
  ask: (dns: Resolver) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const dns = new Resolver(QUERY);
  if (server !== '') {
    dns.setServers([server]);
  }
  const cancel = () => dns.cancel();
  signal.addEventListener('abort', cancel);
  try {
    return await ask(dns);
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

async function recordName(dns: Resolver, host: string): Promise<string> {
  const domain = host.replace(/^\*\./, '');
  let name = `_acme-challenge.${domain}`;
  let next = await aliasOf(dns, name);
  // `*.example.com CNAME` answers for every name, until the name has a record of its own.
  if (next !== undefined && next === (await aliasOf(dns, `_no-such-name.${domain}`))) {
    return name;
  }
  for (let hops = 0; next !== undefined; hops += 1) {
    if (hops === MAX_ALIASES || !PLAIN_NAME.test(next)) {
      throw new OrderError(
        'unavailable',
        `the CNAMEs of _acme-challenge.${domain} form a circle, or lead to no plain name`,
      );
    }
    name = next;
    next = await aliasOf(dns, name);
  }
  return name;
}

async function aliasOf(dns: Resolver, name: string): Promise<string | undefined> {
  return (await found(dns.resolveCname(name)))[0]?.toLowerCase();
}

/** One address of each server of the nearest zone. */
async function serversOf(dns: Resolver, name: string): Promise<readonly string[]> {
  for (let zone = name; zone.includes('.'); zone = zone.slice(zone.indexOf('.') + 1)) {
    const servers = await found(dns.resolveNs(zone));
    // For an alias, the resolver names the servers of its target.
    if (servers.length > 0 && (await aliasOf(dns, zone)) === undefined) {
      const addresses = await Promise.all(
        servers.slice(0, MAX_SERVERS).map((server) => addressOf(dns, server)),
      );
      return addresses.filter((address) => address !== undefined);
    }
  }
  return [];
}

async function addressOf(dns: Resolver, server: string): Promise<string | undefined> {
  return (await found(dns.resolve4(server)))[0] ?? (await found(dns.resolve6(server)))[0];
}

async function look(dns: Resolver, { name, value }: TxtRecord): Promise<Sighting> {
  try {
    return (await dns.resolveTxt(name)).some((parts) => parts.join('') === value) ? 'shown' : 'missing';
  } catch (error) {
    return hasErrno(error, 'ENODATA', 'ENOTFOUND') ? 'missing' : 'unknown';
  }
}

/** A resolver that fails must not stop an order, because the CA has its own. */
function found(query: Promise<readonly string[]>): Promise<readonly string[]> {
  return query.catch((error: unknown) => (hasErrno(error, 'ECANCELLED') ? Promise.reject(error) : []));
}
