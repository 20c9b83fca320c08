// Tells when the work during a pause makes no progress. restic's counters stand still while it loads the index or sends its
// last packs, so the bytes and the processor time of its process count too.
import { readFile } from 'node:fs/promises';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { backupFailed } from './errors.ts';

/** With the seconds that restic gets to end, paused writers resume within 15 s. */
export const STALL_MS = 10_000;
const LOOK_MS = 500;
/** Far more than its lines of status have in a whole limit. */
const MIN_BYTES = 64 * 1024;
/** Hundredths of a second. A restic that waits uses a few. */
const MIN_TICKS = 30;

export interface Effort {
  /** Read and written, by files and sockets. */
  readonly bytes: number;
  readonly ticks: number;
}

export class StallWatch {
  private readonly clock: Clock;
  private movedAt: number;
  private counters = '';
  private isRetrying = false;

  constructor(clock: Clock) {
    this.clock = clock;
    this.movedAt = clock.monotonic();
  }

  noteCounters(counters: string): void {
    if (counters !== this.counters) {
      this.counters = counters;
      this.isRetrying = false;
      this.movedAt = this.clock.monotonic();
    }
  }

  /** Sending the same bytes again is no progress. */
  noteRetry(): void {
    this.isRetrying = true;
  }

  /** Resolves when nothing has moved for so long. @throws the signal's reason */
  async untilStalled(limitMs: number, measure: () => Promise<Effort>, signal: AbortSignal): Promise<void> {
    let last = await measure();
    while (this.clock.monotonic() - this.movedAt < limitMs) {
      await this.clock.sleep(LOOK_MS, signal);
      const effort = await measure();
      if (effort.bytes - last.bytes >= MIN_BYTES || effort.ticks - last.ticks >= MIN_TICKS) {
        last = effort;
        this.movedAt = this.isRetrying ? this.movedAt : this.clock.monotonic();
      }
    }
  }
}

/**
 * Ends work on files that hangs, as on a dead disk.
 * @param work may name its process. Each tick of that process is progress
 * @throws SkeinError `backup-failed`
 */
export async function unlessStalled<T>(
  {
    clock,
    limitMs,
    signal,
  }: { readonly clock: Clock; readonly limitMs: number; readonly signal: AbortSignal },
  work: (signal: AbortSignal, onStart: (pid: number) => void) => Promise<T>,
): Promise<T> {
  const over = new ChildAbort(signal);
  const watch = new StallWatch(clock);
  let pid = 0;
  const measure = async () => {
    const effort = await effortOf(pid);
    watch.noteCounters(String(effort.ticks));
    return effort;
  };
  watch.untilStalled(limitMs, measure, over.signal).then(
    () => over.abort(backupFailed(`a disk of the node did not answer for ${limitMs / 1_000} s`)),
    () => undefined,
  );
  try {
    const working = work(over.signal, (started) => {
      pid = started;
    });
    return await untilAborted(working, over.signal);
  } finally {
    over.abort();
    over.release();
  }
}

/** Zero for what the kernel does not count, and for a process that has ended. */
export async function effortOf(pid: number): Promise<Effort> {
  const read = (file: string) => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '');
  const [io, stat] = await Promise.all([read('io'), read('stat')]);
  const sum = (texts: readonly string[]) => texts.reduce((all, text) => all + Number(text), 0);
  return {
    bytes: sum(io.match(/(?<=^[rw]char: )\d+/gm) ?? []),
    // utime and stime, as proc(5) numbers them behind the name.
    ticks: sum(
      stat
        .replace(/^.*\) /s, '')
        .split(' ')
        .slice(11, 13),
    ),
  };
}
