// Writes the entries of a layer into a directory for overlayfs, exactly as they were packed. Turns whiteouts into those of
// overlayfs. Never writes outside the directory. All calls are synchronous, because an entry is only a few short system calls.
// So this runs on its own thread (unpack_thread.ts).
import {
  chmodSync,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  ftruncateSync,
  futimesSync,
  lchownSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  rmSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { bytesOf, textOf } from '../../../shared/file_tree/names.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { FILE_TYPE, lsetxattr, mknod, setFileTime } from '../../../shared/system_calls/files.ts';
import type { TarEntry, Timestamp } from '../../../shared/formats/tar/entry.ts';
import type { TarVisitor } from '../../../shared/formats/tar/reader.ts';
import { DiskSpace } from '../disk_space.ts';
import { damaged, unsafeEntry } from '../errors.ts';
import { LayerPaths } from './layer_paths.ts';

/** OCI image spec, "Whiteouts". */
const WHITEOUT = '.wh.';
const OPAQUE = '.wh..wh..opq';
/** Internal files of Docker's aufs driver, which old images have by mistake. Files of the layer may be hard links to them. */
const AUFS = ['.wh..wh.plnk', '.wh..wh.aufs', '.wh..wh.orph'];
const OVERLAY_ATTRIBUTE = 'trusted.overlay.';
const OPAQUE_ATTRIBUTE = `${OVERLAY_ATTRIBUTE}opaque`;
const YES = Buffer.from('y');
/** No image has so many entries. An archive with more would use up the inodes of the disk. */
const MAX_ENTRIES = 2_000_000;
/** The last one means "unchanged" to chown(2). */
const MAX_OWNER = 2 ** 32 - 2;
const NEW_FILE = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;

interface OpenFile {
  readonly descriptor: number;
  readonly path: Buffer;
  readonly entry: TarEntry;
  /** End of the last data. A hole may follow. */
  written: number;
}

export class LayerFiles implements TarVisitor {
  private readonly paths: LayerPaths;
  private readonly root: string;
  private readonly space: DiskSpace;
  private open: OpenFile | undefined;
  private entries = 0;
  /** Paths that the layer hides. A directory that is created there must hide the lower one too. */
  private readonly hidden = new Set<string>();
  /** Set at the end, because each new entry changes the time of its directory. */
  private readonly directoryTimes = new Map<string, Timestamp>();
  /** Extended attributes that this file system does not support. */
  readonly refusedAttributes = new Set<string>();

  /** @param root an empty directory */
  constructor(root: string) {
    this.root = textOf(Buffer.from(root));
    this.space = new DiskSpace(root);
    this.paths = new LayerPaths(this.root, (path) => this.makeDirectory(path));
  }

  entry(entry: TarEntry): void {
    this.entries += 1;
    if (this.entries > MAX_ENTRIES) {
      throw unsafeEntry(entry.name.toString(), `is one too many (more than ${MAX_ENTRIES})`);
    }
    if (Math.min(entry.uid, entry.gid) < 0 || Math.max(entry.uid, entry.gid) > MAX_OWNER) {
      throw damaged('the layer', `'${entry.name.toString()}' has the owner ${entry.uid}:${entry.gid}`);
    }
    const place = this.paths.place(entry.name);
    if (place === undefined) {
      if (entry.type !== 'directory') {
        throw unsafeEntry(entry.name.toString(), 'would replace the root');
      }
      // The owner and mode of the root are those of a temporary directory of the build. Docker ignores them too.
      return;
    }
    const { parent, base } = place;
    if (base.startsWith(WHITEOUT) && !(parent === this.root && AUFS.includes(base))) {
      this.hide(parent, base, entry);
    } else {
      this.make(`${parent}/${base}`, entry);
    }
  }

  data(bytes: Buffer, offset: number): void {
    const file = this.open;
    if (file === undefined) {
      return;
    }
    this.space.takeSync(bytes.length);
    for (let done = 0; done < bytes.length;) {
      // Writing without a position is faster, so a position is only given after a hole.
      const position = offset + done === file.written ? null : offset + done;
      const length = writeSync(file.descriptor, bytes, done, bytes.length - done, position);
      done += length;
      file.written = position === null ? file.written + length : -1;
    }
  }

  end(): void {
    const file = this.open;
    if (file === undefined) {
      return;
    }
    const { descriptor, entry, path } = file;
    if (file.written !== entry.size) {
      ftruncateSync(descriptor, entry.size);
    }
    fchownSync(descriptor, entry.uid, entry.gid);
    // After chown, because that clears set-id bits and capabilities.
    fchmodSync(descriptor, entry.mode);
    this.setAttributes(path, entry);
    setTime(path, entry.modified, (seconds) => futimesSync(descriptor, seconds, seconds));
    this.open = undefined;
    closeSync(descriptor);
  }

  /** Must be called after the last entry. */
  finish(): void {
    for (const name of AUFS) {
      this.remove(`${this.root}/${name}`);
    }
    for (const [path, time] of this.directoryTimes) {
      setTime(bytesOf(path), time);
    }
  }

  /** Closes a file that is still open after an error. */
  abandon(): void {
    if (this.open !== undefined) {
      closeSync(this.open.descriptor);
      this.open = undefined;
    }
  }

  /** A whiteout hides files of lower layers, but never those of its own layer. */
  private hide(parent: string, base: string, entry: TarEntry): void {
    if (base === OPAQUE) {
      this.makeOpaque(parent);
      return;
    }
    const name = base.slice(WHITEOUT.length);
    if (['', '.', '..'].includes(name)) {
      throw unsafeEntry(entry.name.toString(), 'hides a directory that it lies in');
    }
    const path = `${parent}/${name}`;
    this.hidden.add(path);
    try {
      mknod(bytesOf(path), FILE_TYPE.character, 0, 0, 0);
    } catch (error) {
      if (!hasErrno(error, 'EEXIST')) {
        throw error;
      }
      if (this.paths.kind(path) === 'directory') {
        this.makeOpaque(path);
      }
    }
  }

  private makeOpaque(path: string): void {
    this.hidden.add(path);
    lsetxattr(bytesOf(path), OPAQUE_ATTRIBUTE, YES);
  }

  private make(path: string, entry: TarEntry): void {
    if (entry.type === 'directory') {
      this.makeDirectory(path);
      this.setMetadata(path, entry);
      this.directoryTimes.set(path, entry.modified);
      return;
    }
    if (entry.type === 'hard-link') {
      this.makeHardLink(path, entry);
      return;
    }
    const bytes = bytesOf(path);
    this.replacing(path, () => {
      switch (entry.type) {
        case 'file':
          this.open = { descriptor: openSync(bytes, NEW_FILE, 0o600), path: bytes, entry, written: 0 };
          return;
        case 'symbolic-link':
          symlinkSync(entry.linkName, bytes);
          return;
        case 'fifo':
          mknod(bytes, FILE_TYPE.fifo, 0, 0, 0);
          return;
        default: {
          const type = entry.type === 'block-device' ? FILE_TYPE.block : FILE_TYPE.character;
          mknod(bytes, type, 0, entry.major, entry.minor);
        }
      }
    });
    if (entry.type !== 'file') {
      this.setMetadata(path, entry);
      setTime(bytes, entry.modified);
    }
  }

  /** A later entry replaces an earlier one of its name. */
  private replacing(path: string, create: () => void): void {
    try {
      create();
    } catch (error) {
      if (!hasErrno(error, 'EEXIST')) {
        throw error;
      }
      this.remove(path);
      create();
    }
  }

  /** An existing directory keeps its files. */
  private makeDirectory(path: string): void {
    const bytes = bytesOf(path);
    try {
      mkdirSync(bytes, 0o755);
    } catch (error) {
      if (!hasErrno(error, 'EEXIST')) {
        throw error;
      }
      if (this.paths.kind(path) === 'directory') {
        return;
      }
      this.remove(path);
      mkdirSync(bytes, 0o755);
    }
    if (this.hidden.has(path)) {
      this.makeOpaque(path);
    }
  }

  private makeHardLink(path: string, entry: TarEntry): void {
    const target = this.paths.place(entry.linkName);
    const source = target === undefined ? this.root : `${target.parent}/${target.base}`;
    if (source === path) {
      return;
    }
    try {
      this.replacing(path, () => linkSync(bytesOf(source), bytesOf(path)));
    } catch (error) {
      const [name, to] = [entry.name.toString(), entry.linkName.toString()];
      throw hasErrno(error, 'ENOENT', 'EPERM')
        ? damaged('the layer', `'${name}' is a hard link to '${to}', which is no file of this layer`, error)
        : error;
    }
  }

  private remove(path: string): void {
    rmSync(bytesOf(path), { recursive: true, force: true });
    this.paths.forget();
    for (const directory of this.directoryTimes.keys()) {
      if (directory === path || directory.startsWith(`${path}/`)) {
        this.directoryTimes.delete(directory);
      }
    }
  }

  /** Sets owner, mode and attributes of an entry that is no plain file. */
  private setMetadata(path: string, entry: TarEntry): void {
    const bytes = bytesOf(path);
    lchownSync(bytes, entry.uid, entry.gid);
    if (entry.type !== 'symbolic-link') {
      chmodSync(bytes, entry.mode);
    }
    this.setAttributes(bytes, entry);
  }

  private setAttributes(path: Buffer, entry: TarEntry): void {
    for (const [name, value] of entry.attributes) {
      // overlayfs would obey its own attributes, so they are left out. Only that of an opaque directory belongs to a layer.
      if (name.startsWith(OVERLAY_ATTRIBUTE)) {
        if (name === OPAQUE_ATTRIBUTE && value.equals(YES) && entry.type === 'directory') {
          this.makeOpaque(textOf(path));
        }
        continue;
      }
      try {
        lsetxattr(path, name, value);
      } catch (error) {
        // Ignored, as in Docker. Symbolic links cannot have `user` attributes, and some file systems have none at all.
        if (!hasErrno(error, 'ENOTSUP', 'EPERM')) {
          throw error;
        }
        this.refusedAttributes.add(name);
      }
    }
  }
}

/** Uses Node's own call where it is exact, because it is faster. */
function setTime(
  path: Buffer,
  { seconds, nanoseconds }: Timestamp,
  set = (time: number) => lutimesSync(path, time, time),
): void {
  if (nanoseconds === 0 && seconds >= 0) {
    set(seconds);
  } else {
    setFileTime(path, seconds, nanoseconds);
  }
}
