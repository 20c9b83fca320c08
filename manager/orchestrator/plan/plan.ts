// The printable steps that the orchestrator's decisions return. The changes of one step are applied in one transaction. If
// a plan is cut off after a step, the next plan has the rest.
import type { Id } from '../../../shared/model/meta.ts';
import type { UpdateStatus } from '../../../shared/model/service.ts';
import type { JobRun, Rebalance } from '../../../shared/model/service_progress.ts';
import { isTerminal, type Task, type TaskState } from '../../../shared/model/task.ts';

export type Change =
  /** A new task of the service's current spec; `nodeId` is set for global services and rebalances. */
  | {
      readonly kind: 'create';
      readonly slot: number;
      readonly nodeId: Id;
      readonly desiredState: 'ready' | 'running';
      readonly jobIteration?: number;
      readonly replaces?: Id;
    }
  /** Raises the desired state, and never lowers it. */
  | { readonly kind: 'desire'; readonly taskId: Id; readonly state: TaskState }
  /** The task's node left the cluster, so no agent will report its end. */
  | { readonly kind: 'orphan'; readonly taskId: Id }
  /** The task ended because its service was stopped. */
  | { readonly kind: 'mark-stopped'; readonly taskId: Id }
  /** Replaces the error of a task that has ended. */
  | { readonly kind: 'explain'; readonly taskId: Id; readonly error: string }
  | { readonly kind: 'update-status'; readonly status: UpdateStatus }
  /** Writes the state of one run of a job. */
  | { readonly kind: 'run'; readonly run: JobRun }
  | { readonly kind: 'rebalance'; readonly rebalance: Rebalance }
  /** Puts the previous spec back and starts the rollback towards it. */
  | { readonly kind: 'roll-back'; readonly message: string };

export interface Step {
  /** For logs and tests, for example `scale up`, `restart` or `update`. */
  readonly reason: string;
  readonly changes: readonly Change[];
  /** The step stays right while the service is unchanged, whatever its tasks report. It needs no new plan. */
  readonly isLasting?: true;
}

export interface Decision {
  readonly steps: readonly Step[];
  /** When to plan again even if nothing changes, epoch ms. */
  readonly wakeAtMs?: number;
}

/** The earlier of two times; undefined means never. */
export function earlier(a: number | undefined, b: number | undefined): number | undefined {
  if (a === undefined || b === undefined) {
    return a ?? b;
  }
  return Math.min(a, b);
}

/** All steps in order, and the earliest time to wake. */
export function merge(decisions: readonly Decision[]): Decision {
  const steps = decisions.flatMap((one) => one.steps);
  const wakeAtMs = decisions.reduce<number | undefined>(
    (first, one) => earlier(first, one.wakeAtMs),
    undefined,
  );
  return wakeAtMs === undefined ? { steps } : { steps, wakeAtMs };
}

/** Running tasks come first, because history can wait for a later transaction. */
export function removalSteps(reason: string, tasks: readonly Task[]): Step[] {
  return [...tasks]
    .filter((task) => task.desiredState !== 'remove')
    .sort((a, b) => Number(isTerminal(a.status.state)) - Number(isTerminal(b.status.state)))
    .map((task) => ({
      reason,
      changes: [{ kind: 'desire', taskId: task.id, state: 'remove' }],
      isLasting: true,
    }));
}

/** One step, readable: `restart: create slot 2 (ready), shutdown t7`. */
export function printStep(step: Step): string {
  return `${step.reason}: ${step.changes.map(printChange).join(', ')}`;
}

function printChange(change: Change): string {
  switch (change.kind) {
    case 'create':
      return `create ${change.nodeId === '' ? `slot ${change.slot}` : `on ${change.nodeId}`} (${change.desiredState})`;
    case 'desire':
      return `${change.state} ${change.taskId}`;
    case 'explain':
      return `explain ${change.taskId} "${change.error}"`;
    case 'mark-stopped':
      return `mark ${change.taskId} as stopped`;
    case 'orphan':
      return `orphan ${change.taskId}`;
    case 'update-status':
      return `status ${change.status.state} "${change.status.message}"`;
    case 'run':
      return `run ${change.run.iteration} ${change.run.state}`;
    case 'rebalance':
      return `rebalance "${change.rebalance.error}"`;
    case 'roll-back':
      return `roll back "${change.message}"`;
  }
}
