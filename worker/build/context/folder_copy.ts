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

type Known = readonly [path: string, stamp: string, digest: string];

export async function updateCopy(
  { workers, signal }: { readonly workers: Pick<FileWorkers, 'run' | 'warm'>; readonly signal: AbortSignal },
  directory: string,
  transfer: FolderTransfer,
): Promise<ContextFiles> {
  const [root, archive] = [join(directory, 'files'), join(directory, 'changes.tar')];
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
    workers.warm();
    await rm(join(directory, KNOWN_FILE), { force: true });
    await storeArchive(transfer.archive(wanted), archive, index, signal);
    await workers.run({ kind: 'unpack', archive, root, removed: [...unseen.keys()] }, signal);
    await rm(archive);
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
