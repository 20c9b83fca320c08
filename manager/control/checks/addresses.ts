// Checks the addresses that a service asks for: those of its ports, and its virtual IPs.
import { ALL_ADDRESSES, addressesOf, isBound, withAddresses } from '../../../shared/api/port_address.ts';
import { listInLabel, VIRTUAL_IPS_LABEL } from '../../../shared/api/stack_labels.ts';
import { managerUpgradeProblem, upgradeProblem } from '../../../shared/model/features.ts';
import { cidrHasIp, formatIp, parseCidr, parseIp } from '../../../shared/model/networks/cidr.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { portKey } from '../../store/tables/indexes.ts';
import { notSupported } from '../errors.ts';
import { tryResolve } from '../reference.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';

/** Of one port. Each is an entry in the table of every node. */
const MAX_PORT_ADDRESSES = 16;

export function addressChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  const bound = ({ endpoint }: ServiceSpec) => endpoint?.ports.filter(isBound) ?? [];
  return [
    checkParts(bound, portProblem),
    checkParts(
      (spec) => (bound(spec).length > 0 ? ['a port on one address'] : []),
      (part) => upgradeProblem(view.all('node'), 'stacks', part),
      notSupported,
    ),
    checkParts(
      (spec) => (VIRTUAL_IPS_LABEL in spec.labels ? [virtualIpProblem(view, spec)] : []),
      (problem) => problem,
    ),
  ];
}

/** A port keeps its addresses unless the request names others, because `docker stack deploy` drops them. */
export function withPortAddresses(
  spec: ServiceSpec,
  stored?: ServiceSpec,
): { readonly spec: ServiceSpec; readonly warnings: readonly string[] } {
  if (spec.endpoint === undefined) {
    return { spec, warnings: [] };
  }
  const targetKey = ({ protocol, target }: PortConfig) => `${protocol}->${target}`;
  const before = new Map(
    (stored?.endpoint?.ports ?? []).map((port) => [
      port.published === 0 ? targetKey(port) : portKey(port),
      port,
    ]),
  );
  const kept = new Set<string>();
  const ports = spec.endpoint.ports.map((port) => {
    const earlier = before.get(portKey(port)) ?? before.get(targetKey(port));
    const addresses = (addressesOf(port.name) ?? addressesOf(earlier?.name) ?? []).map(normalForm);
    for (const address of isBound(port) ? [] : addresses) {
      kept.add(address);
    }
    const isEverywhere = addresses.includes(ALL_ADDRESSES) || addresses.includes('::');
    return { ...port, name: withAddresses(port.name, isEverywhere ? [] : [...new Set(addresses)]) };
  });
  const warning = `ports on ${[...kept].join(', ')} stay there: to open one to all, run skein service update --publish-add ${ALL_ADDRESSES}:PUBLISHED:TARGET ${spec.name}`;
  return {
    spec: { ...spec, endpoint: { ...spec.endpoint, ports } },
    warnings: kept.size > 0 ? [warning] : [],
  };
}

function normalForm(text: string): string {
  const address = parseIp(text);
  return address === undefined ? text : formatIp(address);
}

function portProblem({ name, protocol, target }: PortConfig): string | undefined {
  const addresses = addressesOf(name) ?? [];
  if (addresses.length > MAX_PORT_ADDRESSES || addresses.some((text) => parseIp(text) === undefined)) {
    return `invalid address of port ${target}: give up to ${MAX_PORT_ADDRESSES} IP addresses, such as 127.0.0.1 or ::1`;
  }
  return protocol !== 'tcp' && addresses.includes('::1')
    ? `port ${target}/${protocol} cannot be published on ::1: use 127.0.0.1`
    : undefined;
}

function virtualIpProblem(view: ReadView, spec: ServiceSpec): string | undefined {
  if (spec.endpoint?.mode === 'dnsrr') {
    return `${VIRTUAL_IPS_LABEL} needs the endpoint mode vip`;
  }
  const subnets = spec.task.networks
    .flatMap(({ target }) => tryResolve(view, 'network', target) ?? [])
    .filter((network) => network.spec.driver === 'overlay')
    .flatMap((network) =>
      [...network.subnets, ...network.spec.ipam.configs].map(({ subnet }) => ({
        id: network.id,
        cidr: parseCidr(subnet ?? ''),
      })),
    );
  const seen = new Set<string>();
  for (const text of listInLabel(spec, VIRTUAL_IPS_LABEL)) {
    const address = parseIp(text);
    const network = address && subnets.find(({ cidr }) => cidr && cidrHasIp(cidr, address));
    const key = `${network?.id} ${address?.family}`;
    if (network === undefined || seen.has(key)) {
      return `invalid virtual IP ${JSON.stringify(text)}: give at most one IPv4 and one IPv6 address from each overlay network of the service`;
    }
    seen.add(key);
  }
  return managerUpgradeProblem(view.managers(), 'stacks', 'a fixed virtual IP');
}
