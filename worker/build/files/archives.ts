// Reads and unpacks tar archives for builds: contexts, the sources of ADD, and files on their way from one root to another.
import type { Hash } from 'node:crypto';
import { constants, createReadStream, fstatSync } from 'node:fs';
import { posix } from 'node:path';
import { SkeinError } from '../../../shared/errors.ts';
import { isTar } from '../../../shared/file_tree/context_packer.ts';
import { damagedArchive } from '../../../shared/file_tree/errors.ts';
import { bytesOf, readable, textOf } from '../../../shared/file_tree/names.ts';
import { removeTree } from '../../../shared/file_tree/open_directory.ts';
import { TreeWriter } from '../../../shared/file_tree/tree_writer.ts';
import { TarError } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { openInRoot } from '../../../shared/system_calls/open_file.ts';
import { DiskSpace } from '../../image/disk_space.ts';
import { decompressed } from '../../image/layers/compression.ts';
import { withFile, withRoot } from './roots.ts';

const READ_BYTES = 1024 * 1024;

export type Archive = Iterable<Buffer> | AsyncIterable<Buffer>;

interface Readers {
  readonly writer?: TreeWriter;
  readonly space?: DiskSpace;
  /** Gets all but the times. */
  readonly hash?: Hash | undefined;
}

export function unpackContext(archive: string, directory: string, removed: readonly string[]): Promise<void> {
  return withRoot(directory, (root) => {
    for (const path of removed) {
      withFile(root, posix.dirname(path), constants.O_DIRECTORY, (parent) =>
        removeTree(parent, posix.basename(path)),
      );
    }
    return unpack(createReadStream(archive, { highWaterMark: READ_BYTES }), {
      writer: new TreeWriter(root, '/', { keepsKinds: false, owner: 'caller' }),
      space: new DiskSpace(directory),
    });
  });
}

/** The content decides, not the name. A compressed file that is no tar stays as it is. */
export async function isArchive(root: number, path: string): Promise<boolean> {
  if (withFile(root, path, 0, (file) => fstatSync(file).isFile()) !== true) {
    return false;
  }
  try {
    for await (const head of readArchive(root, path)) {
      return isTar(head);
    }
  } catch (error) {
    if (!(error instanceof SkeinError && error.code === 'image-damaged')) {
      throw error;
    }
  }
  return false;
}

export async function* readArchive(root: number, path: string): AsyncGenerator<Buffer> {
  const file = createReadStream('', {
    fd: openInRoot(root, bytesOf(path), constants.O_RDONLY),
    highWaterMark: READ_BYTES,
  });
  try {
    yield* decompressed(file, readable(path));
  } finally {
    file.destroy();
  }
}

/** Closes the writer. */
export async function unpack(archive: Archive, { writer, space, hash }: Readers): Promise<void> {
  const reader = new TarReader({
    entry(entry) {
      const { type, name, linkName, size, mode, uid, gid, major, minor, attributes } = entry;
      hash?.update(
        JSON.stringify([
          type,
          textOf(name),
          textOf(linkName),
          size,
          mode,
          uid,
          gid,
          major,
          minor,
          [...attributes],
        ]),
      );
      writer?.entry(entry);
    },
    data(bytes, offset) {
      space?.takeSync(bytes.length);
      hash?.update(bytes);
      writer?.data(bytes, offset);
    },
    end: () => writer?.end(),
  });
  try {
    for await (const chunk of archive) {
      reader.write(chunk);
    }
    reader.finish();
    writer?.finish();
  } catch (error) {
    throw error instanceof TarError ? damagedArchive(error.message, error) : error;
  } finally {
    writer?.close();
  }
}
