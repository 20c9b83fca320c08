// The endpoints that virtual IPs and published ports lead to, and the port at each. Pure.
import { memo } from '../../../shared/memo.ts';
import type { PortConfig, PortProtocol } from '../../../shared/model/networks/endpoint.ts';
import type { ViewEndpoint, ViewService } from '../../../shared/model/networks/view.ts';
import { ipv4Of, ipv6Of } from './addressing.ts';
import type { Backend, BalancedPort } from './balance.ts';
import { hostAddressesOf } from './bound_port.ts';

/**
 * Endpoints of one family, without those that are still starting.
 * @param published leaves out endpoints that do not listen for this port. Absent: the destination port stays unchanged
 */
export function backendsOf(
  endpoints: readonly ViewEndpoint[],
  isV4: boolean,
  published?: PortConfig,
): Backend[] {
  return endpoints
    .filter((endpoint) => endpoint.state !== 'starting')
    .flatMap((endpoint) => {
      const own = published === undefined ? {} : ownPort(endpoint, published);
      return own === undefined
        ? []
        : (isV4 ? ipv4Of : ipv6Of)(endpoint.addresses).map((address) => ({
            address,
            draining: endpoint.state === 'draining',
            ...own,
          }));
    })
    .sort((one, other) => (one.address < other.address ? -1 : 1));
}

/**
 * The port where the endpoint listens, if it is not the port's target. Undefined if it does not listen for the port at
 * all. An update may have changed either number, so the same published port counts first, then the same target.
 */
function ownPort({ ports }: ViewEndpoint, wanted: PortConfig): Pick<Backend, 'port'> | undefined {
  if (ports === undefined) {
    return {};
  }
  const { byPublished, byTarget } = indexesOf(ports)[wanted.protocol];
  const held = byPublished.get(wanted.published) ?? byTarget.get(wanted.target);
  if (held === undefined) {
    return undefined;
  }
  return held.target === wanted.target ? {} : { port: held.target };
}

/** The first port with each number. */
type PortIndex = Readonly<Record<'byPublished' | 'byTarget', ReadonlyMap<number, PortConfig>>>;

/** A service may have thousands of ports, and each is looked up. */
const indexesOf = memo(
  (ports: readonly PortConfig[]): Record<PortProtocol, PortIndex> => ({
    tcp: makeIndex(ports, 'tcp'),
    udp: makeIndex(ports, 'udp'),
    sctp: makeIndex(ports, 'sctp'),
  }),
);

function makeIndex(ports: readonly PortConfig[], protocol: PortProtocol): PortIndex {
  const own = ports.filter((port) => port.protocol === protocol).reverse();
  return {
    byPublished: new Map(own.map((port) => [port.published, port])),
    byTarget: new Map(own.map((port) => [port.target, port])),
  };
}

/** Ports that every node of the cluster answers on. Only the ingress network has them. */
export function meshPortsOf({ ports }: ViewService): PortConfig[] {
  return ports.filter((port) => port.mode === 'ingress' && port.published !== 0);
}

/** The same ports, with the endpoints that they lead to. Ports with the same endpoints share their lists. */
export function balancedMeshPorts(service: ViewService): BalancedPort[] {
  const { endpoints } = service;
  const outdated = endpoints.filter(({ ports }) => ports !== undefined);
  const lists = new Map<string, Pick<BalancedPort, 'backends' | 'backends6'>>();
  return meshPortsOf(service).map((port) => {
    const key = JSON.stringify(outdated.map((endpoint) => ownPort(endpoint, port)));
    const both = lists.get(key) ?? {
      backends: backendsOf(endpoints, true, port),
      backends6: backendsOf(endpoints, false, port),
    };
    lists.set(key, both);
    return {
      protocol: port.protocol,
      published: port.published,
      target: port.target,
      ...hostAddressesOf(port),
      ...both,
      isMesh: true,
    };
  });
}
