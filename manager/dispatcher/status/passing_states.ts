// Keeps the states `accepted` and `preparing` out of raft unless they last. They only inform users, and most tasks pass
// them within milliseconds. A new leader loses nothing, because agents report them again in each new session.
import type { Id } from '../../../shared/model/meta.ts';
import { isPassingStatus, type Task, type TaskStatus, taskStateRank } from '../../../shared/model/task.ts';

/** A passing state is written after this long, ms. It may take twice as long. */
export const PASSING_MS = 500;

export interface TaskReport {
  readonly nodeId: Id;
  readonly taskId: Id;
  readonly status: TaskStatus;
}

export class PassingStates {
  /** At most one report for each assigned task, the earliest due first. */
  private readonly kept = new Map<Id, TaskReport & { readonly dueAt: number }>();

  get isEmpty(): boolean {
    return this.kept.size === 0;
  }

  /** False when the report must be written now. */
  keep({ nodeId, taskId, status }: TaskReport, task: Task | undefined, now: number): boolean {
    if (task?.nodeId !== nodeId) {
      return false;
    }
    if (task.status.state !== 'assigned' || !isPassingStatus(status)) {
      this.kept.delete(taskId);
      return false;
    }
    const before = this.kept.get(taskId);
    if (before === undefined || taskStateRank(before.status.state) <= taskStateRank(status.state)) {
      this.kept.set(taskId, { nodeId, taskId, status, dueAt: before?.dueAt ?? now + PASSING_MS });
    }
    return true;
  }

  /** They stay until `forget`. */
  due(now: number, most: number): readonly TaskReport[] {
    const due: TaskReport[] = [];
    for (const report of this.kept.values()) {
      if (report.dueAt > now || due.length === most) {
        break;
      }
      due.push(report);
    }
    return due;
  }

  forget(reports: readonly TaskReport[]): void {
    for (const { taskId } of reports) {
      this.kept.delete(taskId);
    }
  }
}
