// Finds the domains of a stack that collide with each other or with its ports, or that lose their protection. Pure.
import { type Domain, domainName, ENTRY_PORTS } from '../../../shared/api/domain_label.ts';
import { ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import { namesText } from '../../../shared/formats/amount_text.ts';
import type { Port, ServiceSpec } from '../../client/types.ts';
import { rulesOf, withoutLabels } from '../../service/spec/domain_rules.ts';
import { domainsOf, withDomains } from '../../service/spec/domains.ts';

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
  return reduced(spec, domainsOf(spec), []);
}

export function redirectedHosts(spec: ServiceSpec | undefined): readonly string[] {
  return rulesOf(spec).rules.redirectFrom;
}

export function domainProblems(specs: readonly ServiceSpec[]): readonly string[] {
  const [routed, publisher] = [specs.find(hasDomains), specs.find(publishesEntryPort)];
  if (routed !== undefined && publisher !== undefined) {
    return [
      `the domain of ${routed.Name} needs the ports 80 and 443: take them out of the ports of ${publisher.Name}`,
    ];
  }
  const uses = specs.flatMap((spec) => domainsOf(spec).map((domain) => ({ domain, name: spec.Name })));
  const shared = [...Map.groupBy(uses, ({ domain }) => domainName(domain))]
    .filter(([, users]) => users.length > 1)
    .map(
      ([domain, users]) =>
        `${users.map(({ name }) => name).join(' and ')} have the domain ${domain}: give one of them another host or path`,
    );
  const owners = domainOwners(specs);
  const redirected = specs.flatMap((spec) =>
    redirectedHosts(spec).flatMap((host) =>
      otherOwners(owners, spec, { host }).map(
        (other) => `${host} redirects to ${spec.Name}, but ${other} names it too: take it out of one of them`,
      ),
    ),
  );
  return [...shared, ...redirected];
}

/** A domain, or without a path a host that redirects. That takes all paths of the host. */
interface Claim {
  readonly host: string;
  readonly path?: string;
}

/** By host. */
export type Owners = ReadonlyMap<string, readonly (Claim & { readonly owner: string })[]>;

export function domainClaims(spec: ServiceSpec | undefined): readonly Claim[] {
  return [...domainsOf(spec), ...redirectedHosts(spec).map((host) => ({ host }))];
}

export function domainOwners(specs: readonly ServiceSpec[]): Owners {
  const claims = specs.flatMap((spec) => domainClaims(spec).map((claim) => ({ ...claim, owner: spec.Name })));
  return Map.groupBy(claims, ({ host }) => host);
}

/** The names of the other services with which the claim collides. */
export function otherOwners(owners: Owners, { Name }: ServiceSpec, { host, path }: Claim): readonly string[] {
  const rivals = (owners.get(host) ?? []).filter(
    (other) => other.owner !== Name && (path === undefined || (other.path ?? path) === path),
  );
  return [...new Set(rivals.map(({ owner }) => owner))];
}

/** The spec itself, if no other service owns one of its domains or of the hosts that redirect to it. */
export function withoutDomainsOfOthers(spec: ServiceSpec, owners: Owners): ServiceSpec {
  const isOfOther = (claim: Claim) => otherOwners(owners, spec, claim).length > 0;
  return reduced(
    spec,
    domainsOf(spec).filter(isOfOther),
    redirectedHosts(spec).filter((host) => isOfOther({ host })),
  );
}

/** The rules go with the last domain. The redirects go with the first, because browsers remember where they lead. */
function reduced(spec: ServiceSpec, domains: readonly Domain[], hosts: readonly string[]): ServiceSpec {
  if (domains.length + hosts.length === 0) {
    return spec;
  }
  const rest = withDomains(spec, [], domains);
  if (!hasDomains(rest)) {
    return withoutLabels(rest, Object.keys(rulesOf(spec).labels));
  }
  const isSameTarget = domainsOf(rest)[0]?.host === domainsOf(spec)[0]?.host;
  const kept = isSameTarget ? redirectedHosts(spec).filter((host) => !hosts.includes(host)) : [];
  const label = ruleLabel('redirect-from');
  const bare = withoutLabels(rest, [label]);
  return kept.length === 0 ? bare : { ...bare, Labels: { ...bare.Labels, [label]: kept.join(',') } };
}

/** Names each domain that loses its login or its allow list, also because another service now gets its requests. */
export function openingWarnings(
  before: readonly ServiceSpec[],
  after: readonly ServiceSpec[],
): readonly string[] {
  const owners = domainOwners(after);
  const earlier = before.flatMap((spec) => {
    const { rules } = rulesOf(spec);
    return domainsOf(spec).map((domain) => ({
      name: domainName(domain),
      rules,
      heir: takerOf(owners, domain),
    }));
  });
  const byHeir = Map.groupBy(earlier, ({ heir }) => heir);
  return after.flatMap((spec) => {
    const { login, allowed } = rulesOf(spec).rules;
    const taken = byHeir.get(spec.Name) ?? [];
    const warning = (rule: string, losers: typeof taken, effect: string) =>
      losers.length === 0
        ? []
        : [`this deploy removes the ${rule} of ${namesText(losers.map(({ name }) => name))}: ${effect}`];
    const hadLogin = login === '' ? taken.filter(({ rules }) => rules.login !== '') : [];
    const hadList = allowed.length === 0 ? taken.filter(({ rules }) => rules.allowed.length > 0) : [];
    return [
      ...warning('login', hadLogin, `${spec.Name} will ask for no password`),
      ...warning('allow list', hadList, `${spec.Name} will admit every address`),
    ];
  });
}

/** The service that gets the requests, as the proxy chooses it: the longest path of the host, or else of its wildcard. */
function takerOf(owners: Owners, { host, path }: Domain): string {
  const takers = [host, host.replace(/^[^.]+/, '*')].flatMap((one) =>
    (owners.get(one) ?? [])
      .filter((claim) => claim.path !== undefined && `${path}/`.startsWith(`${claim.path}/`))
      .sort((a, b) => (b.path?.length ?? 0) - (a.path?.length ?? 0)),
  );
  return takers[0]?.owner ?? '';
}
