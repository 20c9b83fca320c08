// The cluster as one manager's store has it, which the kernels of all hosts should follow; read by the Engine API.
// Plain containers are told by their hosts: the store knows their addresses alone, and both must agree.
import { containersOf } from '../containers.ts';
import { Engine, type ServiceJson, type TaskJson } from '../engine.ts';
import type { Host } from '../lab.ts';

export interface NetworkJson {
  readonly Id: string;
  readonly Name: string;
  readonly Driver: string;
  readonly Internal: boolean;
  readonly Ingress: boolean;
  readonly IPAM: { readonly Config?: readonly { readonly Subnet: string; readonly Gateway: string }[] };
}

/** A task or plain container that runs. */
export interface Endpoint {
  /** Its namespace and links are named after it. */
  readonly id: string;
  readonly host: Host;
  /** Empty for plain containers. */
  readonly serviceId: string;
  /** Of plain containers, which are found by it. */
  readonly name: string;
  /** By network id. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
}

export interface World {
  /** Hosts whose nodes are ready, with their addresses. */
  readonly hosts: ReadonlyMap<Host, string>;
  readonly networks: readonly NetworkJson[];
  readonly services: readonly ServiceJson[];
  readonly endpoints: readonly Endpoint[];
  /** What the store holds for plain containers. */
  readonly attachments: readonly Endpoint[];
  /** Nodes that are away and tasks on their way: while there are any, nothing else can be judged. */
  readonly restless: readonly string[];
}

const ENDED = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

export async function readWorld(hosts: readonly Host[], from: Host): Promise<World> {
  const engine = new Engine(from);
  const list = async <T>(path: string): Promise<readonly T[]> =>
    (await engine.call('GET', path)) as readonly T[];
  const attached = encodeURIComponent(JSON.stringify({ runtime: ['attachment'] }));
  const [allNetworks, services, allTasks, attachments, nodes, containers] = await Promise.all([
    list<NetworkJson>('/networks'),
    list<ServiceJson>('/services'),
    list<TaskJson>('/tasks'),
    list<TaskJson>(`/tasks?filters=${attached}`),
    engine.nodes(),
    Promise.all(hosts.map(async (host) => (await containersOf(host)).map((found) => ({ host, ...found })))),
  ]);
  const networks = allNetworks.filter(({ Driver }) => Driver === 'overlay');
  const ready = nodes.filter(({ Status }) => Status.State === 'ready');
  const hostOf = new Map(ready.map((node) => [node.ID, node.Description.Hostname as Host]));
  // Nobody leads to a task whose node is down, whatever it was doing then.
  const living = [...allTasks, ...attachments].filter(
    ({ NodeID = '', Status }) => !ENDED.has(Status.State) && (NodeID === '' || hostOf.has(NodeID)),
  );
  const endpointOf = (task: TaskJson): Endpoint => ({
    id: task.ID,
    host: hostOf.get(task.NodeID ?? '') ?? 'h0',
    serviceId: task.ServiceID,
    name: '',
    addresses: new Map(
      (task.NetworksAttachments ?? []).map(({ Network, Addresses }) => [Network.ID, Addresses.map(bare)]),
    ),
  });
  const ofContainers = containers.flat().map(({ host, Id, Name, NetworkSettings }) => ({
    id: Id,
    host,
    serviceId: '',
    name: Name.replace('/', ''),
    addresses: new Map(
      networks.flatMap((network) => {
        const { IPAddress = '', GlobalIPv6Address = '' } = NetworkSettings.Networks[network.Name] ?? {};
        const held = [IPAddress, GlobalIPv6Address].filter((address) => address !== '');
        return held.length === 0 ? [] : [[network.Id, held] as const];
      }),
    ),
  }));
  return {
    hosts: new Map(ready.map((node) => [node.Description.Hostname as Host, node.Status.Addr])),
    networks,
    services,
    endpoints: [...living.filter(({ ServiceID }) => ServiceID !== '').map(endpointOf), ...ofContainers],
    attachments: living.filter(({ ServiceID }) => ServiceID === '').map(endpointOf),
    restless: [
      ...hosts.filter((host) => ![...hostOf.values()].includes(host)).map((host) => `${host} is not ready`),
      ...living
        .filter(({ Status, DesiredState }) => Status.State !== 'running' || DesiredState !== 'running')
        .map(({ ID, Status, DesiredState }) => `task ${ID} is ${Status.State}, desired ${DesiredState}`),
    ],
  };
}

/** Without prefix length. */
export function bare(cidr: string): string {
  return cidr.split('/')[0] ?? '';
}
