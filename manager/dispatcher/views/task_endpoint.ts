// What a view says about one task. A replica gets traffic when it runs, and loses it before it stops. Pure.
import { isBound } from '../../../shared/api/port_address.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import type { Network } from '../../../shared/model/networks/network.ts';
import { isUp, type Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Endpoint } from '../../../shared/model/service.ts';
import { isTerminal, isUnhealthy, type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { EndpointState, ViewEndpoint } from '../../../shared/model/networks/view.ts';
import type { ReadView } from '../../store/api.ts';
import { hostnamesOf } from './task_hostname.ts';

const ASSIGNED_RANK = taskStateRank('assigned');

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

/** The node is up, and the end of its tunnel is known. */
export function isReachable(
  node: Node | undefined,
): node is Node & { readonly overlayIndex: number; readonly vtepAddress: string } {
  return node?.overlayIndex !== undefined && node.vtepAddress !== undefined && isUp(node);
}

/** Depends on the task, on whether its node is reachable, and on the mesh ports of its service. */
export function endpointOf(view: ReadView, network: Network, task: Task): ViewEndpoint | undefined {
  const state = endpointState(task);
  const attachment = task.networks.find(({ networkId }) => networkId === network.id);
  const addresses = (attachment?.addresses ?? []).map(withoutLength);
  if (state === undefined || addresses.length === 0 || !isReachable(view.get('node', task.nodeId))) {
    return undefined;
  }
  const { ingress } = network.spec;
  // The ingress network answers no names.
  const aliases = ingress ? [] : hostnamesOf(view, task);
  const { id: taskId, name: taskName, slot, nodeId } = task;
  const endpoint = { taskId, taskName, slot, nodeId, addresses, state, aliases };
  const ports = ingress
    ? ownPorts(task, meshPorts(view.get('service', task.serviceId)?.endpoint))
    : undefined;
  return ports === undefined ? endpoint : { ...endpoint, ports };
}

/** In the order in which nodes decode them. */
export function meshPorts(endpoint: Endpoint | undefined): readonly PortConfig[] {
  return (endpoint?.ports ?? [])
    .filter(({ mode }) => mode === 'ingress')
    .sort((a, b) => Number(isBound(a)) - Number(isBound(b)));
}

/** Set for tasks from before an update, because they still listen on their old ports. */
function ownPorts(task: Task, published: readonly PortConfig[]): ViewEndpoint['ports'] {
  const ports = published.length === 0 ? [] : meshPorts(task.endpoint);
  return ports.length === 0 || same(ports, published) ? undefined : ports;
}

export function withoutLength(cidr: string): string {
  const slash = cidr.indexOf('/');
  return slash === -1 ? cidr : cidr.slice(0, slash);
}
