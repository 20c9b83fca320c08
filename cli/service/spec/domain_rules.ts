// The flags for the rules of a service's domains, and the labels that they make. The managers check the values.
import { readRules, type RulesReading } from '../../../shared/api/domain_rule_labels.ts';
import { HEADER_PREFIX, RULE_PREFIX, ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import type { Client } from '../../client/client.ts';
import type { ServiceSpec, SwarmNode } from '../../client/types.ts';
import { CliError, UsageError } from '../../errors.ts';
import { list, listOf, text, toggle, type Values } from '../../flags/flag.ts';
import { earlierHost } from '../../stack/model.ts';
import { getPath, type Json, setPath } from './scalars.ts';

type Labels = Readonly<Record<string, string>>;

const CONTAINER_LABELS = 'TaskTemplate.ContainerSpec.Labels';

export const RULE_FLAGS = {
  'domain-allow': list('Admit only these addresses and ranges to the domains', undefined, 'cidr'),
  'domain-header': listOf(
    'Set a header in each answer (NAME=VALUE; NAME= removes it)',
    parseHeader,
    'header',
  ),
  'domain-log': toggle('With =false, keep no access log of the domains'),
  'domain-login': text(
    'Ask for a login. The secret has a line USER:PASSWORD for each user',
    undefined,
    'secret',
  ),
  'domain-page': text('Show the HTML of this config while no replica serves', undefined, 'config'),
  'domain-plain-http': toggle('Serve the domains on port 80 too, without a redirect to HTTPS'),
  'domain-protocol': text('How the proxy speaks to the tasks ("http", "grpc", "https")'),
  'domain-redirect-from': list('Redirect these hosts to the first domain', undefined, 'host'),
  'domain-sticky': toggle('Keep each client at one replica, by a cookie'),
  'domain-strip-prefix': toggle("Take the domain's path off each request"),
};

type RuleFlags = Values<typeof RULE_FLAGS>;

function parseHeader(value: string): { readonly label: string; readonly value: string } {
  const [, name, rest = ''] = /^([^=:]+)[=:](.*)$/s.exec(value) ?? [];
  if (name === undefined) {
    throw new UsageError('write NAME=VALUE, or NAME= to remove the header from answers');
  }
  return { label: `${HEADER_PREFIX}${name}`, value: rest.trim() };
}

export function rulesOf(spec: ServiceSpec | Json | undefined): RulesReading {
  return readRules(labelsAt(spec ?? {}, 'Labels'), labelsAt(spec ?? {}, CONTAINER_LABELS));
}

export function labelsAt(spec: ServiceSpec | Json, path: string): Labels {
  return { ...(getPath({ ...spec }, path) as object | undefined) };
}

/** Takes the labels off the service and off its containers. That replaces no task. */
export function withoutLabels<T extends ServiceSpec | Json>(spec: T, keys: readonly string[]): T {
  const copy = structuredClone(spec);
  for (const path of ['Labels', CONTAINER_LABELS]) {
    const entries = Object.entries(labelsAt(spec, path));
    if (entries.some(([key]) => keys.includes(key))) {
      setPath(copy as Json, path, Object.fromEntries(entries.filter(([key]) => !keys.includes(key))));
    }
  }
  return copy;
}

/**
 * A list replaces the present one. A switch at its default, or an empty value, removes its label.
 * @param removed names of rules, such as `login` or `header.Server`
 * @throws CliError
 */
export function withRules(
  spec: Json,
  flags: RuleFlags,
  changed: (name: keyof RuleFlags) => boolean,
  removed: readonly string[] = [],
): Json {
  const present = Object.keys(rulesOf(spec).labels);
  const spellingsOf = (label: string) => present.filter((key) => key.toLowerCase() === label.toLowerCase());
  const gone = removed.flatMap((name) => {
    const found = [...spellingsOf(`${RULE_PREFIX}${name}`), ...spellingsOf(name)];
    if (found.length === 0) {
      const names = present.map((key) => key.replace(RULE_PREFIX, ''));
      throw new CliError(`the service has no rule ${name}. It has: ${names.join(', ') || 'none'}`);
    }
    return found;
  });
  const values = [...flagValues(flags, changed), ...flags['domain-header']];
  if (gone.length + values.length === 0) {
    return spec;
  }
  const rest = withoutLabels(spec, [...gone, ...values.flatMap(({ label }) => spellingsOf(label))]);
  const set = values.filter(({ label, value }) => value !== '' || label.startsWith(HEADER_PREFIX));
  const added = Object.fromEntries(set.map(({ label, value }) => [label, value]));
  return { ...rest, Labels: { ...labelsAt(rest, 'Labels'), ...added } };
}

function flagValues(flags: RuleFlags, changed: (name: keyof RuleFlags) => boolean) {
  const values = [
    ['redirect-from', flags['domain-redirect-from'].join(',')],
    ['login', flags['domain-login'] ?? ''],
    ['allow', flags['domain-allow'].join(',')],
    ['strip-prefix', flags['domain-strip-prefix'] ? 'true' : ''],
    ['sticky', flags['domain-sticky'] ? 'true' : ''],
    ['plain-http', flags['domain-plain-http'] ? 'true' : ''],
    ['protocol', flags['domain-protocol'] ?? ''],
    ['page', flags['domain-page'] ?? ''],
    ['log', flags['domain-log'] ? '' : 'false'],
  ] as const;
  return values
    .filter(([name]) => changed(`domain-${name}`))
    .map(([name, value]) => {
      // A shell variable that is not set must not open a site.
      if (value === '' && (name === 'login' || name === 'allow')) {
        throw new UsageError(
          `--domain-${name} is empty. To let everybody in, use \`service update --domain-rule-rm ${name}\``,
        );
      }
      return { label: ruleLabel(name), value };
    });
}

/** A manager before 1.2.0 would store the labels and ignore them. */
export function ruleUpgradeProblem(nodes: readonly SwarmNode[]): string | undefined {
  const earlier = earlierHost(nodes, 'domain-rules', 'manager');
  return earlier && `a rule of a domain needs skein 1.2.0 on every manager: upgrade ${earlier} first`;
}

/** @throws CliError if the spec has a new rule that the cluster would not enforce */
export async function checkRulesKnown(api: Client, spec: Json, before?: ServiceSpec): Promise<void> {
  const had = rulesOf(before).labels;
  if (Object.entries(rulesOf(spec).labels).every(([key, value]) => had[key] === value)) {
    return;
  }
  const problem = ruleUpgradeProblem(await api.get('/nodes', { filters: { role: ['manager'] } }));
  if (problem !== undefined) {
    throw new CliError(problem);
  }
}
