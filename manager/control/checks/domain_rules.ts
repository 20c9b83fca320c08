// Checks the rules of a service's domains, the secrets and configs that they name, and the cluster's trusted proxies.
import { problemText } from '../../../shared/api/domain_rule_labels.ts';
import { ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import { PROXY_PROTOCOL_LABEL, readFront, TRUSTED_PROXIES_LABEL } from '../../../shared/api/front_labels.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import { namedByDomains, rulesOf } from '../../../shared/model/networks/domains.ts';
import type { ConfigSpec, DataKind } from '../../../shared/model/secret.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { contentProblem, namedData } from '../../store/domain_rules.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { invalid, notSupported } from '../errors.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';

export function domainRuleChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts((spec) => rulesOf(spec).problems, problemText),
    checkParts(
      (spec) => Object.entries(rulesOf(spec).labels),
      ([label]) => managerUpgradeProblem(view.managers(), 'domain-rules', `the label ${label}`),
      notSupported,
    ),
  ];
}

/** Refuses only a name that the service does not have now. So a rollback is checked too. */
export function checkRuleData(view: ReadView, spec: ServiceSpec, before: ServiceSpec | undefined): void {
  for (const kind of ['secret', 'config'] as const) {
    const held = before ? namedByDomains(before)[`${kind}s`] : [];
    for (const name of namedByDomains(spec)[`${kind}s`].filter((one) => !held.includes(one))) {
      const data = namedData(view, kind, name);
      const problem = data
        ? contentProblem(kind, data)
        : `there is no ${kind} ${name}: create it with "skein ${kind} create ${name} FILE"`;
      if (problem !== undefined) {
        throw invalid(`label ${ruleLabel(kind === 'secret' ? 'login' : 'page')}: ${problem}`);
      }
    }
  }
}

/** For new content of a secret or a config. */
export function checkRuleContent(view: ReadView, kind: DataKind, spec: ConfigSpec): void {
  const [user] = view.servicesByRuleData(kind, spec.name);
  const problem = user && contentProblem(kind, spec);
  if (user !== undefined && problem !== undefined) {
    throw invalid(`${problem} (service ${user.spec.name} uses it)`);
  }
}

/** @param labels of the swarm */
export function checkFrontChange(view: ReadView, labels: Labels): void {
  const stored = clusterOf(view)?.spec.labels ?? {};
  if ([TRUSTED_PROXIES_LABEL, PROXY_PROTOCOL_LABEL].every((key) => stored[key] === labels[key])) {
    return;
  }
  const { front, problem } = readFront(labels);
  if (problem !== undefined) {
    throw invalid(problem);
  }
  const upgrade = managerUpgradeProblem(view.managers(), 'domain-rules', 'a trusted proxy');
  if (front.trusted.length > 0 && upgrade !== undefined) {
    throw notSupported(upgrade);
  }
}
