// The work of the helper process on the files of a container. All file calls are synchronous, because the process does nothing
// else.
import { accessSync, closeSync, constants, fstatSync, readSync, writeSync } from 'node:fs';
import { posix } from 'node:path';
import { errorMessage } from '../../shared/errors.ts';
import { damagedArchive } from '../../shared/file_tree/errors.ts';
import { readable } from '../../shared/file_tree/names.ts';
import { type Chunks, isCopiedAttribute, TreePacker } from '../../shared/file_tree/tree_packer.ts';
import { type Owner, TreeWriter } from '../../shared/file_tree/tree_writer.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { O_PATH, openInRoot, pathOfOpen } from '../../shared/system_calls/open_file.ts';
import { resolveUser } from '../runtime/spec/accounts.ts';
import { TarError } from '../../shared/formats/tar/entry.ts';
import { TarReader } from '../../shared/formats/tar/reader.ts';
import { changesIn, layerOf } from './changes.ts';
import { notADirectory, readOnly } from './errors.ts';
import type { FileAnswer, FileRequest, FileTask } from './file_request.ts';
import { findFile, readAccounts, statFile } from './find_file.ts';
import type { OpenPlace } from './open_place.ts';

const INPUT = 0;
const OUTPUT = 1;
const READ_BYTES = 1024 * 1024;
/** On these the kernel shows itself. Docker copies them as empty directories. */
const KERNEL_DIRECTORIES = ['/proc', '/sys', '/dev'];

export function perform(
  { task, container }: FileRequest,
  place: OpenPlace,
  answer: (answer: FileAnswer) => void,
): void {
  const { root } = place;
  switch (task.kind) {
    case 'stat':
      answer({ kind: 'ready', stat: statFile(root, task.path, container) });
      return;
    case 'read':
      answer({ kind: 'ready', stat: statFile(root, task.path, container) });
      send(packPath(place, task.path, container));
      return;
    case 'write':
      write(place, task, container, () => answer({ kind: 'ready' }));
      return;
    case 'export':
      answer({ kind: 'ready' });
      send(packRoot(place));
      return;
    case 'changes':
      answer({ kind: 'ready' });
      sendLines(changesIn(root, task.lowerDirs));
      return;
    case 'layer':
      answer({ kind: 'ready' });
      send(layerOf(root, task.lowerDirs));
      return;
    default:
      answer({ kind: 'ready', ...(place.path !== undefined && { root: place.path }) });
      for (const _ of input()) {
        // Only the end matters.
      }
  }
}

/** Names in the archive begin with the last component of the path, as in Docker. */
function* packPath({ root, idMap }: OpenPlace, path: string, container: string): Chunks {
  const kernel = KERNEL_DIRECTORIES.flatMap((directory) => identityOf(root, directory) ?? []);
  const packer = new TreePacker({
    idMap,
    keepsAttribute: isCopiedAttribute,
    isHollow: ({ dev, ino }) => kernel.includes(`${dev}:${ino}`),
  });
  const file = findFile(root, path, container);
  try {
    const base = posix.basename(`/${path}`);
    if (fstatSync(file).isDirectory()) {
      yield* packer.add(file, '.', base);
    } else {
      const parent = findFile(root, posix.dirname(`/${path}`), container, 0);
      yield* packer.add(parent, base, base);
      closeSync(parent);
    }
    yield* packer.finish();
  } finally {
    closeSync(file);
  }
}

function* packRoot({ root, idMap }: OpenPlace): Chunks {
  const packer = new TreePacker({ idMap });
  yield* packer.addFilesOf(root, '.', '');
  yield* packer.finish();
}

/** Undefined unless something is mounted there. */
function identityOf(root: number, path: string): string | undefined {
  try {
    const directory = openInRoot(root, path, O_PATH | constants.O_NOFOLLOW);
    const [{ dev, ino }, above] = [fstatSync(directory, { bigint: true }), fstatSync(root, { bigint: true })];
    closeSync(directory);
    return dev === above.dev ? undefined : `${dev}:${ino}`;
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return undefined;
    }
    throw error;
  }
}

function write(
  { root, idMap }: OpenPlace,
  task: Extract<FileTask, { kind: 'write' }>,
  container: string,
  onReady: () => void,
): void {
  const directory = findFile(root, task.path, container, 0);
  try {
    requireWritable(root, directory);
  } finally {
    closeSync(directory);
  }
  const owner = task.user === undefined ? 'archive' : ownerOf(root, task.user);
  const writer = new TreeWriter(root, `/${task.path}`, { keepsKinds: task.keepsKinds, owner, idMap });
  const reader = new TarReader(writer);
  onReady();
  try {
    for (const chunk of input()) {
      reader.write(chunk);
    }
    reader.finish();
    writer.finish();
  } catch (error) {
    throw error instanceof TarError ? damagedArchive(errorMessage(error), error) : error;
  } finally {
    writer.close();
  }
}

function requireWritable(root: number, directory: number): void {
  const status = fstatSync(directory);
  if (!status.isDirectory()) {
    throw notADirectory();
  }
  try {
    accessSync(pathOfOpen(directory), constants.W_OK);
  } catch (error) {
    throw hasErrno(error, 'EROFS') ? readOnly(status.dev === fstatSync(root).dev) : error;
  }
}

/** By the container's own accounts. */
function ownerOf(root: number, user: string): Owner {
  return resolveUser(user, [], readAccounts(root, '/etc/passwd'), readAccounts(root, '/etc/group'));
}

function* input(): Generator<Buffer> {
  const memory = Buffer.allocUnsafeSlow(READ_BYTES);
  for (let length = readSync(INPUT, memory); length > 0; length = readSync(INPUT, memory)) {
    yield memory.subarray(0, length);
  }
}

function send(chunks: Iterable<Buffer>): void {
  for (const chunk of chunks) {
    for (let done = 0; done < chunk.length;) {
      done += writeSync(OUTPUT, chunk, done);
    }
  }
}

function sendLines(lines: Iterable<{ readonly path: string }>): void {
  send(
    (function* () {
      for (const line of lines) {
        yield Buffer.from(`${JSON.stringify({ ...line, path: readable(line.path) })}\n`);
      }
    })(),
  );
}
