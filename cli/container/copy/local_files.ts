// Packs files of this machine for a container, and unpacks those of a container here.
import { closeSync, openSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { bytesOf, textOf } from '../../../shared/file_tree/names.ts';
import { isCopiedAttribute, TreePacker } from '../../../shared/file_tree/tree_packer.ts';
import { TreeWriter } from '../../../shared/file_tree/tree_writer.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { baseOf, type CopyPlace } from './copy_place.ts';

/** Packs a file or directory under another name. @param onBytes hears how many bytes were packed */
export function packLocal(path: string, name: string, onBytes: (bytes: number) => void): Readable {
  const isContent = baseOf(path) === '.' || path === '/';
  const parent = openSync(isContent ? path : posix.dirname(path), 'r');
  const packer = new TreePacker({ keepsAttribute: isCopiedAttribute });
  function* chunks(): Generator<Buffer> {
    try {
      for (const part of [
        packer.add(parent, isContent ? '.' : posix.basename(path), textOf(Buffer.from(name))),
        packer.finish(),
      ]) {
        for (const chunk of part) {
          onBytes(chunk.length);
          // The stream keeps it while the packer goes on.
          yield Buffer.from(chunk);
        }
      }
    } finally {
      closeSync(parent);
    }
  }
  return Readable.from(chunks(), { objectMode: false });
}

/**
 * Unpacks an archive whose names begin with `base`. The files belong to this process's user.
 * @returns the size of the archive in bytes
 */
export async function unpackLocal(
  archive: AsyncIterable<Buffer>,
  base: string,
  { directory, name }: CopyPlace,
): Promise<number> {
  const root = openSync(directory, 'r');
  const writer = new TreeWriter(root, '/', { keepsKinds: true, owner: 'caller' });
  const old = textOf(Buffer.from(base === '/' ? '' : base));
  const renamed = (path: Buffer): Buffer =>
    textOf(path).startsWith(old)
      ? bytesOf(`${textOf(Buffer.from(name))}${textOf(path).slice(old.length)}`)
      : path;
  const reader = new TarReader({
    entry: (entry: TarEntry) =>
      writer.entry({
        ...entry,
        name: renamed(entry.name),
        linkName: entry.type === 'hard-link' ? renamed(entry.linkName) : entry.linkName,
      }),
    data: (bytes, offset) => writer.data(bytes, offset),
    end: () => writer.end(),
  });
  let size = 0;
  try {
    for await (const chunk of archive) {
      reader.write(chunk);
      size += chunk.length;
    }
    reader.finish();
    writer.finish();
    return size;
  } finally {
    writer.close();
    closeSync(root);
  }
}

/** Undefined if nothing is there. */
export function isLocalDirectory(path: string): boolean | undefined {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory();
}
