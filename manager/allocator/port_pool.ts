// Ports published in ingress mode. Each protocol and number has one owner in the whole cluster.
import type { PortProtocol } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';

/** The range for ports that the user did not choose, as in Swarm. */
const DYNAMIC_PORT_LOW = 30000;
const DYNAMIC_PORT_HIGH = 32767;
const DYNAMIC_PORT_COUNT = DYNAMIC_PORT_HIGH - DYNAMIC_PORT_LOW + 1;

export class PortPool {
  private readonly holders = new Map<string, Id>();
  /** Next-fit, so that a released port rests before another service gets it. */
  private readonly next = new Map<PortProtocol, number>();

  holder(protocol: PortProtocol, port: number): Id | undefined {
    return this.holders.get(portKey(protocol, port));
  }

  /** True when the owner now holds the port. */
  claim(protocol: PortProtocol, port: number, owner: Id): boolean {
    const key = portKey(protocol, port);
    const holder = this.holders.get(key);
    if (holder !== undefined && holder !== owner) {
      return false;
    }
    this.holders.set(key, owner);
    return true;
  }

  /** True when the port became free. */
  release(protocol: PortProtocol, port: number, owner: Id): boolean {
    const key = portKey(protocol, port);
    return this.holders.get(key) === owner && this.holders.delete(key);
  }

  /**
   * Takes a port of the dynamic range; undefined when all are in use.
   * @param isReserved true for ports to skip
   */
  take(protocol: PortProtocol, owner: Id, isReserved: (port: number) => boolean): number | undefined {
    const start = this.next.get(protocol) ?? 0;
    for (let step = 0; step < DYNAMIC_PORT_COUNT; step += 1) {
      const offset = (start + step) % DYNAMIC_PORT_COUNT;
      const port = DYNAMIC_PORT_LOW + offset;
      if (this.holder(protocol, port) === undefined && !isReserved(port)) {
        this.holders.set(portKey(protocol, port), owner);
        this.next.set(protocol, (offset + 1) % DYNAMIC_PORT_COUNT);
        return port;
      }
    }
    return undefined;
  }
}

export function portKey(protocol: PortProtocol, port: number): string {
  return `${protocol}:${port}`;
}
