// Builds the endpoint view of one network from the store and the network's members. Every node on the network gets this
// view. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import { isEncrypted, type Network } from '../../../shared/model/networks/network.ts';
import type { Service } from '../../../shared/model/service.ts';
import type {
  NetworkView,
  ViewEncryption,
  ViewEndpoint,
  ViewNode,
  ViewService,
} from '../../../shared/model/networks/view.ts';
import { isUp } from '../../../shared/model/node.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { containerEntries } from './container_endpoints.ts';
import type { NetworkMembers } from './network_members.ts';
import { isReachable, meshPorts, withoutLength } from './task_endpoint.ts';

export type ViewContent = Omit<NetworkView, 'version'>;

/**
 * A small cluster keeps its routing mesh ready, so that the first published port works at once. A larger one builds it
 * when a port is published, because every node must hear of every other one.
 */
const IDLE_MESH_NODES_MAX = 50;

function isMeshKept(view: ReadView, ingressId: Id): boolean {
  return view.count('node') <= IDLE_MESH_NODES_MAX || view.servicesByNetwork(ingressId).length > 0;
}

/** The nodes that need the view: those with tasks on the network. For the ingress network, all that are up. */
export function recipientsOf(view: ReadView, network: Network, members: NetworkMembers): ReadonlySet<Id> {
  const recipients = new Set(members.nodeIds);
  if (network.spec.ingress && (recipients.size > 0 || isMeshKept(view, network.id))) {
    for (const node of view.all('node')) {
      if (isUp(node)) {
        recipients.add(node.id);
      }
    }
  }
  return recipients;
}

/** Undefined for a network that is no overlay, is not allocated yet, or is encrypted and has no keys yet. */
export function buildView(
  view: ReadView,
  network: Network,
  members: NetworkMembers,
  recipients: ReadonlySet<Id>,
): ViewContent | undefined {
  if (network.vni === undefined || network.subnets.length === 0) {
    return undefined;
  }
  const encryption = viewEncryption(view, network);
  if (encryption === undefined && isEncrypted(network.spec.driverOptions)) {
    return undefined;
  }
  return {
    networkId: network.id,
    name: network.spec.name,
    vni: network.vni,
    subnets: network.subnets,
    internal: network.spec.internal,
    ingress: network.spec.ingress,
    driverOptions: network.spec.driverOptions,
    nodes: viewNodes(view, recipients, encryption !== undefined),
    services: viewServices(view, network, members),
    ...(encryption === undefined ? {} : { encryption }),
  };
}

/** The cluster's keys, if the network is encrypted. */
function viewEncryption(view: ReadView, network: Network): ViewEncryption | undefined {
  const keyring = isEncrypted(network.spec.driverOptions) ? clusterOf(view)?.networkKeys : undefined;
  return keyring && { keys: keyring.keys, sending: keyring.sending };
}

function viewNodes(view: ReadView, nodeIds: ReadonlySet<Id>, isEncryptedView: boolean): readonly ViewNode[] {
  const nodes: ViewNode[] = [];
  for (const nodeId of [...nodeIds].sort()) {
    const node = view.get('node', nodeId);
    if (isReachable(node)) {
      const { overlayIndex, vtepAddress, encryption } = node;
      nodes.push({
        nodeId,
        overlayIndex,
        vtepAddress,
        ...(isEncryptedView && encryption !== undefined ? { incarnation: encryption.incarnation } : {}),
      });
    }
  }
  return nodes;
}

function viewServices(view: ReadView, network: Network, members: NetworkMembers): readonly ViewService[] {
  const { containers, endpointsByService } = members;
  const present = Array.from(new Set(view.servicesByNetwork(network.id)), (service) =>
    ofService(service, network, endpointsByService.get(service.id) ?? []),
  );
  const presentIds = new Set(present.map(({ serviceId }) => serviceId));
  // Last tasks of services that were removed or left the network. They keep their connections until they end.
  const remainders = [...endpointsByService]
    .filter(([serviceId]) => !presentIds.has(serviceId))
    .map(([serviceId, endpoints]) => ofRemainder(view, serviceId, network, endpoints));
  const services = [...present, ...withoutTakenIps(remainders, present, members)];
  return [...services, ...containerEntries(network, containers, services)].sort((a, b) =>
    a.serviceId < b.serviceId ? -1 : 1,
  );
}

function ofService(service: Service, network: Network, endpoints: readonly ViewEndpoint[]): ViewService {
  const config = service.spec.task.networks.find(({ target }) => target === network.id);
  const endpoint = service.endpoint;
  return {
    serviceId: service.id,
    name: service.spec.name,
    mode: endpoint?.spec.mode ?? service.spec.endpoint?.mode ?? 'vip',
    virtualIps: virtualIpsOn(network.id, endpoint?.virtualIps ?? []),
    aliases: config?.aliases ?? [],
    ports: network.spec.ingress ? meshPorts(endpoint) : [],
    endpoints,
  };
}

function ofRemainder(
  view: ReadView,
  serviceId: Id,
  network: Network,
  endpoints: readonly ViewEndpoint[],
): ViewService {
  const task = view.get('task', endpoints[0]?.taskId ?? '');
  const config = task?.spec.networks.find(({ target }) => target === network.id);
  return {
    serviceId,
    name: view.get('service', serviceId)?.spec.name ?? task?.serviceName ?? '',
    mode: task?.endpoint?.spec.mode ?? 'vip',
    virtualIps: virtualIpsOn(network.id, task?.endpoint?.virtualIps ?? []),
    aliases: config?.aliases ?? [],
    ports: [],
    endpoints,
  };
}

/** The virtual addresses of remainders may already belong to another service or task. */
function withoutTakenIps(
  remainders: readonly ViewService[],
  present: readonly ViewService[],
  members: NetworkMembers,
): readonly ViewService[] {
  if (remainders.length === 0) {
    return remainders;
  }
  const taken = new Set(present.flatMap(({ virtualIps }) => virtualIps));
  const isFree = (address: string) => !taken.has(address) && !members.uses(address);
  return remainders.map((one) => ({ ...one, virtualIps: one.virtualIps.filter(isFree) }));
}

function virtualIpsOn(
  networkId: Id,
  virtualIps: readonly { readonly networkId: Id; readonly address: string }[],
): readonly string[] {
  return virtualIps
    .filter((held) => held.networkId === networkId)
    .map(({ address }) => withoutLength(address));
}
