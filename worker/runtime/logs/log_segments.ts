// The files of one container's log. conmon writes to `log`. At its size limit, conmon replaces it by a new file. A hard link to
// each file (`log-1`, `log-2` …) keeps the older ones. `LogRotation` decides when.
import type { Stats } from 'node:fs';
import { type FileHandle, link, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hasErrno } from '../../kernel/errors.ts';
import type { LogLimits } from './log_options.ts';

export const LOG_FILE = 'log';
const NAME = /^log-(\d{1,15})(\.gz)?$/;
/** Earlier releases linked the newest file under this name, and older ones as `log.1`, `log.2` …, the oldest last. */
const FORMER_NEWEST = '.log-current';
const FORMER_NAME = /^log\.(\d{1,3})$/;
const COMPRESSED = '.gz';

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
}

interface Segment {
  readonly name: string;
  readonly sequence: number;
}

export class LogSegments {
  readonly directory: string;
  private known: Segment[] | undefined;
  private newestInode = 0;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Links the file that conmon writes to, if it is new, and removes files that are too old. */
  async note(limits: LogLimits): Promise<void> {
    const segments = await this.load();
    const now = await this.status(LOG_FILE);
    if (now === undefined || now.ino === this.newestInode) {
      return;
    }
    const sequence = (segments.at(-1)?.sequence ?? 0) + 1;
    const name = `${LOG_FILE}-${sequence}`;
    await link(join(this.directory, LOG_FILE), join(this.directory, name));
    // conmon may have replaced the file since the check, so the link says which one it is.
    this.newestInode = (await this.status(name))?.ino ?? 0;
    segments.push({ name, sequence });
    for (const old of segments.splice(0, segments.length - filesKept(limits))) {
      await rm(join(this.directory, old.name), { force: true });
    }
  }

  /** Opens the files within the limits, oldest first. @param after only files with a higher sequence */
  async open(limits: LogLimits, after: number): Promise<LogFile[]> {
    const files: LogFile[] = [];
    for (const { name, sequence } of await this.load()) {
      const handle = sequence > after ? await ignoreMissing(open(join(this.directory, name))) : undefined;
      if (handle !== undefined) {
        const { ino: inode, size: to } = await handle.stat();
        files.push({ handle, sequence, inode, from: 0, to, isCompressed: name.endsWith(COMPRESSED) });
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
