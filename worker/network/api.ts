// The agent's interface to this node's networking. Views and attach requests go in, sandboxes come out.
import type { EndpointOptions } from '../../shared/container/endpoint_options.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { DnsConfig } from '../../shared/model/container.ts';
import type { NetworkAttachment, PortConfig } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeEncryption } from '../../shared/model/networks/network_keys.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import type { SharedLinkKind } from '../kernel/netlink/shared_link.ts';

/** How this node appears on overlays. A manager tells it at the start of each session. */
export interface OverlayIdentity {
  readonly nodeId: Id;
  readonly overlayIndex: number;
  readonly vtepAddress: string;
  readonly dataPathPort: number;
  /** TCP port where the others reach this node's manager; absent on workers. */
  readonly managerPort?: number;
  /** Source of this node's session as the leader sees it. Absent under leaders before 1.1.0. */
  readonly seenAddress?: string;
}

/** Containers get an interface beside one of the host's, in place of a routed way. */
export type DirectLink = SharedLinkKind & {
  /** Name of the host's interface. */
  readonly parent: string;
};

/** The view of a network that belongs to this host alone. */
export interface HostNetworkView extends NetworkView {
  /** Only on networks of the drivers macvlan and ipvlan. */
  readonly direct?: DirectLink;
}

/** A port of the host that leads to a container. */
export interface HostPortConfig extends PortConfig {
  /** Addresses of the host that it is published on. Absent: all. */
  readonly hostAddresses?: readonly string[];
  /** The user named all addresses, so the network's default address does not apply. */
  readonly isEverywhere?: true;
  /** Any free port from `published` to this one is asked for. */
  readonly publishedLast?: number;
  /** The number by which it enters its network, because another port has the same number on other addresses. */
  readonly inner?: number;
}

export interface SandboxAttachment extends NetworkAttachment {
  /** Absent: it follows from the address. */
  readonly macAddress?: string;
  readonly driverOptions?: EndpointOptions;
  /** The network with the highest one carries the default route. Absent: 0. */
  readonly gatewayPriority?: number;
}

/** A name that only one container uses for another one of its networks. */
export interface ContainerLink {
  readonly alias: string;
  /** Name or id of the other container. */
  readonly container: string;
}

export interface AttachRequest {
  readonly taskId: Id;
  readonly taskName: string;
  readonly hostname: string;
  /**
   * Overlays to join, in order. The default route goes through the ingress network, else through the first network that
   * is not internal. An empty list means outbound access only. The node's own networks `host`, `none` and `bridge` are
   * given by name.
   */
  readonly networks: readonly SandboxAttachment[];
  /** Host-mode ports; `published` 0 asks for a free one. */
  readonly hostPorts: readonly HostPortConfig[];
  /** The commands of the task's health and readiness checks. They may call the task's own service. */
  readonly checks?: readonly string[];
  /** Names lead to the services of this stack first. */
  readonly stack?: string | undefined;
  /** See `NetworkPlane.share`. */
  readonly isShared?: boolean;
  readonly links?: readonly ContainerLink[];
  readonly dns?: DnsConfig;
  readonly sysctls: Readonly<Record<string, string>>;
  /** For a container that outlived the daemon: the process that keeps its name server's sockets, see `Sandbox.keep`. */
  readonly kept?: { readonly pid: number; readonly descriptors: readonly number[] };
}

export interface Sandbox {
  /** Path of the network namespace, for the OCI bundle; empty: the host's own. */
  readonly netnsPath: string;
  /** Content for the container's /etc/resolv.conf. */
  readonly resolvConf: string;
  /** Lines for /etc/hosts with the container's own addresses. */
  readonly hostsLines: readonly string[];
  /** Host-mode ports as bound. */
  readonly ports: readonly HostPortConfig[];
  /** Where the container reaches programs of this host. */
  readonly hostGateway?: string;
  /** Addresses that the node's own network chose, with prefix length, IPv4 first. */
  readonly bridgeAddresses?: readonly string[];
  /**
   * Descriptors of this process for another process to keep open while no daemon runs. Queries then wait for the next
   * daemon instead of being refused. Call it when you pass the descriptors on. Empty if the next daemon could not take
   * them over.
   */
  readonly keep?: () => readonly number[];
}

/** How this node reaches another node of an encrypted network, as tested a moment ago. */
export interface PeerReport {
  readonly nodeId: Id;
  readonly address: string;
  /** Epoch of the key that this node sends with; 0: it has none. */
  readonly epoch: number;
  /** Packets that the kernel encrypted for the peer, and decrypted from it, during the test. */
  readonly sent: number;
  readonly received: number;
  /** Round trip of an echo inside the network; absent: no answer came back. */
  readonly roundTripMs?: number;
  /** Absent: both directions work and are encrypted. */
  readonly problem?: string;
}

