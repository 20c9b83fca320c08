// The protocol between skeind and its manager process: one JSON line in, JSON lines out. The manager ends when its
// standard input closes, so it never outlives its daemon.
import type { ErrorKind } from '../errors.ts';
import type { ExternalCa, LogDriver, SigningCa } from '../model/cluster.ts';
import type { Id } from '../model/meta.ts';
import type { NodeAvailability, NodeDescription } from '../model/node.ts';
import type { LogLevel } from '../log.ts';
import type { Loss } from '../model/volumes/backup.ts';

/** A manager's heap beyond this is a leak: 100,000 tasks need about a tenth of it. */
const MAX_OLD_SPACE_MIB = 4096;
/** A collection of young objects stops a busy leader for 10 to 15 ms. With 32 MiB, it takes about 20 ms. */
const MAX_SEMI_SPACE_MIB = 16;
/** What the heap may gain between two full collections. V8 by itself lets a large leader's heap grow fourfold. */
const HEAP_GROWTH_PERCENT = 100;

/** Node's own arguments for the manager process. */
export const MANAGER_NODE_ARGUMENTS: readonly string[] = [
  `--max-old-space-size=${MAX_OLD_SPACE_MIB}`,
  `--max-semi-space-size=${MAX_SEMI_SPACE_MIB}`,
  `--heap-growing-percent=${HEAP_GROWTH_PERCENT}`,
];

/** How the manager comes up. */
export type ManagerStart =
  /** A new cluster with this node as its first manager. */
  | {
      readonly kind: 'bootstrap';
      readonly availability: NodeAvailability;
      /** Of this node, since the first network is made before its agent registers; absent: it is told then. */
      readonly description?: NodeDescription;
      readonly defaultAddressPool: readonly string[];
      readonly subnetSize: number;
      readonly dataPathPort: number;
      readonly settings: ClusterSettings;
    }
  /** A cluster from a backup, with this node as its only manager. */
  | {
      readonly kind: 'restore';
      /** The sealed file. */
      readonly file: string;
      readonly secret: { readonly kind: 'passphrase' | 'unlock-key'; readonly text: string };
      readonly loss?: Loss;
      readonly availability: NodeAvailability;
    }
  /** Into a cluster that runs: one of these managers is asked. */
  | { readonly kind: 'join'; readonly managers: readonly string[] }
  | { readonly kind: 'restart'; readonly managers: readonly string[] }
  /** After the loss of the majority: this node alone goes on with everything it has. */
  | { readonly kind: 'force-new-cluster' };

/** What `swarm init` may set; absent means Swarm's default. */
export interface ClusterSettings {
  readonly labels?: Readonly<Record<string, string>>;
  readonly taskHistoryRetentionLimit?: number;
  readonly snapshotInterval?: number;
  readonly keepOldSnapshots?: number;
  readonly logEntriesForSlowFollowers?: number;
  readonly heartbeatTick?: number;
  readonly electionTick?: number;
  readonly heartbeatPeriodMs?: number;
  readonly nodeCertExpiryMs?: number;
  readonly forceRotate?: number;
  readonly signingCa?: SigningCa;
  readonly externalCas?: readonly ExternalCa[];
  readonly autoLockManagers?: boolean;
  /** Of tasks that name none. */
  readonly logDriver?: LogDriver;
}

export interface ManagerConfig {
  /** Raft's files live here. */
  readonly directory: string;
  readonly certificates: string;
  /** The daemon's way in. */
  readonly socket: string;
  readonly listenAddress: string;
  /** `host:port` told to the others. */
  readonly advertiseAddress: string;
  readonly logLevel: LogLevel;
  /** The lock key in base64; absent when autolock was never on. */
  readonly lockKey?: string;
  readonly start: ManagerStart;
}

export type ManagerReport =
  | { readonly event: 'ready'; readonly nodeId: Id }
  /** Autolock was turned on: the certificate's key is to be sealed with this (base64). May come before `ready`. */
  | { readonly event: 'lock'; readonly lockKey: string }
  /** It could not start, and ends after this. */
  | {
      readonly event: 'failed';
      readonly kind: ErrorKind;
      readonly code: string;
      readonly message: string;
    }
  /** The manager failed after it was ready, and ends. */
  | { readonly event: 'ended'; readonly code: string; readonly message: string };

/** The error code of a manager whose log lacks entries that it had confirmed. Starting it again cannot help. */
export const MANAGER_BEHIND = 'manager-behind';
