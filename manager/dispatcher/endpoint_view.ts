// Builds the endpoint view of one network from the store. Every node on the network gets this view, so a replica gets
// traffic when it runs and loses it before it stops. Pure.
import type { PortConfig } from '../../shared/model/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import { isEncrypted, type Network } from '../../shared/model/network.ts';
import type { Node } from '../../shared/model/node.ts';
import { same } from '../../shared/model/same.ts';
import type { Endpoint, Service } from '../../shared/model/service.ts';
import {
  type AddressClaimTask,
  isTerminal,
  isUnhealthy,
  type Task,
  taskStateRank,
} from '../../shared/model/task.ts';
import type {
  EndpointState,
  NetworkView,
  ViewEncryption,
  ViewEndpoint,
  ViewNode,
  ViewService,
} from '../../shared/model/view.ts';
import type { ReadView } from '../store/api.ts';
import { containerEntries } from './container_endpoints.ts';
import { hostnamesOf } from './task_hostname.ts';
import { clusterOf } from './session_info.ts';

export type ViewContent = Omit<NetworkView, 'version'>;

/**
 * A small cluster keeps its routing mesh ready, so that the first published port works at once. A larger one builds it
 * when a port is published, because every node must hear of every other one.
 */
const IDLE_MESH_NODES_MAX = 50;
const ASSIGNED_RANK = taskStateRank('assigned');
const builtEndpoints = new WeakMap<Network, WeakMap<Task, ViewEndpoint>>();

/** True for a task that has a node and has not ended. */
export function isPlaced(task: Task): boolean {
  return (
    task.nodeId !== '' && taskStateRank(task.status.state) >= ASSIGNED_RANK && !isTerminal(task.status.state)
  );
}

/** The state of the task's endpoint; undefined when it has none. */
export function endpointState(task: Task): EndpointState | undefined {
  if (!isPlaced(task)) {
    return undefined;
  }
  if (isTerminal(task.desiredState) || isUnhealthy(task.status) || task.status.unready) {
    return 'draining';
  }
  return task.status.state === 'running' && task.desiredState === 'running' ? 'serving' : 'starting';
}

/** True unless the node is known to be gone. After a change of leader it is `unknown` for a while. */
export function isUp(node: Node): boolean {
  return node.status.state === 'ready' || node.status.state === 'unknown';
}

function isMeshKept(view: ReadView, ingressId: Id): boolean {
  return view.count('node') <= IDLE_MESH_NODES_MAX || view.servicesByNetwork(ingressId).length > 0;
}

