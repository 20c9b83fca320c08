// Runs the passes of a control loop. A wake starts a pass at once when the loop is idle. Wakes during a pass, or
// shortly after it, share the next pass.
import type { Clock, Timer } from '../clock.ts';
import { errorMessage, SkeinError } from '../errors.ts';
import type { Logger } from '../log.ts';
import { inFreeTurn } from './slices.ts';
import { namedWork } from './stall_alarm.ts';

export interface PassLoopDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** One pass. Never runs twice at the same time. What it could not do must still be visible to the next pass. */
  readonly pass: () => Promise<void>;
}

export interface PassLoopOptions {
  /** Shortest time between the end of a pass and the start of the next one, ms. */
  readonly gapMs: number;
  /** A loop that was idle may skip this many gaps, so that a short chain of events waits for none. Absent: 0. */
  readonly burst?: number;
  /** Wait after a pass that failed, ms. */
  readonly retryMs: number;
}

/**
 * `wake` is cheap, so store listeners may call it.
 * @example
 * const loop = new PassLoop({ clock, log, pass: () => this.reconcile() }, { gapMs: 10, retryMs: 1_000 });
 * store.watch(() => loop.wake());
 */
export class PassLoop {
  private readonly dependencies: PassLoopDependencies;
  private readonly options: PassLoopOptions;
  private readonly name: string;
  private state: 'idle' | 'scheduled' | 'running' | 'stopped' = 'idle';
  private again = false;
  private gapMs = 0;
  /** Idle time that may be taken off the next gaps. */
  private savedMs = 0;
  private timer: Timer | undefined;
  private current: Promise<void> = Promise.resolve();
  private earliestMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: PassLoopDependencies, options: PassLoopOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.name = String(dependencies.log.bindings?.()['part'] ?? 'a control loop');
  }

  get stopped(): boolean {
    return this.state === 'stopped';
  }

  /** Asks for a pass. It starts in the next microtask, or when `gapMs` since the last pass is over. */
  wake(): void {
    if (this.state === 'running') {
      this.again = true;
    } else if (this.state === 'idle') {
      this.schedule(this.earliestMs - this.dependencies.clock.monotonic());
    }
  }

  /** For a pass that was costly: the gap after it is at least this long. */
  rest(gapMs: number): void {
    this.gapMs = Math.max(this.gapMs, gapMs);
  }

  /** Starts no more passes. Resolves when the running one has ended. */
  async stop(): Promise<void> {
    this.state = 'stopped';
    this.timer?.cancel();
    await this.current;
  }

  private schedule(delayMs: number): void {
    this.state = 'scheduled';
    if (delayMs > 0) {
      this.timer = this.dependencies.clock.after(delayMs, () => this.begin());
    } else {
      queueMicrotask(() => this.begin());
    }
  }

  private begin(): void {
    inFreeTurn(this.dependencies.clock, () => {
      if (this.state === 'scheduled') {
        this.state = 'running';
        this.again = false;
        this.current = this.run();
      }
    });
  }

  private async run(): Promise<void> {
    this.gapMs = this.nextGapMs();
    try {
      await namedWork(this.name, this.dependencies.pass);
    } catch (error) {
      this.gapMs = this.options.retryMs;
      this.again = true;
      this.report(error);
    }
    if (this.stopped) {
      return;
    }
    this.earliestMs = this.dependencies.clock.monotonic() + this.gapMs;
    this.state = 'idle';
    if (this.again) {
      this.schedule(this.gapMs);
    }
  }

  private nextGapMs(): number {
    const { gapMs, burst = 0 } = this.options;
    const idleMs = Math.max(0, this.dependencies.clock.monotonic() - this.earliestMs);
    this.savedMs = Math.min(this.savedMs + idleMs, burst * gapMs);
    const skippedMs = Math.min(this.savedMs, gapMs);
    this.savedMs -= skippedMs;
    return gapMs - skippedMs;
  }

  /**
   * A pass may fail because this manager lost leadership or stops. That is no fault: the next leader makes the same
   * pass.
   */
  private report(error: unknown): void {
    const expected = this.stopped || (error instanceof SkeinError && error.kind === 'unavailable');
    const fields = { error: errorMessage(error), retryMs: this.options.retryMs };
    if (expected) {
      this.dependencies.log.debug(fields, 'pass interrupted');
    } else {
      this.dependencies.log.error(fields, 'pass failed; it will be tried again');
    }
  }
}
