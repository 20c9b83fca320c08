// Decides where one sandbox's queries for outside names go, and whether they leave from the host's namespace or from its own.
import type { DnsConfig } from '../../../shared/model/container.ts';
import { once } from '../../../shared/once.ts';
import type { Upstream } from '../dns/upstream.ts';
import type { HostResolvConf } from '../host/host_resolv_conf.ts';
import { RESOLVER_ADDRESS, upstreamServers } from './resolv_conf.ts';

const LOOPBACK = /^(?:127\.|::1$)/;

export interface ForwardingDependencies {
  readonly upstream: Upstream;
  readonly hostResolvConf: HostResolvConf;
}

export interface ForwardingOptions {
  /** The sandbox's. */
  readonly namespace: string;
  readonly dns: DnsConfig | undefined;
  readonly hasWayOut: () => boolean;
  /** Queries must take the sandbox's own routes. */
  readonly isInside: () => boolean;
}

export class Forwarding {
  private readonly dependencies: ForwardingDependencies;
  private readonly options: ForwardingOptions;
  private readonly inside = once(() => this.dependencies.upstream.within(this.options.namespace));

  constructor(dependencies: ForwardingDependencies, options: ForwardingOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  async servers(): Promise<readonly string[]> {
    const { hostResolvConf } = this.dependencies;
    const { dns, hasWayOut, isInside } = this.options;
    const all = upstreamServers(dns, await hostResolvConf.recent());
    if (!isInside()) {
      // A task without a way out must not reach outside through the host.
      return hasWayOut() ? all : [];
    }
    if (dns?.nameservers.length) {
      return all.filter((server) => server !== RESOLVER_ADDRESS);
    }
    // The host's loopback is out of reach from inside.
    const reachable = all.filter((server) => !LOOPBACK.test(server));
    return reachable.length > 0
      ? reachable
      : upstreamServers(undefined, await hostResolvConf.behindStub().recent());
  }

  ask(query: Buffer, servers: readonly string[], stream: boolean): Promise<Buffer> {
    return (this.options.isInside() ? this.inside() : this.dependencies.upstream).ask(query, servers, stream);
  }
}
