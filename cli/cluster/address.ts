// Chooses the address by which the other nodes reach a host. Pure.
import { BlockList, isIP } from 'node:net';
import { type HostFacts, isInCluster } from './facts.ts';

/**
 * @param wish an address or an interface
 * @param first the address of the first host, unless this is the first
 * @returns empty if none fits
 */
export function chooseAddress(host: HostFacts, wish: string | undefined, first = ''): string {
  if (isInCluster(host)) {
    return host.daemon?.address ?? '';
  }
  if (wish !== undefined && isIP(wish) !== 0) {
    return wish;
  }
  const own = host.addresses.filter(({ device }) => wish === undefined || device === wish);
  // All tunnels use one family.
  const family = isIP(first) || (own.some(({ ip }) => isIP(ip) === 4) ? 4 : 6);
  const fitting = own.filter(({ ip }) => isIP(ip) === family);
  const near = fitting.filter(({ ip, bits }) => isInSubnet(first, ip, bits));
  const best = near.length > 0 ? near : fitting;
  const chosen = best.find(({ ip }) => ip === host.sshAddress) ?? best[0];
  // A host without iproute2 lists no addresses.
  return chosen?.ip ?? (wish === undefined && own.length === 0 ? host.sshAddress : '');
}

function isInSubnet(address: string, ip: string, bits: number): boolean {
  const family = isIP(ip) === 4 ? 'ipv4' : 'ipv6';
  const subnet = new BlockList();
  subnet.addSubnet(ip, bits, family);
  return address !== '' && subnet.check(address, family);
}

export function withPort(address: string, port: number): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}
