// Brings a new version of shipped files into a volume that containers write. A file is replaced or removed only if it is
// still as it was shipped, and even then its last version is set aside. No link leads out of the volume.
import { closeSync, constants } from 'node:fs';
import { lchown, link, lutimes, mkdir, open, rename, rm, rmdir, unlink } from 'node:fs/promises';
import { posix } from 'node:path';
import {
  type FileList,
  isAmong,
  isDatabaseFile,
  largeRemoval,
  marksDatabase,
} from '../../../shared/api/shipped_files.ts';
import { eachOf } from '../../../shared/async/each_of.ts';
import { bytesOf, readable } from '../../../shared/file_tree/names.ts';
import { inDirectory } from '../../../shared/file_tree/open_directory.ts';
import { same } from '../../../shared/model/same.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { O_PATH, openInRoot } from '../../../shared/system_calls/open_file.ts';
import {
  below,
  FILES_AT_ONCE,
  type FileState,
  type FileStates,
  FOLDER,
  listOfFiles,
  stateOf,
} from './file_states.ts';

const MAX_NAME_BYTES = 255;

export interface Merge {
  /** Descriptor of the volume's top folder. */
  readonly root: number;
  /** Has the new files, on the volume's file system. */
  readonly staged: string;
  /** Gets the files that are replaced or removed. */
  readonly aside: string;
  readonly before: FileStates;
  readonly after: FileStates;
  /** No container has used the volume yet. */
  readonly isFirst: boolean;
  /** Paths that only the first version fills. */
  readonly dataPaths: readonly string[];
  /** Without it, a version that lacks many files removes none. They may be users' files that a checkout lacks. */
  readonly mayRemoveMany: boolean;
  /** The time of new files. Web servers and compilers tell versions apart by it. */
  readonly now: Date;
  readonly signal: AbortSignal;
}

/** Can be repeated after an interruption. @returns the paths that stay as they are, although the new version differs */
export async function mergeFiles(merge: Merge): Promise<ReadonlySet<string>> {
  const { before, after, signal } = merge;
  const kept = new Set<string>();
  const isOfDatabase = databaseTest([...before.keys(), ...after.keys()]);
  const isData = (path: string) => isOfDatabase(path) || isAmong(readable(path), merge.dataPaths);
  const step = (change: typeof put) => async (path: string) => {
    signal.throwIfAborted();
    const isFree = merge.isFirst || !isData(path);
    if (!(isFree && (await inVolume(merge.root, path, (place) => change(merge, path, place))))) {
      kept.add(path);
    }
  };
  const isFolder = (path: string, states = after) => states.get(path)?.content === FOLDER;
  const gone = [...before.keys()].filter(
    (path) => !after.has(path) || isFolder(path) !== isFolder(path, before),
  );
  const changed = [...after.keys()].filter((path) => !same(before.get(path), after.get(path)));
  const [folders, files] = [
    changed.filter((path) => isFolder(path)),
    changed.filter((path) => !isFolder(path)),
  ];
  const shipped = listOfFiles(before);
  const lacking = shipped.filter(([path]) => (!after.has(path) || isFolder(path)) && !isData(path));
  const pathsOf = (list: FileList) => list.map(([path]) => path);
  const isRefused =
    !merge.mayRemoveMany &&
    largeRemoval(
      pathsOf(await untouched(merge.root, lacking, signal)),
      pathsOf(shipped),
      pathsOf(listOfFiles(after)),
    ).length > 0;
  await eachOf(gone.sort().reverse(), 1, signal, step(isRefused ? async () => false : remove));
  await eachOf(folders, 1, signal, step(put));
  await eachOf(files, FILES_AT_ONCE, signal, step(put));
  return kept;
}

/** Those of the files that the volume still has as they were shipped. */
export async function untouched(root: number, files: FileList, signal: AbortSignal): Promise<FileList> {
  const found = new Set<string>();
  await eachOf(files, FILES_AT_ONCE, signal, async ([path, content]) => {
    if (await inVolume(root, path, async (place) => (await stateOf(place))?.content === content)) {
      found.add(path);
    }
  });
  return files.filter(([path]) => found.has(path));
}

/** The files of a database belong together. One from another copy would corrupt it. */
export function databaseTest(paths: readonly string[]): (path: string) => boolean {
  const folders = new Set(paths.filter((path) => marksDatabase(posix.basename(path))).map(posix.dirname));
  const isInside = (path: string): boolean =>
    folders.has(path) || (path !== '.' && isInside(posix.dirname(path)));
  return (path) => isDatabaseFile(path) || isInside(path);
}

/** @returns false also if the application has removed or filled a folder in the way */
export async function inVolume(
  root: number,
  path: string,
  change: (place: Buffer) => Promise<boolean>,
): Promise<boolean> {
  try {
    const parent = openInRoot(root, bytesOf(posix.dirname(path)), O_PATH | constants.O_DIRECTORY);
    return await change(inDirectory(parent, posix.basename(path))).finally(() => closeSync(parent));
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR', 'ELOOP', 'ENOTEMPTY', 'EEXIST')) {
      return false;
    }
    throw error;
  }
}

async function remove(merge: Merge, path: string, place: Buffer): Promise<boolean> {
  const present = await stateOf(place);
  if (present?.content !== merge.before.get(path)?.content) {
    return present === undefined;
  }
  if (present?.content === FOLDER) {
    await rmdir(place);
  } else {
    await setAside(merge, path, place);
    await unlink(place);
  }
  return true;
}

async function put(merge: Merge, path: string, place: Buffer): Promise<boolean> {
  const [old, next, present] = [merge.before.get(path), merge.after.get(path), await stateOf(place)];
  if (next?.content === FOLDER) {
    if (present === undefined) {
      await mkdir(place);
    }
    if (present === undefined || merge.isFirst || same(present, old)) {
      await setAccess(place, next);
    }
    return (present ?? next).content === FOLDER;
  }
  if (present !== undefined && (present.content === FOLDER || present.content !== old?.content)) {
    return present.content === next?.content;
  }
  const source = below(merge.staged, path);
  await lutimes(source, merge.now, merge.now);
  if (next?.content.startsWith('file')) {
    // After a loss of power, a half-written file would look like the application's.
    const file = await open(source, 'r');
    await file.sync().finally(() => file.close());
  }
  if (present === undefined) {
    await link(source, place);
    return true;
  }
  if (present.uid !== old?.uid || present.gid !== old.gid) {
    await lchown(source, present.uid, present.gid);
  }
  await setAside(merge, path, place);
  await rename(source, place);
  return true;
}

export async function setAccess(
  folder: Buffer,
  { uid, gid, mode }: Omit<FileState, 'content'>,
): Promise<void> {
  const opened = await open(folder, constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    await opened.chown(uid, gid);
    await opened.chmod(mode & 0o7777);
  } finally {
    await opened.close();
  }
}

async function setAside({ aside }: Merge, path: string, place: Buffer): Promise<void> {
  const target = below(aside, path.replace(/[%/]/g, encodeURIComponent).slice(-MAX_NAME_BYTES));
  await mkdir(aside, { recursive: true, mode: 0o700 });
  await rm(target, { force: true });
  await link(place, target);
}
