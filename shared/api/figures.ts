// The JSON of `GET /skein/figures` and `GET /skein/figures/history`: what nodes and tasks use.
// Processor use has the unit of reservations and limits: 1e9 NanoCPUs are one processor, fully busy.

/** What one machine uses in all, containers or not. */
export interface MachineUse {
  /** When it was measured, in RFC 3339. */
  readonly Read: string;
  readonly NanoCPUs: number;
  readonly TotalNanoCPUs: number;
  /** Without the caches that the kernel can drop. */
  readonly MemoryBytes: number;
  readonly TotalMemoryBytes: number;
  /** Of the file system that holds skeind's `--root`. */
  readonly DiskBytes: number;
  readonly TotalDiskBytes: number;
  /** The load average of one minute. */
  readonly Load: number;
}

export interface NodeUse extends MachineUse {
  readonly ID: string;
  /** The first problem of the node's networks, such as a silent tunnel. */
  readonly NetworkProblem?: string;
}

export interface TaskUse {
  readonly ID: string;
  readonly NodeID: string;
  readonly ServiceID: string;
  readonly NanoCPUs: number;
  /** The working set, as `stats` shows it. */
  readonly MemoryBytes: number;
}

/**
 * `GET /skein/figures`, on a manager. With `?stream=1`: one line at once, then one every 10 seconds.
 * A node that is down or runs a release before 1.0.0 is left out, and so is a task that was not measured yet.
 */
export interface ClusterFigures {
  readonly Nodes: readonly NodeUse[];
  readonly Tasks: readonly TaskUse[];
}

/** `GET /skein/figures/history?node=ID`: up to an hour, oldest first, about 10 seconds apart. Without `node`: of the node that is asked. */
export interface NodeHistory {
  readonly Samples: readonly MachineUse[];
}

/** Part of a service that scales itself. Its events have the same texts as `autoscale.reason` and `autoscale.note`. */
export interface AutoscaleStatus {
  /** The last change. */
  readonly ScaledAt?: string;
  readonly From?: number;
  readonly To?: number;
  readonly Reason?: string;
  /** Why the service cannot follow its load now. */
  readonly Note?: string;
}
