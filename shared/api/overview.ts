// The JSON of `GET /skein/overview`: the cluster in short, and then its changes. The manager writes it and the web page reads it.
// It leaves out environments, arguments, labels of services and credentials, because they may hold secrets.
// Times are epoch milliseconds.
import type { MirrorState } from '../model/volumes/mirror.ts';
import type { DataBackup, LeftOutData } from './backups.ts';
import type { DomainList } from './domain_list.ts';

export interface Amounts {
  readonly NanoCPUs: number;
  readonly MemoryBytes: number;
}

export interface NodeSummary {
  readonly ID: string;
  readonly Name: string;
  readonly Role: 'leader' | 'manager' | 'worker';
  readonly State: string;
  readonly Availability: string;
  /** Present while the node is down, or while the leader cannot reach its manager. */
  readonly LostSince?: number;
  readonly Address: string;
  readonly Version: string;
  readonly Platform: string;
  readonly Resources: Amounts;
  readonly Labels: Readonly<Record<string, string>>;
}

export interface PortSummary {
  /** Absent: all. */
  readonly Addresses?: readonly string[];
  readonly Published: number;
  readonly Target: number;
  readonly Protocol: string;
  readonly Mode: 'ingress' | 'host';
}

export interface ServiceSummary {
  readonly ID: string;
  readonly Name: string;
  /** Empty outside stacks. */
  readonly Stack: string;
  readonly Image: string;
  /** Present when there is a spec to roll back to. */
  readonly PreviousImage?: string;
  readonly Mode: string;
  readonly Wanted: number;
  readonly Running: number;
  readonly Completed: number;
  /** Its restart condition lets a replica end with 0 for good. */
  readonly MayEnd?: true;
  /** By a person, with `stack stop`. */
  readonly Stopped?: true;
  readonly Update?: { readonly State: string; readonly Message: string };
  /** `Note` says why it cannot follow its load now, or is empty. */
  readonly Autoscale?: { readonly Min: number; readonly Max: number; readonly Note: string };
  /** Of a job with a schedule. */
  readonly NextRun?: number;
  readonly Ports: readonly PortSummary[];
  readonly Networks: readonly { readonly ID: string; readonly VirtualIP: string }[];
  readonly Constraints: readonly string[];
  /** Of the homes that it writes. */
  readonly Backups?: readonly DataBackup[];
  /** What it writes besides, and no backup saves. */
  readonly LeftOut?: readonly LeftOutData[];
  readonly Mirrors?: readonly MirrorSummary[];
}

/** What the store has. Only the leader knows how far a copy has come. */
export interface MirrorSummary {
  readonly Names: readonly string[];
  readonly Home: string;
  /** Empty while no node is chosen. */
  readonly Mirror: string;
  readonly State: MirrorState;
  readonly BehindSince?: number;
}

export interface TaskSummary {
  readonly ID: string;
  readonly ServiceID: string;
  /** Empty while it waits for a node. */
  readonly NodeID: string;
  readonly Slot: number;
  readonly State: string;
  readonly DesiredState: string;
  readonly Since: number;
  readonly Error?: string;
  readonly ExitCode?: number;
  readonly Unhealthy?: true;
  readonly Unready?: true;
  /** It waits for the end of the task that it replaces. */
  readonly Blocked?: true;
  /** `Error` names the node that has its data. */
  readonly WaitsForData?: true;
  /** An update has to replace it. */
  readonly Outdated?: true;
  readonly Reserved?: Amounts;
  /** Ports of mode `host`, as its node bound them. */
  readonly Ports?: readonly PortSummary[];
}

export interface NetworkSummary {
  readonly ID: string;
  readonly Name: string;
  readonly Driver: string;
  readonly Subnets: readonly string[];
  /** Some of `ingress`, `encrypted`, `internal` and `attachable`. */
  readonly Traits: readonly string[];
}

export const MOMENT_KINDS = ['service', 'task', 'node', 'leader', 'alert'] as const;

/** An entry of the timeline. */
export interface Moment {
  /** Counts up within one manager process. */
  readonly Serial: number;
  readonly Time: number;
  readonly Kind: (typeof MOMENT_KINDS)[number];
  readonly Fault: boolean;
  /** Of the node or service. A task's entry has the id of its service. */
  readonly ID: string;
  readonly Name: string;
  /** Continues the name, for example `went down`. */
  readonly Text: string;
  /** A service got a new spec for its tasks, or a stack a new release. */
  readonly Deploy?: true;
  /** The name of the service that it is about. */
  readonly Service?: string;
  /** The name of the stack, if it is about a whole stack. */
  readonly Stack?: string;
}

/** One line. An object replaces the one with its id. */
export interface OverviewLine {
  /** The manager's clock. */
  readonly Time: number;
  /** Without a leader this manager's copy of the cluster may be old. */
  readonly HasLeader: boolean;
  /** More objects follow at once. The first line without this completes the picture. */
  readonly More: boolean;
  readonly Nodes: readonly NodeSummary[];
  readonly Services: readonly ServiceSummary[];
  readonly Tasks: readonly TaskSummary[];
  readonly Networks: readonly NetworkSummary[];
  /** All of them, when something about them has changed. */
  readonly Domains?: DomainList;
  readonly Removed: readonly string[];
  readonly Moments: readonly Moment[];
}

/** Of the stream. `GET /skein/history` reaches further back. */
export const TIMELINE_SPAN_MS = 3_600_000;
/** Each kind has its own limit, so that a service that keeps failing does not push out the death of a node. */
export const MAX_MOMENTS_OF_KIND = 500;
