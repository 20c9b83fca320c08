// The network plane as tasks use it. The managers give a task its addresses on overlays. This adds those on bridge, macvlan and
// ipvlan networks of the swarm, which each node chooses by itself.
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AttachRequest, NetworkPlane, Sandbox, TaskPlane } from '../network/api.ts';
import type { UserNetworks } from './user_networks.ts';

export interface TaskNetworksDependencies {
  readonly plane: NetworkPlane;
  readonly networks: UserNetworks;
}

export class TaskNetworks implements TaskPlane {
  private readonly dependencies: TaskNetworksDependencies;

  constructor(dependencies: TaskNetworksDependencies) {
    this.dependencies = dependencies;
  }

  /** After a failure, `detach` frees the addresses. */
  async attach(request: AttachRequest, signal: AbortSignal): Promise<Sandbox> {
    const { plane, networks } = this.dependencies;
    const member = { containerId: request.taskId, containerName: request.taskName };
    const given: NetworkAttachment[] = [];
    for (const attachment of request.networks) {
      const { networkId, local } = attachment;
      const joining = { ...member, aliases: namesOf(request, attachment) };
      given.push({ ...attachment, ...(local && (await networks.joinInstance(networkId, local, joining))) });
    }
    return plane.attach({ ...request, networks: given }, signal);
  }

  share(taskId: Id): void {
    this.dependencies.plane.share(taskId);
  }

  shut(taskId: Id): Promise<void> {
    return this.dependencies.plane.shut(taskId);
  }

  farewell(taskId: Id, limitMs: number): Promise<void> {
    return this.dependencies.plane.farewell(taskId, limitMs);
  }

  async detach(taskId: Id): Promise<void> {
    try {
      await this.dependencies.plane.detach(taskId);
    } finally {
      await this.dependencies.networks.leave(taskId);
    }
  }

  /** Only the records of the sandboxes know the addresses that this node chose. */
  async readopt(requests: readonly AttachRequest[], concerns?: (taskId: Id) => boolean): Promise<void> {
    const { plane, networks } = this.dependencies;
    const known = new Map(networks.instances().map(({ id }) => [id, plane.addressesOn(id)]));
    const survivors = requests.map((request) => ({
      ...request,
      networks: request.networks.flatMap((one) => {
        const addresses = known.get(one.networkId)?.get(request.taskId);
        return addresses === undefined ? [] : [{ ...one, addresses, aliases: namesOf(request, one) }];
      }),
    }));
    for (const view of networks.takeUp(survivors)) {
      plane.setView(view);
    }
    await plane.readopt(requests, concerns);
    await networks.dropUnusedInstances();
  }
}

function namesOf({ hostname }: AttachRequest, { aliases }: NetworkAttachment): readonly string[] {
  return [...aliases, hostname];
}
