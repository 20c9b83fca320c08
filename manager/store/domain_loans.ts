// While a deploy moves a domain to another service, the service that had it lends its replicas. The stored plan of the
// rollout has all that this needs, so a new leader goes on with it. Pure.
import { type Domain, domainName } from '../../shared/api/domain_label.ts';
import { memo } from '../../shared/memo.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { domainsOf, namedByDomains, rulesOf } from '../../shared/model/networks/domains.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import type { RolloutPlan } from '../../shared/model/stack.ts';
import type { ReadView } from './api.ts';

/** What one service has given up for one other. */
export interface Loan {
  /** The giver's spec before the deploy. */
  readonly before: ServiceSpec;
  /** The spec that the plan has for the taker. */
  readonly taker: ServiceSpec;
  /** The taker's place among the plan's services. */
  readonly step: number;
  readonly domains: readonly Domain[];
  /** Hosts that have redirected to the giver. */
  readonly redirected: readonly string[];
}

/** The planned specs, by the names of their domains and by the hosts that redirect to them. */
const takersIn = memo((plan: RolloutPlan) => {
  const specs = plan.services.map(({ spec }) => spec);
  return {
    byName: new Map(specs.flatMap((spec) => domainsOf(spec).map((domain) => [domainName(domain), spec]))),
    byRedirect: new Map(
      specs.flatMap((spec) => rulesOf(spec).rules.redirectFrom.map((host) => [host, spec])),
    ),
    byHost: new Map(specs.flatMap((spec) => namedByDomains(spec).hosts.map((host) => [host, spec]))),
  };
});

export function loansOf(view: ReadView, { id, spec }: Service): readonly Loan[] {
  const plan = view.get('stack', spec.labels[STACK_LABEL] ?? '')?.plan;
  const isGiver = plan?.handovers.some((handover) => handover.id === id);
  const before = isGiver ? plan?.servicesBefore.find(({ name }) => name === spec.name) : undefined;
  if (plan === undefined || before === undefined) {
    return [];
  }
  const { byName, byRedirect, byHost } = takersIn(plan);
  const loans = new Map<ServiceSpec, Loan & { domains: Domain[]; redirected: string[] }>();
  const loanFor = (taker: ServiceSpec | undefined) => {
    if (taker !== undefined && !loans.has(taker)) {
      const step = plan.services.findIndex((planned) => planned.spec === taker);
      loans.set(taker, { before, taker, step, domains: [], redirected: [] });
    }
    return taker && loans.get(taker);
  };
  const keptNames = new Set(domainsOf(spec).map(domainName));
  for (const domain of domainsOf(before).filter((one) => !keptNames.has(domainName(one)))) {
    loanFor(byName.get(domainName(domain)) ?? byRedirect.get(domain.host))?.domains.push(domain);
  }
  const keptHosts = new Set(namedByDomains(spec).hosts);
  for (const host of rulesOf(before).rules.redirectFrom.filter((one) => !keptHosts.has(one))) {
    loanFor(byHost.get(host))?.redirected.push(host);
  }
  return [...loans.values()];
}
