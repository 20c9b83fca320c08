// The words that the API and the rest of the daemon share: this node's place in the cluster, the requests that change it,
// and facts about the host. Each group of routes names what it needs in its own file (`routes/`).
import type { Duplex, Readable } from 'node:stream';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeAvailability, NodeDescription } from '../../shared/model/node.ts';
import type { BackupService } from '../../shared/protocol/backup.ts';
import type { ClusterSettings } from '../../shared/protocol/manager_process.ts';
import type { ControlService, ManagerState } from '../../shared/protocol/control.ts';
import type { ImageCatalogService } from '../../shared/protocol/images.ts';
import type { LogService } from '../../shared/protocol/logs.ts';
import type { AccessService } from '../../shared/protocol/access.ts';
import type { AlertService } from '../../shared/protocol/alerts.ts';
import type { FindingService } from '../../shared/protocol/findings.ts';
import type { OverviewService } from '../../shared/protocol/overview.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { DataHome } from '../../shared/protocol/data.ts';
import type { NetworkReport } from '../../worker/network/api.ts';
import type { ProxySettings } from '../../worker/image/registry/proxy.ts';
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { Loss } from '../../shared/model/volumes/backup.ts';

/** As `docker info` tells it: `Swarm.LocalNodeState`. */
export type LocalNodeState = 'inactive' | 'pending' | 'active' | 'error' | 'locked';

export interface LocalNode {
  readonly state: LocalNodeState;
  /** Empty when inactive. */
  readonly nodeId: Id;
  readonly nodeAddress: string;
  readonly clusterId: Id;
  /** True on a manager whose manager process answers. */
  readonly controlAvailable: boolean;
  /** Its manager stays off, because its raft log does not fit the leader's. */
  readonly isManagerBehind?: true;
  /** Why the state is `error`, or what a pending node waits for. */
  readonly error: string;
  readonly remoteManagers: readonly ManagerPeer[];
}

export interface InitRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  /** 0 for the daemon's default. */
  readonly dataPathPort: number;
  readonly defaultAddressPool: readonly string[];
  /** 0 for the default of 24. */
  readonly subnetSize: number;
  readonly forceNewCluster: boolean;
  readonly availability: NodeAvailability;
  /** What `swarm init` may set of the cluster's spec; absent means default. */
  readonly spec: ClusterSettings;
}

/** A backup as it was sent, sealed, and what opens it. */
export interface RestoreRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  readonly backup: Readable;
  readonly secret: { readonly kind: 'passphrase' | 'unlock-key'; readonly text: string };
  /** Absent: the former managers may join again with their data. */
  readonly loss?: Loss;
}

export interface JoinRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  readonly remoteAddrs: readonly string[];
  readonly joinToken: string;
  readonly availability: NodeAvailability;
}

/** How this node reaches registries. */
export interface RegistryBackend {
  /** `host[:port]` and ranges of addresses. */
  readonly insecureRegistries: readonly string[];
  /** Registry that takes the place of Docker Hub; empty: Docker Hub itself. */
  readonly defaultRegistry: string;
  readonly registryMirrors: readonly string[];
  /** As people wrote it, credentials included. */
  readonly proxy: ProxySettings;
}

/** The node's life in the cluster: errors are SkeinErrors with Docker's wording. */
export interface NodeBackend {
  status(): LocalNode;
  init(request: InitRequest): Promise<Id>;
  join(request: JoinRequest): Promise<void>;
  /** Restores the swarm of a backup on this node, which must be in none. */
  restore(request: RestoreRequest): Promise<Id>;
  leave(request: { readonly force: boolean }): Promise<void>;
  /**
   * Opens a locked manager. One that is open already accepts its right key.
   * @throws SkeinError `unlock-key-wrong`, `unlock-key-malformed`, `not-locked`
   */
  unlock(unlockKey: string): Promise<void>;
  /** The managers' control service. @throws SkeinError `not-a-manager` (unavailable), `not-in-swarm`, `locked` */
  control(): ControlService;
  logs(): LogService;
  backup(): Pick<BackupService, 'create'>;
  access(): AccessService;
  alerts(): AlertService;
  findings(): FindingService;
  overview(): OverviewService;
  imageCatalog(): Pick<ImageCatalogService, 'find' | 'listLone'>;
  managerState(): Promise<ManagerState>;
  /** A stream of bytes to the API of another node. @throws SkeinError `not-a-manager` */
  openChannel(nodeId: Id): Duplex;
  /** This node's networks, plan against kernel. @throws SkeinError `not-in-swarm` */
  checkNetworks(): Promise<readonly NetworkReport[]>;
  /** Asks the leader, also on a worker. None while the node has no leader. */
  homesOf(names: readonly string[], signal: AbortSignal): Promise<readonly DataHome[]>;
  /** Whether a service of the cluster mounts the volume. Undefined if no leader can tell. */
  isMounted(name: string, signal: AbortSignal): Promise<boolean | undefined>;
}

/** For routes that ask the managers, or that change this node's place in the cluster. */
export interface ClusterBackend {
  readonly node: NodeBackend;
}

export interface HostFacts {
  readonly description: NodeDescription;
  readonly kernelVersion: string;
  readonly operatingSystem: string;
  readonly osVersion: string;
  readonly cgroupVersion: '1' | '2';
  readonly runtime: string;
  /** The OCI runtime that containers may ask for besides. */
  readonly otherRuntime?: string | undefined;
  readonly root: string;
  readonly storageDriver: string;
  /** For containers that name none. */
  readonly logDriver: LogDriver;
  /** The program that balances virtual addresses: `ipvs` or `nft`. */
  readonly balancer: string;
  /** How containers are confined, in Docker's words: `name=apparmor`, `name=seccomp,profile=builtin` … */
  readonly securityOptions: readonly string[];
  /** Controllers that limit containers here: `memory`, `cpu`, `cpuset`, `pids`. */
  readonly controllers: ReadonlySet<string>;
  readonly limitsSwap: boolean;
  /** Runs as the first process of containers with `--init`. Empty: there is none. */
  readonly initProgram: string;
  /** The daemon logs at level debug. */
  readonly debug: boolean;
  /** What this host lacks, a line each. Each call looks again whether it is still missing. */
  warnings(): readonly string[];
}

export interface ContainerCounts {
  readonly running: number;
  readonly paused: number;
  readonly stopped: number;
}
