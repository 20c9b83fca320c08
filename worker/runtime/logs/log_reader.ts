// Reads a container's log with the options of `docker logs`. A follower gets new lines when inotify reports a change, also
// after the log was rotated. Knows nothing about the rotation or the format of the files.
import { type FSWatcher, watch } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createGunzip } from 'node:zlib';
import type { Clock } from '../../../shared/clock.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { type LogLine, LogParser } from './cri_log.ts';
import type { LogFiles } from './log_rotation.ts';
import { closeAll, LOG_FILE, type LogFile, streamWithin } from './log_segments.ts';

const CHUNK_BYTES = 64 * 1024;
/** Lines that a tail keeps in memory. A longer tail is cut. */
export const TAIL_MAX_LINES = 100_000;

export interface LogReadOptions {
  readonly follow: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** Number of lines from the end. -1 for all. */
  readonly tail: number;
  /** Epoch ms, exact to the microsecond. 0 for no bound. Both bounds are inclusive. */
  readonly since: number;
  readonly until: number;
  /** Absent: a follower gets the beginning of a line at once. A log that merges many containers needs whole lines. */
  readonly patience?: LinePatience;
}

/** Holds back the beginning of a line until its end is there, or until nothing has come for `pauseMs`. */
export interface LinePatience {
  readonly clock: Clock;
  readonly pauseMs: number;
}

/**
 * An unfinished line comes in parts (see `LogLine.isOpen`).
 * @param ended resolves when the container has ended. Following stops after its last line.
 */
export async function* readLog(
  files: LogFiles,
  options: LogReadOptions,
  ended: Promise<unknown>,
  signal: AbortSignal,
): AsyncGenerator<LogLine, void, undefined> {
  const cursor = new LogCursor(files);
  const changes = options.follow ? new LogChanges(files.directory, ended) : undefined;
  try {
    yield* present(cursor, options, signal);
    while (changes !== undefined && !signal.aborted) {
      const isLast = (await changes.next(signal, cursor.parser.isWithin && options.patience)) === 'ended';
      for await (const lines of cursor.news(signal)) {
        yield* lines.filter((line) => isWanted(line, options));
        if (lines.some((line) => isAfter(line, options.until))) {
          return;
        }
      }
      const rest = isLast ? cursor.parser.end() : begun(cursor, options);
      yield* rest.filter((line) => isWanted(line, options));
      if (isLast) {
        return;
      }
    }
  } finally {
    changes?.close();
    await cursor.close();
  }
}

/** The lines that the log has now. */
async function* present(
  cursor: LogCursor,
  options: LogReadOptions,
  signal: AbortSignal,
): AsyncGenerator<LogLine, void, undefined> {
  const tail = options.tail < 0 ? undefined : new Tail(Math.min(options.tail, TAIL_MAX_LINES));
  for await (const lines of cursor.present(signal)) {
    const wanted = lines.filter((line) => isWanted(line, options));
    if (tail === undefined) {
      yield* wanted;
    } else {
      tail.add(wanted);
    }
  }
  if (options.tail !== 0) {
    const rest = options.follow ? begun(cursor, options) : cursor.parser.end();
    const wanted = rest.filter((line) => isWanted(line, options));
    tail?.add(wanted);
    yield* tail?.lines() ?? wanted;
  }
}

function begun({ parser }: LogCursor, { patience }: LogReadOptions): readonly LogLine[] {
  return parser.begun(patience && patience.clock.now() - patience.pauseMs);
}

function isWanted(line: LogLine, options: LogReadOptions): boolean {
  return options[line.stream] && isInRange(line, options);
}

export function isInRange(line: LogLine, { since, until }: Pick<LogReadOptions, 'since' | 'until'>): boolean {
  return microseconds(line) >= Math.round(since * 1000) && !isAfter(line, until);
}

function isAfter(line: LogLine, until: number): boolean {
  return until !== 0 && microseconds(line) > Math.round(until * 1000);
}

function microseconds({ timestamp, nanos }: LogLine): number {
  return timestamp * 1000 + Math.floor(nanos / 1000);
}

/** A position in the files of a log. */
class LogCursor {
  readonly parser = new LogParser();
  private readonly files: LogFiles;
  private readonly buffer = Buffer.alloc(CHUNK_BYTES);
  private current: LogFile | undefined;
  /** Offset in the current file. */
  private position = 0;

  constructor(files: LogFiles) {
    this.files = files;
  }

  /** Reads what is there now. Lines that come meanwhile are left to `news`, or a busy log would never end. */
  async *present(signal: AbortSignal): AsyncGenerator<readonly LogLine[], void, undefined> {
    const files = await this.files.open();
    try {
      for (let file = files.shift(); file !== undefined; file = files.shift()) {
        await this.turnTo(file);
        yield* file.isCompressed ? this.unpacked(file) : this.lines(signal, file.to - file.from);
      }
    } finally {
      await closeAll(files);
    }
  }

