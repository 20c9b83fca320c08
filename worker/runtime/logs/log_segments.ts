// The files of one container's log. conmon writes to `log`. At its size limit, conmon replaces it by a new file. A hard link to
// each file (`log-1`, `log-2` …) keeps the older ones. `LogRotation` decides when.
import type { Stats } from 'node:fs';
import { type FileHandle, link, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { type LogLine, unfinishedStream } from './cri_log.ts';
import type { LogLimits } from './log_options.ts';

export const LOG_FILE = 'log';
const NAME = /^log-(\d{1,15})(\.gz)?$/;
/** Releases before 1.0.0 linked the newest file under this name, and older ones as `log.1`, `log.2` …, the oldest last. */
const FORMER_NEWEST = '.log-current';
const FORMER_NAME = /^log\.(\d{1,3})$/;
const COMPRESSED = '.gz';
/** More than one piece of conmon, which has 8 KiB and a head. */
const PIECE_ROOM_BYTES = 9 * 1024;

/** A file that is open for reading. The reader closes it. */
export interface LogFile {
  readonly handle: FileHandle;
  /** Higher for newer files. */
  readonly sequence: number;
  readonly inode: number;
  /** The range to read, in bytes. It ends where the file ended when it was opened. */
  readonly from: number;
  readonly to: number;
  readonly isCompressed: boolean;
  /** The stream in whose line the file begins. Not known for files from before the start of skeind. */
  readonly beginsWithin?: LogLine['stream'] | undefined;
}

/** A file that is about to be deleted. */
export interface LeavingFile extends Pick<LogFile, 'sequence' | 'from' | 'isCompressed'> {
  readonly path: string;
}

interface Segment extends Pick<LogFile, 'sequence' | 'beginsWithin'> {
  readonly name: string;
}

export class LogSegments {
  readonly directory: string;
  private known: Segment[] | undefined;
  private newestInode = 0;

  constructor(directory: string) {
    this.directory = directory;
  }

  /**
   * Links the file that conmon writes to, if it is new, and removes files that are too old.
   * @param beforeRemoval may link those files elsewhere
   */
  async note(
    limits: LogLimits,
    beforeRemoval?: (files: readonly LeavingFile[]) => Promise<void>,
  ): Promise<void> {
    const segments = await this.load();
    const now = await this.status(LOG_FILE);
    if (now === undefined || now.ino === this.newestInode) {
      return;
    }
    const before = segments.at(-1);
    const sequence = (before?.sequence ?? 0) + 1;
    const name = `${LOG_FILE}-${sequence}`;
    await link(join(this.directory, LOG_FILE), join(this.directory, name));
    // conmon may have replaced the file since the check, so the link says which one it is.
    this.newestInode = (await this.status(name))?.ino ?? 0;
    segments.push({ name, sequence, beginsWithin: before && (await this.unfinishedAtEnd(before)) });
    const old = segments.splice(0, segments.length - filesKept(limits)).map((one) => this.leaving(one, 0));
    if (old.length > 0) {
      await beforeRemoval?.(old);
    }
    for (const { path } of old) {
      await rm(path, { force: true });
    }
  }

  /** The files that a reader would get lines from. */
  async readable(limits: LogLimits): Promise<readonly LeavingFile[]> {
    const files = await this.open(limits, Number.NEGATIVE_INFINITY);
    await closeAll(files);
    return files
      .filter(({ from, to }) => from < to)
      .map(({ sequence, from }) => {
        const segment = this.known?.find((one) => one.sequence === sequence);
        return this.leaving(segment ?? { name: LOG_FILE, sequence }, from);
      });
  }

  private leaving({ name, sequence }: Segment, from: number): LeavingFile {
    return { path: join(this.directory, name), sequence, from, isCompressed: name.endsWith(COMPRESSED) };
  }

  /** Opens the files within the limits, oldest first. @param after only files with a higher sequence */
  async open(limits: LogLimits, after: number): Promise<LogFile[]> {
    const files: LogFile[] = [];
    for (const { name, sequence, beginsWithin } of await this.load()) {
      const handle = sequence > after ? await ignoreMissing(open(join(this.directory, name))) : undefined;
      if (handle !== undefined) {
        const { ino: inode, size: to } = await handle.stat();
        files.push({
          handle,
          sequence,
          inode,
          from: 0,
          to,
          isCompressed: name.endsWith(COMPRESSED),
          beginsWithin,
        });
      }
    }
    const newest = await this.unnamed();
    return withinLimits(newest === undefined ? files : [...files, newest], limits);
  }

  /** The oldest file that conmon has finished and that is not compressed yet. */
  async uncompressed(): Promise<string | undefined> {
    const segments = await this.load();
    return segments.slice(0, -1).find(({ name }) => !name.endsWith(COMPRESSED))?.name;
  }

  /** Replaces a file by its compressed form, unless the file was removed meanwhile. */
  async replace(name: string, compressed: string): Promise<void> {
    const segments = await this.load();
    const at = segments.findIndex((segment) => segment.name === name);
    const segment = segments[at];
    if (segment === undefined) {
      await rm(compressed, { force: true });
      return;
    }
    const next = `${LOG_FILE}-${segment.sequence}${COMPRESSED}`;
    await rename(compressed, join(this.directory, next));
    segments[at] = { ...segment, name: next };
    await rm(join(this.directory, name), { force: true });
  }

  /** A file that cannot be read counts as ending its line, because the newer file must be kept all the same. */
  private async unfinishedAtEnd({ name }: Segment): Promise<LogLine['stream'] | undefined> {
    const handle = await open(join(this.directory, name)).catch(() => undefined);
    try {
      return handle && (await unfinishedAt(handle, Math.max((await handle.stat()).size - 1, 0)));
    } catch {
      return undefined;
    } finally {
      await handle?.close();
    }
  }

  /** The file that conmon writes to, if it has no link yet. On a full disk no link can be made. */
  private async unnamed(): Promise<LogFile | undefined> {
    const now = await this.status(LOG_FILE);
    if (now === undefined || now.ino === this.newestInode) {
      return undefined;
    }
    const sequence = (this.known?.at(-1)?.sequence ?? 0) + 1;
    const handle = await ignoreMissing(open(join(this.directory, LOG_FILE)));
    return handle && { handle, sequence, inode: now.ino, from: 0, to: now.size, isCompressed: false };
  }

  status(name: string): Promise<Stats | undefined> {
    return ignoreMissing(stat(join(this.directory, name)));
  }

  private async load(): Promise<Segment[]> {
    if (this.known === undefined) {
      const names = (await ignoreMissing(readdir(this.directory))) ?? [];
      const found = names.flatMap((name) => {
        const sequence = sequenceOf(name);
        return sequence === undefined ? [] : [{ name, sequence }];
      });
      this.known = found.sort((one, other) => one.sequence - other.sequence);
      const newest = this.known.at(-1);
      this.newestInode = (newest && (await this.status(newest.name))?.ino) ?? 0;
    }
    return this.known;
  }
}

/** The stream in whose line a reader begins who takes this file first. */
export async function streamWithin(file: LogFile): Promise<LogLine['stream'] | undefined> {
  return file.from === 0 || file.isCompressed
    ? file.beginsWithin
    : await unfinishedAt(file.handle, file.from);
}

async function unfinishedAt(handle: FileHandle, offset: number): Promise<LogLine['stream'] | undefined> {
  const from = Math.max(offset - PIECE_ROOM_BYTES, 0);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(2 * PIECE_ROOM_BYTES), { position: from });
  return unfinishedStream(buffer.subarray(0, bytesRead), offset - from);
}

