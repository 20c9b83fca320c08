// What callers pass to the runtime, and what they get back. The container of a task has the task's id.
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { ContainerSpec, FileTarget } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ResourceRequirements } from '../../shared/model/placement/resources.ts';
import type { ImageConfig } from '../image/api.ts';
import type { HealthReport } from './health/health_check.ts';
import type { HostLimits, HostOptions } from './host_options.ts';
import type { LogOrigin } from './logs/log_origin.ts';

/** The bytes of a secret or config, and where the container finds them. They are written to a tmpfs only. */
export interface FilePayload {
  readonly target: FileTarget;
  readonly data: Uint8Array;
}

/** A directory or file of this host that the container sees: a bind mount, or a volume's data. */
export interface HostMount {
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
  readonly propagation: 'private' | 'rprivate' | 'shared' | 'rshared' | 'slave' | 'rslave';
  readonly recursive: boolean;
  /** Access to what is mounted below a read-only mount. Absent: read-only too, if the kernel can do that. */
  readonly below?: 'writable' | 'read-only';
  /** Of a subpath: the mountpoint of its volume. Such a source must be mounted through `SubpathPins`. */
  readonly volumeRoot?: string;
  /** Of a volume that a plugin has. It is only shown. */
  readonly plugin?: string;
  /** Set by `SubpathPins`, whose private path is the source then: the real path of what it pinned. */
  readonly pinnedFrom?: string;
  /** Creates the source as a directory if nothing is there. */
  readonly createSource?: boolean;
  /**
   * Fills an empty volume with the files that the image has at the target. Absent: nothing is copied.
   * @param directory the image's files, as a path of this host
   */
  readonly fill?: (directory: string) => Promise<void>;
}

/** In characters. */
export interface TerminalSize {
  readonly height: number;
  readonly width: number;
}

/** What a container shares with others of this host. */
export interface JoinedContainers {
  /** Paths of their namespaces. */
  readonly pidPath?: string;
  readonly ipcPath?: string;
  /** The directory that the other one has at /dev/shm. */
  readonly shm?: string;
  /** The container whose network it has: it also gets that one's hosts, hostname and resolv.conf. */
  readonly networkOf?: Id;
}

/** Everything that the runtime needs to create a container. */
export interface DesiredContainer {
  readonly id: Id;
  readonly hostname: string;
  readonly spec: ContainerSpec;
  readonly image: ImageConfig;
  /** Layer directories, top first. */
  readonly lowerDirs: readonly string[];
  readonly resources: ResourceRequirements | undefined;
  /** Empty: the host's own network namespace. */
  readonly netnsPath: string;
  readonly resolvConf: string;
  readonly hostsLines: readonly string[];
  readonly mounts: readonly HostMount[];
  readonly secrets: readonly FilePayload[];
  readonly configs: readonly FilePayload[];
  readonly logDriver: LogDriver | undefined;
  /** What `logs --details` shows before each line. */
  readonly logDetails?: string;
  /** For a driver that sends to a server. */
  readonly logOrigin?: LogOrigin | undefined;
  /**
   * Descriptors of skeind that the container's conmon keeps open. After a restart, skeind takes them back from conmon. The
   * container does not get them.
   */
  readonly keep?: () => readonly number[];
  /**
   * Directory for what the container writes to its root. The caller keeps it, and passes it again when it creates the
   * container again. Absent: the writes are deleted with the container.
   */
  readonly writable?: string;
  /** `writable` is removed when the container ends, so it need not survive a crash of the host. */
  readonly isThrowaway?: boolean;
  /** The AppArmor profile that the user named. Absent: the default one. */
  readonly appArmorProfile?: string;
  readonly host?: HostOptions;
  readonly limits?: HostLimits;
  /** It gets no /.dockerenv, as in BuildKit. */
  readonly isBuildStep?: boolean;
  /** Absent for tasks. */
  readonly joined?: JoinedContainers;
  /** How readily the kernel swaps out its memory, 0 to 100. Absent: the host's setting. */
  readonly memorySwappiness?: number;
  /** Size of its terminal when the program starts. */
  readonly consoleSize?: TerminalSize;
  /** Standard input stays open when an attached client disconnects. */
  readonly leaveStdinOpen?: boolean;
}

export type ContainerPhase = 'created' | 'running' | 'exited';

export interface ContainerExit {
  /** As in a shell: 128 + signal if a signal ended it. */
  readonly code: number;
  readonly oomKilled: boolean;
  /** Why the code is not the program's own, e.g. because the host restarted. Otherwise empty. */
  readonly error: string;
  /** Epoch ms. */
  readonly at: number;
}

export interface ContainerInfo {
  readonly id: Id;
  readonly phase: ContainerPhase;
  readonly pid: number;
  /** The kernel keeps its processes from running. */
  readonly isPaused?: boolean;
  /** Epoch ms; 0 when it never ran. */
  readonly startedAt: number;
  readonly stopSignal: string;
  /** It has ended, and only its log is left. */
  readonly cleaned: boolean;
  /** See `DesiredContainer`. */
  readonly logDetails?: string;
  /** Absent for containers of releases before 1.0.0. */
  readonly logDriver?: LogDriver;
  /** What it sees of this host. */
  readonly mounts: readonly HostMount[];
  readonly exit?: ContainerExit;
  /** Of the last run, if the container has a health check. After a restart of skeind it is unknown until the next probe. */
  readonly health?: HealthReport;
  /** The descriptors that its conmon keeps for skeind. */
  readonly kept?: KeptDescriptors;
}

/** Open descriptors of another process, by their numbers there. */
export interface KeptDescriptors {
  readonly pid: number;
  readonly descriptors: readonly number[];
}

/** One more process in a container. */
export interface ProbeCommand {
  /** Path of an OCI `process` object. */
  readonly processFile: string;
  /** File into which the OCI runtime writes the process id. */
  readonly pidFile: string;
  readonly timeoutMs: number;
}

export interface ExecResult {
  readonly exitCode: number;
  /** First `EXEC_OUTPUT_MAX_BYTES` of both streams. */
  readonly output: string;
  /** The last `EXEC_OUTPUT_MAX_BYTES`, if `output` is not all. */
  readonly tail?: string;
  /** skeind killed it, because its time was over or the caller aborted. */
  readonly timedOut: boolean;
}

/** Asked before a plain container is made. @throws SkeinError if it must not write these mounts now */
export type MountGuard = (id: Id, mounts: readonly HostMount[]) => Promise<void>;