/** The nodes that need the view: those with tasks on the network. For the ingress network, all that are up. */
export function recipientsOf(
  view: ReadView,
  networkId: Id,
  tasks = view.tasksByNetwork(networkId),
): ReadonlySet<Id> {
  const network = view.get('network', networkId);
  const recipients = new Set<Id>();
  if (network?.vni === undefined) {
    return recipients;
  }
  for (const task of tasks) {
    if (isPlaced(task)) {
      recipients.add(task.nodeId);
    }
  }
  if (network.spec.ingress && (recipients.size > 0 || isMeshKept(view, networkId))) {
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
  networkId: Id,
  tasks = view.tasksByNetwork(networkId),
  recipients = recipientsOf(view, networkId, tasks),
): ViewContent | undefined {
  const network = view.get('network', networkId);
  if (network?.vni === undefined || network.subnets.length === 0) {
    return undefined;
  }
  const encryption = viewEncryption(view, network);
  if (encryption === undefined && isEncrypted(network.spec.driverOptions)) {
    return undefined;
  }
  const nodes = viewNodes(view, recipients, encryption !== undefined);
  const reachable = new Set(nodes.map(({ nodeId }) => nodeId));
  return {
    networkId,
    name: network.spec.name,
    vni: network.vni,
    subnets: network.subnets,
    internal: network.spec.internal,
    ingress: network.spec.ingress,
    driverOptions: network.spec.driverOptions,
    nodes,
    services: viewServices(
      view,
      network,
      tasks.filter((task) => isPlaced(task) && reachable.has(task.nodeId)),
    ),
    ...(encryption === undefined ? {} : { encryption }),
  };
}

/** The cluster's keys, if the network is encrypted. */
function viewEncryption(view: ReadView, network: Network): ViewEncryption | undefined {
  const keyring = isEncrypted(network.spec.driverOptions) ? clusterOf(view)?.networkKeys : undefined;
  return keyring && { keys: keyring.keys, sending: keyring.sending };
}

/** The nodes that are up and whose VTEP address is known. */
function viewNodes(view: ReadView, nodeIds: ReadonlySet<Id>, isEncryptedView: boolean): readonly ViewNode[] {
  const nodes: ViewNode[] = [];
  for (const nodeId of [...nodeIds].sort()) {
    const node = view.get('node', nodeId);
    if (node?.overlayIndex !== undefined && node.vtepAddress !== undefined && isUp(node)) {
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

function viewServices(view: ReadView, network: Network, placed: readonly Task[]): readonly ViewService[] {
  const endpoints = new Map<Id, Task[]>();
  const containers: AddressClaimTask[] = [];
  for (const task of placed) {
    if (task.work === 'address-claim') {
      containers.push(task);
    } else {
      const tasks = endpoints.get(task.serviceId) ?? [];
      tasks.push(task);
      endpoints.set(task.serviceId, tasks);
    }
  }
  const services: ViewService[] = [];
  for (const service of new Set(view.servicesByNetwork(network.id))) {
    services.push(ofService(view, service, network, endpoints.get(service.id) ?? []));
    endpoints.delete(service.id);
  }
  if (endpoints.size > 0) {
    const takenIps = new Set([
      ...services.flatMap(({ virtualIps }) => virtualIps),
      ...placed.flatMap((task) => addressesOf(task, network.id)),
    ]);
    // Last tasks of services that were removed or left the network. They keep their connections until they end. Their virtual
    // addresses may already belong to another service or task.
    for (const [serviceId, tasks] of endpoints) {
      services.push(ofRemainder(view, serviceId, network, tasks, takenIps));
    }
  }
  services.push(
    ...containerEntries(network, containers, services, (task) => viewEndpoints(view, network, [task])[0]),
  );
  return services.sort((a, b) => (a.serviceId < b.serviceId ? -1 : 1));
}

function ofService(view: ReadView, service: Service, network: Network, tasks: readonly Task[]): ViewService {
  const config = service.spec.task.networks.find(({ target }) => target === network.id);
  const endpoint = service.endpoint;
  const ports = network.spec.ingress ? meshPorts(endpoint) : [];
  return {
    serviceId: service.id,
    name: service.spec.name,
    mode: endpoint?.spec.mode ?? service.spec.endpoint?.mode ?? 'vip',
    virtualIps: virtualIpsOn(network.id, endpoint?.virtualIps ?? []),
    aliases: config?.aliases ?? [],
    ports,
    endpoints: viewEndpoints(view, network, tasks, ports),
  };
}

function ofRemainder(
  view: ReadView,
  serviceId: Id,
  network: Network,
  tasks: readonly Task[],
  takenIps: ReadonlySet<string>,
): ViewService {
  const [newest] = tasks;
  const endpoint = newest?.endpoint;
  const config = newest?.spec.networks.find(({ target }) => target === network.id);
  return {
    serviceId,
    name: view.get('service', serviceId)?.spec.name ?? newest?.serviceName ?? '',
    mode: endpoint?.spec.mode ?? 'vip',
    virtualIps: virtualIpsOn(network.id, endpoint?.virtualIps ?? []).filter(
      (address) => !takenIps.has(address),
    ),
    aliases: config?.aliases ?? [],
    ports: [],
    endpoints: viewEndpoints(view, network, tasks),
  };
}

function meshPorts(endpoint: Endpoint | undefined): readonly PortConfig[] {
  return (endpoint?.ports ?? []).filter(({ mode }) => mode === 'ingress');
}

/**
 * @param tasks in the order of ids
 * @param published what the tasks' service publishes on this network now
 */
function viewEndpoints(
  view: ReadView,
  network: Network,
  tasks: readonly Task[],
  published: readonly PortConfig[] = [],
): readonly ViewEndpoint[] {
  const endpoints: ViewEndpoint[] = [];
  for (const task of tasks) {
    const endpoint = endpointOf(view, network, task);
    const ports = ownPorts(task, published);
    if (endpoint !== undefined) {
      endpoints.push(ports === undefined ? endpoint : { ...endpoint, ports });
    }
  }
  return endpoints;
}

/** A task that has not changed keeps its endpoint object. So two views are compared by identity, not field by field. */
function endpointOf(view: ReadView, network: Network, task: Task): ViewEndpoint | undefined {
  const byTask = builtEndpoints.get(network) ?? new WeakMap<Task, ViewEndpoint>();
  const known = byTask.get(task);
  if (known !== undefined) {
    return known;
  }
  const state = endpointState(task);
  const addresses = addressesOf(task, network.id);
  if (state === undefined || addresses.length === 0) {
    return undefined;
  }
  const endpoint = {
    taskId: task.id,
    taskName: task.name,
    slot: task.slot,
    nodeId: task.nodeId,
    addresses,
    state,
    // The ingress network answers no names.
    aliases: network.spec.ingress ? [] : hostnamesOf(view, task),
  };
  builtEndpoints.set(network, byTask.set(task, endpoint));
  return endpoint;
}

function addressesOf(task: Task, networkId: Id): readonly string[] {
  const attachment = task.networks.find((candidate) => candidate.networkId === networkId);
  return (attachment?.addresses ?? []).map(withoutLength);
}

/** Set for tasks from before an update, because they still listen on their old ports. */
function ownPorts(task: Task, published: readonly PortConfig[]): ViewEndpoint['ports'] {
  const ports = published.length === 0 ? [] : meshPorts(task.endpoint);
  return ports.length === 0 || same(ports, published) ? undefined : ports;
}

function virtualIpsOn(
  networkId: Id,
  virtualIps: readonly { readonly networkId: Id; readonly address: string }[],
): readonly string[] {
  return virtualIps
    .filter((held) => held.networkId === networkId)
    .map(({ address }) => withoutLength(address));
}

function withoutLength(cidr: string): string {
  const slash = cidr.indexOf('/');
  return slash === -1 ? cidr : cidr.slice(0, slash);
}
