// Writes the steps of a plan into a transaction, as many as fit.
import { STOPPED_LABEL } from '../../../shared/api/stack_labels.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { asReleased } from '../../../shared/model/dependency.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { JobRun } from '../../../shared/model/service_progress.ts';
import { isTerminal, type Task, type TaskState, taskStateRank } from '../../../shared/model/task.ts';
import { newId } from '../../../shared/ids.ts';
import type { Random } from '../../../shared/random.ts';
import { MAX_CHANGES_PER_TRANSACTION, type WriteTransaction } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import {
  MAX_TRANSACTION_WEIGHT,
  newTaskWeight,
  serviceWeight,
  taskWeight,
} from '../../store/commit/weight.ts';
import { isUnassigned } from '../plan/instance.ts';
import { newTask } from '../plan/new_task.ts';
import type { Change, Step } from '../plan/plan.ts';

/** The room left in one transaction. */
class Budget {
  private changes = MAX_CHANGES_PER_TRANSACTION;
  private bytes = MAX_TRANSACTION_WEIGHT;

  /** Takes room for `changes` writes of `bytes` together; false when too little is left. The first call always succeeds. */
  take(changes: number, bytes: number): boolean {
    const first = this.changes === MAX_CHANGES_PER_TRANSACTION;
    if (!first && (changes > this.changes || bytes > this.bytes)) {
      return false;
    }
    this.changes -= changes;
    this.bytes -= bytes;
    return true;
  }
}

/** Applies steps in order until the transaction is full; returns how many were applied. */
export function applySteps(
  tx: WriteTransaction,
  service: Service | undefined,
  steps: readonly Step[],
  random: Random,
): number {
  const budget = new Budget();
  const cluster = clusterOf(tx);
  let applied = 0;
  for (const step of steps) {
    const weight = step.changes.reduce((sum, change) => sum + changeWeight(tx, service, change), 0);
    if (!budget.take(step.changes.length, weight)) {
      break;
    }
    for (const change of step.changes) {
      applyChange(tx, service, cluster, change, random);
    }
    applied += 1;
  }
  return applied;
}

function changeWeight(tx: WriteTransaction, service: Service | undefined, change: Change): number {
  if ('taskId' in change) {
    const task = tx.get('task', change.taskId);
    return task === undefined ? 0 : taskWeight(task);
  }
  if (service === undefined) {
    return 0;
  }
  return change.kind === 'create' ? newTaskWeight(asReleased(service)) : serviceWeight(service);
}

function applyChange(
  tx: WriteTransaction,
  service: Service | undefined,
  cluster: Cluster | undefined,
  change: Change,
  random: Random,
): void {
  switch (change.kind) {
    case 'create':
      if (service !== undefined) {
        tx.create(
          'task',
          newTask(asReleased(service), cluster, { id: newId(random), now: tx.now, ...change }),
        );
      }
      return;
    case 'desire':
      raiseDesiredState(tx, change.taskId, change.state);
      return;
    case 'explain':
      explain(tx, change.taskId, change.error);
      return;
    case 'mark-stopped':
      markStopped(tx, change.taskId);
      return;
    case 'orphan':
      orphan(tx, change.taskId);
      return;
    case 'update-status':
      writeStatus(tx, service, { updateStatus: change.status });
      return;
    case 'rebalance':
      writeStatus(tx, service, { rebalance: change.rebalance });
      return;
    case 'run':
      writeRun(tx, service, change.run);
      return;
    case 'roll-back':
      rollBack(tx, service, change.message);
      return;
  }
}

/** Desired states only go forward. A task that no agent has ends at once, because no agent would report its end. */
export function raiseDesiredState(tx: WriteTransaction, taskId: Id, state: TaskState): void {
  const task = tx.get('task', taskId);
  if (task === undefined || taskStateRank(task.desiredState) >= taskStateRank(state)) {
    return;
  }
  const ends = taskStateRank(state) > taskStateRank('running');
  const next: Task = { ...task, desiredState: state };
  tx.update('task', ends && isUnassigned(task) ? withState(next, 'shutdown', 'not started', tx.now) : next);
}

function orphan(tx: WriteTransaction, taskId: Id): void {
  const task = tx.get('task', taskId);
  if (task !== undefined && !isTerminal(task.status.state)) {
    tx.update('task', withState(task, 'orphaned', 'node was removed from the cluster', tx.now));
  }
}

function markStopped(tx: WriteTransaction, taskId: Id): void {
  const task = tx.get('task', taskId);
  if (task !== undefined) {
    tx.update('task', { ...task, labels: { ...task.labels, [STOPPED_LABEL]: 'true' } });
  }
}

function explain(tx: WriteTransaction, taskId: Id, error: string): void {
  const task = tx.get('task', taskId);
  if (task !== undefined) {
    tx.update('task', { ...task, status: { ...task.status, error } });
  }
}

function withState(task: Task, state: TaskState, message: string, now: number): Task {
  const { errorCode: _, ...status } = task.status;
  return { ...task, status: { ...status, state, message, error: '', timestamp: now } };
}

function writeStatus(
  tx: WriteTransaction,
  service: Service | undefined,
  status: Pick<Service, 'updateStatus' | 'rebalance'>,
): void {
  const stored = service === undefined ? undefined : tx.get('service', service.id);
  if (stored !== undefined) {
    tx.update('service', { ...stored, ...status });
  }
}

function writeRun(tx: WriteTransaction, service: Service | undefined, run: JobRun): void {
  const stored = service === undefined ? undefined : tx.get('service', service.id);
  if (stored?.runs !== undefined) {
    const runs = stored.runs.map((other) => (other.iteration === run.iteration ? run : other));
    tx.update('service', { ...stored, runs });
  }
}

/**
 * Restores the previous spec with its version, so its surviving tasks are up to date again. Of the failed spec only the
 * version is kept. Tasks of it still exist, so the next spec must get another version.
 */
function rollBack(tx: WriteTransaction, service: Service | undefined, message: string): void {
  const stored = service === undefined ? undefined : tx.get('service', service.id);
  if (stored?.previousSpec === undefined) {
    return;
  }
  const { previousSpec, previousSpecVersion, ...rest } = stored;
  const startedAt = stored.updateStatus?.startedAt ?? tx.now;
  tx.update('service', {
    ...rest,
    spec: previousSpec,
    // If the version is unknown, every task is compared with the spec itself.
    specVersion: previousSpecVersion ?? 0,
    previousSpecVersion: stored.specVersion,
    updateStatus: { state: 'rollback_started', startedAt, message },
  });
}
