// Translates `network_mode: service:NAME` and `container:NAME`. A label of the guest names its provider. Both mount one empty
// volume, so the rules for data keep them on one node. Pure.
import { DOMAIN_LABEL } from '../../../shared/api/domain_label.ts';
import { NETWORK_OF_LABEL } from '../../../shared/api/compose_keys.ts';
import type { ServiceSpec } from '../../client/types.ts';
import type { Project, Service } from '../compose/project.ts';
import { isJob, serviceName } from '../model.ts';
import { withHome } from './homes.ts';
import type { Subject } from './subject.ts';

/** A guest has its provider's. Docker refuses these keys, too. */
const PROVIDERS_KEYS = ['hostname', 'dns', 'dns_opt', 'dns_search', 'extra_hosts'] as const;

interface NetworkOwner {
  /** Of the service that has a network of its own, or that names a container outside the file. */
  readonly key: string;
  readonly mode: string | undefined;
}

/** Follows `network_mode` through the file. In a circle, the result names a service or container again. */
function networkOwner(project: Project, key: string): NetworkOwner {
  // The loop also visits what it adds.
  const chain = new Set([key]);
  for (const one of chain) {
    const next = keyOfMode(project, project.services[one]?.network_mode ?? '');
    if (next !== undefined) {
      chain.add(next);
    }
  }
  const last = [...chain].at(-1) ?? key;
  return { key: last, mode: project.services[last]?.network_mode };
}

function keyOfMode({ name: stack, services }: Project, mode: string): string | undefined {
  const [, kind, name] = /^(service|container):(.*)$/.exec(mode) ?? [];
  const isMeant = (key: string) =>
    kind === 'service' ? key === name : name === (services[key]?.container_name ?? `${stack}-${key}-1`);
  return kind === undefined ? undefined : Object.keys(services).find(isMeant);
}

/** @param specs one for each subject, in their order */
export function withSharedNetworks(
  project: Project,
  subjects: readonly Subject[],
  specs: readonly ServiceSpec[],
): readonly ServiceSpec[] {
  const byKey = new Map(specs.map((spec, at) => [subjects[at]?.key ?? '', spec]));
  const providers = new Set<string>();
  for (const subject of subjects) {
    const { key, mode } = networkOwner(project, subject.key);
    const [guest, provider] = [byKey.get(subject.key), byKey.get(key)];
    if (!subject.service.network_mode?.includes(':') || !guest || !provider) {
      continue;
    }
    checkGuest(subject, guest);
    if (mode?.includes(':')) {
      checkOutsider(subject, project, mode);
      byKey.set(subject.key, asGuest(guest, mode));
      continue;
    }
    checkProvider(subject, guest, provider);
    const joined = asGuest(guest, `service:${serviceName(project.name, key)}`);
    const isGlobal = provider.Mode?.Global !== undefined;
    byKey.set(subject.key, isGlobal ? joined : withHome(joined, project.name, key, 'read'));
    if (!isGlobal) {
      providers.add(key);
    }
  }
  return [...byKey].map(([key, spec]) =>
    providers.has(key) ? withHome(spec, project.name, key, 'write') : spec,
  );
}

function asGuest(spec: ServiceSpec, provider: string): ServiceSpec {
  const { TaskTemplate: task } = spec;
  const Labels = { ...task.ContainerSpec.Labels, [NETWORK_OF_LABEL]: provider };
  return { ...spec, TaskTemplate: { ...task, ContainerSpec: { ...task.ContainerSpec, Labels } } };
}

function checkGuest({ service, refuse, warn }: Subject, spec: ServiceSpec): void {
  const advice = 'write it at the service whose network this one joins';
  if (service.ports?.length) {
    refuse(['ports'], `a service in the network of another one publishes no port: ${advice}`);
  }
  if (spec.Labels?.[DOMAIN_LABEL] !== undefined) {
    refuse(['network_mode'], `a service in the network of another one has no domain: ${advice}`);
  }
  for (const name of netSysctls(service)) {
    refuse(['sysctls', name], `this would change the network of another service: ${advice}`);
  }
  for (const key of PROVIDERS_KEYS.filter((one) => service[one] !== undefined)) {
    warn([key], `ignored: ${advice}`);
  }
}

function netSysctls({ sysctls = {} }: Service): readonly string[] {
  return Object.keys(sysctls).filter((name) => name.startsWith('net.'));
}

function checkOutsider({ refuse, warn }: Subject, project: Project, mode: string): void {
  if (mode.startsWith('container:') && keyOfMode(project, mode) === undefined) {
    warn(
      ['network_mode'],
      'the service follows that container from node to node. If it has data, give both stacks the same --constraint',
    );
  } else {
    refuse(['network_mode'], 'name a service of the file that has a network of its own');
  }
}

function checkProvider({ refuse }: Subject, guest: ServiceSpec, provider: ServiceSpec): void {
  const { Global, Replicated } = provider.Mode ?? {};
  if (isJob(provider) || (Replicated?.Replicas ?? 1) > 1) {
    refuse(['network_mode'], `${provider.Name} must keep running, as one replica or in the mode global`);
  } else if ((guest.Mode?.Global ?? guest.Mode?.GlobalJob) !== undefined && Global === undefined) {
    refuse(
      ['network_mode'],
      `a global service needs this network on every node: make ${provider.Name} global too`,
    );
  }
}