  /** Reads what was written since, also in newer files. */
  async *news(signal: AbortSignal): AsyncGenerator<readonly LogLine[], void, undefined> {
    while (!signal.aborted) {
      // Checked first: if the file is replaced by now, its end is final.
      const isReplaced = await this.isReplaced();
      yield* this.lines(signal, Number.POSITIVE_INFINITY);
      const [next, ...later] = isReplaced ? await this.files.open(this.current?.sequence) : [];
      await closeAll(later);
      if (next === undefined) {
        return;
      }
      await this.turnTo(next);
    }
  }

  async close(): Promise<void> {
    await this.current?.handle.close();
    this.current = undefined;
  }

  private async turnTo(file: LogFile): Promise<void> {
    const before = this.current;
    this.current = file;
    this.position = file.from;
    this.parser.nextFile({ isWithinLine: file.from > 0 });
    await before?.handle.close();
    // conmon begins a new file after any piece, so the oldest file may begin with the end of a short line.
    const within = before === undefined ? await streamWithin(file) : undefined;
    if (within !== undefined) {
      this.parser.skipEndOfLine(within);
    }
  }

  private async *unpacked({ handle }: LogFile): AsyncGenerator<readonly LogLine[], void, undefined> {
    const packed = handle.createReadStream({ autoClose: false });
    for await (const chunk of packed.pipe(createGunzip())) {
      yield this.parser.add(chunk);
    }
  }

  private async *lines(
    signal: AbortSignal,
    bytes: number,
  ): AsyncGenerator<readonly LogLine[], void, undefined> {
    for (let left = bytes; this.current !== undefined && left > 0 && !signal.aborted;) {
      const wanted = Math.min(CHUNK_BYTES, left);
      const { bytesRead } = await this.current.handle.read(this.buffer, 0, wanted, this.position);
      if (bytesRead === 0) {
        return;
      }
      left -= bytesRead;
      this.position += bytesRead;
      yield this.parser.add(this.buffer.subarray(0, bytesRead));
    }
  }

  private async isReplaced(): Promise<boolean> {
    try {
      return (await stat(join(this.files.directory, LOG_FILE))).ino !== this.current?.inode;
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return false;
      }
      throw error;
    }
  }
}

/** Keeps the last lines. */
class Tail {
  private readonly limit: number;
  private kept: LogLine[] = [];

  constructor(limit: number) {
    this.limit = limit;
  }

  add(lines: readonly LogLine[]): void {
    this.kept.push(...(this.limit === 0 ? [] : lines));
    // Cut rarely, because each cut copies the array.
    if (this.kept.length > 2 * this.limit + 1) {
      this.kept = this.kept.slice(-this.limit);
    }
  }

  /** Parts of a very long line count as lines. The first one may be a later part, and then stands for the whole line. */
  lines(): readonly LogLine[] {
    const [first, ...others] = this.kept.slice(-this.limit);
    if (first === undefined) {
      return [];
    }
    const { continues, ...line } = first;
    return [line, ...others];
  }
}

/** Waits for changes of a log. Several changes between two calls count as one. */
class LogChanges {
  private readonly watcher: FSWatcher;
  private changed = true;
  private isEnded = false;
  private wake: (() => void) | undefined;

  constructor(directory: string, ended: Promise<unknown>) {
    this.watcher = watch(directory, { persistent: false }, (_event, changed) => {
      if (changed === LOG_FILE) {
        this.note();
      }
    });
    this.watcher.on('error', () => {
      // The directory is gone, because the container was removed.
      this.isEnded = true;
      this.note();
    });
    const onEnd = (): void => {
      this.isEnded = true;
      this.note();
    };
    ended.then(onEnd, onEnd);
  }

  /** @param patience also resolves after this pause without a change */
  async next(signal: AbortSignal, patience: LinePatience | false | undefined): Promise<'changed' | 'ended'> {
    const wake = (): void => this.wake?.();
    signal.addEventListener('abort', wake, { once: true });
    const timer = patience ? patience.clock.after(patience.pauseMs, wake) : undefined;
    try {
      if (!this.changed && !this.isEnded && !signal.aborted) {
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
    } finally {
      timer?.cancel();
      signal.removeEventListener('abort', wake);
    }
    this.changed = false;
    return this.isEnded ? 'ended' : 'changed';
  }

  close(): void {
    this.watcher.close();
  }

  private note(): void {
    this.changed = true;
    this.wake?.();
  }
}
