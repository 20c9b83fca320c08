// The names of the labels that hold the rules of a service's domains, and the nearest right name for a wrong one. Pure.
import { changes, closest } from '../formats/closest.ts';
import { DOMAIN_LABEL } from './domain_label.ts';

export const RULE_PREFIX = `${DOMAIN_LABEL}.`;
/** The header's name follows. */
export const HEADER_PREFIX = `${RULE_PREFIX}header.`;

export const RULE_NAMES = [
  'redirect-from',
  'login',
  'allow',
  'strip-prefix',
  'sticky',
  'plain-http',
  'protocol',
  'page',
  'log',
] as const;

export type RuleName = (typeof RULE_NAMES)[number];

/** What other proxies call these rules. */
const OTHER_WORDS: readonly (readonly [RegExp, string])[] = [
  [/auth|passw|user|^login/, 'login'],
  [/allow|whitelist|^ips?$|source-?range/, 'allow'],
  [/^hsts/, 'header.Strict-Transport-Security'],
  [/redirect|alias|www/, 'redirect-from'],
  [/strip/, 'strip-prefix'],
  [/scheme|grpc/, 'protocol'],
  [/^http$|insecure/, 'plain-http'],
  [/affinity|session/, 'sticky'],
  [/maintenance|page/, 'page'],
];

/** A longer word is no slip of a rule's name, and comparing it would take long. */
const LONGEST_WORD = 40;

export function ruleLabel(name: RuleName): string {
  return `${RULE_PREFIX}${name}`;
}

/** True also for an unknown rule. */
export function isRuleLabel(key: string): boolean {
  return key.startsWith(RULE_PREFIX);
}

/**
 * The label that the key is, or was probably meant to be. Undefined for a key that has nothing to do with domains, and
 * empty for one that is near no rule.
 */
export function meantLabel(key: string): string | undefined {
  const rest = afterPrefix(key.trim());
  if (rest === undefined) {
    return undefined;
  }
  if (rest === '') {
    return DOMAIN_LABEL;
  }
  const [, word = '', header = ''] = /^([a-z]+)[._-](.+)$/is.exec(rest) ?? [];
  if (word.length <= LONGEST_WORD && changes(word.toLowerCase(), 'header') <= 2) {
    return `${HEADER_PREFIX}${header}`;
  }
  const name = nearestRule(rest.slice(0, LONGEST_WORD).toLowerCase().replace(/[._]/g, '-'));
  return name === undefined ? '' : `${RULE_PREFIX}${name}`;
}

function nearestRule(word: string): string | undefined {
  return (
    RULE_NAMES.find((name) => name === word) ??
    OTHER_WORDS.find(([pattern]) => pattern.test(word))?.[1] ??
    // In doubt between `login` and `log`, a site stays closed.
    (changes(word, 'login') <= 2 && !/^logs?$/.test(word) ? 'login' : undefined) ??
    closest(word, [...RULE_NAMES, 'header.NAME']) ??
    (word.startsWith('header') ? 'header.NAME' : undefined)
  );
}

/** What follows `skein.domain`, or a near miss of it. */
function afterPrefix(key: string): string | undefined {
  if (key.startsWith(RULE_PREFIX)) {
    return key.slice(RULE_PREFIX.length);
  }
  const [, first, second, rest = ''] =
    /^([a-z]{3,7})[._-]*([a-z]{4,8})(?:[^a-z0-9]+(.*))?$/is.exec(key) ?? [];
  const prefix = `${first}.${second}`.toLowerCase();
  const slips = first === undefined ? Number.POSITIVE_INFINITY : changes(prefix, DOMAIN_LABEL);
  // Two slips also lead to labels of other people, such as `mein.domain.name`.
  const isOurs = prefix.startsWith('skein.do') || RULE_NAMES.some((name) => name === rest);
  if (slips <= 1 || (slips === 2 && isOurs)) {
    return rest;
  }
  return /^skein[._-]*domains?[^a-z0-9]*(.*)$/is.exec(key)?.[1];
}
