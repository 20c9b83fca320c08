// Copies files from one root to another for COPY and ADD, and unpacks archives. Links are followed as the programs in each root
// see them, so nothing is read or written outside.
import { createHash, type Hash } from 'node:crypto';
import { closeSync, constants, createReadStream, fstatSync } from 'node:fs';
import { posix } from 'node:path';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { findFile, readAccounts, statFile } from '../../container_files/find_file.ts';
import { isTar } from '../../../shared/file_tree/context_packer.ts';
import { damagedArchive } from '../../../shared/file_tree/errors.ts';
import { hasWildcard } from '../../../shared/formats/glob.ts';
import { bytesOf, readable, textOf } from '../../../shared/file_tree/names.ts';
import { type Chunks, TreePacker } from '../../../shared/file_tree/tree_packer.ts';
import { type Owner, TreeWriter, type WriteOptions } from '../../../shared/file_tree/tree_writer.ts';
import { decompressed } from '../../image/layers/compression.ts';
import { DiskSpace } from '../../image/disk_space.ts';
import { openInRoot } from '../../../shared/system_calls/open_file.ts';
import { resolveUser } from '../../runtime/spec/accounts.ts';
import { TarError, type TarEntry } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { changeMode } from '../../dockerfile/mode.ts';
import type { CopyJob, CopySource } from './job.ts';
import { isDirectoryAt, isThere, namesAt, withFile, withRoot } from './roots.ts';
import { bytePath, sourcePaths } from './source_paths.ts';

const READ_BYTES = 1024 * 1024;

type Archive = Iterable<Buffer> | AsyncIterable<Buffer>;

/** Where files go, and what changes on the way. */
interface Destination {
  readonly root: number;
  readonly space: DiskSpace;
  readonly owner: WriteOptions['owner'];
  readonly mode?: string | undefined;
  readonly hash?: Hash;
}

export function unpackContext(archive: string, directory: string): Promise<void> {
  const chunks = createReadStream(archive, { highWaterMark: READ_BYTES });
  return withRoot(directory, (root) =>
    unpack(chunks, { root, space: new DiskSpace(directory), owner: 'caller' }, '/'),
  );
}

/** @returns a digest of what was written, without the times @throws SkeinError `copy-source-missing`, `copy-target` */
export function copyFiles(job: CopyJob): Promise<string> {
  return withRoot(job.root, async (root) => {
    const found = await Promise.all(job.sources.map(pathsOf));
    const to = followed(root, bytePath(posix.resolve('/', job.to)));
    const isDirectory = job.to.endsWith('/') || isDirectoryAt(root, to);
    if (found.flat().length > 1 && !isDirectory) {
      throw new SkeinError(
        'invalid',
        'copy-target',
        'When using COPY with more than one source file, the destination must be a directory and end with a /',
      );
    }
    const hash = createHash('sha256');
    const owner = job.owner === undefined ? 'archive' : ownerOf(root, job.owner);
    const destination: Destination = { root, space: new DiskSpace(job.root), owner, mode: job.mode, hash };
    const parent = isDirectory ? to : posix.dirname(to);
    const nameFor = (path: string): string => posix.basename(isDirectory ? path : to);
    await makeDirectory(destination, parent);
    for (const [at, source] of job.sources.entries()) {
      if (source.kind === 'text') {
        await unpack(oneEntry('file', nameFor(bytePath(source.name)), source.text), destination, parent);
        continue;
      }
      await withRoot(source.root, async (from) => {
        for (const path of found[at] ?? []) {
          const isTree = isDirectoryAt(from, path);
          if (isTree || (source.unpacks && (await isArchive(from, path)))) {
            await makeDirectory(destination, to);
            await unpack(isTree ? packTree(from, path) : readArchive(from, path), destination, to);
          } else {
            await unpack(packFile(from, followed(from, path), nameFor(path)), destination, parent);
          }
        }
      });
    }
    return hash.digest('hex');
  });
}

