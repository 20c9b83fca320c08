// Starts the caretaker when the node has been without a leader for a while, and ends it when a leader speaks.
import type { Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { CaretakerDependencies } from './caretaker.ts';

/** Most elections and restarts are over by then. A query that waits meanwhile is answered before its client gives up. */
const GRACE_MS = 2_000;

export class LeaderAbsence {
  private readonly dependencies: CaretakerDependencies;
  private current: { readonly timer: Timer; readonly abort: AbortController } | undefined;
  private done: Promise<unknown> = Promise.resolve();

  constructor(dependencies: CaretakerDependencies) {
    this.dependencies = dependencies;
  }

  /** No leader keeps the views up to date. Idempotent. */
  begin(): void {
    if (this.current === undefined) {
      const abort = new AbortController();
      const timer = this.dependencies.clock.after(GRACE_MS, () => {
        this.done = this.done.then(() => this.run(abort.signal));
      });
      this.current = { timer, abort };
    }
  }

  /** Nothing is probed or changed after this call. Skipped replicas stay so until their network gets its next view. */
  end(): void {
    this.current?.timer.cancel();
    this.current?.abort.abort();
    this.current = undefined;
  }

  async stop(): Promise<void> {
    this.end();
    await this.done;
  }

  private async run(signal: AbortSignal): Promise<void> {
    try {
      const { takeCare } = await import('./caretaker.ts');
      await takeCare(this.dependencies, signal);
    } catch (error) {
      if (!signal.aborted) {
        const reason = errorMessage(error);
        this.dependencies.log.error({ reason }, 'cannot look after the networks without a leader');
      }
    }
  }
}
