// The lines of a log that were not forwarded yet. They wait in the log's own files, and are read from a position, one chunk at a
// time. So a backlog of any size costs one chunk of memory.
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { type LogLine, LogParser } from '../cri_log.ts';
import type { LogFiles } from '../log_rotation.ts';
import { closeAll, type LogFile } from '../log_segments.ts';
import type { LogPosition } from './log_position.ts';

const CHUNK_BYTES = 32 * 1024;

export interface BacklogDependencies {
  readonly files: LogFiles;
  /** Rotation has removed a file before it was read. */
  readonly onGap: () => void;
}

export class LogBacklog {
  private readonly dependencies: BacklogDependencies;
  private readonly parser = new LogParser();
  private sequence = Number.NEGATIVE_INFINITY;
  private offset = 0;
  /** Stays open, so that its end can be read after rotation has removed it. */
  private current: LogFile | undefined;
  private pinned: LogFile[] | undefined;

  constructor(dependencies: BacklogDependencies) {
    this.dependencies = dependencies;
  }

  /** Must be called before the first read. */
  seek({ sequence, offset, held }: LogPosition): void {
    this.sequence = sequence;
    this.offset = offset;
    this.parser.add(held);
  }

  /** Behind the lines that were returned last. */
  position(): LogPosition {
    return { sequence: this.sequence, offset: this.offset, held: this.parser.held() };
  }

  /** Reads to the present end of the log. */
  async *read(): AsyncGenerator<readonly LogLine[], void, undefined> {
    for (;;) {
      // Looked for first: once there is a newer file, the end of the current one is final.
      const next = await this.fileAfter(this.current === undefined ? this.sequence - 1 : this.sequence);
      let isTaken = false;
      try {
        yield* this.restOfFile();
        if (next === undefined) {
          return;
        }
        isTaken = true;
        await this.turnTo(next);
      } finally {
        await (isTaken ? undefined : next?.handle.close());
      }
    }
  }

  /** The last lines of a run, if they have no line feed. */
  end(): readonly LogLine[] {
    return this.parser.end();
  }

  /** Opens the remaining files now, because they are about to be deleted. */
  async pin(): Promise<void> {
    this.pinned = await this.dependencies.files.open(this.sequence - 1);
  }

  /** A later read goes on at the same position. */
  async close(): Promise<void> {
    const files = [...(this.pinned?.splice(0) ?? []), ...(this.current === undefined ? [] : [this.current])];
    this.current = undefined;
    await closeAll(files);
  }

  private async fileAfter(sequence: number): Promise<LogFile | undefined> {
    const opened = this.pinned === undefined ? await this.dependencies.files.open(sequence) : [];
    const files = this.pinned ?? opened;
    const at = files.findIndex((file) => file.sequence > sequence);
    const [next] = at < 0 ? [] : files.splice(at, 1);
    await closeAll(opened);
    return next;
  }

  private async turnTo(file: LogFile): Promise<void> {
    const before = this.current;
    this.current = file;
    if (Number.isFinite(this.sequence) && file.sequence > this.sequence + (before === undefined ? 0 : 1)) {
      this.dependencies.onGap();
    }
    // After a power cut, a file can be shorter than the position says.
    if (file.sequence !== this.sequence || (!file.isCompressed && file.to < this.offset)) {
      this.sequence = file.sequence;
      this.offset = 0;
      this.parser.nextFile({ isWithinLine: false });
    }
    await before?.handle.close();
  }

  private async *restOfFile(): AsyncGenerator<readonly LogLine[], void, undefined> {
    const file = this.current;
    if (file !== undefined) {
      for await (const chunk of file.isCompressed ? this.unpacked(file) : chunksOf(file, this.offset)) {
        this.offset += chunk.length;
        yield this.parser.add(chunk);
      }
    }
  }

  private async *unpacked(file: LogFile): AsyncGenerator<Buffer, void, undefined> {
    const stream: Readable = pipeline(chunksOf(file, 0), createGunzip(), () => undefined);
    let skip = this.offset;
    try {
      for await (const chunk of stream) {
        yield chunk.subarray(skip);
        skip = Math.max(skip - chunk.length, 0);
      }
    } catch {
      // A damaged file must not hold back the newer ones.
      this.dependencies.onGap();
    }
  }
}

async function* chunksOf({ handle }: LogFile, from: number): AsyncGenerator<Buffer, void, undefined> {
  for (let at = from, length = CHUNK_BYTES; length === CHUNK_BYTES; at += length) {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    length = (await handle.read(buffer, 0, CHUNK_BYTES, at)).bytesRead;
    if (length > 0) {
      yield buffer.subarray(0, length);
    }
  }
}
