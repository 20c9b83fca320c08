// The metrics of this process: processor time, memory and the event loop. The loop's delay is watched only while
// somebody reads the metrics, because watching wakes an idle process.
import { performance } from 'node:perf_hooks';
import type { Clock, Timer } from '../clock.ts';
import { metric } from './exposition.ts';

/** The delay is how late a timer of this length fires. */
const TICK_MS = 100;
/** The longest delay is that of the last one or two such spans, so that several readers see the same. */
const WINDOW_MS = 30_000;
/** Watching ends this long after the last read. Prometheus takes older values as stale. */
const WATCH_MS = 300_000;

export class ProcessMetrics {
  private readonly clock: Clock;
  private readonly prefix: string;
  private timer: Timer | undefined;
  private readAt = 0;
  private window = { startedAt: 0, longestMs: 0, earlierMs: 0 };

  constructor({ clock }: { readonly clock: Clock }, { prefix }: { readonly prefix: string }) {
    this.clock = clock;
    this.prefix = prefix;
  }

  read(): string {
    const { prefix } = this;
    this.readAt = this.clock.monotonic();
    if (this.timer === undefined) {
      this.window = { startedAt: this.readAt, longestMs: 0, earlierMs: 0 };
      this.watch(this.readAt);
    }
    const { user, system } = process.cpuUsage();
    const { rss, heapUsed } = process.memoryUsage();
    const delayMs = Math.max(this.window.longestMs, this.window.earlierMs);
    const busyMs = performance.eventLoopUtilization().active;
    return [
      metric(`${prefix}_cpu_seconds_total`, 'Processor time of the process.', (user + system) / 1e6),
      metric(`${prefix}_resident_memory_bytes`, 'Memory of the process.', rss),
      metric(`${prefix}_heap_bytes`, 'JavaScript heap in use.', heapUsed),
      metric(`${prefix}_uptime_seconds`, 'Time since the process started.', process.uptime()),
      metric(`${prefix}_event_loop_busy_seconds_total`, 'Time that the loop worked.', busyMs / 1000),
      metric(`${prefix}_event_loop_delay_seconds`, 'Longest delay in the last minute.', delayMs / 1000),
    ].join('');
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private watch(from: number): void {
    this.timer = this.clock.after(TICK_MS, () => {
      const now = this.clock.monotonic();
      if (now - this.window.startedAt >= WINDOW_MS) {
        this.window = { startedAt: now, longestMs: 0, earlierMs: this.window.longestMs };
      }
      this.window.longestMs = Math.max(this.window.longestMs, now - from - TICK_MS);
      this.timer = undefined;
      if (now - this.readAt < WATCH_MS) {
        this.watch(now);
      }
    });
  }
}
