// The files of `cp` by the calls that Node.js has on every system: files, folders and links, with their modes and times.
import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { dataOf } from '../../../shared/file_tree/context_packer.ts';
import { bytesOf, readable, textOf } from '../../../shared/file_tree/names.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { CliError, messageOf } from '../../errors.ts';
import type { FileSystem, OnSkipped } from './file_system.ts';
import { PortableWriter } from './portable_writer.ts';

export const files: FileSystem = {
  *pack(path, name, onSkipped) {
    yield* packTree(textOf(Buffer.from(path)), textOf(Buffer.from(name)), { onSkipped, linked: new Map() });
    yield ARCHIVE_END;
  },
  writer: (directory, onSkipped) => new PortableWriter(directory, onSkipped),
};

interface Packing {
  readonly onSkipped: OnSkipped;
  /** Names in the archive of files with several names, by device and inode. */
  readonly linked: Map<string, string>;
}

function* packTree(path: string, name: string, packing: Packing): Generator<Buffer> {
  let children: readonly string[];
  try {
    children = yield* packOne(bytesOf(path), name, packing);
  } catch (cause) {
    throw new CliError(`cannot read ${readable(path)}: ${messageOf(cause)}`, { cause });
  }
  for (const child of children) {
    yield* packTree(`${path}/${child}`, `${name}/${child}`, packing);
  }
}

/** @returns the names in a directory */
function* packOne(path: Buffer, name: string, { onSkipped, linked }: Packing): Generator<Buffer, string[]> {
  const status = lstatSync(path, { bigint: true });
  const entry = {
    name: bytesOf(name),
    mode: Number(status.mode) & 0o7777,
    uid: Number(status.uid),
    gid: Number(status.gid),
    modified: { seconds: Math.floor(Number(status.mtimeMs) / 1000), nanoseconds: 0 },
  };
  const key = `${status.dev}:${status.ino}`;
  const first = linked.get(key);
  if (status.isDirectory()) {
    yield writeHeader(tarEntry({ ...entry, type: 'directory', name: bytesOf(`${name}/`) }));
    return readdirSync(path, 'latin1').sort();
  }
  if (status.isSymbolicLink()) {
    yield writeHeader(tarEntry({ ...entry, type: 'symbolic-link', linkName: readlinkSync(path, 'buffer') }));
  } else if (!status.isFile()) {
    onSkipped(readable(name));
  } else if (first !== undefined) {
    yield writeHeader(tarEntry({ ...entry, type: 'hard-link', linkName: bytesOf(first) }));
  } else {
    const size = Number(status.size);
    yield writeHeader(tarEntry({ ...entry, type: 'file', size }));
    yield* dataOf(path, size);
    yield padding(size);
    if (status.nlink > 1n) {
      linked.set(key, name);
    }
  }
  return [];
}
