// Adds plain containers to a network's view. Each is the endpoint of a service without a name and virtual address. Any
// worker can name its containers freely, so names that belong to services and tasks are left out.
import { aliasesOf } from '../../../shared/model/networks/address_claim.ts';
import type { Network } from '../../../shared/model/networks/network.ts';
import type { AddressClaimTask } from '../../../shared/model/task.ts';
import type { ViewEndpoint, ViewService } from '../../../shared/model/networks/view.ts';

export interface PlainContainer {
  readonly task: AddressClaimTask;
  readonly endpoint: ViewEndpoint;
}

/** @param services of the network, whose names are reserved */
export function containerEntries(
  network: Network,
  containers: readonly PlainContainer[],
  services: readonly ViewService[],
): readonly ViewService[] {
  if (containers.length === 0) {
    return [];
  }
  const reserved = reservedNames(network, services);
  const isFree = (name: string) => !reserved.has(name.toLowerCase());
  return containers.map(({ task, endpoint }) => {
    const { claim } = task;
    const taskName = isFree(claim.containerName) ? claim.containerName : '';
    const aliases = aliasesOf(claim).filter(isFree);
    return { ...NAMELESS, serviceId: task.id, endpoints: [{ ...endpoint, taskName, aliases }] };
  });
}

const NAMELESS = { name: '', mode: 'dnsrr', virtualIps: [], aliases: [], ports: [] } as const;

/** In lower case, with and without the network's name as suffix, as DNS answers them. */
function reservedNames(network: Network, services: readonly ViewService[]): ReadonlySet<string> {
  const suffix = `.${network.spec.name}`;
  const reserved = new Set<string>();
  const reserve = (name: string) => {
    reserved.add(name.toLowerCase());
    reserved.add(`${name}${suffix}`.toLowerCase());
  };
  for (const service of services) {
    for (const name of [service.name, ...service.aliases]) {
      reserve(name);
      reserve(`tasks.${name}`);
    }
    for (const { taskName, taskId, aliases } of service.endpoints) {
      for (const name of [taskName, taskId, ...aliases]) {
        reserve(name);
      }
    }
  }
  return reserved;
}
