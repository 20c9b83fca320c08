// Decides when an agent sends a heartbeat. Any message shows that its sender lives. So the agent postpones its heartbeat
// when it has sent another message and has heard from the leader since.
import type { Clock, Timer } from '../../shared/clock.ts';
import { SHORTENED_SHARE } from '../../shared/protocol/dispatcher.ts';
import type { Random } from '../../shared/random.ts';

/** Share of the period by which beats are spread, so that a thousand agents do not beat at once. */
const JITTER = 0.1;
/** Limits for the period that a manager asks for, ms. */
const PERIOD_MIN_MS = 100;
const PERIOD_MAX_MS = 600_000;

export interface BeatDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly sendHeartbeat: () => void;
}

export class Beat {
  periodMs = PERIOD_MAX_MS;
  private readonly dependencies: BeatDependencies;
  private timer: Timer | undefined;
  /** When the last other message since the last heartbeat left, monotonic ms. */
  private sentAt: number | undefined;

  constructor(dependencies: BeatDependencies) {
    this.dependencies = dependencies;
  }

  /** The first call starts the beats. */
  setPeriod(periodMs: number): void {
    const before = this.periodMs;
    this.periodMs = Math.min(Math.max(periodMs, PERIOD_MIN_MS), PERIOD_MAX_MS);
    // The leader already counts with the new period, so a beat at the old pace would be late.
    if (this.timer === undefined || this.periodMs < before * SHORTENED_SHARE) {
      this.schedule(0);
    }
  }

  noteSent(): void {
    this.sentAt = this.dependencies.clock.monotonic();
  }

  noteHeard(): void {
    if (this.sentAt !== undefined) {
      this.schedule(this.dependencies.clock.monotonic() - this.sentAt);
    }
  }

  stop(): void {
    this.timer?.cancel();
    this.sentAt = undefined;
  }

  private schedule(passedMs: number): void {
    const { clock, random, sendHeartbeat } = this.dependencies;
    const spread = 1 - JITTER + 2 * JITTER * random.next();
    this.stop();
    this.timer = clock.after(Math.max(this.periodMs * spread - passedMs, 0), () => {
      sendHeartbeat();
      this.schedule(0);
    });
  }
}
