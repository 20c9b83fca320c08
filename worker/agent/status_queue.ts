// Queues the states of tasks for the managers. Messages are numbered, and kept until they are acknowledged. The next
// session sends the unacknowledged ones again. A long queue keeps only the newest state of each task.
import type { Id } from '../../shared/model/meta.ts';
import { same } from '../../shared/model/same.ts';
import type { Task } from '../../shared/model/task.ts';
import type { AgentMessage, StatusUpdate } from '../../shared/protocol/dispatcher.ts';

/** A longer queue keeps only the newest update of each task. A node runs some hundred tasks. */
const PENDING_MAX = 2_000;
/** Most updates in one message, to stay far below gRPC's frame limit. */
const BATCH_MAX = 200;
/** Messages that may be unacknowledged at once: enough to hide the time of a commit, and few to send again. */
const WINDOW = 8;

type StatusMessage = Extract<AgentMessage, { kind: 'status' }>;

export class StatusQueue {
  private pending: StatusUpdate[] = [];
  private inFlight: StatusMessage[] = [];
  private sequence = 0;

  get size(): number {
    return this.pending.length + this.inFlight.reduce((sum, message) => sum + message.updates.length, 0);
  }

  get unsent(): readonly StatusUpdate[] {
    return this.pending;
  }

  add(update: StatusUpdate): void {
    this.pending.push(update);
    if (this.pending.length > PENDING_MAX) {
      this.pending = newestPerTask(this.pending);
    }
  }

  /** Begins a new session. Unacknowledged updates are sent again, numbered from 1. */
  reset(): void {
    this.pending = newestPerTask(this.unacknowledged());
    this.inFlight = [];
    this.sequence = 0;
  }

  /**
   * Queues each state that the leader lacks, although an earlier leader may have acknowledged it. A leader does not
   * store passing states at once, and a restored state is older than the node's.
   * @param present the states of all tasks of this node
   * @param assigned the tasks as the leader has them
   */
  catchUp(present: readonly StatusUpdate[], assigned: ReadonlyMap<Id, Task>): void {
    const queued = new Set(this.unacknowledged().map(({ taskId }) => taskId));
    for (const update of present) {
      const stored = assigned.get(update.taskId)?.status;
      if (stored !== undefined && !queued.has(update.taskId) && !same(stored, update.status)) {
        this.add(update);
      }
    }
  }

  /** The messages to send now. */
  take(): readonly StatusMessage[] {
    const messages: StatusMessage[] = [];
    while (this.pending.length > 0 && this.inFlight.length < WINDOW) {
      this.sequence += 1;
      const message: StatusMessage = {
        kind: 'status',
        sequence: this.sequence,
        updates: this.pending.splice(0, BATCH_MAX),
      };
      this.inFlight.push(message);
      messages.push(message);
    }
    return messages;
  }

  /** All messages up to this number are committed. */
  acknowledge(sequence: number): void {
    this.inFlight = this.inFlight.filter((message) => message.sequence > sequence);
  }

  private unacknowledged(): readonly StatusUpdate[] {
    return [...this.inFlight.flatMap((message) => message.updates), ...this.pending];
  }
}

/** In the order of each task's last update. */
function newestPerTask(updates: readonly StatusUpdate[]): StatusUpdate[] {
  const newest = new Map<string, StatusUpdate>();
  for (const update of updates) {
    newest.delete(update.taskId);
    newest.set(update.taskId, update);
  }
  return [...newest.values()];
}
