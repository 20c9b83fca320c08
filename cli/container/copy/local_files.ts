// Packs files of this machine for a container, and unpacks those of a container here. How files are read and written
// depends on the system.
import { statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { bytesOf, textOf } from '../../../shared/file_tree/names.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import type { CopyPlace } from './copy_place.ts';
import type { FileSystem, OnSkipped } from './file_system.ts';

/** The package for laptops has portable_files.ts in place of linux_files.ts, on Linux too. */
export async function localFileSystem(): Promise<FileSystem> {
  const { files } =
    process.platform === 'linux' ? await import('./linux_files.ts') : await import('./portable_files.ts');
  return files;
}

/** @param onBytes hears how many bytes were packed */
export function uploadOf(archive: Iterable<Buffer>, onBytes: (bytes: number) => void): Readable {
  function* chunks(): Generator<Buffer> {
    for (const chunk of archive) {
      onBytes(chunk.length);
      yield chunk;
    }
  }
  return Readable.from(chunks(), { objectMode: false });
}

/**
 * Unpacks an archive whose names begin with `base`. The files belong to this process's user.
 * @returns the size of the archive in bytes
 */
export async function unpackLocal(
  files: FileSystem,
  archive: AsyncIterable<Buffer>,
  { base, directory, name }: CopyPlace & { readonly base: string },
  onSkipped: OnSkipped,
): Promise<number> {
  const writer = files.writer(directory, onSkipped);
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
  }
}

/** Undefined if nothing is there. */
export function isLocalDirectory(path: string): boolean | undefined {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory();
}
