// The container's /etc/resolv.conf, and what the host's one says of name servers. Pure.
import type { DnsConfig } from '../../../shared/model/container.ts';
import { cidrHasIp, parseCidr, parseIp } from '../../../shared/model/networks/cidr.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';

/** The name server's address in every container, as in Docker. */
export const RESOLVER_ADDRESS = '127.0.0.11';

/** Text for the container: skein's name server, with the search domains and options of the task, or the host's. */
export function resolvConf(dns: DnsConfig | undefined, hostResolvConf: string): string {
  const host = (keyword: string): string[] =>
    hostResolvConf
      .split('\n')
      .filter((line) => line.startsWith(`${keyword} `))
      .flatMap((line) => line.split(/\s+/).slice(1))
      .filter((word) => word !== '');
  const search = dns !== undefined && dns.search.length > 0 ? dns.search : host('search');
  const options = dns !== undefined && dns.options.length > 0 ? dns.options : host('options');
  const all = options.some((option) => option.startsWith('ndots:')) ? options : [...options, 'ndots:0'];
  return [
    ...(search.length > 0 && search[0] !== '.' ? [`search ${search.join(' ')}`] : []),
    `nameserver ${RESOLVER_ADDRESS}`,
    `options ${all.join(' ')}`,
    '',
  ].join('\n');
}

/** Servers for names that the cluster does not know: the task's, or the host's. */
export function upstreamServers(dns: DnsConfig | undefined, hostResolvConf: string): string[] {
  if (dns !== undefined && dns.nameservers.length > 0) {
    return [...dns.nameservers];
  }
  return hostResolvConf
    .split('\n')
    .flatMap((line) => /^nameserver\s+(\S+)/.exec(line)?.[1] ?? [])
    .filter((address) => !address.includes('%'));
}

/** True if the task names a server on one of its own networks, which the host cannot reach. */
export function namesNeighbour(dns: DnsConfig | undefined, views: readonly NetworkView[]): boolean {
  return (dns?.nameservers ?? []).some((server) => {
    const ip = parseIp(server);
    return views
      .flatMap(({ subnets }) => subnets.flatMap(({ subnet }) => parseCidr(subnet) ?? []))
      .some((subnet) => ip !== undefined && cidrHasIp(subnet, ip));
  });
}
