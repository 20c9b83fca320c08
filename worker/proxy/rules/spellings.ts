// Routes match a path as it was sent, but applications read `//admin` or `/%41dmin` as `/admin`. Where a guarded path lies
// beside another service, the proxy folds the path as any application might. It refuses a request that then falls under a
// guarded route which is deeper than its own.
import { type Entries, MAP } from '../names.ts';
import { hex } from '../words.ts';
import { has } from './routing.ts';

type Step = readonly [pattern: string, replacement: string];

/** Both HAProxy and `foldedPath` take these steps, on a path that ends in a slash. Each takes linear time. */
const BEFORE_DECODING: Step = ['%(?:25)+(?=[0-9a-fA-F]{2})', '%'];
const SEPARATORS: readonly Step[] = [
  [String.raw`\x5c`, '/'],
  [String.raw`[;?\x23][^/]*/`, '/'],
];
const FILLERS: readonly Step[] = [
  [String.raw`([^.\x01-\x20])[.\x01-\x20]+/`, String.raw`\1/`],
  [String.raw`/[/\x01-\x20]+`, '/'],
];

/** Each character stands for one byte. */
export function foldedPath(path: string): string {
  const take = (text: string, [pattern, replacement]: Step) =>
    text.replace(new RegExp(pattern, 'g'), replacement.replace('\\', '$'));
  const decoded = take(path, BEFORE_DECODING).replace(/%([0-9a-f]{2})/gi, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
  const lower = decoded.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  return [...SEPARATORS, ...FILLERS].reduce(take, lower);
}

export interface FoldedRoute {
  readonly host: string;
  readonly folded: string;
  readonly service: string;
  readonly isGuarded: boolean;
}

/** The depth of each guarded path, and of the root of its host. A host whose requests all meet the same rules has none. */
export function guardedEntries(routes: readonly FoldedRoute[]): Entries {
  const hosts = new Map<string, FoldedRoute[]>();
  for (const route of routes) {
    hosts.getOrInsert(route.host, []).push(route);
  }
  const guardedHosts = new Set(routes.filter((route) => route.isGuarded).map((route) => route.host));
  const entries = new Map<string, string>();
  for (const [host, own] of hosts) {
    const wildcard = wildcardOf(host);
    const meetsWildcard =
      host !== wildcard && hosts.has(wildcard) && own.every(({ folded }) => folded !== '/');
    const isShared = meetsWildcard || own.some(({ service }) => service !== own[0]?.service);
    if (isShared && (guardedHosts.has(host) || (meetsWildcard && guardedHosts.has(wildcard)))) {
      for (const folded of ['/', ...own.filter((route) => route.isGuarded).map((route) => route.folded)]) {
        entries.set(hex(`${host}${folded}`, 'latin1'), String(folded.length));
      }
    }
  }
  return entries;
}

export function wildcardOf(host: string): string {
  return host.replace(/^[^.]+/, '*');
}

function converters(steps: readonly Step[]): string {
  return steps.map(([pattern, replacement]) => `regsub("${pattern}","${replacement}",g)`).join(',');
}

/** A wildcard counts only for requests that it routes, because an exact route wins over it. */
function guardedDepth(host: string): string {
  return `var(${host}),concat(,req.folded),hex,map_beg_int(${MAP.guarded})`;
}

const REFUSE = String.raw`http-request deny deny_status 400 content-type text/plain string "This spelling of the path is not allowed here.\n" if shared`;

/**
 * Applications disagree on `..`, on a slash that is encoded within a parameter, and on broken escapes. So no folding is
 * right for these, and they are refused.
 */
export const CHECK_SPELLING = String.raw`http-request set-var(req.wildcard) 'var(txn.host),regsub("^[^.]+",*)' if ${has('wildcard')}
  http-request set-var(req.shared) var(txn.host),concat(/),hex,map_beg_int(${MAP.guarded})
  http-request set-var(req.shared) var(req.wildcard),concat(/),hex,map_beg_int(${MAP.guarded}) if ${has('wildcard')}
  acl shared var(req.shared) -m found
  http-request set-var(req.escaped) 'str(/),concat(,req.path,/),${converters([BEFORE_DECODING])}' if shared
  ${REFUSE} { var(req.escaped) -m reg -i '%00|/[^/;]*+;[^/]*?(%2f|%5c|\x5c)' }
  http-request set-var(req.decoded) 'var(req.escaped),url_dec,lower,${converters(SEPARATORS)}' if shared
  ${REFUSE} { var(req.decoded) -m reg '/[\x01-\x20]*+[.][.][.\x01-\x20]*+/' }
  http-request set-var(req.folded) 'var(req.decoded),${converters(FILLERS)}' if shared
  ${REFUSE} !{ var(req.folded) -m found }
  http-request set-var(req.depth) var(req.route),field(4,|) if shared
  ${REFUSE} { ${guardedDepth('txn.host')},sub(req.depth) gt 0 }
  ${REFUSE} { ${guardedDepth('req.wildcard')},sub(req.depth) gt 0 }
  # Some frameworks take the path from these headers.
  http-request del-header ^x[-_](original|rewrite)[-_]ur[il]$ -m reg if shared || ${has('login')} || ${has('allow')}`;
