// Host-mode ports of this node's tasks: which task has which port, and free ports on request. Refuses a port that a
// service publishes on every node or that a process of the host uses. It finds the latter by binding the port for a
// moment.
import { closeSync } from 'node:fs';
import { SkeinError } from '../../../shared/errors.ts';
import type { PortProtocol } from '../../../shared/model/networks/endpoint.ts';
import { isId } from '../../../shared/ids.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { openSocket } from '../../kernel/sockets/socket.ts';
import type { HostPortConfig } from '../api.ts';
import { hostAddressMissing, hostPortTaken } from '../errors.ts';
import type { HostSide } from './host_side.ts';
import { portName } from './port_decision.ts';

/** The kernel's default range of ephemeral ports. Docker takes free host ports from it too. */
const FIRST_FREE = 32_768;
const LAST_FREE = 60_999;
/** Numbers for `HostPortConfig.inner`. Hardly anybody publishes them. */
const INNER = { first: 61_000, last: 65_535 };

interface Holder {
  readonly taskId: Id;
  /** Undefined: all. */
  readonly addresses: readonly string[] | undefined;
}

export interface HostPortsDependencies {
  readonly host: Pick<HostSide, 'namespaceFd' | 'hasIpv6'>;
  /** Ports that services publish on every node, by `portName`. */
  readonly meshPorts: () => ReadonlySet<string>;
}

export class HostPorts {
  private readonly dependencies: HostPortsDependencies;
  private readonly anyAddresses: readonly string[];
  /** By `portName`. */
  private readonly holders = new Map<string, readonly Holder[]>();

  constructor(dependencies: HostPortsDependencies) {
    this.dependencies = dependencies;
    this.anyAddresses = dependencies.host.hasIpv6 ? ['0.0.0.0', '::'] : ['0.0.0.0'];
  }

  /** All or none. @throws SkeinError `host-port-taken`, or `host-ports-exhausted` */
  claim(taskId: Id, ports: readonly HostPortConfig[]): HostPortConfig[] {
    const meshPorts = this.dependencies.meshPorts();
    this.release(taskId);
    try {
      return ports.map((port) => this.claimOne(taskId, port, meshPorts));
    } catch (error) {
      this.release(taskId);
      throw error;
    }
  }

  adopt(taskId: Id, ports: readonly HostPortConfig[]): void {
    const hold = (name: string, addresses: Holder['addresses']) =>
      this.holders.set(name, [...(this.holders.get(name) ?? []), { taskId, addresses }]);
    for (const port of ports) {
      hold(portName(port), port.hostAddresses);
      if (port.inner !== undefined) {
        hold(portName({ ...port, published: port.inner }), undefined);
      }
    }
  }

  release(taskId: Id): void {
    for (const [name, holders] of this.holders) {
      const others = holders.filter((holder) => holder.taskId !== taskId);
      if (others.length === 0) {
        this.holders.delete(name);
      } else {
        this.holders.set(name, others);
      }
    }
  }

  private claimOne(taskId: Id, asked: HostPortConfig, meshPorts: ReadonlySet<string>): HostPortConfig {
    const { publishedLast, ...port } = asked;
    const { protocol, hostAddresses = this.anyAddresses } = port;
    const range =
      publishedLast === undefined
        ? { first: FIRST_FREE, last: LAST_FREE }
        : { first: port.published, last: publishedLast };
    const isAnyOf = port.published === 0 || publishedLast !== undefined;
    const published = isAnyOf ? this.findFree(protocol, hostAddresses, range, meshPorts) : port.published;
    const name = portName({ protocol, published });
    const rival = this.holders
      .get(name)
      ?.find(({ addresses }) => overlap(addresses, port.hostAddresses))?.taskId;
    if (rival !== undefined) {
      throw hostPortTaken(protocol, published, rival === taskId ? 'the same container' : holderName(rival));
    }
    if (meshPorts.has(name)) {
      throw hostPortTaken(protocol, published, 'a service that publishes it on every node');
    }
    if (!this.isFreeOnHost(protocol, hostAddresses, published)) {
      throw hostPortTaken(protocol, published, 'a process of the host');
    }
    const inner = this.holders.has(name) && { inner: this.findFree(protocol, [], INNER, meshPorts) };
    const claimed = { ...port, published, ...inner };
    this.adopt(taskId, [claimed]);
    return claimed;
  }

  private findFree(
    protocol: PortProtocol,
    addresses: readonly string[],
    { first, last }: { readonly first: number; readonly last: number },
    meshPorts: ReadonlySet<string>,
  ): number {
    for (let published = first; published <= last; published += 1) {
      const name = portName({ protocol, published });
      const isTaken = this.holders.has(name) || meshPorts.has(name);
      if (!isTaken && this.isFreeOnHost(protocol, addresses, published)) {
        return published;
      }
    }
    throw new SkeinError(
      'exhausted',
      'host-ports-exhausted',
      `no free ${protocol} port from ${first} to ${last} on this host`,
    );
  }

  /** @throws SkeinError `host-address-missing` */
  private isFreeOnHost(protocol: PortProtocol, addresses: readonly string[], port: number): boolean {
    if (protocol === 'sctp') {
      return true;
    }
    return addresses.every((address) => {
      try {
        closeSync(openSocket(this.dependencies.host.namespaceFd, protocol, address, port));
        return true;
      } catch (error) {
        if (hasErrno(error, 'EADDRINUSE')) {
          return false;
        }
        throw hasErrno(error, 'EADDRNOTAVAIL') ? hostAddressMissing(address) : error;
      }
    });
  }
}

function overlap(one: Holder['addresses'], other: Holder['addresses']): boolean {
  return one === undefined || other === undefined || one.some((address) => other.includes(address));
}

/** Plain containers have longer ids than tasks. */
function holderName(id: Id): string {
  return isId(id) ? `task ${id}` : `container ${id.slice(0, 12)}`;
}
