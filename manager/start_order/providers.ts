// Finds the service whose network a task joins, and the nodes on which that one serves. Pure.
import { isProvider, type Provider, providerOf } from '../../shared/container/network_provider.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import { isServing, type Task } from '../../shared/model/task.ts';
import { containerSpecOf } from '../../shared/model/task_spec.ts';
import type { ReadView } from '../store/api.ts';
import { isOnDownNode } from '../store/lost_task.ts';
import type { OrderWait } from './waits.ts';

/** No change of a service tells that it has got a container name. */
const LOOK_AGAIN_MS = 2_000;

/** Stacks may give one container name to several services. */
export function providerServices(view: ReadView, provider: Provider): readonly Service[] {
  const services =
    provider.kind === 'service' ? view.byName('service', provider.name) : [...view.all('service')];
  return services.filter(({ spec }) => isProvider(provider, spec));
}

export function providerNodes(view: ReadView, provider: Provider): ReadonlySet<Id> {
  return new Set(
    providerServices(view, provider)
      .flatMap(({ id }) => view.tasksByService(id))
      .filter((task) => task.desiredState === 'running' && isServing(task) && !isOnDownNode(view, task))
      .map(({ nodeId }) => nodeId),
  );
}

/** A guest gets its node only when the provider has passed its checks, because a tunnel is up only then. */
export function providerWait(view: ReadView, task: Task, now: number): OrderWait | undefined {
  const provider = providerOf(containerSpecOf(task).labels);
  if (provider === undefined) {
    return undefined;
  }
  const nodes = providerNodes(view, provider);
  if (task.nodeId === '' ? nodes.size > 0 : nodes.has(task.nodeId)) {
    return undefined;
  }
  return {
    names: providerServices(view, provider).map(({ spec }) => spec.name),
    reason: `waiting for the network of ${provider.name}`,
    untilMs: now + LOOK_AGAIN_MS,
  };
}