/** A pattern may name nothing, because `COPY yarn.lock* .` is how people copy a file that may be missing. */
async function pathsOf(source: CopySource): Promise<readonly string[]> {
  if (source.kind === 'text') {
    return [source.name];
  }
  const paths = await withRoot(source.root, (root) =>
    sourcePaths(source.pattern, (path) => namesAt(root, path)).filter((path) => isThere(root, path)),
  );
  if (paths.length === 0 && !hasWildcard(source.pattern)) {
    throw new SkeinError(
      'invalid',
      'copy-source-missing',
      `COPY failed: stat ${source.pattern}: file does not exist`,
    );
  }
  return paths;
}

/** Where a link leads. Any other path stays. */
function followed(root: number, path: string): string {
  return (isThere(root, path, constants.O_NOFOLLOW) && statFile(root, path, '').linkTarget) || path;
}

/** New directories belong to the owner of the files. */
async function makeDirectory(destination: Destination, asked: string): Promise<void> {
  const { root } = destination;
  const path = followed(root, asked);
  if (isDirectoryAt(root, path)) {
    return;
  }
  if (isThere(root, path, constants.O_NOFOLLOW)) {
    throw new SkeinError(
      'invalid',
      'copy-target',
      `cannot make the directory ${readable(path)}: the image has a file there`,
    );
  }
  await makeDirectory(destination, posix.dirname(path));
  await unpack(
    oneEntry('directory', posix.basename(path)),
    { ...destination, mode: undefined },
    posix.dirname(path),
  );
}

function oneEntry(type: 'file' | 'directory', name: string, text = ''): Archive {
  const data = Buffer.from(text);
  const modified = { seconds: Math.floor(systemClock.now() / 1000), nanoseconds: 0 };
  const entry = tarEntry({ type, name: bytesOf(name), size: data.length, modified });
  return [writeHeader(entry), data, padding(data.length), ARCHIVE_END];
}

/** What a directory has, without the directory. */
function packTree(root: number, path: string): Chunks {
  return packIn(root, path, (packer, directory) => packer.addFilesOf(directory, '.', ''));
}

function packFile(root: number, path: string, name: string): Chunks {
  return packIn(root, posix.dirname(path), (packer, directory) =>
    packer.add(directory, posix.basename(path), name),
  );
}

function* packIn(root: number, path: string, add: (packer: TreePacker, directory: number) => Chunks): Chunks {
  const packer = new TreePacker();
  const directory = findFile(root, path, '', 0);
  try {
    yield* add(packer, directory);
    yield* packer.finish();
  } finally {
    closeSync(directory);
  }
}

/** The content decides, not the name. A compressed file that is no tar stays as it is. */
async function isArchive(root: number, path: string): Promise<boolean> {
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

async function* readArchive(root: number, path: string): AsyncGenerator<Buffer> {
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

async function unpack(
  archive: Archive,
  { root, space, owner, mode, hash }: Destination,
  base: string,
): Promise<void> {
  const writer = new TreeWriter(root, base, { keepsKinds: false, owner });
  const reader = new TarReader({
    entry(entry: TarEntry) {
      const { type, name, linkName, size, uid, gid, major, minor, attributes } = entry;
      hash?.update(
        JSON.stringify([
          base,
          type,
          textOf(name),
          textOf(linkName),
          size,
          entry.mode,
          uid,
          gid,
          major,
          minor,
          [...attributes],
        ]),
      );
      writer.entry(
        mode === undefined ? entry : { ...entry, mode: changeMode(mode, entry.mode, type === 'directory') },
      );
    },
    data(bytes, offset) {
      space.takeSync(bytes.length);
      hash?.update(bytes);
      writer.data(bytes, offset);
    },
    end: () => writer.end(),
  });
  try {
    for await (const chunk of archive) {
      reader.write(chunk);
    }
    reader.finish();
    writer.finish();
  } catch (error) {
    throw error instanceof TarError ? damagedArchive(error.message, error) : error;
  } finally {
    writer.close();
  }
}

/** A number alone is the group too, as in Docker. */
function ownerOf(root: number, user: string): Owner {
  const both = /^\d+$/.test(user) ? `${user}:${user}` : user;
  return resolveUser(both, [], readAccounts(root, '/etc/passwd'), readAccounts(root, '/etc/group'));
}
