// Writes the entries of a tar archive into a directory that other programs may change meanwhile. Links are followed as the
// container sees them, so nothing is written outside its root. Unlike a layer, an archive has no whiteouts.
import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { hasErrno } from '../system_calls/errors.ts';
import { FILE_TYPE, mknod } from '../system_calls/files.ts';
import { O_PATH, openInRoot, pathOfOpen, setAttribute, setTimesOfOpen } from '../system_calls/open_file.ts';
import type { TarEntry, Timestamp } from '../formats/tar/entry.ts';
import type { TarVisitor } from '../formats/tar/reader.ts';
import { climbsOut, damagedArchive, kindDiffers, notWritten } from './errors.ts';
import { bytesOf, textOf } from './names.ts';
import { inDirectory, removeTree } from './open_directory.ts';
import { statusOf } from './tree_packer.ts';
import { type IdMap, idsOnHost } from '../system_calls/id_map.ts';

const NEW_FILE = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
const PLACE = O_PATH | constants.O_NOFOLLOW;
const DIRECTORY = O_PATH | constants.O_DIRECTORY;
/** Open parents. Archives go through a tree in order, so a few are enough. */
const PARENTS_MAX = 32;
/** The last one means "unchanged" to chown(2). */
const MAX_OWNER = 2 ** 32 - 2;
const OVERLAY_ATTRIBUTE = 'trusted.overlay.';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface WriteOptions {
  /** Refuses to replace a directory by another file, or the other way round. */
  readonly keepsKinds: boolean;
  /** Who gets the files. `archive`: as the archive says. `caller`: this process. */
  readonly owner: 'archive' | 'caller' | Owner;
  /** The owners are users of this namespace. */
  readonly idMap?: IdMap | undefined;
}

interface OpenFile {
  readonly descriptor: number;
  readonly entry: TarEntry;
  /** End of the last data. A hole may follow. */
  written: number;
}

export class TreeWriter implements TarVisitor {
  private readonly root: number;
  private readonly base: string;
  private readonly options: WriteOptions;
  private readonly parents = new Map<string, number>();
  /** Set at the end, because each new entry changes the time of its directory. */
  private readonly directoryTimes = new Map<string, Timestamp>();
  private open: OpenFile | undefined;

  /**
   * @param root descriptor of the directory that no link leads out of
   * @param base the destination, as a path inside the root
   */
  constructor(root: number, base: string, options: WriteOptions) {
    this.root = root;
    this.base = base;
    this.options = options;
  }

  entry(entry: TarEntry): void {
    this.naming(entry, () => this.begin(entry));
  }

  data(bytes: Buffer, offset: number): void {
    const file = this.open;
    if (file !== undefined) {
      this.naming(file.entry, () => writeAt(file, bytes, offset));
    }
  }

  end(): void {
    const file = this.open;
    if (file === undefined) {
      return;
    }
    this.naming(file.entry, () => {
      if (file.written !== file.entry.size) {
        ftruncateSync(file.descriptor, file.entry.size);
      }
      this.finishFile(file.descriptor, file.entry);
    });
    this.open = undefined;
    closeSync(file.descriptor);
  }

  /** Must be called after the last entry. */
  finish(): void {
    for (const [path, { seconds, nanoseconds }] of this.directoryTimes) {
      try {
        const place = openInRoot(this.root, bytesOf(`${this.base}/${path}`), DIRECTORY);
        try {
          setTimesOfOpen(pathOfOpen(place), seconds, nanoseconds);
        } finally {
          closeSync(place);
        }
      } catch (error) {
        // Somebody removed or replaced the directory meanwhile.
        if (!hasErrno(error, 'ENOENT', 'ENOTDIR')) {
          throw error;
        }
      }
    }
  }

  /** Must be called at the end, also after an error. */
  close(): void {
    this.closeParents();
    if (this.open !== undefined) {
      closeSync(this.open.descriptor);
      this.open = undefined;
    }
  }

  private begin(entry: TarEntry): void {
    if (Math.min(entry.uid, entry.gid) < 0 || Math.max(entry.uid, entry.gid) > MAX_OWNER) {
      throw damagedArchive(`'${entry.name.toString()}' has the owner ${entry.uid}:${entry.gid}`);
    }
    const parts = partsOf(entry.name);
    const name = parts.pop();
    if (name === undefined) {
      // The destination keeps its owner and mode, as in Docker.
      return;
    }
    const parent = this.parent(parts);
    const path = inDirectory(parent, name);
    const isNew = this.makeRoom(parent, name, entry);
    switch (entry.type) {
      case 'file':
        this.open = { descriptor: openSync(path, NEW_FILE, 0o600), entry, written: 0 };
        return;
      case 'hard-link':
        this.makeHardLink(path, entry);
        return;
      case 'directory':
        if (isNew) {
          mkdirSync(path, 0o700);
        }
        this.directoryTimes.set([...parts, name].join('/'), entry.modified);
        break;
      case 'symbolic-link':
        symlinkSync(entry.linkName, path);
        break;
      case 'fifo':
        mknod(path, FILE_TYPE.fifo, 0o600, 0, 0);
        break;
      default: {
        const type = entry.type === 'block-device' ? FILE_TYPE.block : FILE_TYPE.character;
        mknod(path, type, 0o600, entry.major, entry.minor);
      }
    }
    const place = openSync(path, PLACE);
    try {
      this.finishFile(place, entry);
    } finally {
      closeSync(place);
    }
  }

