// Puts the log lines of several services in order of time. A stream has the lines of many tasks and is not in order itself,
// so lines are held back until all are here, or for a moment while they are followed.
import type { Context } from '../../context.ts';
import { writePaced } from '../../paced_write.ts';
import type { LogLine } from '../../service/task_logs.ts';

/** Memory for the lines that are held back. More are sorted in parts. */
const MAX_HELD_BYTES = 256 * 1024 * 1024;
/** What a line costs besides its text. */
const LINE_BYTES = 200;
/** While following: the earlier lines have all come when none arrives for so long, or after so many pauses. */
const BACKLOG = { pauseMs: 300, pauses: 10 };
/** While following: lines of two nodes that arrive within this time are put in order. */
const WINDOW_MS = 100;

export class LogOrder {
  private readonly context: Pick<Context, 'sleep' | 'stderr'>;
  private readonly signal: AbortSignal;
  private readonly maxBytes: number;
  private held: LogLine[] = [];
  private bytes = 0;
  private isLive = false;
  private isDue = false;
  private hasOverflowed = false;
  private writing: Promise<void> = Promise.resolve();

  constructor(context: Pick<Context, 'sleep' | 'stderr'>, signal: AbortSignal, maxBytes = MAX_HELD_BYTES) {
    this.context = context;
    this.signal = signal;
    this.maxBytes = maxBytes;
  }

  /** Resolves when there is room for the next line. */
  async add(line: LogLine): Promise<void> {
    this.held.push(line);
    this.bytes += line.data.length + LINE_BYTES;
    if (this.bytes >= this.maxBytes) {
      if (!this.hasOverflowed) {
        this.context.stderr.write('These logs are too long to sort as a whole: use --since or --tail.\n');
      }
      this.hasOverflowed = true;
      await this.flush();
    } else if (this.isLive && !this.isDue) {
      this.isDue = true;
      void this.flushSoon();
    }
    await this.writing;
  }

  /** Call it when all streams are open. */
  async follow(): Promise<void> {
    for (let pauses = 0, seen = -1; pauses < BACKLOG.pauses && seen !== this.held.length; pauses += 1) {
      seen = this.held.length;
      await this.context.sleep(BACKLOG.pauseMs, this.signal);
    }
    this.isLive = true;
    await this.flush();
  }

  flush(): Promise<void> {
    const lines = this.held.sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time));
    this.held = [];
    this.bytes = 0;
    this.writing = this.writing.then(async () => {
      for (const { out, data } of lines) {
        if (this.signal.aborted) {
          return;
        }
        // Only Ctrl-C fails it, and the streams report that.
        await writePaced(out, data, this.signal).catch(() => undefined);
      }
    });
    return this.writing;
  }

  private async flushSoon(): Promise<void> {
    await this.context.sleep(WINDOW_MS, this.signal);
    this.isDue = false;
    await this.flush();
  }
}
