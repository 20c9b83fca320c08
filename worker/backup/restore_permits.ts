// Keeps an attempt that has lost its leader from installing data, and tells a later attempt what an earlier one has installed.
// A dead leader closes no connection, so a node may learn of its end only much later.
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import { backupFailed } from './errors.ts';
import type { Fetch } from './restore_data.ts';

/** The leader needs one commit. The next attempt waits behind this one meanwhile. */
const PERMIT_MS = 30_000;
/** Only an install without a commit is asked for again. */
const MAX_REMEMBERED = 16;

export class RestorePermits {
  private readonly clock: Clock;
  private readonly waiting = new Map<Id, () => void>();
  private readonly installed = new Map<string, readonly string[]>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** @param ask tells the leader that all files are on the disk */
  async untilPermitted(operation: Id, ask: () => void, signal: AbortSignal): Promise<void> {
    const permit = new Promise<void>((resolve) => this.waiting.set(operation, resolve));
    try {
      ask();
      if (!(await untilAborted(endsWithin(this.clock, PERMIT_MS, permit), signal))) {
        throw backupFailed(
          'the leader has not confirmed the restore in time, so nothing was installed: try again',
        );
      }
    } finally {
      // This also ends the timer.
      this.permit(operation);
      this.waiting.delete(operation);
    }
  }

  permit(operation: Id): void {
    this.waiting.get(operation)?.();
  }

  /** @returns the names under which present copies were set aside, if the operation has installed these already */
  recall(operation: Id, fetches: readonly Fetch[]): readonly string[] | undefined {
    return this.installed.get(keyOf(operation, fetches));
  }

  remember(operation: Id, fetches: readonly Fetch[], aside: readonly string[]): void {
    this.installed.set(keyOf(operation, fetches), aside);
    for (const key of [...this.installed.keys()].slice(0, -MAX_REMEMBERED)) {
      this.installed.delete(key);
    }
  }
}

function keyOf(operation: Id, fetches: readonly Fetch[]): string {
  return JSON.stringify([operation, fetches.map(({ name, snapshotId }) => [name, snapshotId])]);
}
