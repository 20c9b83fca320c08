// Packs files of a directory as a tar archive, chunk by chunk, while programs may change them. The callers choose the names in the
// archive. Memory grows with the number of hard links only.
import {
  type BigIntStats,
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readlinkSync,
  readSync,
} from 'node:fs';
import { hasErrno } from '../system_calls/errors.ts';
import { attributesOf, O_PATH, pathOfOpen } from '../system_calls/open_file.ts';
import type { EntryType, TarEntry } from '../formats/tar/entry.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../formats/tar/writer.ts';
import { bytesOf } from './names.ts';
import { inDirectory, namesIn, openDirectory } from './open_directory.ts';
import { type IdMap, idsInside } from '../system_calls/id_map.ts';

/** As many bytes as a pipe takes at once. Small files share a chunk. */
const CHUNK_BYTES = 1024 * 1024;
/** A lease on a file must not block. */
const READ = constants.O_RDONLY | constants.O_NONBLOCK;
const EMPTY = Buffer.alloc(0);
/** overlayfs would obey these in another container. */
const OVERLAY_ATTRIBUTE = /^trusted\.overlay\./;

/** What `docker cp` carries. The other side may fail at others on its own file system. */
export function isCopiedAttribute(name: string): boolean {
  return name.startsWith('user.') || name === 'security.capability';
}

export interface PackOptions {
  /** The archive gets the owners as this user namespace sees them. */
  readonly idMap?: IdMap | undefined;
  /** Chooses extended attributes by name. Absent: all but those of overlayfs. */
  readonly keepsAttribute?: (name: string) => boolean;
  /** Gives a file another owner or mode in the archive. */
  readonly change?: (entry: TarEntry) => TarEntry;
  /** Directories that appear without their files. */
  readonly isHollow?: (status: BigIntStats) => boolean;
}

/** Each chunk is valid until the next one is asked for. */
export type Chunks = Generator<Buffer, void, void>;

export class TreePacker {
  private readonly options: PackOptions;
  private readonly memory = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  private used = 0;
  /** Names in the archive of files with several names, by device and inode. */
  private readonly linked = new Map<string, string>();

  constructor(options: PackOptions = {}) {
    this.options = options;
  }

  /** Packs a file, or a directory with all that it has. @param archived its name in the archive */
  *add(parent: number, name: string, archived: string): Chunks {
    const status = statusOf(parent, name);
    if (status === undefined) {
      return;
    }
    yield* this.addOne(parent, name, archived, status);
    if (status.isDirectory() && this.options.isHollow?.(status) !== true) {
      yield* this.addFilesOf(parent, name, `${archived}/`);
    }
  }

  /** Packs what a directory has, without the directory. @param prefix of the names in the archive */
  *addFilesOf(parent: number, name: string, prefix: string): Chunks {
    let directory: number;
    try {
      directory = openDirectory(parent, name);
    } catch (error) {
      if (hasErrno(error, 'ENOENT', 'ENOTDIR', 'ELOOP')) {
        return;
      }
      throw error;
    }
    try {
      for (const child of namesIn(directory)) {
        yield* this.add(directory, child, `${prefix}${child}`);
      }
    } finally {
      closeSync(directory);
    }
  }

  /** Packs one file or directory. Leaves sockets out, because an archive cannot have them. */
  *addOne(parent: number, name: string, archived: string, status: BigIntStats): Chunks {
    const type = typeOf(status);
    if (type === undefined) {
      return;
    }
    const key = `${status.dev}:${status.ino}`;
    const first = type === 'directory' || status.nlink < 2n ? undefined : this.linked.get(key);
    if (first !== undefined) {
      yield* this.put(
        writeHeader({ ...entryOf(archived, 'hard-link', status, this.options), linkName: bytesOf(first) }),
      );
      return;
    }
    if (type === 'file') {
      yield* this.addFile(parent, name, archived);
    } else {
      const path = inDirectory(parent, name);
      const entry = entryOf(type === 'directory' ? `${archived}/` : archived, type, status, this.options);
      const linkName = type === 'symbolic-link' ? readlinkSync(path, 'buffer') : EMPTY;
      yield* this.put(writeHeader({ ...entry, linkName, attributes: this.attributes(path) }));
    }
    if (type !== 'directory' && status.nlink > 1n) {
      this.linked.set(key, archived);
    }
  }

  /** Adds an entry without data, such as a whiteout. */
  *addEntry(entry: TarEntry): Chunks {
    yield* this.put(writeHeader(entry));
  }

