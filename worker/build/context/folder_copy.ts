// Keeps this node's copy of a client's folder up to date, so that the next build transfers only what has changed.
// The copy is `files`. `known.json` beside it describes each file, and exists only while that is true.
import { chmod, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { textOf } from '../../../shared/file_tree/names.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { bootId } from '../../image/layers/layers.ts';
import { removeEntries } from '../../kernel/files/remove_tree.ts';
import type { FolderTransfer, ListedFile } from '../api.ts';
import type { FileWorkers } from '../files/file_workers.ts';
import { storeArchive } from './archive_context.ts';
import type { ContextFiles } from './context.ts';
import { FileIndex } from './file_index.ts';

const KNOWN_FILE = 'known.json';
/** One part is unpacked while the next one arrives. */
const PART_FILES = 2_000;

type Known = readonly [path: string, stamp: string, digest: string];

interface Dependencies {
  readonly workers: Pick<FileWorkers, 'run' | 'warm'>;
  readonly signal: AbortSignal;
}

interface Changes {
  readonly transfer: FolderTransfer;
  /** In the order of the list: a directory before its files, a file before its hard links. */
  readonly wanted: readonly ListedFile[];
  readonly removed: readonly string[];
}

export async function updateCopy(
  dependencies: Dependencies,
  directory: string,
  transfer: FolderTransfer,
): Promise<ContextFiles> {
  const root = join(directory, 'files');
  const unseen = await openCopy(directory);
  const index = new FileIndex(() => false);
  const kept: Known[] = [];
  const wanted: ListedFile[] = [];
  let isChanged = false;
  await transfer.list((file) => {
    const { entry } = file;
    const path = textOf(entry.name);
    const known = unseen.get(path);
    unseen.delete(path);
    // Tools that set times use whole seconds. Then two versions of a file may well have the same time and size.
    const isSame =
      known?.[1] === stampOf(entry) && (entry.type !== 'file' || entry.modified.nanoseconds !== 0);
    isChanged ||= !isSame;
    if (isSame && entry.type === 'file') {
      index.restore(path, known[2]);
      kept.push(known);
    } else {
      // Also unchanged directories and hard links, because a new file disturbs them.
      wanted.push(file);
    }
  });
  if (isChanged || unseen.size > 0) {
    await rm(join(directory, KNOWN_FILE), { force: true });
    await applyChanges(dependencies, root, { transfer, wanted, removed: [...unseen.keys()] }, index);
    for (const { entry } of wanted) {
      const path = textOf(entry.name);
      kept.push([path, stampOf(entry), index.find(path)?.digest ?? '']);
    }
    await writeFile(join(directory, KNOWN_FILE), JSON.stringify({ boot: await bootId(), files: kept }));
  } else {
    for (const { entry } of wanted) {
      index.entry(entry);
    }
  }
  return { digestOf: (selection) => index.digestOf(selection), files: async () => root };
}

async function applyChanges(
  { workers, signal }: Dependencies,
  root: string,
  { transfer, wanted, removed }: Changes,
  index: FileIndex,
): Promise<void> {
  const parts = [{ files: wanted.slice(0, PART_FILES), removed, index }];
  for (let from = PART_FILES; from < wanted.length; from += PART_FILES) {
    parts.push({ files: wanted.slice(from, from + PART_FILES), removed: [], index });
  }
  if (parts.length > 1) {
    // Later parts have changed the times of directories.
    const files = wanted.filter(({ entry }) => entry.type === 'directory');
    parts.push({ files, removed: [], index: new FileIndex(() => false) });
  }
  workers.warm();
  let unpacked = Promise.resolve();
  for (const [number, part] of parts.entries()) {
    const archive = `${root}.${number}.tar`;
    const stored = storeArchive(transfer.archive(part.files), archive, part.index, signal);
    // Also after a failure, nothing may write on.
    await Promise.allSettled([unpacked, stored]);
    await Promise.all([unpacked, stored]);
    unpacked = workers
      .run({ kind: 'unpack', archive, root, removed: part.removed }, signal)
      .then(() => rm(archive));
  }
  await unpacked;
}

/** What the copy has. It begins empty after a failed update, and after a reboot, because nothing here is synced. */
async function openCopy(directory: string): Promise<Map<string, Known>> {
  const known: { readonly boot: string; readonly files: readonly Known[] } | undefined = await readFile(
    join(directory, KNOWN_FILE),
    'utf8',
  )
    .then(JSON.parse)
    .catch(() => undefined);
  if (known?.boot === (await bootId())) {
    return new Map(known.files.map((file) => [file[0], file]));
  }
  await removeEntries(directory, () => true);
  await mkdir(join(directory, 'files'));
  // Steps of any user may mount it.
  await chmod(join(directory, 'files'), 0o755);
  return new Map();
}

function stampOf({ type, mode, size, modified, linkName, major, minor, attributes }: TarEntry): string {
  const stamp = `${type} ${mode} ${size} ${modified.seconds} ${modified.nanoseconds}`;
  return type === 'file' && attributes.size === 0
    ? stamp
    : stamp + JSON.stringify([textOf(linkName), major, minor, ...attributes]);
}
