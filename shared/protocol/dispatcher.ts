// The stream between an agent and the leader: session, heartbeats, assignments, states. The agent opens it and
// sends `register` first. A manager that does not lead refuses it with the code `not-leader` and the leader's
// address (`leaderAddress`).
import type { AddressClaim, ClaimRefusal } from '../model/networks/address_claim.ts';
import type { Id } from '../model/meta.ts';
import type { EntryItem } from '../model/networks/entry.ts';
import type { NodeEncryption } from '../model/networks/network_keys.ts';
import type { MarkOrder, NodeMark } from '../model/volumes/mark.ts';
import type { NodeVolume, PathFinding } from '../model/volumes/node_volumes.ts';
import type { NodeAvailability, NodeDescription, NodeProxy, NodeRole } from '../model/node.ts';
import type { Config, Secret } from '../model/secret.ts';
import type { Task, TaskStatus } from '../model/task.ts';
import type { NetworkView } from '../model/networks/view.ts';
import type { ViewRevision } from '../model/networks/view_revision.ts';
import type { CallContext } from './peer.ts';
import type { LogRetention } from '../model/cluster.ts';

/** A heartbeat period below this share of the last one is a new setting, and not the leader's jitter. */
export const SHORTENED_SHARE = 0.75;
/** The leader answers `register` after one commit. A manager that takes longer does not lead. */
export const REGISTER_TIMEOUT_MS = 5_000;
/** An agent without a session waits at most so long before it asks the next manager. */
export const LONGEST_RETRY_PAUSE_MS = 8_000;

export interface StatusUpdate {
  readonly taskId: Id;
  readonly status: TaskStatus;
}

/** A registration names at most this many views. The node gets its other views whole. */
export const MAX_HELD_VIEWS = 1_000;

/** A view that an agent has from an earlier session. Its version would say nothing to another leader. */
export interface HeldView {
  readonly networkId: Id;
  /** See `networkViewDigest`. */
  readonly digest: string;
}

export type AgentMessage =
  | {
      readonly kind: 'register';
      readonly description: NodeDescription;
      /** Underlay address for VXLAN. */
      readonly vtepAddress: string;
      /** Address the node advertises for everything else. */
      readonly address: string;
      /** The agent understands revisions of views. Older agents get whole views. */
      readonly takesRevisions: boolean;
      /** The agent joins channels that it is told of; absent: an agent of a release before 1.0.0. */
      readonly takesChannels?: boolean;
      /** The leader may leave some heartbeats unanswered, if it says so before. */
      readonly takesRareAnswers?: boolean;
      /** The first full set may bring revisions of these, instead of whole views. */
      readonly heldViews?: readonly HeldView[];
      /** Absent: the agent does not tell. */
      readonly volumes?: readonly NodeVolume[];
      /** Only with `volumes`. Absent: the node keeps no marks. */
      readonly marks?: readonly NodeMark[];
    }
  | { readonly kind: 'heartbeat' }
  | { readonly kind: 'describe'; readonly description: NodeDescription }
  /** In the order the states happened; `sequence` grows by one per message and is acknowledged after commit. */
  | { readonly kind: 'status'; readonly sequence: number; readonly updates: readonly StatusUpdate[] }
  /** The kernel of this node now matches these versions. */
  | {
      readonly kind: 'views-applied';
      readonly views: readonly { readonly networkId: Id; readonly version: number }[];
    }
  /** The agent found a gap and needs a full set. */
  | { readonly kind: 'resync' }
  /** The node will leave the cluster: its tasks are to be moved first. */
  | { readonly kind: 'leaving' }
  /** The state of the node's keys for encrypted networks. */
  | { readonly kind: 'encryption'; readonly encryption: NodeEncryption }
  /**
   * Address claims of the node's plain containers. `complete` is set once at the begin of a session: all other
   * claims of the node are released. The leader answers with a task that has an `attachment`, or refuses.
   */
  | {
      readonly kind: 'address-claims';
      readonly complete: boolean;
      readonly claims: readonly AddressClaim[];
      /** Ids of claims that ended. */
      readonly released: readonly Id[];
    }
  /** Volumes with data here that are new, were used or are gone; only to a manager that `takesVolumes`. */
  | {
      readonly kind: 'volumes';
      readonly volumes: readonly NodeVolume[];
      readonly removed: readonly string[];
      /** All marks of the node, if one has changed. */
      readonly marks?: readonly NodeMark[];
    }
  | { readonly kind: 'path'; readonly finding: PathFinding }
  /** Like `released`, only to a leader that has sent entry items. Without `proxy`, the node serves no domain any more. */
  | {
      readonly kind: 'proxy';
      readonly proxy?: NodeProxy;
      /** Of the challenges that the proxy answers now. Never empty. */
      readonly tokens?: readonly string[];
    }
  /** This node's proxy is done with these stopping tasks. */
  | { readonly kind: 'released'; readonly taskIds: readonly Id[] }
  /**
   * The last message: the node leaves the cluster, or its machine stops. A stream that ends without it means that
   * the daemon restarts.
   */
  | { readonly kind: 'farewell' };

