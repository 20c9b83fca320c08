// Finds the domains of a stack that collide with each other or with its ports. Pure.
import { type Domain, domainName, ENTRY_PORTS } from '../../../shared/api/domain_label.ts';
import type { Port, ServiceSpec } from '../../client/types.ts';
import { domainsOf, withDomains } from '../../service/spec/domains.ts';
import { groupBy } from '../model.ts';

export function hasDomains(spec: ServiceSpec | undefined): boolean {
  return domainsOf(spec).length > 0;
}

export function isEntryPort({ PublishedPort = 0, Protocol }: Port): boolean {
  return Protocol === 'tcp' && ENTRY_PORTS.includes(PublishedPort);
}

export function publishesEntryPort(spec: ServiceSpec | undefined): boolean {
  return spec?.EndpointSpec?.Ports?.some(isEntryPort) === true;
}

export function withoutDomains(spec: ServiceSpec): ServiceSpec {
  return withDomains(spec, [], domainsOf(spec));
}

export function domainProblems(specs: readonly ServiceSpec[]): readonly string[] {
  const [routed, publisher] = [specs.find(hasDomains), specs.find(publishesEntryPort)];
  if (routed !== undefined && publisher !== undefined) {
    return [
      `the domain of ${routed.Name} needs the ports 80 and 443: take them out of the ports of ${publisher.Name}`,
    ];
  }
  const uses = specs.flatMap((spec) => domainsOf(spec).map((domain) => ({ domain, name: spec.Name })));
  return [...groupBy(uses, ({ domain }) => domainName(domain))]
    .filter(([, users]) => users.length > 1)
    .map(
      ([domain, users]) =>
        `${users.map(({ name }) => name).join(' and ')} have the domain ${domain}: give one of them another host or path`,
    );
}

/** The name of each domain's service. */
export function domainOwners(specs: readonly ServiceSpec[]): ReadonlyMap<string, string> {
  return new Map(specs.flatMap((spec) => domainsOf(spec).map((domain) => [domainName(domain), spec.Name])));
}

/** The spec itself, if no other service owns one of its domains. */
export function withoutDomainsOfOthers(spec: ServiceSpec, owners: ReadonlyMap<string, string>): ServiceSpec {
  const isOfOther = (domain: Domain) => (owners.get(domainName(domain)) ?? spec.Name) !== spec.Name;
  return withDomains(spec, [], domainsOf(spec).filter(isOfOther));
}