/** How the kernel differed from the desired state of one network. The id `host` stands for the host's own namespace. */
export interface NetworkReport {
  readonly networkId: Id;
  readonly name: string;
  /** Version of the view that the desired state follows; 0: there is no view. */
  readonly version: number;
  /** One line each, e.g. `put route unicast 10.0.1.5/32 …`. skein has already repaired them. */
  readonly differences: readonly string[];
  /** Problems that skein cannot repair, e.g. `no route to …`. */
  readonly problems: readonly string[];
  /** Limits that are no fault, e.g. a narrow path. Absent: none. */
  readonly notes?: readonly string[];
  /** `problems` names a cause on this host for all its silent tunnels. */
  readonly isCutOff?: boolean;
  /** The nodes that `problems` names as silent. Absent: none. */
  readonly silentTunnels?: readonly SilentTunnel[];
  /** Only for encrypted networks. */
  readonly peers?: readonly PeerReport[];
}

export interface SilentTunnel {
  readonly nodeId: Id;
  readonly address: string;
  readonly port: number;
  /** Its line in the report. */
  readonly problem: string;
}

export interface NetworkPlane extends Startable {
  setIdentity(identity: OverlayIdentity): void;
  /** The newest view wins. The kernel follows asynchronously; `onApplied` tells when it matches. */
  setView(view: HostNetworkView): void;
  /** The node leaves the network, which is removed here when its last local task is gone. */
  removeView(networkId: Id): void;
  /**
   * The managers have sent all views. Networks that the last daemon left and that are not among these are removed.
   * Until this call they stay, because a node without a replica may still forward callers to other nodes.
   */
  retainViews(networkIds: ReadonlySet<Id>): Promise<void>;
  onApplied(listener: (networkId: Id, version: number) => void): () => void;
  /**
   * Reports this node's incarnation and key epoch for encrypted networks: now, and at each change. Silent if the kernel
   * cannot encrypt.
   */
  onEncryption(listener: (encryption: NodeEncryption) => void): () => void;
  /** Makes the task's namespace. Waits for the views of its networks, for a limited time. Idempotent for a task id. */
  attach(request: AttachRequest, signal: AbortSignal): Promise<Sandbox>;
  /**
   * Connects a sandbox with one more network, which `networks` names. Waits for its view as `attach` does. Open
   * connections go on.
   */
  connect(request: AttachRequest, signal: AbortSignal): Promise<Sandbox>;
  /** Another network takes over the default route and the ports of the host, if there is one with a way out. */
  disconnect(taskId: Id, networkId: Id): Promise<void>;
  /**
   * Other tasks will run in this one's namespace. Its queries for outside names then leave from there, so a tunnel carries
   * them too. `detach` removes its interfaces at once, although the others keep the namespace alive.
   */
  share(taskId: Id): void;
  /**
   * Call this before the task is told to stop, while other nodes may still forward callers to it. New connections get
   * no answer instead of a refusal. Their clients retry a second later and reach another replica. Open connections go
   * on.
   */
  shut(taskId: Id): Promise<void>;
  /**
   * Call this when the task's processes have ended in order. Settles when clients have received what the processes
   * wrote, or after the limit. Open connections last until `detach`. The task's name server stops.
   */
  farewell(taskId: Id, limitMs: number): Promise<void>;
  detach(taskId: Id): Promise<void>;
  /** CIDRs of the sandboxes on a network, by task. Includes sandboxes that are not taken over yet. */
  addressesOn(networkId: Id): ReadonlyMap<Id, readonly string[]>;
  /**
   * After a restart of the daemon: takes over the sandboxes of these requests, with their name servers, and removes the
   * others.
   * @param concerns tells which task ids the caller is responsible for; other sandboxes stay. Absent: all
   */
  readopt(requests: readonly AttachRequest[], concerns?: (taskId: Id) => boolean): Promise<void>;
}

/** The sandbox of the proxy that serves domains. Calls must not overlap. */
export interface EntryNetwork {
  /** A port of the proxy that leads to a container instead. */
  readonly takenPort: number | undefined;
  /** Makes the sandbox if it is missing, and opens the host's firewall. @returns the path of its namespace */
  open(): Promise<string>;
  /** Resolves when the sandbox reaches all tasks of the overlay's newest view. */
  reach(networkId: Id): Promise<void>;
  /** Leaves all other overlays. */
  retain(networkIds: ReadonlySet<Id>): Promise<void>;
  close(): Promise<void>;
}

/** What the life of a task needs of the plane. */
export type TaskPlane = Pick<NetworkPlane, 'attach' | 'share' | 'shut' | 'farewell' | 'detach' | 'readopt'>;

export interface NamespaceMaker {
  /** A new network namespace. The caller closes it. */
  createNetwork(): Promise<{ readonly fd: number; close(): Promise<void> }>;
}

/** Docker's option of a bridge network: the address of the host for ports that name none. */
export const BINDING_OPTION = 'com.docker.network.bridge.host_binding_ipv4';
