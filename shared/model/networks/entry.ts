// What entry nodes get from the leader to serve domains.
import { DEFAULT_STOP_GRACE_MS } from '../container.ts';
import type { Id } from '../meta.ts';
import type { ContainerTask } from '../task.ts';
import type { DomainRules, Front, Redirect } from './domain_rules.ts';

/** A websocket never ends, so a long grace period would be spent twice at every stop. */
const LONGEST_REQUEST_WAIT_MS = 30_000;
/** People shorten the grace period of programs that ignore their stop signal. Their requests need time all the same. */
const SHORTEST_REQUEST_WAIT_MS = 5_000;

export interface RouteReplica {
  readonly taskId: Id;
  /** IPv4, without prefix length. */
  readonly address: string;
  readonly port: number;
}

/** The domains of a service that lead to the same ports. */
export interface RouteGroup {
  readonly names: readonly { readonly host: string; readonly path: string }[];
  /** As the label has it. */
  readonly port: number;
  /** Those that may get new requests. */
  readonly replicas: readonly RouteReplica[];
}

export interface RoutedService {
  readonly kind: 'service';
  readonly id: Id;
  readonly name: string;
  /** Absent outside a stack. */
  readonly stack?: string;
  readonly groups: readonly RouteGroup[];
  /** A deploy moves these names to another service. They count only while that one does not serve them. */
  readonly isLent?: true;
  /** Absent: `NO_RULES`. */
  readonly rules?: DomainRules;
  /** Absent: none. */
  readonly redirects?: readonly Redirect[];
  /** The overlays by which the proxy reaches the tasks, also those that start or stop. */
  readonly networkIds: readonly Id[];
  /** Tasks whose stop waits until every entry node has released them. */
  readonly leaving: readonly { readonly taskId: Id; readonly waitMs: number }[];
}

/** Ids are unique among all kinds. */
export type EntryItem =
  | RoutedService
  | { readonly kind: 'front'; readonly id: string; readonly front: Front }
  | { readonly kind: 'certificate'; readonly id: string; readonly host: string; readonly pem: string }
  | {
      readonly kind: 'account';
      readonly id: string;
      readonly thumbprint: string;
      /** Of the open challenges. Absent while a manager is of 1.1.0: the proxy answers all. */
      readonly tokens?: readonly string[];
    };

/** How long the requests of a task may go on before its stop signal. */
export function requestWaitMs({ spec }: ContainerTask): number {
  const graceMs = spec.container.stopGracePeriodMs ?? DEFAULT_STOP_GRACE_MS;
  return Math.min(Math.max(graceMs, SHORTEST_REQUEST_WAIT_MS), LONGEST_REQUEST_WAIT_MS);
}
