// The events of containers that join and leave networks, with Docker's ids and names.
import { isId, taskContainerId } from '../../shared/ids.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { EmitEvent } from '../events/api.ts';
import type { HostNetworkView } from './api.ts';
import { LOCAL_NETWORK_ID } from './desired/local_network.ts';

export interface NetworkEventsDependencies {
  readonly emit: EmitEvent;
  readonly networks: {
    get(networkId: Id): { readonly view: HostNetworkView | undefined } | undefined;
    isOwn(networkId: Id): boolean;
  };
}

export interface MembershipChange {
  readonly action: 'connect' | 'disconnect';
  /** Of a task, or of a plain container. */
  readonly taskId: Id;
  readonly networkIds: readonly Id[];
}

export function emitMembership(
  { emit, networks }: NetworkEventsDependencies,
  { action, taskId, networkIds }: MembershipChange,
): void {
  const container = isId(taskId) ? taskContainerId(taskId) : taskId;
  for (const networkId of networkIds) {
    const isBridge = networkId === LOCAL_NETWORK_ID;
    const view = isBridge ? undefined : networks.get(networkId)?.view;
    const name = isBridge ? 'bridge' : (view?.name ?? networkId);
    const routed = isBridge || networks.isOwn(networkId) ? 'bridge' : 'overlay';
    emit({
      type: 'network',
      action,
      id: isBridge ? 'bridge' : networkId,
      attributes: { container, name, type: view?.direct?.driver ?? routed },
    });
  }
}
