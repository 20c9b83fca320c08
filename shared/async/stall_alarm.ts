// Warns in the log when the event loop of this process stood still, and names the work that was under way. Passes of control
// loops and calls announce themselves on a diagnostics channel, which costs nothing in a process without an alarm.
import { channel } from 'node:diagnostics_channel';
import type { Clock, Timer } from '../clock.ts';
import type { Logger } from '../log.ts';

const TICK_MS = 100;
/** From here on heartbeats and answers are noticeably late. */
const STALL_MS = 250;
/** An overloaded process must not fill its log. */
const REST_MS = 10_000;
const NAMES_MAX = 5;

const WORK = channel('skein:work');

/** Published when it begins, and again when it ends. */
interface Work {
  readonly name: string;
}

/**
 * Runs work that may keep the event loop busy.
 * @param name a loop or the path of a call, never text of a user
 * @example await namedWork('scheduler', () => this.pass());
 */
export function namedWork<T>(name: string, run: () => T): T {
  if (!WORK.hasSubscribers) {
    return run();
  }
  const work: Work = { name };
  const publish = (): void => WORK.publish(work);
  let result: T | undefined;
  publish();
  try {
    result = run();
    return result;
  } finally {
    Promise.resolve(result).then(publish, publish);
  }
}

export interface StallAlarmDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Of this process so far. */
  readonly processorMs: () => number;
}

export class StallAlarm {
  private readonly dependencies: StallAlarmDependencies;
  /** Work that has not ended, with the time of its beginning. */
  private readonly open = new Map<Work, number>();
  /** How long the work of each name took at most, since the last tick. */
  private readonly longest = new Map<string, number>();
  private restsUntil = Number.NEGATIVE_INFINITY;
  private timer: Timer | undefined;

  constructor(dependencies: StallAlarmDependencies) {
    this.dependencies = dependencies;
  }

  start(): void {
    WORK.subscribe(this.onWork);
    this.watch();
  }

  stop(): void {
    WORK.unsubscribe(this.onWork);
    this.timer?.cancel();
  }

  private readonly onWork = (message: unknown): void => {
    const work = message as Work;
    const since = this.open.get(work);
    if (since === undefined) {
      this.open.set(work, this.dependencies.clock.monotonic());
    } else {
      this.open.delete(work);
      this.note(work, since);
    }
  };

  private note({ name }: Work, since: number): void {
    const tookMs = this.dependencies.clock.monotonic() - since;
    this.longest.set(name, Math.max(this.longest.get(name) ?? 0, tookMs));
  }

  private watch(): void {
    const { clock, processorMs } = this.dependencies;
    const [from, spentMs] = [clock.monotonic(), processorMs()];
    this.longest.clear();
    this.timer = clock.after(TICK_MS, () => {
      const now = clock.monotonic();
      if (now - from - TICK_MS >= STALL_MS && now >= this.restsUntil) {
        this.restsUntil = now + REST_MS;
        this.warn(Math.round(now - from - TICK_MS), Math.round(processorMs() - spentMs));
      }
      this.watch();
    });
  }

  private warn(delayMs: number, processorMs: number): void {
    const { log } = this.dependencies;
    if (processorMs < delayMs / 2) {
      log.warn({ delayMs, processorMs }, 'the manager stood still because the machine gave it no processor');
      return;
    }
    for (const [work, since] of this.open) {
      this.note(work, since);
    }
    const work = [...this.longest]
      .filter(([, tookMs]) => tookMs >= delayMs / 2)
      // Work that lasted much longer than the stall has mostly waited.
      .sort(([, one], [, other]) => one - other)
      .slice(0, NAMES_MAX)
      .map(([name]) => name);
    log.warn({ delayMs, processorMs, work }, 'the manager stood still because of its own work');
  }
}
