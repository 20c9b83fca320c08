// Runs the work that is no operation, one piece at a time: a change of the settings, the restore of the cluster's state, and
// all backups and restores while a manager lacks the feature `operations`.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { WORK_MS } from '../../shared/protocol/backup.ts';
import { backupFailed } from '../../worker/backup/errors.ts';

interface Turn {
  /** A `scheduled backup` gives way to a person. */
  readonly what: 'backup' | 'scheduled backup' | 'restore' | 'change of settings';
  readonly abort: ChildAbort;
  readonly ended: Promise<unknown>;
}

export class RequestTurns {
  private readonly clock: Clock;
  private readonly ending: AbortSignal;
  private turn: Turn | undefined;

  constructor(clock: Clock, ending: AbortSignal) {
    this.clock = clock;
    this.ending = ending;
  }

  get isFree(): boolean {
    return this.turn === undefined;
  }

  /** Resolves when the present piece has ended. */
  async ended(): Promise<void> {
    await this.turn?.ended.catch(() => undefined);
  }

  async alone<T>(
    what: Turn['what'],
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    if (this.turn?.what === 'scheduled backup' || this.turn?.abort.signal.aborted) {
      this.turn.abort.abort(backupFailed(`it gave way to a ${what}`));
      await this.ended();
    }
    if (this.turn !== undefined) {
      throw backupFailed(`a ${this.turn.what} is under way: try again when it has ended`);
    }
    const abort = new ChildAbort(signal, this.ending);
    const ended = withTimeLimit({ clock: this.clock, limitMs: WORK_MS, signal: abort.signal }, work).finally(
      () => {
        abort.release();
        this.turn = undefined;
      },
    );
    this.turn = { what, abort, ended };
    return ended;
  }
}
