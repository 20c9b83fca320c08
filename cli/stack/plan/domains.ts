// Finds the domains that two services of a stack want, and those that move from one to another. Pure.
import { type Domain, domainName } from '../../../shared/api/domain_label.ts';
import type { Service, ServiceSpec } from '../../client/types.ts';
import { domainsOf, withDomains } from '../../service/spec/domains.ts';
import { groupBy } from '../model.ts';

export function domainProblems(specs: readonly ServiceSpec[]): readonly string[] {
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

/** Updates that only give up the domains that move. After them, the steps may go in any order, also in a swap. */
export function handovers(
  steps: readonly { readonly spec: ServiceSpec; readonly stored: Service | undefined }[],
): readonly Service[] {
  const owners = domainOwners(steps.map(({ spec }) => spec));
  return steps
    .flatMap(({ stored }) => stored ?? [])
    .flatMap((stored) => {
      const Spec = withoutDomainsOfOthers(stored.Spec, owners);
      return Spec === stored.Spec ? [] : { ...stored, Spec };
    });
}
