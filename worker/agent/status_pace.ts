// Decides when the states of tasks leave for the leader. They leave at the end of the turn, unless many tasks wait for their
// start here. Then good news waits for more, because each commit takes processor time from these starts. For the same reason
// `starting` waits a moment for the `running` that follows it.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import { isPassingStatus, type TaskStatus, taskStateRank } from '../../shared/model/task.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';

/** As many as a node starts at a time, so the last ones of a crowd are reported at once. */
const CROWD_TASKS = 8;
/** About ten starts. */
const CROWD_WAIT_MS = 200;
/** The OCI runtime starts a program in 5 to 20 ms. */
const STARTING_WAIT_MS = 100;

export interface StatusPaceDependencies {
  readonly clock: Clock;
  /** The present states of all tasks. */
  readonly present: () => readonly StatusUpdate[];
  /** The states that have not been sent. */
  readonly unsent: () => readonly StatusUpdate[];
  /** The leader must learn at once that such a task starts, because its node then is the home of its data. */
  readonly hasData: (taskId: Id) => boolean;
  readonly send: () => void;
}

export class StatusPace {
  private readonly dependencies: StatusPaceDependencies;
  private isAsked = false;
  private timer: Timer | undefined;
  /** Tasks that wait for their start. Read once for each message, because a node may have thousands of tasks. */
  private waiting: Set<Id> | undefined;

  constructor(dependencies: StatusPaceDependencies) {
    this.dependencies = dependencies;
  }

  /** There may be something to send. */
  wake(): void {
    if (!this.isAsked) {
      this.isAsked = true;
      queueMicrotask(() => this.decide());
    }
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.waiting = undefined;
  }

  private decide(): void {
    const { clock, unsent } = this.dependencies;
    this.isAsked = false;
    if (unsent().length === 0) {
      return;
    }
    const mayWait = unsent().every(({ status }) => isGoodNews(status));
    if (mayWait && this.countWaiting() >= CROWD_TASKS) {
      this.timer ??= clock.after(CROWD_WAIT_MS, () => this.send());
    } else if (mayWait && this.areAllStarting()) {
      this.timer ??= clock.after(STARTING_WAIT_MS, () => this.send());
    } else {
      this.send();
    }
  }

  private areAllStarting(): boolean {
    const { unsent, hasData } = this.dependencies;
    const newest = new Map(unsent().map(({ taskId, status }) => [taskId, status.state]));
    return [...newest].every(([taskId, state]) => state === 'starting' && !hasData(taskId));
  }

  private countWaiting(): number {
    const { present, unsent } = this.dependencies;
    const news = this.waiting === undefined ? present() : unsent();
    this.waiting ??= new Set();
    for (const { taskId, status } of news) {
      if (isPassingStatus(status)) {
        this.waiting.add(taskId);
      } else {
        this.waiting.delete(taskId);
      }
    }
    return this.waiting.size;
  }

  private send(): void {
    this.stop();
    this.dependencies.send();
  }
}

function isGoodNews({ state, error, unready, unhealthy }: TaskStatus): boolean {
  return taskStateRank(state) <= taskStateRank('running') && error === '' && !unready && !unhealthy;
}
