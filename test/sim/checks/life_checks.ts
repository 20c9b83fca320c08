// Checks the promises of jobs, schedules and moves. It follows the changes one by one, because a commit may hold several
// transactions, and each was decided from the state before it.
import type { StoreChange } from '../../../manager/store/api.ts';
import { openRuns } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { type Rule, Violation, type World } from '../world.ts';

export class LifeChecks {
  readonly counts = { completedRuns: 0, scheduledRuns: 0, moves: 0, rebalances: 0 };
  private readonly world: World;
  private readonly services = new Map<Id, Service>();
  /** Tasks that should run and have not ended. */
  private readonly live = new Map<Id, Task>();
  private readonly completed = new Set<string>();

  constructor(world: World) {
    this.world = world;
  }

  /** Call this once for each commit. */
  follow(changes: readonly StoreChange[]): void {
    for (const change of changes) {
      if (change.table === 'service') {
        this.services.set(change.object.id, change.object);
        if (change.action === 'update') {
          this.checkRuns(change.previous, change.object);
          this.checkSchedule(change.previous, change.object);
        }
      } else if (change.table === 'task') {
        if (change.action === 'create') {
          this.checkNewTask(change.object);
        }
        this.note(change.object);
      }
    }
  }

  private note(task: Task): void {
    if (['ready', 'running'].includes(task.desiredState) && !isTerminal(task.status.state)) {
      this.live.set(task.id, task);
    } else {
      this.live.delete(task.id);
    }
    if (task.status.state === 'complete') {
      this.completed.add(placeOf(task));
    }
  }

  private checkNewTask(task: Task): void {
    const { mode, update } = this.services.get(task.serviceId)?.spec ?? {};
    const others = [...this.live.values()].filter(({ serviceId }) => serviceId === task.serviceId);
    if (task.jobIteration !== undefined) {
      const most = mode?.kind === 'replicated-job' ? mode.maxConcurrent : Number.POSITIVE_INFINITY;
      this.expect(!this.completed.has(placeOf(task)), 'job-once', `${task.name} repeats completed work`);
      this.expect(
        others.length < most,
        'few-at-a-time',
        `${task.name} is made beside ${others.length} tasks`,
      );
    }
    if (task.replaces !== undefined) {
      this.counts.moves += 1;
      const moving = others.filter(({ replaces = '' }) => this.live.has(replaces)).length;
      const most = update?.parallelism ?? 1;
      this.expect(most === 0 || moving < most, 'few-at-a-time', `${task.name} moves beside ${moving} others`);
    }
  }

  private checkRuns(before: Service, { id: serviceId, spec, runs: [run] = [], rebalance }: Service): void {
    this.counts.rebalances += Number(
      rebalance?.endedAt !== undefined && before.rebalance?.endedAt === undefined,
    );
    if (run?.state !== 'complete' || before.runs?.[0]?.state === 'complete') {
      return;
    }
    this.counts.completedRuns += 1;
    const total = spec.mode.kind === 'replicated-job' ? spec.mode.totalCompletions : 0;
    for (let slot = 1; slot <= total; slot += 1) {
      const place = placeOf({ serviceId, jobIteration: run.iteration, slot, nodeId: '' });
      this.expect(this.completed.has(place), 'job-once', `${spec.name} is complete without slot ${slot}`);
    }
  }

  /** A time is used up exactly when it starts a run, or is recorded as left out. */
  private checkSchedule(before: Service, after: Service): void {
    if (before.schedule === undefined || after.schedule === undefined) {
      return;
    }
    const dueAt = before.schedule.nextAt;
    const { nextAt, skippedAt, missedAt } = after.schedule;
    const [run] = after.runs ?? [];
    if (run === undefined || run.iteration === before.runs?.[0]?.iteration) {
      this.expect([nextAt, skippedAt, missedAt].includes(dueAt), 'one-run-a-time', `time ${dueAt} is lost`);
      return;
    }
    this.counts.scheduledRuns += 1;
    // The run has the store's time, which may be ahead of the leader's clock and so of the next time.
    const isRight = dueAt <= run.startedAt && dueAt < nextAt && openRuns(before) === 0;
    this.expect(isRight, 'one-run-a-time', `run ${run.iteration} is early, repeated or overlaps`);
  }

  private expect(holds: boolean, rule: Rule, message: string): void {
    if (!holds) {
      this.world.violate(new Violation(rule, message));
    }
  }
}

function placeOf(task: Pick<Task, 'serviceId' | 'jobIteration' | 'slot' | 'nodeId'>): string {
  return `${task.serviceId} ${task.jobIteration} ${task.slot || task.nodeId}`;
}
