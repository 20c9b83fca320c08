// Keeps a deadline for each node, and tells who missed it. Silence counts only while the leader could have heard the node:
// not while the leader stands still, and not while a crowd of nodes waits to be admitted.
import type { Clock, Timer } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';

const TICK_MS = 250;
/** A tick that comes this late shows that the leader stood still. */
const STALL_MS = 250;
/** After a stall of this length, agents may have given their sessions up: they wait 2 s at least, and a tick hides some. */
const LONG_STALL_MS = 1_500;
/** An agent without a session is back within this time: a try that times out, its longest pause, and a registration. */
const RETURN_MS = 15_000;
/** So many registrations within CROWD_WINDOW_MS show that more nodes may be waiting for their turn. */
const CROWD_SIZE = 100;
const CROWD_WINDOW_MS = 10_000;
/** Stalls and crowds that never end delay a verdict by no more than this, besides the time of the stalls. */
const LONGEST_DELAY_MS = 120_000;
/** An excuse ends for so many nodes in each millisecond. Thousands of timers at one moment would make a long turn. */
const EXCUSES_PER_MS = 8;

interface Watch {
  /** Its excuses last so much longer. */
  readonly lagMs: number;
  deadline: number;
  /** The node has no time at all, because its host did not answer. A crowd does not explain that. */
  isProven: boolean;
  /** `onLate` is called this long before the deadline. 0 when it was called, or is not wanted. */
  warningMs: number;
  timer: Timer;
}

export interface LivenessDependencies {
  readonly clock: Clock;
  readonly onLate: (nodeId: Id) => void;
  readonly onLost: (nodeId: Id) => void;
}

/** Extending a deadline needs no new timer, because the timer checks the deadline when it fires. */
export class Liveness {
  private readonly clock: Clock;
  private readonly dependencies: LivenessDependencies;
  private readonly watches = new Map<Id, Watch>();
  /** Runs while a node is watched. */
  private tick: Timer | undefined;
  /** When this process was last seen to run, monotonic ms. All other times here are those of `awakeMs`. */
  private seenAt = 0;
  private stalledMs = 0;
  private stallExcusesUntil = Number.NEGATIVE_INFINITY;
  private crowdExcusesUntil = Number.NEGATIVE_INFINITY;
  /** Times of the latest registrations, oldest first. */
  private readonly arrivals: number[] = [];

  constructor(dependencies: LivenessDependencies) {
    this.clock = dependencies.clock;
    this.dependencies = dependencies;
  }

  /**
   * The node must send something within this time.
   * @param warningMs the node counts as late when only this much of its time is left
   */
  expect(nodeId: Id, withinMs: number, warningMs = 0): void {
    const deadline = this.awakeMs() + withinMs;
    const isProven = withinMs === 0;
    const watch = this.watches.get(nodeId);
    if (watch !== undefined && deadline >= watch.deadline && !isProven) {
      watch.deadline = deadline;
      watch.isProven = false;
      watch.warningMs = warningMs;
      return;
    }
    watch?.timer.cancel();
    const timer = this.clock.after(withinMs - warningMs, () => this.look(nodeId));
    const lagMs = isProven ? 0 : (watch?.lagMs ?? Math.floor(this.watches.size / EXCUSES_PER_MS));
    this.watches.set(nodeId, { lagMs, deadline, isProven, warningMs, timer });
    this.tick ??= this.nextTick();
  }

  /** A node has registered. */
  noteArrival(): void {
    const now = this.awakeMs();
    const first = this.arrivals.push(now) >= CROWD_SIZE ? this.arrivals.shift() : undefined;
    if (first !== undefined && now - first <= CROWD_WINDOW_MS) {
      this.crowdExcusesUntil = now + RETURN_MS;
    }
  }

  /** True while the node has time left. */
  isExpected(nodeId: Id): boolean {
    return this.watches.has(nodeId);
  }

  forget(nodeId: Id): void {
    this.watches.get(nodeId)?.timer.cancel();
    this.watches.delete(nodeId);
    if (this.watches.size === 0) {
      this.tick?.cancel();
      this.tick = undefined;
    }
  }

  clear(): void {
    for (const nodeId of [...this.watches.keys()]) {
      this.forget(nodeId);
    }
  }

  /** A time that stands still when this process does. */
  private awakeMs(): number {
    const now = this.clock.monotonic();
    const gapMs = now - this.seenAt;
    this.seenAt = now;
    if (this.tick !== undefined && gapMs > TICK_MS + STALL_MS) {
      // A tick's time counts, so that a leader that stalls all the time still finds dead nodes.
      const stallMs = gapMs - TICK_MS;
      this.stalledMs += stallMs;
      if (stallMs >= LONG_STALL_MS) {
        this.stallExcusesUntil = now - this.stalledMs + RETURN_MS;
      }
    }
    return now - this.stalledMs;
  }

  private nextTick(): Timer {
    return this.clock.after(TICK_MS, () => {
      this.awakeMs();
      this.tick = this.nextTick();
    });
  }

  private look(nodeId: Id): void {
    const watch = this.watches.get(nodeId);
    if (watch === undefined) {
      return;
    }
    const now = this.awakeMs();
    const { deadline, isProven, lagMs } = watch;
    const excusedUntil = Math.max(
      deadline,
      this.stallExcusesUntil + lagMs,
      isProven ? deadline : this.crowdExcusesUntil + lagMs,
    );
    const leftMs = Math.min(excusedUntil, deadline + LONGEST_DELAY_MS) - now;
    if (leftMs > 0) {
      const isLate = leftMs <= watch.warningMs;
      watch.warningMs = isLate ? 0 : watch.warningMs;
      watch.timer = this.clock.after(Math.ceil(leftMs - watch.warningMs), () => this.look(nodeId));
      if (isLate) {
        this.dependencies.onLate(nodeId);
      }
      return;
    }
    this.forget(nodeId);
    this.dependencies.onLost(nodeId);
  }
}