export async function closeAll(files: readonly LogFile[]): Promise<void> {
  for (const { handle } of files) {
    await handle.close();
  }
}

function sequenceOf(name: string): number | undefined {
  const [, number] = NAME.exec(name) ?? [];
  const [, age] = FORMER_NAME.exec(name) ?? [];
  return number !== undefined
    ? Number(number)
    : age !== undefined
      ? -Number(age)
      : name === FORMER_NEWEST
        ? 0
        : undefined;
}

/** One more than the limit, because the newest file may be nearly empty. */
function filesKept({ maxBytes, maxFiles, fileBytes }: LogLimits): number {
  return Math.max(Math.ceil((Math.max(maxFiles - 1, 0) * maxBytes) / fileBytes) + 1, 1);
}

/** Files may be larger than the user's limit. Then readers see only the end of the oldest one. */
function withinLimits(files: readonly LogFile[], { maxBytes, maxFiles, fileBytes }: LogLimits): LogFile[] {
  let left = fileBytes === maxBytes ? Number.POSITIVE_INFINITY : maxFiles * maxBytes;
  return files
    .toReversed()
    .map((file) => {
      const from = Math.max(file.to - left, 0);
      left -= file.to - from;
      return { ...file, from };
    })
    .reverse();
}

async function ignoreMissing<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
}
