// From a request to its route. One entry of the map names the backend and says which rules hold. So one command changes
// both, and no request meets a backend without its rules.
import type { DomainRules } from '../../../shared/model/networks/domain_rules.ts';
import { FILE } from '../names.ts';

/** The fields of a route's entry that follow its backend. */
export interface RouteFields {
  readonly service: string;
  readonly rules: DomainRules;
  /** The length of the folded path, which `spellings.ts` compares. */
  readonly depth: number;
  /** Encoded, without a last slash. */
  readonly prefix: string;
  readonly isWildcard: boolean;
}

export function routeValue({ service, rules, depth, prefix, isWildcard }: RouteFields): string {
  const flags = {
    route: true,
    wildcard: isWildcard,
    login: rules.logins !== undefined,
    allow: rules.allowed !== undefined,
    strip: rules.stripsPrefix && prefix !== '',
    headers: rules.headers.length > 0,
    sticky: rules.isSticky,
    plain: rules.servesHttp,
    unlogged: !rules.isLogged,
  };
  const words = Object.entries(flags).filter(([, isSet]) => isSet);
  return [service, words.map(([word]) => word).join('+'), depth, prefix].join('|');
}

/** It has the other host in the place of the prefix. Of the service's rules, only the headers hold. */
export function redirectValue(service: string, { headers }: DomainRules, to: string): string {
  return [service, headers.length > 0 ? 'redirect+headers' : 'redirect', 1, to].join('|');
}

/** A condition: the request's route has this flag. */
export function has(flag: string): string {
  return `{ var(txn.flags) -m sub ${flag} }`;
}

/** The lenient parser leaves these checks out. With them, HAProxy and the replica read the same host and path. */
export const CHECK_TARGET = String.raw`http-request deny deny_status 400 if { req.fhdr_cnt(host) gt 1 }
  http-request deny deny_status 400 if { req.fhdr(host) -m found } !{ req.fhdr(host) -m reg '^([\w.-]*|\[[\w:.%]+\])(:\d*)?$' }
  http-request deny deny_status 400 unless { url -m reg '^(\*|(/|(?i:https?)://)[^\x00-\x20\x23\x7f]*)$' }
  http-request set-var(req.authority) url,field(3,/),lower unless { url -m beg / * }
  http-request deny deny_status 400 if { var(req.authority) -m found } !{ req.fhdr(host),lower,strcmp(req.authority) eq 0 }
  http-request set-var(txn.host) req.fhdr(host),field(1,:),rtrim(.),lower
  http-request set-var(req.path) path`;

/** Keys end in a slash, so the longest prefix is a match of whole segments. */
export const FIND_ROUTE = String.raw`http-request set-var(req.route) var(txn.host),concat(,req.path,/),map_beg(${FILE.routes})
  acl routed var(req.route) -m found
  http-request set-var(req.route) 'var(txn.host),regsub("^[^.]+",*),concat(,req.path,/),map_beg(${FILE.routes})' if !routed
  http-request return status 404 content-type text/plain string "No service has this address.\n" if !routed
  http-request set-var(txn.flags) var(req.route),field(3,|)
  http-request set-var(txn.service) var(req.route),field(2,|)
  http-request redirect code 308 location https://%[var(req.route),field(5,|)]%[pathq] if ${has('redirect')}
  http-request set-var(txn.backend) var(req.route),field(1,|)
  http-request redirect code 308 location https://%[var(txn.host)]%[pathq] if !secure !${has('plain')} !challenge`;

/** No converter cuts by a variable length. So the prefix is put before the path, and a back reference finds it again. */
export const STRIP_PREFIX = String.raw`http-request set-var(req.prefix) var(req.route),field(5,|) if ${has('strip')}
  acl strips var(req.prefix) -m found
  http-request add-header X-Forwarded-Prefix %[var(req.prefix)] if strips
  http-request set-path '%[var(req.prefix),concat(|,req.path),regsub("^([^|]*)[|]\1/?",/)]' if strips`;
