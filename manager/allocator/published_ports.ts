// Resolves the ports of a service's spec: claims those with a number, and chooses a number for open ones. An open port
// keeps the number that it had. A service may have thousands of ports, so none is searched in a list.
import { type ClusterPort, clusterPorts } from '../../shared/model/networks/cluster_ports.ts';
import type { PortConfig } from '../../shared/model/networks/endpoint.ts';
import type { Service } from '../../shared/model/service.ts';
import type { ReadView } from '../store/api.ts';
import { type PortPool, portKey } from './port_pool.ts';
import type { Wait } from './waiting.ts';

interface Surroundings {
  readonly view: ReadView;
  readonly pool: PortPool;
  /** Gets a step for each port that was taken from the pool. */
  readonly undo: (() => void)[];
}

/** The ports in the order of the spec, or the reason to wait. */
export function publishPorts(
  service: Service,
  wanted: readonly PortConfig[],
  around: Surroundings,
): { readonly ports: readonly PortConfig[] } | { readonly wait: Wait } {
  const { view, pool, undo } = around;
  // Ports with a number come first, so that an open port does not take that number.
  const numbered = wanted.filter(({ published }) => published !== 0);
  for (const port of numbered.filter(({ mode }) => mode !== 'host')) {
    const wait = claim(service, port, around);
    if (wait !== undefined) {
      return { wait };
    }
  }
  const held = heldPorts(
    service,
    new Set(numbered.map(({ protocol, published }) => portKey(protocol, published))),
  );
  const isReserved = reservedPorts(view);
  const ports: PortConfig[] = [];
  for (const port of wanted) {
    // The node chooses open ports in host mode.
    const known = port.published !== 0 || port.mode === 'host' ? port : held.get(likeness(port))?.pop();
    if (known !== undefined) {
      ports.push(known);
      continue;
    }
    const { protocol } = port;
    const published = pool.take(protocol, service.id, (number) => isReserved({ ...port, published: number }));
    if (published === undefined) {
      const reason = `no free ${protocol} port is left between 30000 and 32767: choose a published port`;
      return { wait: { reason, keys: [`port:${protocol}`] } };
    }
    undo.push(() => pool.release(protocol, published, service.id));
    ports.push({ ...port, published });
  }
  return { ports };
}

function claim(
  service: Service,
  { protocol, published }: PortConfig,
  { view, pool, undo }: Surroundings,
): Wait | undefined {
  const holder = pool.holder(protocol, published);
  if (holder === undefined) {
    pool.claim(protocol, published, service.id);
    undo.push(() => pool.release(protocol, published, service.id));
  }
  if (holder === undefined || holder === service.id) {
    return undefined;
  }
  const name = view.get('service', holder)?.spec.name ?? holder;
  const reason = `port ${published}/${protocol} is in use by service ${name}: choose another port`;
  return { reason, keys: [`port:${protocol}:${published}`] };
}

/**
 * The ports that the service has until now, by `likeness`. The first of each kind is last in its list.
 * @param taken numbers that the spec names
 */
function heldPorts(service: Service, taken: ReadonlySet<string>): ReadonlyMap<string, PortConfig[]> {
  const held = new Map<string, PortConfig[]>();
  for (const port of (service.endpoint?.ports ?? []).toReversed()) {
    if (port.published !== 0 && !taken.has(portKey(port.protocol, port.published))) {
      const alike = held.get(likeness(port)) ?? [];
      alike.push(port);
      held.set(likeness(port), alike);
    }
  }
  return held;
}

/** Everything but the published number. */
function likeness({ mode, protocol, target, name }: PortConfig): string {
  return `${mode} ${protocol} ${target} ${name}`;
}

/** Finds the ports that the cluster or a service uses on nodes, so no open port may get them. */
function reservedPorts(view: ReadView): (port: PortConfig) => boolean {
  let own: readonly ClusterPort[] | undefined;
  const hostPorts = new Map<Service, ReadonlySet<string>>();
  return (port) => {
    const { protocol, published } = port;
    const hasItOnHosts = (service: Service) => {
      const keys = hostPorts.get(service) ?? hostPortsOf(service);
      hostPorts.set(service, keys);
      return keys.has(portKey(protocol, published));
    };
    own ??= clusterPorts(view.all('cluster'), view.managers());
    return (
      own.some((one) => one.protocol === protocol && one.port === published) ||
      view.servicesByPort(port).some(hasItOnHosts)
    );
  };
}

function hostPortsOf({ spec }: Service): ReadonlySet<string> {
  const onHosts = (spec.endpoint?.ports ?? []).filter(({ mode }) => mode === 'host');
  return new Set(onHosts.map(({ protocol, published }) => portKey(protocol, published)));
}
