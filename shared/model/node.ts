// A machine of the cluster: the spec that its operator sets, and what the node reports about itself.
import { memo } from '../memo.ts';
import { type IpAddress, parseIp } from './networks/cidr.ts';
import type { Annotations, Id, Meta } from './meta.ts';
import type { NodeEncryption } from './networks/network_keys.ts';
import type { ResourceSet } from './placement/resources.ts';

export type NodeRole = 'worker' | 'manager';
export type NodeAvailability = 'active' | 'pause' | 'drain';
export type NodeMembership = 'pending' | 'accepted';
export type NodeState = 'unknown' | 'down' | 'ready' | 'disconnected';

/** `name` is the optional label-like name of the spec, not the host name. */
export interface NodeSpec extends Annotations {
  readonly desiredRole: NodeRole;
  readonly membership: NodeMembership;
  readonly availability: NodeAvailability;
}

export interface Platform {
  /** As `uname -m` says, e.g. `x86_64`. */
  readonly architecture: string;
  readonly os: string;
}

export interface EnginePlugin {
  readonly type: string;
  readonly name: string;
}

export interface NodeDescription {
  readonly hostname: string;
  readonly platform: Platform;
  readonly resources: ResourceSet;
  readonly engine: {
    readonly version: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly plugins: readonly EnginePlugin[];
  };
  /** The roots that the node trusts, PEM: see `trustedRoots`. */
  readonly trustRootPem: string;
  /**
   * CIDRs of the node's own routes, without default routes. Its tasks may need these networks, so overlay networks
   * must not overlap them.
   */
  readonly networks: readonly string[];
}

export interface NodeStatus {
  readonly state: NodeState;
  readonly message: string;
  /** Address the node's connection came from, or the one it advertises. */
  readonly address: string;
  /** It is down by its own word: its machine stops, or it leaves the cluster. */
  readonly hasLeft?: true;
}

export type RaftReachability = 'unknown' | 'unreachable' | 'reachable';

/** Present exactly on nodes that are members of the raft group. */
export interface ManagerStatus {
  /** Raft member id: a positive safe integer, never used twice in a cluster. */
  readonly raftId: number;
  /** `host:port` that other managers dial: a hint, peers are known by id. */
  readonly address: string;
  readonly leader: boolean;
  readonly reachability: RaftReachability;
  /** Since when the leader cannot reach it, epoch ms; absent while it can. */
  readonly unreachableSince?: number;
}

/** A replica that refuses the proxy's connections. */
export interface ClosedPort {
  readonly taskId: Id;
  readonly port: number;
  /** False at first, because the program may still be starting. */
  readonly isLasting: boolean;
}

/** Of one entry node. They are stored, and one is enough to explain a domain. */
export const MAX_CLOSED_PORTS = 200;

/** What an entry node last said about its proxy. */
export interface NodeProxy {
  /** Empty while it serves everything. */
  readonly problem: string;
  /** Of the ACME account whose challenges it answers. */
  readonly thumbprint: string;
  /** Absent if there is none. */
  readonly closedPorts?: readonly ClosedPort[];
}

export interface Node {
  readonly id: Id;
  readonly meta: Meta;
  readonly spec: NodeSpec;
  /** Role that the node's current certificate carries. */
  readonly role: NodeRole;
  readonly description?: NodeDescription;
  readonly status: NodeStatus;
  readonly managerStatus?: ManagerStatus;
  /**
   * Small number, unique among live nodes, given by the allocator (1..65279): the node's inner
   * overlay address and VTEP MAC derive from it, so networks spend no address on nodes.
   */
  readonly overlayIndex?: number;
  /** Underlay address of the node's VTEP (`--data-path-addr`, else the advertised one). */
  readonly vtepAddress?: string;
  readonly certificate: NodeCertificate;
  /** Absent until the node reports that its kernel can encrypt. */
  readonly encryption?: NodeEncryption;
  /** Present during a drain in order: when the tasks that are left are stopped at once, epoch ms. */
  readonly drainDeadline?: number;
  /** Absent while the node has no domain to serve. */
  readonly proxy?: NodeProxy;
  /** Two hosts took the node's session from each other when it last registered. */
  readonly twins?: NodeTwins;
}

/** One host is a clone of the other, and has its certificate. */
export interface NodeTwins {
  /** Each as `name at address`. */
  readonly hosts: readonly string[];
  /** Epoch ms. */
  readonly seenAt: number;
}

/** The addresses at which other nodes reach this one: for the cluster's own traffic, and for tunnels. */
export const addressesOf = memo((node: Node): readonly IpAddress[] =>
  [parseIp(node.status.address), parseIp(node.vtepAddress ?? '')].filter((one) => one !== undefined),
);

/** True unless the node is known to be gone. After a change of leader it is `unknown` for a while. */
export function isUp(node: Node | undefined): boolean {
  return node?.status.state === 'ready' || node?.status.state === 'unknown';
}

export interface NodeCounts {
  readonly nodes: number;
  readonly managers: number;
  readonly reachableManagers: number;
}

/** @param candidates must include all nodes with a manager status */
export function nodeCounts(nodes: number, candidates: readonly Node[]): NodeCounts {
  const statuses = candidates.flatMap(({ managerStatus }) => managerStatus ?? []);
  const reachable = statuses.filter(({ reachability }) => reachability === 'reachable');
  return { nodes, managers: statuses.length, reachableManagers: reachable.length };
}

/** What the CA remembers of the node's newest certificate. */
export interface NodeCertificate {
  readonly role: NodeRole;
  readonly issuedAt: number;
  readonly expiresAt: number;
  readonly serial: string;
}

/** A node's description as JSON. The labels and plugins of real engines need far less. */
export const MAX_DESCRIPTION_BYTES = 64 * 1024;
