// A control loop for objects that need attention after a change and also at a time of their own. It keeps the notes and the
// timers. Its owner says which objects to note, and handles one at a time.
import { Slice } from '../../../shared/async/slices.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Store, StoreChange } from '../api.ts';
import { WatchLoop } from './watch_loop.ts';

export interface DueLoopDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface DueWork {
  /** `handle` returns a time of day, not a time of the store. */
  readonly isByTimeOfDay?: boolean;
  /** Every object that an earlier leader may have left unfinished. */
  all(): Iterable<Id>;
  affectedBy(change: StoreChange): Iterable<Id>;
  /** @returns when to handle the object again even if nothing changes, in the store's time */
  handle(id: Id): Promise<number | undefined>;
}

const PASS = { gapMs: 20, retryMs: 1_000 };
/** Timers do not notice when the wall clock is set, so a long wait is made of short ones, ms. */
const LONGEST_SLEEP_MS = 30_000;
/** Objects handled at once, so that their transactions share a raft entry. */
const AT_ONCE = 16;

export class DueLoop implements Startable {
  private readonly dependencies: DueLoopDependencies;
  private readonly work: DueWork;
  private readonly loop: WatchLoop;
  private readonly due = new Set<Id>();
  private readonly timers = new Map<Id, Timer>();

  constructor(dependencies: DueLoopDependencies, work: DueWork) {
    this.dependencies = dependencies;
    this.work = work;
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => this.note(work.all()),
        noteChange: (change) => this.note(work.affectedBy(change)),
        hasWork: () => this.due.size > 0,
        pass: () => this.pass(),
      },
      PASS,
    );
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  async stop(): Promise<void> {
    for (const timer of this.timers.values()) {
      timer.cancel();
    }
    this.timers.clear();
    await this.loop.stop();
  }

  /** Handles the object soon, for a reason that is not in the store. */
  ask(id: Id): void {
    this.due.add(id);
    this.loop.wake();
  }

  private note(ids: Iterable<Id>): void {
    for (const id of ids) {
      this.due.add(id);
    }
  }

  /** An object that fails is noted again, and does not hold up the others. */
  private async pass(): Promise<void> {
    const ids = [...this.due];
    this.due.clear();
    const errors: unknown[] = [];
    const slice = new Slice(this.dependencies.clock);
    for (let from = 0; from < ids.length && !this.loop.stopped; from += AT_ONCE) {
      await Promise.all(
        ids.slice(from, from + AT_ONCE).map((id) =>
          this.handle(id).catch((error: unknown) => {
            this.due.add(id);
            errors.push(error);
          }),
        ),
      );
      if (slice.isOver) {
        await slice.next();
      }
    }
    if (errors.length > 0) {
      throw errors[0];
    }
  }

  private async handle(id: Id): Promise<void> {
    const { clock, store } = this.dependencies;
    this.timers.get(id)?.cancel();
    this.timers.delete(id);
    const againAt = await this.work.handle(id);
    if (againAt !== undefined && !this.loop.stopped) {
      const now = this.work.isByTimeOfDay ? store.timeOfDay() : store.now();
      const timer = clock.after(Math.min(LONGEST_SLEEP_MS, Math.max(0, againAt - now)), () => this.ask(id));
      this.timers.set(id, timer);
    }
  }
}
