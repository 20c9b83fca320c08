// What the store keeps of a service's long work: the runs and schedule of a job, and the moves of a rebalance.
import type { Id } from './meta.ts';

/** `catch-up`: the scheduled time passed while no manager led. */
export type RunCause = 'request' | 'schedule' | 'catch-up';

/** `replaced`: the next run began before this one had ended. */
export type RunState = 'running' | 'complete' | 'failed' | 'replaced';

export interface JobRun {
  /** Counts from 1. The tasks of the run carry it. */
  readonly iteration: number;
  readonly cause: RunCause;
  readonly state: RunState;
  readonly startedAt: number;
  readonly endedAt?: number;
  /** 0, or that of the first task that was given up. Absent if that task's process did not end by itself. */
  readonly exitCode?: number;
  /** Why the run failed. Empty otherwise. */
  readonly error: string;
}

export interface ScheduleStatus {
  /** The next scheduled time, epoch ms. It moves on in the transaction that starts the run, so no time is used twice. */
  readonly nextAt: number;
  /** The last time that started nothing because an earlier run had not ended. */
  readonly skippedAt?: number;
  /** The first time that the last outage of the managers left without a run. */
  readonly missedAt?: number;
}

export interface Move {
  readonly taskId: Id;
  readonly slot: number;
  readonly fromNodeId: Id;
  readonly toNodeId: Id;
}

export interface Rebalance {
  /** A move is done when its task is told to stop. */
  readonly moves: readonly Move[];
  readonly endedAt?: number;
  /** Why it ended before all moves were done. Empty otherwise. */
  readonly error: string;
}
