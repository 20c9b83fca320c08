// What nodes and tasks use. These figures never enter the store.
import type { Id } from './meta.ts';

/** Time between two measurements. Shorter spans show mostly noise. */
export const FIGURES_PERIOD_MS = 10_000;

export interface Use {
  /** Average since the measurement before. 1e9 is one processor, fully busy. */
  readonly nanoCpus: number;
  /** Without the caches that the kernel can drop. */
  readonly memoryBytes: number;
}

export interface MachineFigures extends Use {
  /** Epoch ms, by the node's clock. */
  readonly at: number;
  readonly totalNanoCpus: number;
  readonly totalMemoryBytes: number;
  /** Of the file system that holds the daemon's state. */
  readonly diskBytes: number;
  readonly totalDiskBytes: number;
  /** The load average of one minute. */
  readonly load: number;
}

/** Asks for numbers from the metrics endpoint of a task. */
export interface MetricProbe {
  readonly taskId: Id;
  readonly port: number;
  readonly path: string;
  /** For example `rate(http_requests_total)`. */
  readonly queries: readonly string[];
}

export interface ProbeResult {
  readonly readings: readonly { readonly query: string; readonly value: number }[];
  /** Why a reading is missing, or empty. */
  readonly problem: string;
}

export const NOT_PROBED: ProbeResult = { readings: [], problem: '' };

export interface TaskFigures extends Use, ProbeResult {
  readonly taskId: Id;
  readonly serviceId: Id;
}

export interface NodeFigures {
  readonly nodeId: Id;
  readonly machine: MachineFigures;
  readonly tasks: readonly TaskFigures[];
  /** The first problem of the node's networks. */
  readonly networkProblem?: string;
}
