// The allocator's loop. Commits wake it, and it runs one transaction of bounded size after another. `allocation.ts` makes
// all decisions. If a transaction fails, the allocator drops its memory and reads the store again.
import { inSlices, Slice } from '../../shared/async/slices.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type Commit, MAX_CHANGES_PER_TRANSACTION, type Store, type StoreEvent } from '../store/api.ts';
import { Allocation } from './allocation.ts';
import type { Waiter } from './waiting.ts';

/** Wait after a failed transaction, ms: long enough for a busy quorum, short enough not to be noticed. */
const RETRY_MS = 500;
/** How often waiting objects are tried without an event, ms. A safety net only. */
const RECHECK_MS = 30_000;

export interface AllocatorDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Runs on the leader only. */
export class Allocator implements Startable {
  private readonly store: Store;
  private readonly clock: Clock;
  private readonly log: Logger;
  /** Undefined until the store is read. */
  private allocation: Allocation | undefined;
  /** The commits that came while the store is being read. */
  private missed: Commit[] | undefined;
  private unwatch: (() => void) | undefined;
  private running: Promise<void> | undefined;
  private timer: Timer | undefined;
  /** Objects in one transaction. Halved when the raft entry is too large, doubled after a success. */
  private batchSize = MAX_CHANGES_PER_TRANSACTION;
  /** What the last transaction wrote. */
  private written: readonly Waiter[] = [];
  /** Objects that no raft entry can hold. They are few, because specs are accepted by the same limit. */
  private readonly refused = new Set<Id>();

  constructor(dependencies: AllocatorDependencies) {
    this.store = dependencies.store;
    this.clock = dependencies.clock;
    this.log = dependencies.log;
  }

  async start(): Promise<void> {
    if (this.unwatch !== undefined) {
      return;
    }
    this.unwatch = this.store.watch((event) => this.follow(event));
    this.scheduleCheck(RECHECK_MS);
    this.kick();
  }

  async stop(): Promise<void> {
    this.unwatch?.();
    this.unwatch = undefined;
    this.timer?.cancel();
    this.forget();
    await this.running;
  }

  private follow(event: StoreEvent): void {
    if (event.kind === 'restored') {
      this.forget();
    } else {
      this.missed?.push(event.commit);
      this.allocation?.follow(event.commit);
    }
    this.kick();
  }

  private forget(): void {
    this.allocation = undefined;
    this.missed = undefined;
  }

  private async read(): Promise<void> {
    const missed: Commit[] = [];
    this.missed = missed;
    const allocation = await inSlices(this.clock, Allocation.read(this.store, this.refused));
    if (this.missed === missed) {
      this.missed = undefined;
      this.allocation = allocation;
      for (const commit of missed) {
        allocation.follow(commit);
      }
    }
  }

  private get hasWork(): boolean {
    return this.unwatch !== undefined && this.allocation?.pending !== 0;
  }

  private kick(): void {
    if (this.running === undefined && this.hasWork) {
      this.running = this.serve().finally(() => {
        this.running = undefined;
      });
    }
  }

  /** Serves until nothing is left to do. Never rejects. */
  private async serve(): Promise<void> {
    while (this.hasWork) {
      const { allocation } = this;
      if (allocation === undefined) {
        await this.read();
        continue;
      }
      try {
        await this.store.update((tx) => {
          // After a restore or stop, this allocation is out of date.
          if (allocation === this.allocation) {
            this.written = allocation.run(tx, this.batchSize, new Slice(this.clock));
          }
        });
        this.batchSize = Math.min(this.batchSize * 2, MAX_CHANGES_PER_TRANSACTION);
      } catch (error) {
        if (!this.recover(error)) {
          return;
        }
      }
    }
  }

  /** True to go on at once with smaller transactions. Otherwise the next event or timer wakes the loop. */
  private recover(error: unknown): boolean {
    if (this.unwatch === undefined) {
      return false;
    }
    const tooLarge = error instanceof SkeinError && error.code === 'transaction-too-large';
    if (tooLarge && this.batchSize > 1) {
      this.batchSize = Math.ceil(this.batchSize / 2);
    } else if (tooLarge) {
      for (const { table, id } of this.written) {
        this.log.error({ table, id }, 'the object is too large to be allocated');
        this.refused.add(id);
      }
    }
    this.forget();
    if (tooLarge) {
      return true;
    }
    this.log.warn({ error: errorMessage(error) }, 'an allocation was not committed');
    this.scheduleCheck(RETRY_MS);
    return false;
  }

  private scheduleCheck(delayMs: number): void {
    this.timer?.cancel();
    this.timer = this.clock.after(delayMs, () => {
      this.allocation?.retryAll();
      this.kick();
      this.scheduleCheck(RECHECK_MS);
    });
  }
}
