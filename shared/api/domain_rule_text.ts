// The rules of a domain for people and for programs. Pure.
import type { WrittenRules } from './domain_rule_labels.ts';

/** By the name of each label after `skein.domain.`, with its value. A rule at its default is absent. */
export type ShownRules = Readonly<Record<string, string>>;

export function shownRules(rules: WrittenRules): ShownRules {
  const values = {
    'redirect-from': rules.redirectFrom.join(','),
    login: rules.login,
    allow: rules.allowed.join(','),
    'strip-prefix': rules.stripsPrefix ? 'true' : '',
    sticky: rules.isSticky ? 'true' : '',
    'plain-http': rules.servesHttp ? 'true' : '',
    protocol: rules.protocol === 'http' ? '' : rules.protocol,
    page: rules.page,
    log: rules.isLogged ? '' : 'false',
  };
  return Object.fromEntries([
    ...Object.entries(values).filter(([, value]) => value !== ''),
    ...rules.headers.map(({ name, value }) => [`header.${name}`, value]),
  ]);
}

/** One text for each rule, such as `login=staging_users`. */
export function ruleTexts(rules: ShownRules): readonly string[] {
  return Object.entries(rules).map(([name, value]) => (value === 'true' ? name : `${name}=${value}`));
}

/** Short enough for a column. It shows no value that could be a password. */
export function rulesSummary(rules: ShownRules): string {
  const words = Object.keys(rules).map((name) => {
    if (name.startsWith('header.')) {
      return 'headers';
    }
    return name === 'protocol' || name === 'log' ? `${name}=${rules[name]}` : name;
  });
  return [...new Set(words)].join(', ');
}
