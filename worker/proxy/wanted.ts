// Translates a plan into the words of HAProxy's files and commands. All text of users is checked or encoded here or in
// `rules/`, so the other files may put these words anywhere. A bad route is left out, and the rest is served.
import { isIP } from 'node:net';
import { memo, memoWith } from '../../shared/memo.ts';
import {
  type DomainRules,
  NO_FRONT,
  NO_RULES,
  type ReplicaProtocol,
} from '../../shared/model/networks/domain_rules.ts';
import type { ProxyCertificate, ProxyPlan, ProxyReplica, ProxyRoute } from './api.ts';
import { type Entries, MAP, type MapFile } from './names.ts';
import { answerProblem, headerEntries, headerKey, type Page, pageOf } from './rules/answers.ts';
import { frontEntries } from './rules/front.ts';
import { allowedEntries, isGuarded, loginEntries } from './rules/guards.ts';
import { redirectValue, routeValue } from './rules/routing.ts';
import { foldedPath, guardedEntries, wildcardOf } from './rules/spellings.ts';
import { challengeEntries } from './rules/well_known.ts';
import { digest, hex, idWord } from './words.ts';

const HOST = /^(?:\*\.)?[a-z0-9_][a-z0-9_.-]{0,252}$/;
/** What a client must percent-encode in a path (RFC 3986). */
const NOT_IN_PATH = /[^\w.~!$&'()*+,;=:@/%-]+/g;
const PEM_BLOCK = /-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\s]+)-----END \1-----/g;
/** Far below the length of a command, and of a line in a map. */
const KEY_MAX_LENGTH = 4_096;

/**
 * Half of the idle connections close at this pace. So HAProxy closes them before a replica does, which could lose a POST.
 * In version 2.6, an added server lacks the defaults. Without the size it would open a connection for each request.
 */
const POOL = 'pool-purge-delay 100ms pool-max-conn -1';
/** Failed connections mark a replica as down, and checks bring it back. While it is up, checks are rare. */
const CHECK =
  'check inter 60s fastinter 1s downinter 1s rise 1 fall 2 observe layer4 error-limit 2 on-error mark-down';
const PROTOCOLS: Readonly<Record<ReplicaProtocol, string>> = {
  http: '',
  grpc: ' proto h2',
  https: ' ssl verify none sni var(txn.host)',
};

export interface WantedServer {
  /** What follows its name, in the file and in `add server`. */
  readonly settings: string;
  readonly checked: boolean;
}

export interface WantedBackend {
  readonly serviceName: string;
  readonly isSticky: boolean;
  readonly page: Page | undefined;
  /** By name. A name stands for one task at one address and port, with one protocol. */
  readonly servers: ReadonlyMap<string, WantedServer>;
}

export interface WantedRoute {
  /** Empty for a redirect. */
  readonly owner: string;
  /** What follows the backend in the map. */
  readonly value: string;
  readonly isGuarded: boolean;
}

export interface WantedCertificate {
  readonly name: string;
  /** Named after the content, so a renewal is another file. */
  readonly file: string;
  readonly pem: string;
}

export interface Wanted {
  /** By owner, which is one port of one service. */
  readonly backends: ReadonlyMap<string, WantedBackend>;
  /** By `host/path/`. */
  readonly routes: ReadonlyMap<string, WantedRoute>;
  /** By name. */
  readonly certificates: ReadonlyMap<string, WantedCertificate>;
  readonly maps: ReadonlyMap<MapFile, Entries>;
  /** The headers that some service sets, by their keys. */
  readonly headerNames: Entries;
  readonly problems: readonly string[];
}

export const wantedOf = memo((plan: ProxyPlan): Wanted => {
  const routes = new Map<string, WantedRoute>();
  const problems: string[] = [];
  // While a domain moves, a service may have a redirect and no route.
  const wordsByService = new Map<string, RuleWords>();
  for (const redirect of plan.redirects ?? []) {
    const { host, to, rules = NO_RULES } = redirect;
    if (HOST.test(host) && HOST.test(to)) {
      const service = idWord(redirect.serviceId);
      routes.set(`${host}/`, { owner: '', value: redirectValue(service, rules, to), isGuarded: false });
      wordsByService.set(service, ruleWordsOf(rules, redirect));
    } else {
      problems.push(`the redirect from ${JSON.stringify(host)} is not valid: change its service`);
    }
  }
  const valid = plan.routes.map(routeWords).filter((words) => words !== undefined);
  for (const words of valid) {
    routes.set(words.key, words);
    wordsByService.set(words.service, words.ruleWords);
  }
  for (const { host, path } of plan.routes.filter((route) => routeWords(route) === undefined)) {
    problems.push(`the route ${JSON.stringify(host + path)} is not valid: change its service`);
  }
  const services = [...wordsByService.values()];
  const merged = (part: (words: RuleWords) => Entries) =>
    new Map(services.flatMap((words) => [...part(words)]));
  const grpcHosts = new Set(valid.filter(({ isGrpc }) => isGrpc).map(({ host }) => host));
  return {
    backends: new Map(valid.map(({ owner, backend }) => [owner, backend])),
    routes,
    certificates: servedCertificates(plan.certificates, grpcHosts),
    maps: new Map([
      [MAP.acme, challengeEntries(plan)],
      [MAP.front, frontEntries(plan.front ?? NO_FRONT)],
      [MAP.logins, merged(({ logins }) => logins)],
      [MAP.allowed, merged(({ allowed }) => allowed)],
      [MAP.guarded, guardedEntries(valid)],
      [MAP.headers, merged(({ headers }) => headers)],
    ]),
    headerNames: merged(({ headerNames }) => headerNames),
    problems: [...problems, ...services.flatMap((words) => words.problems)],
  };
});

