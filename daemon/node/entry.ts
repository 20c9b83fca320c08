// Works out how a node enters a cluster, from the operator's request and the machine's addresses. It finds the settings of
// a new cluster, the managers to ask, and the addresses of a node that comes back.
import { SkeinError } from '../../shared/errors.ts';
import type { NodeDescription, NodeRole } from '../../shared/model/node.ts';
import type { ManagerStart } from '../../shared/protocol/manager_process.ts';
import type { InitRequest, JoinRequest } from '../api/backend.ts';
import {
  addressesNow,
  DEFAULT_CLUSTER_PORT,
  hostOf,
  type Interfaces,
  interfacesOf,
  joinHostPort,
  parseHostPort,
} from '../host/addresses.ts';
import type { NodeState } from './state_file.ts';

const DEFAULT_ADDRESS_POOL = '10.0.0.0/8';
const DEFAULT_SUBNET_SIZE = 24;

export function bootstrapStart(
  request: InitRequest,
  { description, dataPathPort }: { readonly description: NodeDescription; readonly dataPathPort: number },
): Extract<ManagerStart, { kind: 'bootstrap' }> {
  const pool = request.defaultAddressPool;
  return {
    kind: 'bootstrap',
    availability: request.availability,
    description,
    defaultAddressPool: pool.length > 0 ? pool : [DEFAULT_ADDRESS_POOL],
    subnetSize: request.subnetSize || DEFAULT_SUBNET_SIZE,
    dataPathPort: request.dataPathPort || dataPathPort,
    settings: request.spec,
  };
}

/** `host:port` of the managers to ask. @throws SkeinError `no-remote`, `bad-address` */
export function remotesOf(request: JoinRequest): string[] {
  if (request.remoteAddrs.length === 0) {
    throw new SkeinError('invalid', 'no-remote', 'at least 1 RemoteAddr is required to join');
  }
  return request.remoteAddrs.map((address) => {
    const { host, port } = parseHostPort(address, 'remote address', DEFAULT_CLUSTER_PORT);
    return joinHostPort(host, port);
  });
}

/**
 * The state with the present addresses of this machine. The same object if none has changed. The managers learn a new
 * address from the node's next call.
 */
export function stateNow(before: NodeState, machine?: Interfaces): NodeState {
  const addresses = addressesNow(before, before.interfaces, machine);
  const isSame = (['listenAddress', 'advertiseAddress', 'dataPathAddress'] as const).every(
    (name) => addresses[name] === before[name],
  );
  return isSame ? before : { ...before, ...addresses, interfaces: interfacesOf(addresses, machine) };
}

/** The list of managers comes from a session, so it may have an old address of this node's own. */
export function withOwnManager(state: NodeState, nodeId: string): NodeState {
  const own = { nodeId, address: state.advertiseAddress };
  return { ...state, managers: state.managers.map((manager) => (manager.nodeId === nodeId ? own : manager)) };
}

/** Where to call a manager. A node behind NAT calls its own where it listens, because few routers send a call back. */
export function routeTo(address: string, state: NodeState, role: NodeRole): string {
  if (role !== 'manager' || address !== state.advertiseAddress || hostOf(address) in state.interfaces) {
    return address;
  }
  const { host, port } = parseHostPort(state.listenAddress, 'address', DEFAULT_CLUSTER_PORT);
  return joinHostPort(host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host, port);
}
