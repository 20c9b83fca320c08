// Reads the labels that hold the rules of a service's domains. The command and the managers share it, so they refuse the
// same labels. It knows secrets and configs only by name. Pure.
import { NO_RULES, type ReplicaProtocol } from '../model/networks/domain_rules.ts';
import { readRanges } from './address_ranges.ts';
import { type Domain, DOMAIN_LABEL, readDomains } from './domain_label.ts';
import {
  HEADER_PREFIX,
  meantLabel,
  RULE_NAMES,
  RULE_PREFIX,
  type RuleName,
  ruleLabel,
} from './domain_rule_names.ts';

type Labels = Readonly<Record<string, string>>;

export const MAX_HEADERS = 32;
/** Names and values together. A long Content-Security-Policy has 3,000 bytes. */
export const MAX_HEADER_BYTES = 6_144;
const QUOTED_LENGTH = 80;

const PROTOCOLS: readonly ReplicaProtocol[] = ['http', 'grpc', 'https'];
const PROTECTING = new Set([ruleLabel('login'), ruleLabel('allow')]);
const HEADER_NAME = /^[a-z0-9][\w-]{0,99}$/i;
const DATA_NAME = /^\w[\w.-]{0,254}$/;
/** They say where a message ends, or belong to one connection. */
const FRAMING_HEADERS = new Set([
  'connection',
  'content-encoding',
  'content-length',
  'content-range',
  'keep-alive',
  'proxy-connection',
  'sec-websocket-accept',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);

/** The rules as the labels have them. */
export interface WrittenRules {
  readonly redirectFrom: readonly string[];
  /** The name of a secret. Empty: no login. */
  readonly login: string;
  /** Ranges with their prefix lengths. Empty: every client. */
  readonly allowed: readonly string[];
  readonly stripsPrefix: boolean;
  readonly headers: readonly { readonly name: string; readonly value: string }[];
  readonly isSticky: boolean;
  readonly servesHttp: boolean;
  readonly protocol: ReplicaProtocol;
  /** The name of a config, or empty. */
  readonly page: string;
  readonly isLogged: boolean;
}

export interface RuleProblem {
  /** As it was written. */
  readonly label: string;
  /** The right label, or empty if it is near none. */
  readonly meant: string;
  /** What is wrong, and what to do. It does not name the label. */
  readonly text: string;
  /** The label may have been meant to keep people out. So a service that has it admits nobody. */
  readonly closes: boolean;
}

export interface RulesReading {
  /** A label with a problem adds nothing to them. */
  readonly rules: WrittenRules;
  /** The labels that are rules, or near misses of one. */
  readonly labels: Labels;
  readonly problems: readonly RuleProblem[];
}

export const NO_WRITTEN_RULES: WrittenRules = { ...NO_RULES, redirectFrom: [], login: '', allowed: [] };

const NOTHING: RulesReading = { rules: NO_WRITTEN_RULES, labels: {}, problems: [] };

/** The service's own label wins. `docker stack deploy` puts the `labels` of a compose file on the containers. */
export function readRules(own: Labels, ofContainer: Labels = {}): RulesReading {
  const all = { ...ofContainer, ...own };
  const entries = Object.entries(all)
    .filter(([key]) => key !== DOMAIN_LABEL && meantLabel(key) !== undefined)
    .sort(([one], [other]) => (one < other ? -1 : 1));
  if (entries.length === 0) {
    return NOTHING;
  }
  const { domains, problem } = readDomains(all[DOMAIN_LABEL] ?? '');
  const problems: RuleProblem[] = [];
  let rules = NO_WRITTEN_RULES;
  for (const [label, value] of entries) {
    const meant = meantLabel(label) ?? '';
    const read = isKnown(label) ? readRule(label, value.trim(), rules, domains) : unknownText(meant);
    if (typeof read === 'string') {
      problems.push({ label, meant, text: read, closes: PROTECTING.has(meant) });
    } else if (domains.length > 0) {
      rules = { ...rules, ...read };
    } else if (problem === undefined && Object.keys(read).length > 0) {
      const text = `a rule needs a domain: add the label ${DOMAIN_LABEL}, or remove the rule too, as --domain-rule-rm does`;
      problems.push({ label, meant, text, closes: false });
    }
  }
  return { rules, labels: Object.fromEntries(entries), problems };
}

export function problemText({ label, text }: RuleProblem): string {
  return `label ${/^[!-~]{1,80}$/.test(label) ? label : quoted(label)}: ${text}`;
}

function isKnown(label: string): boolean {
  return label.startsWith(HEADER_PREFIX) || RULE_NAMES.some((name) => ruleLabel(name) === label);
}

function unknownText(meant: string): string {
  return meant === ''
    ? `there is no such rule. After ${RULE_PREFIX} comes one of ${RULE_NAMES.join(', ')}, header.NAME`
    : `there is no such label. Did you mean ${meant.slice(0, QUOTED_LENGTH).replace(/[^!-~]/g, '?')}?`;
}

/** What a label adds to the rules, or what is wrong. */
type Reading = Partial<WrittenRules> | string;

function readRule(label: string, value: string, before: WrittenRules, domains: readonly Domain[]): Reading {
  if (label.startsWith(HEADER_PREFIX)) {
    return readHeader(label.slice(HEADER_PREFIX.length), value, before);
  }
  if (/^[\s,]*$/.test(value)) {
    return PROTECTING.has(label)
      ? 'it is empty, as after a variable that is not set. Give it a value, or remove the label to let everybody in'
      : {};
  }
  return READERS[label.slice(RULE_PREFIX.length) as RuleName](value, domains);
}

const READERS: Readonly<Record<RuleName, (value: string, domains: readonly Domain[]) => Reading>> = {
  'redirect-from': readRedirects,
  // The value is not quoted, because people write USER:PASSWORD here.
  login: (login) =>
    DATA_NAME.test(login)
      ? { login }
      : 'give the name of a secret that has a line USER:PASSWORD for each user',
  allow: (value) => {
    const allowed = readRanges(value);
    return typeof allowed === 'string' ? allowed : { allowed };
  },
  'strip-prefix': (value) => readSwitch(value, (stripsPrefix) => ({ stripsPrefix })),
  sticky: (value) => readSwitch(value, (isSticky) => ({ isSticky })),
  'plain-http': (value) => readSwitch(value, (servesHttp) => ({ servesHttp })),
  protocol: (value) => {
    const protocol = PROTOCOLS.find((one) => one === value);
    return protocol ? { protocol } : `write http, grpc or https, not ${quoted(value)}`;
  },
  page: (page) => (DATA_NAME.test(page) ? { page } : 'give the name of a config that holds the HTML'),
  log: (value) => readSwitch(value, (isLogged) => ({ isLogged })),
};

function readSwitch(value: string, rule: (isOn: boolean) => Reading): Reading {
  return value === 'true' || value === 'false'
    ? rule(value === 'true')
    : `write true or false, not ${quoted(value)}`;
}

function readRedirects(value: string, domains: readonly Domain[]): Reading {
  const { domains: sources, problem } = readDomains(value);
  if (problem !== undefined) {
    return problem;
  }
  if (sources.some(({ host, path, port }) => host.startsWith('*.') || path !== '' || port !== 0)) {
    return 'give whole hosts with commas, without a wildcard, a path or a port, such as www.example.com';
  }
  if (domains[0]?.host.startsWith('*.')) {
    return `redirects lead to the first domain, and ${domains[0].host} is a wildcard: put a plain host first`;
  }
  const served = new Set(domains.map(({ host }) => host));
  const both = sources.find(({ host }) => served.has(host));
  return both === undefined
    ? { redirectFrom: sources.map(({ host }) => host) }
    : `${both.host} is a domain of this service too: take it out of one of the two labels`;
}

function readHeader(name: string, value: string, before: WrittenRules): Reading {
  const headers = [...before.headers, { name, value }];
  if (!HEADER_NAME.test(name)) {
    return `a header's name has letters, digits and hyphens, such as ${HEADER_PREFIX}X-Frame-Options`;
  }
  if (FRAMING_HEADERS.has(name.toLowerCase())) {
    return `a fixed ${name} would break answers, because HTTP itself sets it: remove the label`;
  }
  if (/\p{Cc}/u.test(value)) {
    return 'a header is one line without control characters. In YAML, fold a long one with >-';
  }
  const twin = before.headers.find((other) => other.name.toLowerCase() === name.toLowerCase());
  if (twin !== undefined) {
    return `${HEADER_PREFIX}${twin.name} sets the same header: keep one`;
  }
  const bytes = new TextEncoder().encode(headers.map((one) => one.name + one.value).join('')).length;
  return headers.length > MAX_HEADERS || bytes > MAX_HEADER_BYTES
    ? `a service can set ${MAX_HEADERS} headers with ${MAX_HEADER_BYTES} bytes together: let the application set the rest`
    : { headers };
}

function quoted(text: string): string {
  return JSON.stringify(text.slice(0, QUOTED_LENGTH));
}
