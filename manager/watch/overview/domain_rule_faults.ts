// What is wrong with the rules of a service's domains, and what to type. Pure.
import type { DomainFault, EntryNode } from '../../../shared/api/domain_list.ts';
import { problemText } from '../../../shared/api/domain_rule_labels.ts';
import { shownRules } from '../../../shared/api/domain_rule_text.ts';
import { namesText } from '../../../shared/formats/amount_text.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import { needsRules } from '../../../shared/model/networks/domain_rules.ts';
import { isProtected, ruleDataNames, rulesOf } from '../../../shared/model/networks/domains.ts';
import type { Service } from '../../../shared/model/service.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { contentProblem, enforcedRules, ruleData } from '../../store/domain_rules.ts';
import { nodeName } from './summaries.ts';

/** Each needs a command of its own, and more would not be read. */
const MAX_LABELS_NAMED = 5;
/** No command shows a longer key, or one with other characters. */
const PLAIN_KEY = /^[ -~]{1,200}$/;

/** @param names of the service's domains */
export function* ruleFaults(
  view: ReadView,
  { spec }: Service,
  names: readonly string[],
): Generator<DomainFault> {
  const fault = (isClosed: boolean, text: string, Command: string): DomainFault => ({
    Severity: isClosed ? 'critical' : 'warning',
    Kind: 'rule',
    Domains: names,
    Nodes: [],
    Problem: `${isClosed ? 'Nobody gets in' : 'A rule does not hold'}: ${text.replace(/[^?]$/, '$&.')}`,
    Command,
  });
  const problems = rulesOf(spec).problems.toSorted((a, b) => Number(b.closes) - Number(a.closes));
  for (const problem of problems.slice(0, MAX_LABELS_NAMED)) {
    const label = PLAIN_KEY.test(problem.label) ? shellWord(problem.label) : 'LABEL';
    const instead = problem.closes
      ? ` --domain-${problem.meant.endsWith('login') ? 'login SECRET' : 'allow CIDR'}`
      : '';
    yield fault(
      problem.closes,
      problemText(problem),
      `skein service update --domain-rule-rm ${label}${instead} ${spec.name}`,
    );
  }
  for (const kind of ['secret', 'config'] as const) {
    const name = ruleDataNames(spec, kind).at(-1);
    const data = ruleData(view, spec, kind);
    const problem = data ? contentProblem(kind, data) : name && `there is no ${kind} ${name}`;
    if (problem !== undefined) {
      yield fault(
        kind === 'secret',
        problem,
        `skein ${kind} ${data ? 'update' : 'create'} ${data?.name ?? name} FILE`,
      );
    }
  }
}

/** @param earlier entry nodes of a release without rules */
export function* earlierNodeFaults(
  view: ReadView,
  { id, spec }: Service,
  names: readonly string[],
  earlier: readonly EntryNode[],
): Generator<DomainFault> {
  const rules = earlier.length === 0 ? undefined : enforcedRules(view, id, spec);
  if (rules === undefined) {
    return;
  }
  const isClosed = needsRules(rules);
  if (isClosed || Object.keys(shownRules(rulesOf(spec).rules)).length > 0) {
    const effect = isClosed ? `answers 503 for ${spec.name}` : `serves ${spec.name} without its rules`;
    yield upgradeFault(isClosed, names, earlier, `knows no rules of domains, so it ${effect}`);
  }
}

/** Only a label that was stored under 1.1.0 can meet such a manager. */
export function* earlierManagerFaults(
  view: ReadView,
  { spec }: Service,
  names: readonly string[],
): Generator<DomainFault> {
  const earlier = isProtected(spec)
    ? view.managers().filter((node) => node.description && !hasFeature(node, 'domain-rules'))
    : [];
  if (earlier.length > 0) {
    const text = `is open to everybody whenever a manager of skein 1.1.0 leads: upgrade ${namesText(earlier.map(nodeName))}`;
    yield {
      Severity: 'critical',
      Kind: 'leader',
      Domains: names,
      Nodes: [],
      Problem: `${spec.name} ${text}.`,
      Command: 'skein node ls',
    };
  }
}

export function upgradeFault(
  isCritical: boolean,
  Domains: readonly string[],
  Nodes: readonly EntryNode[],
  text: string,
): DomainFault {
  return {
    Severity: isCritical ? 'critical' : 'warning',
    ...(Domains.length > 0 && { Kind: 'release' }),
    Domains,
    Nodes,
    Problem: `The node runs skein 1.1.0, which ${text}. Upgrade it, or send no clients there.`,
    Command: 'apt install ./skein_*.deb',
  };
}
