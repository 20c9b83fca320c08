// The common part of the leader's control loops. A loop notes which objects may need work: all objects at the start
// and after a restore, and later each changed one. It then handles them in passes.
import type { Clock } from '../../shared/clock.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { PassLoop, type PassLoopOptions } from '../../shared/async/pass_loop.ts';
import type { Store, StoreChange, StoreEvent } from './api.ts';

export interface WatchLoopDependencies {
  readonly store: Pick<Store, 'watch'>;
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
  /** Notes what may need work after a committed change. */
  noteChange(change: StoreChange): void;
  /** True when there is anything noted. */
  hasWork(): boolean;
  /** Handles the notes. Never runs twice at the same time. Runs again after a rejection. */
  pass(): Promise<void>;
}

/** Runs on the leader only. */
export class WatchLoop implements Startable {
  private readonly store: Pick<Store, 'watch'>;
  private readonly work: WatchLoopWork;
  private readonly loop: PassLoop;
  private unwatch: (() => void) | undefined;

  constructor(dependencies: WatchLoopDependencies, work: WatchLoopWork, options: PassLoopOptions) {
    const { store, clock, log } = dependencies;
    this.store = store;
    this.work = work;
    this.loop = new PassLoop({ clock, log, pass: () => work.pass() }, options);
  }

  /** True after `stop`. A long pass checks this between its steps. */
  get stopped(): boolean {
    return this.loop.stopped;
  }

  async start(): Promise<void> {
    this.unwatch = this.store.watch((event) => this.note(event));
    this.work.noteAll();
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

  private note(event: StoreEvent): void {
    if (event.kind === 'restored') {
      this.work.noteAll();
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