export type AssignmentItem =
  | {
      readonly kind: 'task';
      readonly task: Task;
      /** It replaces a running task of the same spec that was lost with its node. So its checks begin at once. */
      readonly isUrgent?: true;
      /** It must stop, and proxies may have requests there. So its drain may take longer. */
      readonly isRouted?: true;
    }
  | { readonly kind: 'secret'; readonly secret: Secret }
  | { readonly kind: 'config'; readonly config: Config }
  | { readonly kind: 'entry'; readonly entry: EntryItem }
  | { readonly kind: 'view'; readonly view: NetworkView };

export type AssignmentChange =
  | { readonly action: 'update'; readonly item: AssignmentItem }
  | { readonly action: 'revise'; readonly revision: ViewRevision }
  | { readonly action: 'remove'; readonly kind: AssignmentItem['kind']; readonly id: Id };

export interface ManagerPeer {
  readonly nodeId: Id;
  readonly address: string;
}

export type DispatcherMessage =
  | {
      readonly kind: 'registered';
      readonly sessionId: Id;
      readonly heartbeatPeriodMs: number;
      /** False: a manager that would not understand `volumes`. */
      readonly takesVolumes: boolean;
      /** Source address of the session. Absent from leaders before 1.1.0. */
      readonly seenAddress?: string;
    }
  /** Answers a heartbeat with the period to use from now on. The next `unanswered` heartbeats get no answer. */
  | { readonly kind: 'heartbeat'; readonly heartbeatPeriodMs: number; readonly unanswered?: number }
  /** Sent after `registered` and whenever one of these changes. */
  | {
      readonly kind: 'session';
      readonly managers: readonly ManagerPeer[];
      /** Role the node should hold: a difference to its certificate makes it renew. */
      readonly desiredRole: NodeRole;
      readonly availability: NodeAvailability;
      readonly overlayIndex: number;
      readonly dataPathPort: number;
      /** The roots that the node should trust: a difference makes it renew. Empty while it waits for its turn. */
      readonly rootCertPem: string;
      /** Absent: the default. */
      readonly logRetention?: LogRetention;
    }
  /**
   * `full` replaces all assignments. `increment` applies to the set with the number `base` and makes it `sequence`.
   * If `base` is not the agent's number, the agent missed a message. A task that is removed from the set must end
   * and be forgotten. A full set that is too large for one message continues in increments. All but the last have
   * `more`, and the set counts when it is complete.
   */
  | {
      readonly kind: 'assignments';
      readonly mode: 'full' | 'increment';
      readonly base: number;
      readonly sequence: number;
      readonly changes: readonly AssignmentChange[];
      readonly more: boolean;
    }
  /** All nodes have drained the endpoints of these tasks, so they may be stopped. */
  | { readonly kind: 'drained'; readonly taskIds: readonly Id[] }
  | { readonly kind: 'status-ack'; readonly sequence: number }
  /** A manager waits for this node; only to an agent that `takesChannels`. */
  | { readonly kind: 'open-channel'; readonly channelId: Id; readonly manager: ManagerPeer }
  /** The agent answers with `path`; only to a node with the feature `stacks`. */
  | { readonly kind: 'find-path'; readonly path: string }
  /** Only to a node that has reported marks. The leader repeats an order until a report shows its result. */
  | { readonly kind: 'mark-data'; readonly orders: readonly MarkOrder[] }
  /** These claims are forgotten, whether they were held before or not. */
  | { readonly kind: 'claims-refused'; readonly refusals: readonly ClaimRefusal[] };

export interface DispatcherService {
  /** Ends when either side ends; throws SkeinError. */
  session(messages: AsyncIterable<AgentMessage>, context: CallContext): AsyncIterable<DispatcherMessage>;
}
