// What the middlewares of a Traefik router do, in the words of domains. It never reads the users of a login. Pure.
import type { Domain } from '../../../shared/api/domain_label.ts';
import { HEADER_PREFIX, ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import { patternReplace } from '../../../shared/formats/user_pattern.ts';
import { listOf, type TraefikLabels } from './traefik_labels.ts';

const MAX_REGEX_LENGTH = 1_000;
/** A redirect has a counterpart if it keeps this. */
const PROBE = '/a/b?c=d';
/** The options that hold a header's value. */
const HEADER_OPTIONS = {
  customframeoptionsvalue: 'X-Frame-Options',
  custombrowserxssvalue: 'X-XSS-Protection',
  contentsecuritypolicy: 'Content-Security-Policy',
  contentsecuritypolicyreportonly: 'Content-Security-Policy-Report-Only',
  referrerpolicy: 'Referrer-Policy',
  permissionspolicy: 'Permissions-Policy',
};
const HEADER_SWITCHES = {
  framedeny: ['X-Frame-Options', 'DENY'],
  contenttypenosniff: ['X-Content-Type-Options', 'nosniff'],
  browserxssfilter: ['X-XSS-Protection', '1; mode=block'],
} as const;

export interface Effects {
  /** skein's labels. */
  readonly rules: Map<string, string>;
  /** The host to which each host redirects. */
  readonly redirects: Map<string, string>;
  /** Middlewares of which a part or all is not translated. */
  readonly lacking: string[];
  leadsToHttps: boolean;
}

export interface RouterFacts {
  readonly domains: readonly Domain[];
  /** The name to give to the secret of a login. */
  readonly secret: string;
}

/** @param labels of the whole stack, because a middleware may stand at any service */
export function effectsOf(labels: TraefikLabels, names: readonly string[], router: RouterFacts): Effects {
  const effects: Effects = { rules: new Map(), redirects: new Map(), lacking: [], leadsToHttps: false };
  // A chain adds to the set, and may name itself.
  const all = new Set(names);
  for (const written of all) {
    const prefix = `traefik.http.middlewares.${written.replace(/@(docker|swarm)$/, '')}`;
    const [kind = ''] = labels.namesBelow(prefix);
    for (const name of labels.takeList(`${prefix}.chain.middlewares`)) {
      all.add(name);
    }
    addEffect(labels, `${prefix}.${kind}`, router, effects);
    const unread = new Set(labels.unread);
    const rest = labels.keysBelow(prefix).filter((key) => unread.has(key));
    effects.lacking.push(
      ...(kind === '' ? [`the middleware ${written}, which this file does not define`] : rest),
    );
  }
  return effects;
}

function addEffect(labels: TraefikLabels, prefix: string, router: RouterFacts, effects: Effects): void {
  const { rules } = effects;
  switch (prefix.split('.').at(-1)) {
    case 'basicauth':
      for (const option of ['users', 'usersfile', 'realm', 'removeheader']) {
        labels.take(`${prefix}.${option}`);
      }
      rules.set(ruleLabel('login'), router.secret);
      return;
    case 'ipallowlist':
    case 'ipwhitelist':
      // A second list narrows the first, and one label cannot say that.
      if (!rules.has(ruleLabel('allow'))) {
        rules.set(ruleLabel('allow'), labels.takeList(`${prefix}.sourcerange`).join(', '));
      }
      return;
    case 'stripprefix':
      addStripping(labels, prefix, router, rules);
      return;
    case 'redirectscheme':
      if (labels.peek(`${prefix}.scheme`) === 'https') {
        labels.take(`${prefix}.scheme`);
        labels.take(`${prefix}.permanent`);
        effects.leadsToHttps = true;
      }
      return;
    case 'redirectregex':
      addRedirects(labels, prefix, router, effects);
      return;
    case 'headers':
      addHeaders(labels, prefix, effects);
      return;
    default:
      return;
  }
}

/** skein strips the path of the domain, and nothing else. */
function addStripping(
  labels: TraefikLabels,
  prefix: string,
  { domains }: RouterFacts,
  rules: Effects['rules'],
): void {
  const stripped = listOf(labels.peek(`${prefix}.prefixes`)).map((path) => path.replace(/\/$/, ''));
  if (domains.every(({ path }) => stripped.includes(path))) {
    labels.take(`${prefix}.prefixes`);
    labels.take(`${prefix}.forceslash`);
    rules.set(ruleLabel('strip-prefix'), 'true');
  }
}

/** Tries the expression on an address of each host. */
function addRedirects(
  labels: TraefikLabels,
  prefix: string,
  { domains }: RouterFacts,
  effects: Effects,
): void {
  const regex = labels.peek(`${prefix}.regex`) ?? '';
  const replacement = labels.peek(`${prefix}.replacement`) ?? '';
  const replace = regex.length > MAX_REGEX_LENGTH ? undefined : patternReplace(regex, replacement);
  const found = new Map<string, string>();
  let leadsToHttps = false;
  for (const { host } of domains) {
    const [plain, secure] = [`http://${host}${PROBE}`, `https://${host}${PROBE}`];
    const target = [secure, plain].map((url) => replace?.(url)).find((url) => url !== undefined);
    const to = target?.endsWith(PROBE)
      ? /^https:\/\/([^/]+)$/.exec(target.slice(0, -PROBE.length))?.[1]
      : undefined;
    if (target !== undefined && to === undefined) {
      return;
    }
    leadsToHttps ||= to === host;
    if (to !== undefined && to !== host) {
      found.set(host, to);
    }
  }
  if (found.size > 0 || leadsToHttps) {
    for (const option of ['regex', 'replacement', 'permanent']) {
      labels.take(`${prefix}.${option}`);
    }
    for (const [host, to] of found) {
      effects.redirects.set(host, to);
    }
    effects.leadsToHttps ||= leadsToHttps;
  }
}

function addHeaders(labels: TraefikLabels, prefix: string, effects: Effects): void {
  const set = (name: string, value: string) => effects.rules.set(`${HEADER_PREFIX}${name}`, value);
  for (const [option, [name, value]] of Object.entries(HEADER_SWITCHES)) {
    if (labels.takeSwitch(`${prefix}.${option}`)) {
      set(name, value);
    }
  }
  for (const [option, name] of Object.entries(HEADER_OPTIONS)) {
    const value = labels.take(`${prefix}.${option}`);
    if (value) {
      set(name, value);
    }
  }
  const seconds = Number(labels.take(`${prefix}.stsseconds`));
  const subdomains = labels.takeSwitch(`${prefix}.stsincludesubdomains`) ? '; includeSubDomains' : '';
  const preload = labels.takeSwitch(`${prefix}.stspreload`) ? '; preload' : '';
  labels.take(`${prefix}.forcestsheader`);
  if (seconds > 0) {
    set('Strict-Transport-Security', `max-age=${seconds}${subdomains}${preload}`);
  }
  const custom = `${prefix}.customresponseheaders`;
  for (const key of labels.keysBelow(custom)) {
    set(key.slice(custom.length + 1), labels.take(key) ?? '');
  }
  effects.leadsToHttps = labels.takeSwitch(`${prefix}.sslredirect`) || effects.leadsToHttps;
}
