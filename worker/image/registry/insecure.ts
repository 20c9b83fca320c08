// Decides which registries need no valid certificate and no TLS. As in dockerd, these are local ones, those that the operator
// names, and those in address ranges that the operator names.
import { isIP } from 'node:net';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import type { Clock } from '../../../shared/clock.ts';
import { type Cidr, cidrHasIp, parseCidr, parseIp } from '../../../shared/model/networks/cidr.ts';
import type { Network } from './network.ts';
import { isLoopback, type ProxyRules } from './proxy.ts';

export interface InsecureHostsDependencies {
  readonly clock: Clock;
  readonly network: Network;
  readonly proxies: ProxyRules;
}

/** Addresses of this machine, to which names may lead too. */
const LOCAL = ['127.0.0.0/8', '::1/128'];
/** If DNS does not answer within this time, the registry needs a certificate. */
const RESOLVE_MS = 3_000;

export class InsecureHosts {
  private readonly dependencies: InsecureHostsDependencies;
  private readonly names: ReadonlySet<string>;
  private readonly ranges: readonly Cidr[];

  constructor(dependencies: InsecureHostsDependencies, insecure: readonly string[]) {
    this.dependencies = dependencies;
    this.ranges = [...LOCAL, ...insecure].flatMap((text) => parseCidr(text) ?? []);
    this.names = new Set(insecure);
  }

  /** @param name `host[:port]` */
  async has(name: string): Promise<boolean> {
    const host = name.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
    if (this.names.has(name) || isLoopback(host)) {
      return true;
    }
    const addresses = isIP(host) === 0 ? await this.addressesOf(name, host) : [host];
    return addresses
      .flatMap((text) => parseIp(text) ?? [])
      .some((address) => this.ranges.some((range) => cidrHasIp(range, address)));
  }

  /** None for a host without an address, or behind a proxy, which alone may know the name. */
  private async addressesOf(name: string, host: string): Promise<readonly string[]> {
    const { clock, network, proxies } = this.dependencies;
    if (proxies.proxyFor(new URL(`https://${name}`)) !== undefined) {
      return [];
    }
    const resolved = withTimeLimit({ clock, limitMs: RESOLVE_MS }, (signal) =>
      untilAborted(network.resolve(host), signal),
    );
    return resolved.catch(() => []);
  }
}
