// What a container can ask of its host beside what a service's spec has: privileges, namespaces, devices and limits.
// An absent field means Docker's default. Records on disk hold these types, so fields are only ever added.

export interface DeviceMapping {
  /** A device of the host, or a folder of devices. */
  readonly source: string;
  readonly target: string;
  /** Some of `r`, `w` and `m` (mknod). */
  readonly access: string;
}

/** What `--gpus` and `--device vendor.com/class=name` ask for. */
export interface DeviceRequest {
  readonly driver: string;
  /** -1: all. */
  readonly count: number;
  readonly ids: readonly string[];
  /** Any of these lists must be met. */
  readonly capabilities: readonly (readonly string[])[];
  readonly options: Readonly<Record<string, string>>;
}

export interface HostOptions {
  readonly privileged?: boolean;
  readonly devices?: readonly DeviceMapping[];
  /** As `c 13:* rwm`. */
  readonly deviceRules?: readonly string[];
  readonly deviceRequests?: readonly DeviceRequest[];
  /** `host` or `container:NAME`. */
  readonly pidMode?: string;
  /** `none`, `private`, `shareable`, `host` or `container:NAME`. */
  readonly ipcMode?: string;
  readonly utsMode?: 'host';
  readonly usernsMode?: 'host';
  readonly cgroupnsMode?: 'host' | 'private';
  /** Options for SELinux. They change nothing on hosts without it. */
  readonly selinuxLabels?: readonly string[];
  /** The container may make cgroups below its own, without being privileged. */
  readonly hasWritableCgroups?: boolean;
  /** In place of Docker's lists. */
  readonly maskedPaths?: readonly string[];
  readonly readonlyPaths?: readonly string[];
  /** Size of /dev/shm. */
  readonly shmBytes?: number;
  /** Path of the cgroup that holds the container's own. */
  readonly cgroupParent?: string;
  readonly domainname?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  /** The OCI runtime's name, as asked. */
  readonly runtime?: string;
  /** Options of tmpfs mounts beside size and mode, by target. */
  readonly tmpfsOptions?: Readonly<Record<string, readonly string[]>>;
  readonly isNetworkDisabled?: boolean;
  /** As much as the container can write to its root. */
  readonly rootLimit?: { readonly asked: string; readonly bytes: number };
}

/** A limit for one block device. */
export interface DeviceLimit {
  readonly path: string;
  /** Bytes or operations a second, or a weight. */
  readonly value: number;
}

export const DEVICE_LIMITS = ['readBytes', 'writeBytes', 'readOperations', 'writeOperations'] as const;

/** Limits of the cgroup beside those that services have too. */
export interface HostLimits {
  readonly cpuShares?: number;
  readonly cpuPeriodUs?: number;
  readonly cpuQuotaUs?: number;
  readonly realtimePeriodUs?: number;
  readonly realtimeRuntimeUs?: number;
  /** Processors that it may use, as `0-2,4`. */
  readonly cpuSet?: string;
  /** NUMA nodes whose memory it may use, as `0-2,4`. */
  readonly memoryNodes?: string;
  readonly memoryReservationBytes?: number;
  /** Memory and swap together. -1: as much swap as there is. Absent: twice the memory. */
  readonly memorySwapBytes?: number;
  readonly isOomKillDisabled?: boolean;
  /** 10 to 1000. */
  readonly ioWeight?: number;
  readonly ioWeights?: readonly DeviceLimit[];
  readonly io?: Readonly<Partial<Record<(typeof DEVICE_LIMITS)[number], readonly DeviceLimit[]>>>;
}

/** The container in `container:NAME`. Undefined for other modes. */
export function containerOfMode(mode: string | undefined): string | undefined {
  return mode?.startsWith('container:') === true ? mode.slice('container:'.length) : undefined;
}
