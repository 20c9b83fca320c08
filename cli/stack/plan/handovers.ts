// Finds the ports and domains that move between the services of a stack. Their services give them up before any other
// change, so even a swap works. Pure.
import type { Port, Service, ServiceSpec } from '../../client/types.ts';
import {
  domainOwners,
  hasDomains,
  isEntryPort,
  publishesEntryPort,
  withoutDomains,
  withoutDomainsOfOthers,
} from './domains.ts';
import { type Change, fixedPorts, portKey } from './order.ts';

/**
 * The stored services that give something up, each with its spec after that.
 * @param removedLast these may have domains, which they serve until the new owners do
 */
export function handovers(
  steps: readonly Change[],
  removedLast: readonly Service[] = [],
): readonly Service[] {
  const specs = steps.map(({ spec }) => spec);
  const owners = domainOwners(specs);
  const published = new Set(specs.flatMap(fixedPorts).map(portKey));
  const isRouted = specs.some(hasDomains);
  const isProxied = specs.some(publishesEntryPort);
  const leaving = removedLast.map((stored) => ({ spec: stored.Spec, stored }));
  return [...steps, ...leaving].flatMap(({ spec, stored }) => {
    if (stored === undefined) {
      return [];
    }
    const kept = new Set(fixedPorts(spec).map(portKey));
    const moves = (port: Port) =>
      !kept.has(portKey(port)) && (published.has(portKey(port)) || (isRouted && isEntryPort(port)));
    const Spec = withoutPorts(
      isProxied ? withoutDomains(stored.Spec) : withoutDomainsOfOthers(stored.Spec, owners),
      fixedPorts(stored.Spec).filter(moves),
    );
    return Spec === stored.Spec ? [] : { ...stored, Spec };
  });
}

function withoutPorts(spec: ServiceSpec, ports: readonly Port[]): ServiceSpec {
  const Ports = spec.EndpointSpec?.Ports?.filter((port) => !ports.includes(port)) ?? [];
  return ports.length === 0 ? spec : { ...spec, EndpointSpec: { ...spec.EndpointSpec, Ports } };
}
