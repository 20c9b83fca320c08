// Puts a shipment of files into a volume. Beside the volume's data it records what was shipped, so that the next shipment
// can tell the application's changes from the user's.
import { lstat, lutimes, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ARCHIVE_ROOT, type ShippedState } from '../../../shared/api/shipped_files.ts';
import { eachOf } from '../../../shared/async/each_of.ts';
import { writeDurably } from '../../../shared/durable_file.ts';
import { readable, textOf } from '../../../shared/file_tree/names.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { badVolume } from '../errors.ts';
import { below, FILES_AT_ONCE, type FileState, listOfFiles, statesBelow } from './file_states.ts';
import { databaseTest, inVolume, type Merge, mergeFiles, setAccess, untouched } from './merge.ts';

/** Beside the volume's data. */
export const RECEIPT_FILE = 'shipped.json';

export interface Shipment extends Partial<Pick<Merge, 'dataPaths' | 'mayRemoveMany'>> {
  /** Changes with the content. */
  readonly name: string;
  /** `copy`: the volume is new and ends with its container. `once`: only an empty volume gets the files. */
  readonly manner: 'copy' | 'once' | 'merge';
  /** Writes the archive's files into an empty folder. */
  readonly unpack: (folder: string) => Promise<void>;
}

interface Receipt {
  /** Empty until the first shipment is complete. */
  readonly name: string;
  readonly files: readonly (readonly [path: string, state: FileState])[];
}

/**
 * Calls for one volume must take turns.
 * @param source the folder that is bound onto the mountpoint. Files are staged beside it, because no link crosses a mount
 * @returns the paths that keep the application's version
 */
export async function receive(
  mountpoint: string,
  shipment: Shipment,
  now: Date,
  signal: AbortSignal,
  source = mountpoint,
): Promise<readonly string[]> {
  const { name, manner, dataPaths = [], mayRemoveMany = false } = shipment;
  const receiptFile = join(dirname(mountpoint), RECEIPT_FILE);
  const receipt = await readReceipt(receiptFile);
  const isFirst = receipt === undefined ? (await readdir(mountpoint)).length === 0 : receipt.name === '';
  if (receipt?.name === name || (manner !== 'merge' && !isFirst)) {
    return [];
  }
  return withStaged(join(dirname(source), 'shipping'), shipment, async (staged) => {
    const after = await statesBelow(staged, signal);
    if (manner === 'copy') {
      await eachOf(after.keys(), FILES_AT_ONCE, signal, (path) => lutimes(below(staged, path), now, now));
      await rename(staged, mountpoint);
      return [];
    }
    if (isFirst) {
      await writeDurably(receiptFile, JSON.stringify({ name: '', files: [] } satisfies Receipt));
      await setAccess(Buffer.from(source), await lstat(staged));
    }
    const before = new Map(receipt?.files);
    const aside = join(dirname(source), 'replaced');
    const kept = await withRoot(source, (root) =>
      mergeFiles({ root, staged, aside, before, after, isFirst, dataPaths, mayRemoveMany, now, signal }),
    );
    const files = [
      ...[...after].filter(([path]) => !kept.has(path)),
      ...[...before].filter(([path]) => kept.has(path)),
    ];
    await writeDurably(receiptFile, JSON.stringify({ name, files } satisfies Receipt));
    return [...kept].map(readable);
  });
}

export async function shippedState(mountpoint: string, signal: AbortSignal): Promise<ShippedState> {
  const receipt = await readReceipt(join(dirname(mountpoint), RECEIPT_FILE));
  const states = new Map(receipt?.files);
  const files = listOfFiles(states);
  const isOfDatabase = databaseTest([...states.keys()]);
  const plain = files.filter(([path]) => !isOfDatabase(path));
  return {
    Archive: receipt?.name ?? '',
    Total: files.length,
    Files: await withRoot(mountpoint, (root) => untouched(root, plain, signal)),
  };
}

/** Creates the missing folders of a path in the volume. */
export function makeSubpath(mountpoint: string, subpath: string): Promise<void> {
  const names = textOf(Buffer.from(subpath)).split('/');
  return withRoot(mountpoint, async (root) => {
    for (const depth of names.keys()) {
      await inVolume(root, names.slice(0, depth + 1).join('/'), (place) =>
        mkdir(place, 0o755).then(() => true),
      );
    }
  });
}

async function withRoot<T>(mountpoint: string, work: (root: number) => Promise<T>): Promise<T> {
  const root = await open(mountpoint, 'r');
  return work(root.fd).finally(() => root.close());
}

async function withStaged<T>(
  folder: string,
  shipment: Shipment,
  work: (staged: string) => Promise<T>,
): Promise<T> {
  const clear = () => rm(folder, { recursive: true, force: true });
  await clear();
  await mkdir(folder, 0o700);
  try {
    await shipment.unpack(folder);
    const staged = join(folder, ARCHIVE_ROOT);
    if (!(await lstat(staged)).isDirectory()) {
      throw badVolume(`${shipment.name} is no archive of shipped files: deploy the stack again`);
    }
    return await work(staged);
  } finally {
    await clear();
  }
}

async function readReceipt(path: string): Promise<Receipt | undefined> {
  try {
    return JSON.parse(await readFile(path, 'utf8'));
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
}
