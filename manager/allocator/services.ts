// Gives a service its published ports and a virtual address on each of its overlay networks. After a change of its spec,
// the service keeps those that still fit.
import { listInLabel, VIRTUAL_IPS_LABEL } from '../../shared/api/stack_labels.ts';
import { formatIp, hostOf, parseIp } from '../../shared/model/networks/cidr.ts';
import type { EndpointSpec, PortConfig } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Endpoint, Service, VirtualIp } from '../../shared/model/service.ts';
import type { ReadView } from '../store/api.ts';
import { type NetworkTarget, noRoom, resolveTarget } from './network_target.ts';
import type { UsedAddresses } from './used_addresses.ts';
import { publishPorts } from './published_ports.ts';
import type { Wait } from './waiting.ts';

const DEFAULT_ENDPOINT: EndpointSpec = { mode: 'vip', ports: [] };

export type ServiceOutcome =
  /** The endpoint fits the spec already. */
  | { readonly kind: 'settled' }
  | { readonly kind: 'done'; readonly service: Service }
  | { readonly kind: 'wait'; readonly wait: Wait };

export function allocateService(service: Service, view: ReadView, used: UsedAddresses): ServiceOutcome {
  const spec = service.spec.endpoint ?? DEFAULT_ENDPOINT;
  const networks = virtualIpNetworks(service, spec, view, used);
  if ('wait' in networks) {
    return { kind: 'wait', wait: networks.wait };
  }
  const hasFixedIps = networks.ids.every((id) => missingIps(service, id, used).length === 0);
  if (service.endpoint !== undefined && hasFixedIps && isSettled(service.endpoint, spec, networks.ids)) {
    return { kind: 'settled' };
  }
  const undo: (() => void)[] = [];
  const outcome = build(service, spec, networks.ids, view, used, undo);
  if (outcome.kind === 'wait') {
    for (const step of undo) {
      step();
    }
  }
  return outcome;
}

function build(
  service: Service,
  spec: EndpointSpec,
  networkIds: readonly Id[],
  view: ReadView,
  used: UsedAddresses,
  undo: (() => void)[],
): ServiceOutcome {
  const published = publishPorts(service, spec.ports, { view, pool: used.ports, undo });
  if ('wait' in published) {
    return { kind: 'wait', wait: published.wait };
  }
  const { ports } = published;
  const virtualIps: VirtualIp[] = [];
  for (const networkId of networkIds) {
    const fixed: string[] = [];
    undo.push(() => used.releaseAll(networkId, fixed, service.id));
    for (const { address, pool } of missingIps(service, networkId, used)) {
      const cidr = pool.takeVirtual(address, service.id);
      if (cidr === undefined) {
        const reason = `virtual IP ${formatIp(address)} is in use: choose another, or reserve it with the network's --aux-address`;
        return { kind: 'wait', wait: { reason, keys: [`address:${networkId}`] } };
      }
      fixed.push(cidr);
    }
    const kept = heldIps(service, networkId).map(
      (held) => fixed.find((cidr) => cidr.includes(':') === held.includes(':')) ?? held,
    );
    const addresses = kept.length > 0 ? kept : used.takeAddresses(networkId, service.id, fixed);
    if (addresses === undefined) {
      return { kind: 'wait', wait: noRoom(networkId, view, used) };
    }
    if (kept.length === 0) {
      undo.push(() => used.releaseAll(networkId, addresses, service.id));
    }
    virtualIps.push(...addresses.map((address) => ({ networkId, address })));
  }
  const endpoint: Endpoint = { spec, ports, virtualIps };
  return { kind: 'done', service: { ...service, endpoint } };
}

function heldIps({ endpoint }: Service, networkId: Id): readonly string[] {
  return (endpoint?.virtualIps ?? [])
    .filter((held) => held.networkId === networkId)
    .map(({ address }) => address);
}

/** The fixed addresses on this network that the service does not have yet, at most one of each family. */
function missingIps(service: Service, networkId: Id, used: UsedAddresses) {
  const wished = listInLabel(service.spec, VIRTUAL_IPS_LABEL).flatMap((text) => {
    const address = parseIp(text);
    const pool = used.poolsOf(networkId).find((one) => one.covers(text));
    return address && pool ? [[address.family, { address, pool }] as const] : [];
  });
  return [...new Map(wished).values()].filter(
    ({ address }) => !heldIps(service, networkId).map(hostOf).includes(formatIp(address)),
  );
}

type NetworksOutcome = { readonly ids: readonly Id[] } | { readonly wait: Wait };

/** The networks on which the service needs a virtual address, or the reason to wait. */
function virtualIpNetworks(
  service: Service,
  spec: EndpointSpec,
  view: ReadView,
  used: UsedAddresses,
): NetworksOutcome {
  const targets: NetworkTarget[] = service.spec.task.networks.map(({ target }) =>
    resolveTarget(target, view),
  );
  if (spec.ports.some((port) => port.mode === 'ingress')) {
    const id = used.ingressNetworkId;
    if (id === undefined) {
      const reason =
        'the cluster has no ingress network to publish ports on: create one with `network create --driver overlay --ingress`, or publish in host mode';
      return { wait: { reason, keys: ['ingress'] } };
    }
    targets.push(resolveTarget(id, view));
  }
  const ids = new Set<Id>();
  for (const target of targets) {
    if (target.kind === 'wait') {
      return { wait: target.wait };
    }
    if (target.kind === 'overlay' && spec.mode === 'vip') {
      ids.add(target.network.id);
    }
  }
  return { ids: [...ids] };
}

function isSettled(endpoint: Endpoint, spec: EndpointSpec, networkIds: readonly Id[]): boolean {
  const held = new Set(endpoint.virtualIps.map((virtualIp) => virtualIp.networkId));
  return (
    endpoint.spec.mode === spec.mode &&
    endpoint.spec.ports.length === spec.ports.length &&
    endpoint.spec.ports.every((port, index) => samePort(port, spec.ports[index])) &&
    endpoint.ports.length === spec.ports.length &&
    held.size === networkIds.length &&
    networkIds.every((id) => held.has(id))
  );
}

function samePort(a: PortConfig, b: PortConfig | undefined): boolean {
  return (
    b !== undefined &&
    a.name === b.name &&
    a.protocol === b.protocol &&
    a.target === b.target &&
    a.published === b.published &&
    a.mode === b.mode
  );
}
