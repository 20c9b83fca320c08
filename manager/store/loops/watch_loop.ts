// The common part of the leader's control loops. A loop notes which objects may need work: all objects at the start
// and after a restore, and later each changed one. It then handles them in passes.
import type { Clock } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import { PassLoop, type PassLoopOptions } from '../../../shared/async/pass_loop.ts';
import { Slice } from '../../../shared/async/slices.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Store, StoreChange, StoreEvent } from '../api.ts';
import { presentTasks } from '../task_scans.ts';

export interface WatchLoopDependencies {
  readonly store: Pick<Store, 'watch' | 'scan' | 'view'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * The part that differs for each control loop. The loop keeps its own notes, so that a failed pass can put them
 * back.
 */
export interface WatchLoopWork {
  /** Notes everything that an earlier leader may have left unfinished. */
  noteAll(): void;
  /** Gets every stored task after `noteAll`, over several turns. Changes come in between, but no pass does. */
  noteTask?(task: Task): void;
  /** Notes what may need work after a committed change. */
  noteChange(change: StoreChange): void;
  /** True when there is anything noted. */
  hasWork(): boolean;
  /** Handles the notes. Never runs twice at the same time. Runs again after a rejection. */
  pass(): Promise<void>;
}

/** Runs on the leader only. */
export class WatchLoop implements Startable {
  private readonly dependencies: WatchLoopDependencies;
  private readonly work: WatchLoopWork;
  private readonly loop: PassLoop;
  /** The tasks that `noteTask` has yet to get. */
  private unread: Iterator<Task> | undefined;
  private unwatch: (() => void) | undefined;

  constructor(dependencies: WatchLoopDependencies, work: WatchLoopWork, options: PassLoopOptions) {
    const { clock, log } = dependencies;
    this.dependencies = dependencies;
    this.work = work;
    this.loop = new PassLoop({ clock, log, pass: () => this.pass() }, options);
  }

  /** True after `stop`. A long pass checks this between its steps. */
  get stopped(): boolean {
    return this.loop.stopped;
  }

  async start(): Promise<void> {
    this.unwatch = this.dependencies.store.watch((event) => this.note(event));
    this.noteAll();
  }

  /** Reads the store again, as at the start. */
  noteAll(): void {
    this.work.noteAll();
    this.unread = this.work.noteTask && presentTasks(this.dependencies.store);
    this.loop.wake();
  }

  async stop(): Promise<void> {
    this.unwatch?.();
    await this.loop.stop();
  }

  /** Asks for a pass without an event, for example from a timer. */
  wake(): void {
    this.loop.wake();
  }

  /** Called in a pass: the gap after it is at least this long. */
  rest(gapMs: number): void {
    this.loop.rest(gapMs);
  }

  private async pass(): Promise<void> {
    const slice = new Slice(this.dependencies.clock);
    while (this.unread !== undefined) {
      const next = this.unread.next();
      if (next.done === true) {
        this.unread = undefined;
      } else {
        this.work.noteTask?.(next.value);
      }
      if (slice.isOver) {
        await slice.next();
      }
      if (this.stopped) {
        return;
      }
    }
    await this.work.pass();
  }

  private note(event: StoreEvent): void {
    if (event.kind === 'restored') {
      this.noteAll();
    } else {
      for (const change of event.commit.changes) {
        this.work.noteChange(change);
      }
    }
    if (this.work.hasWork()) {
      this.loop.wake();
    }
  }
}
