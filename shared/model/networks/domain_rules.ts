// What the proxy does with the requests of a service, and what stands in front of the entry nodes.

/** How the proxy speaks to the replicas. `grpc` is HTTP/2 without TLS. `https` checks no certificate. */
export type ReplicaProtocol = 'http' | 'grpc' | 'https';

/** They hold for all domains of a service. */
export interface DomainRules {
  /**
   * Absent: no login. Empty: nobody gets in. Each is the SHA-256, in upper-case hex, of `SERVICE-ID:USER:PASSWORD`.
   * So entry nodes get no password.
   */
  readonly logins?: readonly string[];
  /** IPv4 and IPv6 ranges with their prefix lengths. Absent: every client. Empty: none. */
  readonly allowed?: readonly string[];
  /** The replica gets the path without the domain's prefix. */
  readonly stripsPrefix: boolean;
  /** Set in each answer. An empty value removes the header. */
  readonly headers: readonly { readonly name: string; readonly value: string }[];
  /** A cookie keeps a client at one replica. */
  readonly isSticky: boolean;
  /** Port 80 serves the domains too, and does not redirect. */
  readonly servesHttp: boolean;
  readonly protocol: ReplicaProtocol;
  /** HTML for the time in which no replica serves. Empty: skein's own page. */
  readonly page: string;
  readonly isLogged: boolean;
}

export const NO_RULES: DomainRules = {
  stripsPrefix: false,
  headers: [],
  isSticky: false,
  servesHttp: false,
  protocol: 'http',
  page: '',
  isLogged: true,
};

/** A proxy that knows no rules must not serve such a service. It would admit everybody, or send requests in a wrong form. */
export function needsRules({ logins, allowed, stripsPrefix, protocol }: DomainRules): boolean {
  return logins !== undefined || allowed !== undefined || stripsPrefix || protocol !== 'http';
}

/** All requests for `host` get 308 to the same path and query at `to`. */
export interface Redirect {
  readonly host: string;
  readonly to: string;
}

/** A CDN or a balancer. */
export interface Front {
  /** Ranges with their prefix lengths. Only these may name the client and the scheme. */
  readonly trusted: readonly string[];
  /** The trusted proxies begin each connection with the PROXY protocol. Their headers then count for nothing. */
  readonly speaksProxyProtocol: boolean;
}

export const NO_FRONT: Front = { trusted: [], speaksProxyProtocol: false };
