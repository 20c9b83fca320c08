// Writes an archive into a folder without Linux's own calls. It follows no link and removes no folder, so a folder that it
// has checked stays inside the destination. That also holds where `a` and `A` are one name.
import {
  chmodSync,
  closeSync,
  fchmodSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readlinkSync,
  symlinkSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { bytesOf, readable, textOf } from '../../../shared/file_tree/names.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { CliError, messageOf } from '../../errors.ts';
import type { ArchiveWriter, OnSkipped } from './file_system.ts';

export class PortableWriter implements ArchiveWriter {
  private readonly root: string;
  private readonly onSkipped: OnSkipped;
  /** Paths of real folders. */
  private readonly checked = new Set<string>();
  /** They get mode and time at the end, because a mode may forbid writing, and each new file changes the time. */
  private readonly folders: { readonly path: Buffer; readonly entry: TarEntry }[] = [];
  private open: { readonly descriptor: number; readonly path: Buffer; readonly entry: TarEntry } | undefined;

  constructor(directory: string, onSkipped: OnSkipped) {
    this.root = textOf(Buffer.from(directory));
    this.onSkipped = onSkipped;
  }

  entry(entry: TarEntry): void {
    naming(entry, () => this.begin(entry));
  }

  data(bytes: Buffer, offset: number): void {
    const { open } = this;
    if (open !== undefined) {
      naming(open.entry, () => {
        for (let done = 0; done < bytes.length;) {
          done += writeSync(open.descriptor, bytes, done, bytes.length - done, offset + done);
        }
      });
    }
  }

  end(): void {
    const { open } = this;
    if (open !== undefined) {
      naming(open.entry, () => {
        // The file may end with a hole.
        ftruncateSync(open.descriptor, open.entry.size);
        fchmodSync(open.descriptor, open.entry.mode);
        this.close();
        setTime(open.path, open.entry);
      });
    }
  }

  finish(): void {
    for (const { path, entry } of this.folders.toReversed()) {
      naming(entry, () => {
        setTime(path, entry);
        chmodSync(path, entry.mode);
      });
    }
  }

  close(): void {
    const { open } = this;
    this.open = undefined;
    if (open !== undefined) {
      closeSync(open.descriptor);
    }
  }

  private begin(entry: TarEntry): void {
    if (!['file', 'directory', 'symbolic-link', 'hard-link'].includes(entry.type)) {
      this.onSkipped(entry.name.toString());
      return;
    }
    const path = this.pathOf(entry.name);
    if (path === undefined) {
      // The destination keeps its mode, as in Docker.
      return;
    }
    const present = lstatSync(path, { throwIfNoEntry: false });
    if (present !== undefined && present.isDirectory() !== (entry.type === 'directory')) {
      throw new Error(present.isDirectory() ? 'a folder has this name' : 'a file or link has this name');
    }
    if (entry.type === 'directory') {
      if (present === undefined) {
        mkdirSync(path, 0o700);
      }
      this.folders.push({ path, entry });
      return;
    }
    if (present !== undefined) {
      unlinkSync(path);
    }
    if (entry.type === 'file') {
      this.open = { descriptor: openSync(path, 'wx', 0o600), path, entry };
    } else if (entry.type === 'symbolic-link') {
      symlinkSync(entry.linkName, path);
      setTime(path, entry);
    } else {
      linkTo(this.pathOf(entry.linkName) ?? bytesOf(this.root), path);
    }
  }

  /** Makes the folders above the name. Undefined for the destination itself. */
  private pathOf(name: Buffer): Buffer | undefined {
    const parts = textOf(name)
      .split('/')
      .filter((part) => part !== '' && part !== '.');
    if (parts.includes('..')) {
      throw new Error('it climbs out of the folder');
    }
    const last = parts.pop();
    let folder = this.root;
    for (const part of parts) {
      folder = `${folder}/${part}`;
      this.checkFolder(folder);
    }
    return last === undefined ? undefined : bytesOf(`${folder}/${last}`);
  }

  private checkFolder(folder: string): void {
    if (this.checked.has(folder)) {
      return;
    }
    const status = lstatSync(bytesOf(folder), { throwIfNoEntry: false });
    if (status === undefined) {
      mkdirSync(bytesOf(folder), 0o755);
    } else if (!status.isDirectory()) {
      throw new Error(`${readable(folder)} is a file or link, and no folder`);
    }
    this.checked.add(folder);
  }
}

/** On macOS, link(2) would follow a symbolic link. */
function linkTo(source: Buffer, path: Buffer): void {
  if (lstatSync(source).isSymbolicLink()) {
    symlinkSync(readlinkSync(source, 'buffer'), path);
  } else {
    linkSync(source, path);
  }
}

function setTime(path: Buffer, { modified }: TarEntry): void {
  const time = new Date(modified.seconds * 1e3 + modified.nanoseconds / 1e6);
  lutimesSync(path, time, time);
}

function naming(entry: TarEntry, write: () => void): void {
  try {
    write();
  } catch (cause) {
    throw new CliError(`cannot write '${entry.name.toString()}': ${messageOf(cause)}`, { cause });
  }
}