/** The names of a task's servers begin with this. */
export function serverPrefix(taskId: string): string {
  return `${idWord(taskId)}_`;
}

/** The part that all owners of a service share. */
export function serviceOf(owner: string): string {
  return owner.slice(0, owner.indexOf(':'));
}

const routeWords = memo((route: ProxyRoute) => {
  const { host, serviceName, rules = NO_RULES } = route;
  const path = route.path.replace(NOT_IN_PATH, percentEncoded).replace(/\/?$/, '/');
  const servers = serversByName(route.replicas, rules.protocol);
  const key = `${host}${path}`;
  if (!HOST.test(host) || !path.startsWith('/') || key.length > KEY_MAX_LENGTH || servers === undefined) {
    return undefined;
  }
  const service = idWord(route.serviceId);
  const ruleWords = ruleWordsOf(rules, route);
  const folded = foldedPath(path);
  const prefix = path.slice(0, -1);
  return {
    key,
    host,
    folded,
    service,
    owner: `${service}:${route.port}`,
    value: routeValue({ service, rules, depth: folded.length, prefix, isWildcard: host.startsWith('*') }),
    isGuarded: isGuarded(rules),
    isGrpc: rules.protocol === 'grpc',
    backend: { serviceName, servers, isSticky: rules.isSticky, page: ruleWords.page },
    ruleWords,
  };
});

type RuleWords = ReturnType<typeof ruleWordsOf>;

/** With a bad header or page, the service is served without its headers and page. Its guards hold. */
const ruleWordsOf = memoWith(
  (rules: DomainRules, { serviceId, serviceName }: Pick<ProxyRoute, 'serviceId' | 'serviceName'>) => {
    const service = idWord(serviceId);
    const problem = answerProblem(rules);
    const answers = problem === undefined ? rules : NO_RULES;
    return {
      logins: loginEntries(service, rules),
      allowed: allowedEntries(service, rules),
      headers: headerEntries(service, answers),
      page: pageOf(answers),
      headerNames: new Map(answers.headers.map(({ name }) => [headerKey(name), name.toLowerCase()])),
      problems: problem === undefined ? [] : [`change service ${serviceName}: ${problem}`],
    };
  },
  (one, other) => one.serviceId === other.serviceId,
);

/** Many routes may share these replicas. Undefined if one is not valid. */
const serversByName = memoWith((replicas: readonly ProxyReplica[], protocol: ReplicaProtocol) => {
  const isValid = ({ address, port }: ProxyReplica) =>
    isIP(address) !== 0 && !address.includes('%') && port > 0 && port < 65_536;
  return replicas.every(isValid)
    ? new Map(replicas.flatMap((replica) => serversOf(replica, protocol)))
    : undefined;
});

/**
 * The backup has no check. If all replicas count as down, HAProxy still tries them, because one may just have begun to
 * listen. A check with its own port only connects, and tries no TLS.
 */
function serversOf(
  { taskId, address, port }: ProxyReplica,
  protocol: ReplicaProtocol,
): (readonly [string, WantedServer])[] {
  const name = `${serverPrefix(taskId)}${address}:${port}${protocol === 'http' ? '' : `_${protocol}`}`;
  const target = `${address.includes(':') ? `[${address}]` : address}:${port}${PROTOCOLS[protocol]} ${POOL}`;
  return [
    [name, { settings: `${target} ${CHECK} port ${port}`, checked: true }],
    [`${name}_backup`, { settings: `${target} backup`, checked: false }],
  ];
}

/** The name of a file tells whether it offers HTTP/2. So a host with gRPC gets its own copy of a wildcard's certificate. */
function servedCertificates(
  certificates: readonly ProxyCertificate[],
  grpcHosts: ReadonlySet<string>,
): ReadonlyMap<string, WantedCertificate> {
  const served = new Map(certificates.flatMap(certificatesOf).map((one) => [one.name, one]));
  for (const name of new Set([...served.keys(), ...grpcHosts])) {
    const wildcard = wildcardOf(name);
    const hasGrpc = grpcHosts.has(name) || grpcHosts.has(wildcard);
    const pem = hasGrpc ? (served.get(name) ?? served.get(wildcard))?.pem : undefined;
    if (pem !== undefined) {
      served.set(name, { name, file: `${digest(name + pem)}.h2.pem`, pem });
    }
  }
  return served;
}

/** Writes the blocks anew, because an empty line would end the payload of a command. */
const certificatesOf = memo((certificate: ProxyCertificate): readonly WantedCertificate[] => {
  const blocks = [...certificate.pem.matchAll(PEM_BLOCK)].map(([, label, body = '']) => {
    const lines = body.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
  });
  const pem = blocks.join('');
  return certificate.names
    .filter((name) => HOST.test(name))
    .map((name) => ({ name, file: `${digest(name + pem)}.pem`, pem }));
});

function percentEncoded(text: string): string {
  return hex(text).replace(/../g, '%$&');
}
