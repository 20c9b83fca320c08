// Deletes obsolete task objects in batches. `obsolete_tasks.ts` decides which.
import { Slice } from '../../../shared/async/slices.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, slotOf, type Task } from '../../../shared/model/task.ts';
import {
  MAX_CHANGES_PER_TRANSACTION,
  type ReadView,
  type StoreChange,
  type WriteTransaction,
} from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { WatchLoop } from '../../store/loops/watch_loop.ts';
import { groupInstances, isWanted } from '../plan/instance.ts';
import type { LoopDependencies } from './loop_dependencies.ts';
import { DEFAULT_HISTORY_LIMIT, isRemovable, surplusHistory } from '../plan/obsolete_tasks.ts';

/** Rest between passes, ms, as in Swarm. Deleting history is never urgent, and batches need fewer raft entries. */
const PASS_GAP_MS = 250;
const PASS_RETRY_MS = 1_000;
/** Rest after a pass that left tasks unchecked, ms. */
const TURN_GAP_MS = 1;

export class TaskReaper implements Startable {
  private readonly dependencies: LoopDependencies;
  private readonly loop: WatchLoop;
  /** Tasks that may be ready to be deleted, or whose instance may have too long a history. */
  private readonly tasks = new Set<Id>();
  private limit = DEFAULT_HISTORY_LIMIT;

  constructor(dependencies: LoopDependencies) {
    this.dependencies = dependencies;
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => this.noteLimit(),
        noteTask: (task) => this.noteTask(task),
        noteChange: (change) => this.noteChange(change),
        hasWork: () => this.tasks.size > 0,
        pass: () => this.pass(),
      },
      { gapMs: TURN_GAP_MS, retryMs: PASS_RETRY_MS },
    );
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  private noteChange(change: StoreChange): void {
    const { view } = this.dependencies.store;
    if (change.table === 'task' && change.action !== 'remove') {
      const { id, serviceId, desiredState, status } = change.object;
      if (change.action === 'create' && view.tasksBySlot(serviceId, slotOf(change.object)).length > 1) {
        this.tasks.add(id);
      } else if (
        change.action === 'create' ||
        desiredState !== change.previous.desiredState ||
        status.state !== change.previous.status.state
      ) {
        this.noteTask(change.object);
      }
    } else if (change.table === 'node' && change.action === 'remove') {
      for (const task of view.tasksByNode(change.object.id)) {
        this.tasks.add(task.id);
      }
    } else if (change.table === 'cluster' && historyLimit(view) !== this.limit) {
      this.loop.noteAll();
    }
  }

  private noteLimit(): void {
    this.limit = historyLimit(this.dependencies.store.view);
  }

  private noteTask(task: Task): void {
    if (!isWanted(task) || isTerminal(task.status.state) || task.work === 'address-claim') {
      this.tasks.add(task.id);
    }
  }

  /** A task that cannot be deleted yet is checked again when it changes. */
  private async pass(): Promise<void> {
    const { store, clock } = this.dependencies;
    const doomed = new Set<Id>();
    const slice = new Slice(clock);
    for (const id of this.tasks) {
      this.tasks.delete(id);
      for (const obsolete of doomedWith(store.view, id, this.limit)) {
        doomed.add(obsolete);
      }
      if (slice.isOver) {
        break;
      }
    }
    if (this.tasks.size > 0) {
      this.loop.wake();
    } else {
      this.loop.rest(PASS_GAP_MS);
    }
    const ids = [...doomed];
    try {
      for (let from = 0; from < ids.length && !this.loop.stopped; from += MAX_CHANGES_PER_TRANSACTION) {
        await this.remove(ids.slice(from, from + MAX_CHANGES_PER_TRANSACTION));
      }
    } catch (error) {
      for (const id of ids) {
        this.tasks.add(id);
      }
      throw error;
    }
  }

  private async remove(ids: readonly Id[]): Promise<void> {
    const { store, log } = this.dependencies;
    const count = await store.update((tx) => removeDoomed(tx, ids));
    log.debug({ count }, 'old tasks deleted');
  }
}

export function historyLimit(view: ReadView): number {
  const cluster = clusterOf(view);
  return cluster?.spec.orchestration.taskHistoryRetentionLimit ?? DEFAULT_HISTORY_LIMIT;
}

/** What a change of this task makes obsolete: the task itself, or history of its instance. */
function doomedWith(view: ReadView, id: Id, limit: number): readonly Id[] {
  const task = view.get('task', id);
  if (task === undefined) {
    return [];
  }
  if (task.desiredState === 'remove' || task.work === 'address-claim') {
    return isRemovable(task, (nodeId) => view.get('node', nodeId)) ? [id] : [];
  }
  const global = task.slot === 0;
  const peers = view.tasksBySlot(task.serviceId, slotOf(task));
  const ofRun = peers.filter((other) => other.jobIteration === task.jobIteration);
  const instance = groupInstances(ofRun, global).get(global ? task.nodeId : String(task.slot));
  return instance === undefined ? [] : surplusHistory(instance, limit);
}

/** Checks again, because a task may have changed since it was chosen. */
function removeDoomed(tx: WriteTransaction, ids: readonly Id[]): number {
  const limit = historyLimit(tx);
  const doomed = ids.filter((id) => doomedWith(tx, id, limit).includes(id));
  for (const id of doomed) {
    tx.remove('task', id);
  }
  return doomed.length;
}
