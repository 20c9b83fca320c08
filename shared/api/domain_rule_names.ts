// The names of the labels that hold the rules of a service's domains, and the nearest right name for a wrong one. Pure.
import { changes, closest } from '../formats/closest.ts';
import { memoOfText } from '../memo.ts';
import { DOMAIN_LABEL } from './domain_label.ts';

export const RULE_PREFIX = 'skein.domain.';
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
  [/auth|pas+w|user|^login/, 'login'],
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
/** Where `skein.domain` may end, with letters too many or too few. */
const PREFIX_LENGTHS = [12, 11, 13, 10, 14];
const LONGEST_PREFIX = Math.max(...PREFIX_LENGTHS);
const REMEMBERED_LENGTH = 64 * 1024;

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
  return meanings(key) ?? undefined;
}

/** The managers ask about each label of each service that they store, and most services have the same keys. */
const meanings = memoOfText(REMEMBERED_LENGTH, findMeaning);

function findMeaning(key: string): string | null {
  const rest = afterPrefix(key.trim());
  if (rest === undefined) {
    return null;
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
    (isRuleName(word) ? word : undefined) ??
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
  const lower = key.toLowerCase();
  const [, bare = ''] = /^skein[._-]([a-z-]+)$/.exec(lower) ?? [];
  if (isRuleName(bare) && bare !== 'log') {
    return bare;
  }
  if (!/ein|omain|^sk/.test(lower.slice(0, LONGEST_PREFIX))) {
    return undefined;
  }
  const cuts = PREFIX_LENGTHS.map((length) => ({
    slips: changes(lower.slice(0, length).replace(/[_-]/g, '.'), DOMAIN_LABEL),
    rest: key.slice(length).replace(/^s?[^a-z0-9]+|^s$/i, ''),
  }));
  // Two slips also lead to labels of other people, such as `mein.domain.name`.
  const near = cuts.filter(
    ({ slips, rest }) => slips <= 1 || (slips === 2 && (/^skein\.do/.test(lower) || isRuleName(rest))),
  );
  return (near.find(({ rest }) => rest === '' || isRuleName(rest)) ?? near[0])?.rest;
}

function isRuleName(word: string): boolean {
  return RULE_NAMES.some((name) => name === word.toLowerCase());
}
