// What the rest of skeind knows of the proxy that serves domains. Only this folder knows HAProxy's files and commands.
import type { Startable } from '../../shared/lifecycle.ts';
import type { DomainRules, Front, Redirect } from '../../shared/model/networks/domain_rules.ts';
import type { ClosedPort } from '../../shared/model/node.ts';

export interface ProxyReplica {
  readonly taskId: string;
  /** An IPv4 or IPv6 address without a prefix length, which the sandbox reaches. */
  readonly address: string;
  readonly port: number;
}

export interface ProxyRoute {
  /** In lower case and ASCII. `*.example.com` stands for one more label, if no exact route matches. */
  readonly host: string;
  /** Matches whole segments, and the longest wins. Empty or `/`: every path. The replica gets the whole path. */
  readonly path: string;
  readonly serviceId: string;
  readonly serviceName: string;
  /** Absent outside a stack. */
  readonly stack?: string;
  /** The port that the route names, or 0. It only tells the routes of a service apart. */
  readonly port: number;
  /** Those that may get new requests. Routes with the same service and port have the same replicas. */
  readonly replicas: readonly ProxyReplica[];
  /** The same for all routes of a service. Absent: `NO_RULES`. */
  readonly rules?: DomainRules;
}

/** Its answers have the headers of its service. */
export type ProxyRedirect = Redirect & Pick<ProxyRoute, 'serviceId' | 'serviceName' | 'rules'>;

export interface ProxyCertificate {
  /** It is served for these names alone. A name belongs to one certificate, and an exact name wins over a wildcard. */
  readonly names: readonly string[];
  /** The chain, leaf first, and the private key. */
  readonly pem: string;
}

/** All that the proxy serves. Routes and certificates that are the same objects as in the last plan cost least. */
export interface ProxyPlan {
  /** Path of the sandbox's network namespace. Unused without routes. */
  readonly namespacePath: string;
  /** Without routes no proxy runs, and the ports are free. */
  readonly routes: readonly ProxyRoute[];
  readonly certificates: readonly ProxyCertificate[];
  /** Of the ACME account's key. Empty: all challenges go to the applications. */
  readonly thumbprint: string;
  /** The challenges that the proxy answers. Others go to the applications. Absent under a leader of 1.1.0: it answers all. */
  readonly tokens?: readonly string[];
  /** A host here has no route. */
  readonly redirects?: readonly ProxyRedirect[];
  /** Absent: `NO_FRONT`. */
  readonly front?: Front;
}

export type ProxyStatus =
  | { readonly state: 'off' }
  | { readonly state: 'serving' }
  /** Some or all of the plan is not served. The problem says what to do. */
  | { readonly state: 'failing'; readonly problem: string; readonly servesRest?: true };

/** What this node's proxy has counted for one service. */
export interface ServiceCounters {
  readonly serviceName: string;
  /** By class of status: `2xx`, `5xx`, … The proxy's own 502, 503 and 504 count too. */
  readonly responses: Readonly<Record<string, number>>;
  /** Requests that reached no replica, or got no whole answer. */
  readonly errors: number;
  readonly retries: number;
  readonly inFlight: number;
  /** Mean time until the headers of the response, over the last 1,024 requests. */
  readonly responseMs: number;
}

export type LoggedService = Pick<ProxyRoute, 'serviceId' | 'serviceName' | 'stack'>;

/** Keeps the access log. No call waits or throws. */
export interface RequestKeeper {
  /** Takes all services with a domain, by id. */
  name(services: ReadonlyMap<string, LoggedService>): void;
  add(serviceId: string, time: string, text: string): void;
  /** @param reason follows the word "because" */
  noteLost(count: number, reason: string): void;
}

/** `start` adopts the proxy of an earlier skeind, which keeps its routes until the first plan. `stop` leaves it running. */
export interface DomainProxy extends Startable {
  /**
   * Resolves when this plan or a later one is in force, or when no proxy can run, which `status` explains. Either way, a
   * replica outside the plan gets no new request. Calls may overlap. After a failure the proxy retries by itself.
   * @throws SkeinError `proxy-failed` if a running proxy did not confirm the plan
   */
  apply(plan: ProxyPlan): Promise<void>;
  /**
   * Resolves when the task has no request in flight. An open websocket or event stream is one, so set a time limit.
   * @throws the reason of the signal
   */
  idle(taskId: string, signal: AbortSignal): Promise<void>;
  status(): ProxyStatus;
  /** The replicas that refuse connections. */
  closedPorts(): readonly ClosedPort[];
  /** The listener also hears when the closed ports change. @returns a function that removes the listener */
  onStatus(listener: (status: ProxyStatus) => void): () => void;
  counters(): Promise<readonly ServiceCounters[]>;
}
