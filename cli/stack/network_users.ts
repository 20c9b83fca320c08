// Asks who else uses a network that a command wants to remove with its stack.
import type { Client } from '../client/client.ts';
import type { Network, Service, ServiceSpec, Task } from '../client/types.ts';
import { networkNames, STACK_LABEL } from './model.ts';

/**
 * By the name of each network that is in use outside the stack: one of its users.
 * @param stays true for a service of the stack that the command leaves alone
 */
export async function usersOutside(
  api: Client,
  stack: string,
  networks: readonly Network[],
  stays: (spec: ServiceSpec) => boolean = () => false,
): Promise<ReadonlyMap<string, string>> {
  const services = networks.length === 0 ? [] : await api.get<readonly Service[]>('/services');
  const others = services.filter(({ Spec }) => Spec.Labels?.[STACK_LABEL] !== stack || stays(Spec));
  const users = new Map<string, string>();
  for (const { Id, Name } of networks) {
    const service = others.find(({ Spec }) => networkNames(Spec).some((one) => one === Id || one === Name));
    const filters = { network: [Id], runtime: ['attachment'], 'desired-state': ['running'] };
    if (service !== undefined) {
      users.set(Name, `service ${service.Spec.Name}`);
    } else if ((await api.get<readonly Task[]>('/tasks', { filters })).length > 0) {
      users.set(Name, 'a container');
    }
  }
  return users;
}
