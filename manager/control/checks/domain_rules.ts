// Checks the rules of a service's domains, the secrets and configs that they name, and the cluster's trusted proxies.
import { loginWarnings } from '../../../shared/api/domain_rule_data.ts';
import { problemText } from '../../../shared/api/domain_rule_labels.ts';
import { ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import { PROXY_PROTOCOL_LABEL, readFront, TRUSTED_PROXIES_LABEL } from '../../../shared/api/front_labels.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import { ruleDataNames, rulesOf } from '../../../shared/model/networks/domains.ts';
import type { ConfigSpec, DataKind } from '../../../shared/model/secret.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { contentProblem, ruleData } from '../../store/domain_rules.ts';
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
    const name = ruleDataNames(spec, kind).at(-1);
    if (name === undefined || name === (before && ruleDataNames(before, kind).at(-1))) {
      continue;
    }
    const data = ruleData(view, spec, kind);
    const problem = data
      ? contentProblem(kind, data)
      : `there is no ${kind} ${name}: create it with "skein ${kind} create ${name} FILE"`;
    if (problem !== undefined) {
      throw invalid(`label ${ruleLabel(kind === 'secret' ? 'login' : 'page')}: ${problem}`);
    }
  }
}

/** Only for a login that the service does not have now. */
export function newLoginWarnings(view: ReadView, spec: ServiceSpec, before?: ServiceSpec): readonly string[] {
  const secret = ruleData(view, spec, 'secret');
  const isNew = secret !== undefined && secret.name !== (before && ruleDataNames(before, 'secret').at(-1));
  return isNew ? loginWarnings(secret.name, secret.data) : [];
}

/** The services whose rules use the secret or config of this name, or would if it existed. */
export function ruleUsers(view: ReadView, kind: DataKind, name: string): readonly Service[] {
  return view
    .servicesByRuleData(kind, name)
    .filter(
      ({ spec }) =>
        ruleDataNames(spec, kind).find((one) => one === name || view.byName(kind, one).length > 0) === name,
    );
}

/** For new content of a secret or a config. */
export function checkRuleContent(view: ReadView, kind: DataKind, spec: ConfigSpec): void {
  const [user] = ruleUsers(view, kind, spec.name);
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
