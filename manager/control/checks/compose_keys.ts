// Checks the container labels for hooks, and for the network of another service.
import { composeKeysIn, NETWORK_OF_LABEL } from '../../../shared/api/compose_keys.ts';
import { hookProblems } from '../../../shared/container/hooks.ts';
import { isProvider, providerOf } from '../../../shared/container/network_provider.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { providerServices } from '../../start_order/providers.ts';
import type { ReadView } from '../../store/api.ts';
import { notSupported } from '../errors.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';

export function composeKeyChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(
      (spec) => [...hookProblems(spec.task.container.labels), providerProblem(view, spec)],
      (problem) => problem,
    ),
    checkParts(
      ({ name, labels, mode }) => (mode.kind === 'replicated' && mode.replicas > 1 ? [{ name, labels }] : []),
      (provider) => replicasProblem(view, provider),
    ),
    checkParts(
      ({ task }) => composeKeysIn(task.container.labels),
      ({ label, key }) => upgradeProblem(view.all('node'), 'compose-keys', `${key} (label ${label})`),
      notSupported,
    ),
  ];
}

/** A guest is in one replica of its provider, but the provider's ports and names lead to all. */
function replicasProblem(view: ReadView, service: Pick<ServiceSpec, 'name' | 'labels'>): string | undefined {
  for (const { spec } of view.all('service')) {
    const { labels } = spec.task.container;
    const provider = NETWORK_OF_LABEL in labels ? providerOf(labels) : undefined;
    if (provider !== undefined && isProvider(provider, service)) {
      return `${spec.name} uses the network of ${service.name}, so a further replica would get requests that nothing answers. Keep one replica, or first take ${spec.name} out of that network`;
    }
  }
  return undefined;
}

/** A provider that is named as a service may still come with the same deploy. */
function providerProblem(view: ReadView, spec: ServiceSpec): string | undefined {
  const { container, networks } = spec.task;
  if (!(NETWORK_OF_LABEL in container.labels)) {
    return undefined;
  }
  const provider = providerOf(container.labels);
  if (provider === undefined) {
    return `invalid label ${NETWORK_OF_LABEL}: write service:NAME or container:NAME`;
  }
  if (networks.length !== 1 || networks[0]?.target !== 'none' || spec.endpoint?.ports.length) {
    return `a service in the network of ${provider.name} has no networks or ports of its own: give it only the network none`;
  }
  const found = providerServices(view, provider).map((one) => one.spec);
  if (isProvider(provider, spec) || found.some(({ task }) => NETWORK_OF_LABEL in task.container.labels)) {
    return `${provider.name} has no network of its own: name the service that has it`;
  }
  if (found.length > 1) {
    return `${found[0]?.name} and ${found[1]?.name} both have the container_name ${provider.name}: rename one`;
  }
  const several = found.find(({ mode }) => mode.kind === 'replicated' && mode.replicas > 1);
  if (several !== undefined) {
    return `${several.name} has several replicas, and a service can join the network of only one: first run \`skein service scale ${several.name}=1\``;
  }
  return found.length === 0 && provider.kind === 'container'
    ? `no service has the container_name ${provider.name}, so its network cannot be joined: deploy its stack first`
    : undefined;
}