  /** Must be called after the last file. */
  *finish(): Chunks {
    yield* this.put(ARCHIVE_END);
    yield this.take();
  }

  private *addFile(parent: number, name: string, archived: string): Chunks {
    const path = inDirectory(parent, name);
    const file = openIfPlain(path);
    if (file === undefined) {
      return;
    }
    try {
      const status = fstatSync(file, { bigint: true });
      const size = Number(status.size);
      const entry = {
        ...entryOf(archived, 'file', status, this.options),
        size,
        attributes: this.attributes(path),
      };
      yield* this.put(writeHeader(entry));
      yield* this.addData(file, size);
      yield* this.put(padding(size));
    } finally {
      closeSync(file);
    }
  }

  /** Reads into the chunk itself. A file that has become shorter is filled up with zeros, as its size is written already. */
  private *addData(file: number, size: number): Chunks {
    for (let left = size; left > 0;) {
      if (this.used === CHUNK_BYTES) {
        yield this.take();
      }
      const wanted = Math.min(left, CHUNK_BYTES - this.used);
      let length = readSync(file, this.memory, this.used, wanted, null);
      if (length === 0) {
        this.memory.fill(0, this.used, this.used + wanted);
        length = wanted;
      }
      this.used += length;
      left -= length;
    }
  }

  private *put(bytes: Buffer): Chunks {
    for (let at = 0; at < bytes.length;) {
      if (this.used === CHUNK_BYTES) {
        yield this.take();
      }
      const copied = bytes.copy(this.memory, this.used, at);
      this.used += copied;
      at += copied;
    }
  }

  private take(): Buffer {
    const chunk = this.memory.subarray(0, this.used);
    this.used = 0;
    return chunk;
  }

  private attributes(path: Buffer): ReadonlyMap<string, Buffer> {
    const all = attributesOf(path);
    const { keepsAttribute = () => true } = this.options;
    return all.size === 0
      ? all
      : new Map([...all].filter(([name]) => !OVERLAY_ATTRIBUTE.test(name) && keepsAttribute(name)));
  }
}

/** Pins the file first, because a container may have put a device there. Some devices act when they are opened. */
function openIfPlain(path: Buffer): number | undefined {
  let pinned: number;
  try {
    pinned = openSync(path, O_PATH | constants.O_NOFOLLOW);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
  try {
    return fstatSync(pinned).isFile() ? openSync(pathOfOpen(pinned), READ) : undefined;
  } finally {
    closeSync(pinned);
  }
}

/** Undefined if the file is gone. */
export function statusOf(parent: number, name: string): BigIntStats | undefined {
  return lstatSync(inDirectory(parent, name), { bigint: true, throwIfNoEntry: false });
}

function typeOf(status: BigIntStats): EntryType | undefined {
  const types: readonly (readonly [boolean, EntryType])[] = [
    [status.isFile(), 'file'],
    [status.isDirectory(), 'directory'],
    [status.isSymbolicLink(), 'symbolic-link'],
    [status.isCharacterDevice(), 'character-device'],
    [status.isBlockDevice(), 'block-device'],
    [status.isFIFO(), 'fifo'],
  ];
  return types.find(([isThis]) => isThis)?.[1];
}

function entryOf(
  archived: string,
  type: EntryType,
  status: BigIntStats,
  { idMap, change }: PackOptions,
): TarEntry {
  const owner = { uid: Number(status.uid), gid: Number(status.gid) };
  const { rdev, mtimeNs } = status;
  const isDevice = type === 'character-device' || type === 'block-device';
  const nanoseconds = ((mtimeNs % 1_000_000_000n) + 1_000_000_000n) % 1_000_000_000n;
  const entry = tarEntry({
    type,
    name: bytesOf(archived),
    mode: Number(status.mode) & 0o7777,
    ...(idMap === undefined ? owner : idsInside(idMap, owner)),
    modified: {
      seconds: Number((mtimeNs - nanoseconds) / 1_000_000_000n),
      nanoseconds: Number(nanoseconds),
    },
    ...(isDevice && deviceNumbers(rdev)),
  });
  return change?.(entry) ?? entry;
}

/** As gnu_dev_major(3) and gnu_dev_minor(3) of glibc. */
export function deviceNumbers(rdev: bigint): Pick<TarEntry, 'major' | 'minor'> {
  return {
    major: Number(((rdev >> 32n) & 0xfffff000n) | ((rdev >> 8n) & 0xfffn)),
    minor: Number(((rdev >> 12n) & 0xffffff00n) | (rdev & 0xffn)),
  };
}