  private naming(entry: TarEntry, write: () => void): void {
    try {
      write();
    } catch (error) {
      throw notWritten(textOf(entry.name), error);
    }
  }

  /** Removes what the entry replaces. @returns false if it is a directory that stays */
  private makeRoom(parent: number, name: string, entry: TarEntry): boolean {
    const present = statusOf(parent, name);
    if (present === undefined) {
      return true;
    }
    const [wasDirectory, isDirectory] = [present.isDirectory(), entry.type === 'directory'];
    if (wasDirectory && isDirectory) {
      return false;
    }
    if (this.options.keepsKinds && wasDirectory !== isDirectory) {
      throw kindDiffers(textOf(entry.name), wasDirectory);
    }
    removeTree(parent, name);
    // Other open parents may lie in it, or behind it if it was a link.
    this.closeParents(parent);
    return true;
  }

  /** An open directory, which is created if it is missing. */
  private parent(parts: readonly string[]): number {
    const path = parts.join('/');
    const known = this.parents.get(path);
    if (known !== undefined) {
      return known;
    }
    const opened = this.openOrMake(parts);
    if (this.parents.size >= PARENTS_MAX) {
      this.closeParents();
    }
    this.parents.set(path, opened);
    return opened;
  }

  private openOrMake(parts: readonly string[]): number {
    const path = bytesOf([this.base, ...parts].join('/') || '/');
    try {
      return openInRoot(this.root, path, DIRECTORY);
    } catch (error) {
      const name = parts.at(-1);
      if (name === undefined || !hasErrno(error, 'ENOENT')) {
        throw error;
      }
      const above = this.openOrMake(parts.slice(0, -1));
      try {
        mkdirSync(inDirectory(above, name), 0o755);
      } finally {
        closeSync(above);
      }
      return openInRoot(this.root, path, DIRECTORY);
    }
  }

  private closeParents(kept?: number): void {
    for (const [path, descriptor] of this.parents) {
      if (descriptor !== kept) {
        closeSync(descriptor);
        this.parents.delete(path);
      }
    }
  }

  private makeHardLink(path: Buffer, entry: TarEntry): void {
    const parts = partsOf(entry.linkName);
    const name = parts.pop() ?? '.';
    const source = this.openOrMake(parts);
    try {
      linkSync(inDirectory(source, name), path);
    } catch (error) {
      const [from, to] = [entry.name.toString(), entry.linkName.toString()];
      throw hasErrno(error, 'ENOENT', 'EPERM')
        ? damagedArchive(`'${from}' is a hard link to '${to}', which is no file there`, error)
        : error;
    } finally {
      closeSync(source);
    }
  }

  /** Sets owner, mode, attributes and time, in this order: a new owner clears set-id bits and capabilities. */
  private finishFile(descriptor: number, entry: TarEntry): void {
    const path = pathOfOpen(descriptor);
    const { owner, idMap } = this.options;
    if (owner !== 'caller') {
      const wanted = owner === 'archive' ? entry : owner;
      const { uid, gid } = idMap === undefined ? wanted : idsOnHost(idMap, wanted);
      chownSync(path, uid, gid);
    }
    if (entry.type !== 'symbolic-link') {
      chmodSync(path, entry.mode);
    }
    for (const [name, value] of entry.attributes) {
      if (!name.startsWith(OVERLAY_ATTRIBUTE)) {
        trySetAttribute(path, name, value);
      }
    }
    setTimesOfOpen(path, entry.modified.seconds, entry.modified.nanoseconds);
  }
}

function writeAt(file: OpenFile, bytes: Buffer, offset: number): void {
  for (let done = 0; done < bytes.length;) {
    // Writing without a position is faster, so a position is only given after a hole.
    const position = offset + done === file.written ? null : offset + done;
    const length = writeSync(file.descriptor, bytes, done, bytes.length - done, position);
    done += length;
    file.written = position === null ? file.written + length : -1;
  }
}

/** Ignores what the file system or the user's rights do not allow, as Docker does. */
function trySetAttribute(path: string, name: string, value: Buffer): void {
  try {
    setAttribute(path, name, value);
  } catch (error) {
    if (!hasErrno(error, 'ENOTSUP', 'EOPNOTSUPP', 'EPERM')) {
      throw error;
    }
  }
}

/** The components of a name. Empty for the destination itself. @throws SkeinError `unsafe-entry` */
function partsOf(name: Buffer): string[] {
  const parts: string[] = [];
  for (const part of textOf(name).split('/')) {
    if (part === '..') {
      if (parts.pop() === undefined) {
        throw climbsOut(textOf(name));
      }
    } else if (part !== '' && part !== '.') {
      parts.push(part);
    }
  }
  return parts;
}
