// Finds the labels of skein that do what the Traefik labels of one service do. Pure.
import { type Domain, DOMAIN_LABEL, domainName, formatDomain } from '../../../shared/api/domain_label.ts';
import { readRules } from '../../../shared/api/domain_rule_labels.ts';
import { ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { type Effects, effectsOf } from './middlewares.ts';
import { domainsOfRule } from './router_rule.ts';
import { TraefikLabels } from './traefik_labels.ts';

const ROUTERS = 'traefik.http.routers';
const SERVICES = 'traefik.http.services';
/** What people call the entry point on port 80. */
const PLAIN_ENTRY = /^(web|http|insecure)$/i;
/** skein finds networks, certificates and the longest path by itself. A middleware counts where a router uses it. */
const NEEDLESS =
  /^traefik\.(enable|constraint-label|(docker|swarm)\.\w+|http\.middlewares\..*|http\.routers\.[^.]+\.(priority|tls|tls\.(certresolver|domains.*)))$/;
const PROTOCOLS: Readonly<Record<string, string>> = { http: '', h2c: 'grpc', https: 'https' };

export interface Translation {
  readonly labels: Readonly<Record<string, string>>;
  /** Names of labels, never their values. */
  readonly lacking: readonly string[];
  /** What else the user must do or know. */
  readonly notes: readonly string[];
}

interface Router extends Effects {
  readonly name: string;
  readonly domains: readonly Domain[];
  readonly isPlain: boolean;
}

/**
 * @param stack all services of the stack
 * @param secret the name to give to the secret of a login
 * @returns undefined if Traefik routes nothing to the service
 */
export function translateTraefik(
  spec: ServiceSpec,
  stack: readonly ServiceSpec[],
  secret: string,
): Translation | undefined {
  const own = new TraefikLabels(spec);
  const isOwnPage = (name: string) => own.peek(`${ROUTERS}.${name}.service`)?.endsWith('@internal');
  const names = own.namesBelow(ROUTERS);
  const hasRoutes =
    names.length > 0 || ['tcp', 'udp'].some((kind) => own.keysBelow(`traefik.${kind}`).length > 0);
  if (!hasRoutes || /^(false|f|0)$/i.test(own.peek('traefik.enable') ?? '') || names.some(isOwnPage)) {
    return undefined;
  }
  own.skip(NEEDLESS);
  const routers = names
    .map((name) => readRouter(own, new TraefikLabels(...stack, spec), name, secret))
    .filter((router) => router !== undefined);
  const { labels, notes } = mergeRouters(routers);
  const refused = readRules(labels).problems;
  // A guard with a wrong value stays. The deploy then refuses it, and no site opens by mistake.
  const dropped = new Set(refused.filter(({ closes }) => !closes).map(({ label }) => label));
  return {
    labels: Object.fromEntries(Object.entries(labels).filter(([label]) => !dropped.has(label))),
    lacking: [...new Set([...routers.flatMap(({ lacking }) => lacking), ...own.unread])],
    notes: [...notes, ...refused.map(({ label, text }) => `${label} would be refused: ${text}`)],
  };
}

/** Undefined if its rule has no counterpart. Its labels then stay unread. */
function readRouter(
  own: TraefikLabels,
  all: TraefikLabels,
  name: string,
  secret: string,
): Router | undefined {
  const prefix = `${ROUTERS}.${name}`;
  const matched = domainsOfRule(own.peek(`${prefix}.rule`) ?? '');
  const service =
    own.peek(`${prefix}.service`)?.replace(/@(docker|swarm)$/, '') ?? own.namesBelow(SERVICES)[0];
  const balancer = `${SERVICES}.${service}.loadbalancer`;
  if (matched === undefined || service?.includes('@')) {
    return undefined;
  }
  own.take(`${prefix}.rule`);
  own.take(`${prefix}.service`);
  const port = portOf(own, balancer);
  const domains = matched.map((domain) => ({ ...domain, port }));
  const effects = effectsOf(all, own.takeList(`${prefix}.middlewares`), { domains, secret });
  addBalancing(own, balancer, effects.rules);
  const entries = own.takeList(`${prefix}.entrypoints`);
  const hasTls = own.peek(`${prefix}.tls`) === 'true' || own.keysBelow(`${prefix}.tls`).length > 0;
  const isPlain = !hasTls && entries.length > 0 && entries.every((entry) => PLAIN_ENTRY.test(entry));
  return { ...effects, name, domains, isPlain };
}

function portOf(own: TraefikLabels, balancer: string): number {
  const key = `${balancer}.server.port`;
  const port = Number(own.peek(key));
  return Number.isInteger(port) && port > 0 && port < 65_536 ? Number(own.take(key)) : 0;
}

function addBalancing(own: TraefikLabels, balancer: string, rules: Effects['rules']): void {
  const scheme = own.peek(`${balancer}.server.scheme`) ?? '';
  if (Object.hasOwn(PROTOCOLS, scheme)) {
    own.take(`${balancer}.server.scheme`);
    if (PROTOCOLS[scheme]) {
      rules.set(ruleLabel('protocol'), PROTOCOLS[scheme]);
    }
  }
  const sticky = [`${balancer}.sticky`, ...own.keysBelow(`${balancer}.sticky`)].map((key) => own.take(key));
  if (sticky.some((value) => value !== undefined && value !== 'false')) {
    rules.set(ruleLabel('sticky'), 'true');
  }
  if (own.peek(`${balancer}.passhostheader`) === 'true') {
    own.take(`${balancer}.passhostheader`);
  }
}

/** Rules hold for all domains of a service, so the rules of all routers add up. */
function mergeRouters(routers: readonly Router[]): Pick<Translation, 'labels' | 'notes'> {
  const redirects = new Map(routers.flatMap((router) => [...router.redirects]));
  const isServed = ({ host }: Domain) => !redirects.has(host);
  const reaching = routers.filter(({ domains }) => domains.some(isServed));
  // Port 80 redirects anyway, so a router that does only that has no say.
  const secure = reaching.filter(
    ({ isPlain, leadsToHttps, rules }) => !(leadsToHttps && (isPlain || rules.size === 0)),
  );
  const serving = secure.length > 0 ? secure : reaching;
  const served = [
    ...new Map(
      serving.flatMap(({ domains }) => domains.filter(isServed)).map((one) => [domainName(one), one]),
    ).values(),
  ];
  if (served.length === 0) {
    return { labels: {}, notes: [...redirects].map(redirectNote) };
  }
  const target = [...redirects.values()].find((to) => served.some(({ host }) => host === to));
  const sources = [...redirects].filter(([, to]) => to === target).map(([host]) => host);
  const rules = new Map(serving.flatMap((router) => [...router.rules]));
  const domains = served.toSorted((a, b) => Number(b.host === target) - Number(a.host === target));
  const isPlain = serving.every((router) => router.isPlain && !router.leadsToHttps);
  const uneven = [...rules].filter(([label, value]) => serving.some((one) => one.rules.get(label) !== value));
  const login = rules.get(ruleLabel('login'));
  return {
    labels: {
      [DOMAIN_LABEL]: domains.map(formatDomain).join(', '),
      ...(sources.length > 0 && { [ruleLabel('redirect-from')]: sources.join(', ') }),
      ...(isPlain && { [ruleLabel('plain-http')]: 'true' }),
      ...Object.fromEntries(rules),
    },
    notes: [
      ...(login
        ? [`add the secret ${login} to the file, with a line USER:PASSWORD for each user. It takes no hashes`]
        : []),
      ...uneven.map(([label]) => `${label} would hold for all its domains, but its routers differ in this`),
      ...[...redirects].filter(([, to]) => to !== target).map(redirectNote),
    ],
  };
}

function redirectNote([host, to]: readonly [string, string]): string {
  return `add ${ruleLabel('redirect-from')}: ${host} to the service whose first domain is ${to}`;
}
