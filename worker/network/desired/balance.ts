// What the balancer of one network namespace should do, whatever program does it. Pure data.
import type { PortProtocol } from '../../../shared/model/networks/endpoint.ts';
import type { HairpinCaller } from './hairpin.ts';

export interface Backend {
  readonly address: string;
  /** Draining backends keep their connections and get no new ones. */
  readonly draining: boolean;
  /** Port where it listens, if that is not the port's target. */
  readonly port?: number;
}

export interface BalancedVip {
  readonly serviceId: string;
  readonly address: string;
  readonly backends: readonly Backend[];
}

/** A published port that arrives at the namespace's transfer address. */
export interface BalancedPort {
  readonly protocol: PortProtocol;
  readonly published: number;
  readonly target: number;
  /** Addresses of the host that it is published on. Absent: all. */
  readonly hostAddresses?: readonly string[];
  /** Its number on these addresses. Absent: `published`. */
  readonly hostPort?: number;
  readonly backends: readonly Backend[];
  /** The same endpoints, for callers by IPv6. */
  readonly backends6: readonly Backend[];
  /** Set if a service publishes the port on every node; absent: a task of this node does, in host mode. */
  readonly isMesh?: true;
}

/** Callers that a task could not answer through this network. They appear under the gateway's address. */
interface Hairpin {
  readonly gateway: string;
  readonly callers: readonly HairpinCaller[];
}

export interface DesiredBalance {
  readonly vips: readonly BalancedVip[];
  /** Mesh ports (ingress network) and host-mode ports of local tasks. Of two equal ports, the last one wins. */
  readonly ports: readonly BalancedPort[];
  readonly hairpin: Hairpin | undefined;
  /** The same for IPv6; absent on networks without it. `vips` has both families. */
  readonly hairpin6: Hairpin | undefined;
  /** Packets from the subnets leave by the uplink with this source address. */
  readonly outbound: { readonly source: string; readonly subnets: readonly string[] } | undefined;
  /** The same for IPv6. */
  readonly outbound6: { readonly source: string; readonly subnets: readonly string[] } | undefined;
  /** Only on bridge networks with a way out: connections to a gateway lead to this address of the host. */
  readonly gateways?: readonly { readonly gateway: string; readonly host: string }[];
  /** Only on overlays: how proxies for domains reach the tasks. */
  readonly entry?: {
    /** This node's inner address. */
    readonly inner: string;
    readonly gateway: string;
    /** Of both families. */
    readonly subnets: readonly string[];
    /** Links of tasks that are on the ingress network only for the proxies. They meet no other task there. */
    readonly secluded: readonly string[];
  };
  /** Links of this node's tasks, and how many connections each task may have at a time; undefined: not counted. */
  readonly limited: {
    /** Set if tasks of the network must not reach each other directly. */
    readonly isApart?: true;
    readonly links: readonly string[];
    readonly connections: number | undefined;
    /** Links that get no new connections at all. */
    readonly shut: readonly string[];
  };
  /** Ingress network only: connections are marked by the node that they came from, and answers carry the mark. */
  readonly peers: readonly { readonly mac: string; readonly mark: number }[];
}
