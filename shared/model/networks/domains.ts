// The domains of a service with their rules, and the port at which each of its tasks serves them.
import { type Domain, DOMAIN_LABEL, domainName, readDomains } from '../../api/domain_label.ts';
import { readRules, type RulesReading } from '../../api/domain_rule_labels.ts';
import { isRuleLabel } from '../../api/domain_rule_names.ts';
import { COMPOSE_LABEL } from '../../api/stack_labels.ts';
import { memo, memoOfText, memoWith } from '../../memo.ts';
import type { ContainerSpec } from '../container.ts';
import { same } from '../same.ts';
import type { DataKind } from '../secret.ts';
import type { Service, ServiceSpec } from '../service.ts';
import type { ContainerTask } from '../task.ts';

type Labelled = Pick<ServiceSpec, 'labels' | 'task'>;

const STACK_LABEL = 'com.docker.stack.namespace';
/** Enough for the labels of ten thousand services. */
const REMEMBERED_LENGTH = 1024 * 1024;

const domainsIn = memoOfText(REMEMBERED_LENGTH, (label) => readDomains(label).domains);
const portsByName = memo(
  (domains: readonly Domain[]) => new Map(domains.map((domain) => [domainName(domain), domain.port])),
);

const rulesIn = memoWith(readRules);

/** The service's own label wins. `docker stack deploy` puts the `labels` of a compose file on the containers. */
export function domainLabelOf({ labels, task }: Labelled): string {
  return labels[DOMAIN_LABEL] ?? task.container.labels[DOMAIN_LABEL] ?? '';
}

/** The network that keeps the tasks from every overlay, if there is one. */
export function unroutableNetwork({ task }: Labelled): string | undefined {
  return task.networks.find(({ target }) => target === 'host' || target === 'none')?.target;
}

/** Empty also for a label that cannot be served. Earlier releases stored any text. */
export function domainsOf(spec: Labelled): readonly Domain[] {
  const label = domainLabelOf(spec);
  return domainsIn(label === '' || unroutableNetwork(spec) === undefined ? label : '');
}

export function hasDomains(spec: Labelled): boolean {
  return domainsOf(spec).length > 0;
}

export function rulesOf({ labels, task }: Labelled): RulesReading {
  return rulesIn(labels, task.container.labels);
}

/** What the domain labels of a spec name, each once. The hosts include those that redirect. */
export function namedByDomains(
  spec: Labelled,
): Readonly<Record<'secrets' | 'configs' | 'hosts', readonly string[]>> {
  const { login, page, redirectFrom } = rulesOf(spec).rules;
  const hosts = domainsOf(spec).map(({ host }) => host);
  return {
    secrets: login === '' ? [] : [login],
    configs: page === '' ? [] : [page],
    hosts: hosts.length === 0 ? [] : [...new Set([...hosts, ...redirectFrom])],
  };
}

/**
 * The names under which the login's secret or the page's config may exist. The first one that does counts.
 * `docker stack deploy` puts the stack's name before a secret's key, and leaves the label as it is.
 */
export function ruleDataNames(spec: Labelled, kind: DataKind): readonly string[] {
  const name = rulesOf(spec).rules[kind === 'secret' ? 'login' : 'page'];
  const stack = spec.labels[COMPOSE_LABEL] === undefined ? spec.labels[STACK_LABEL] : undefined;
  if (name === '') {
    return [];
  }
  return stack === undefined ? [name] : [`${stack}_${name}`, name];
}

/** A rule means nothing to the container that carries its label. So its change replaces no task. */
export const withoutRules = memo((container: ContainerSpec): ContainerSpec => {
  const labels = Object.entries(container.labels);
  return labels.some(([key]) => isRuleLabel(key))
    ? { ...container, labels: Object.fromEntries(labels.filter(([key]) => !isRuleLabel(key))) }
    : container;
});

export function sameContainer(one: ContainerSpec, other: ContainerSpec): boolean {
  return same(withoutRules(one), withoutRules(other));
}

/** True if a proxy that knows no rules would admit people whom the labels keep out. */
export function isProtected(spec: Labelled): boolean {
  const { rules, problems } = rulesOf(spec);
  return rules.login !== '' || rules.allowed.length > 0 || problems.some(({ closes }) => closes);
}

/** The spec of the task's service when the task was made. */
export function firstSpecOf({ labels, spec }: ContainerTask): Labelled {
  return { labels, task: spec };
}

/**
 * The task's port for each domain of its service; 0: unknown. The newest spec with the task's container decides. So a
 * corrected label holds at once, while a task that an update will replace keeps its old port.
 */
export function portsOfTask({ spec, hold, previousSpec }: Service, task: ContainerTask): readonly number[] {
  const own = [spec, hold?.spec, previousSpec].find(
    (one) => one && sameContainer(one.task.container, task.spec.container),
  );
  const ports = portsByName(domainsOf(own ?? firstSpecOf(task)));
  return domainsOf(spec).map(
    (domain) => (ports.get(domainName(domain)) ?? domain.port) || (task.status.exposedPort ?? 0),
  );
}
