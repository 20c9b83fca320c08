// Reads what files contain, in a form that can be compared and stored. Paths have one character for each byte.
import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import { open, readdir, readlink } from 'node:fs/promises';
import { fileContent, type FileList, linkContent } from '../../../shared/api/shipped_files.ts';
import { eachOf } from '../../../shared/async/each_of.ts';
import { bytesOf } from '../../../shared/file_tree/names.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { O_PATH, pathOfOpen } from '../../../shared/system_calls/open_file.ts';

export const FOLDER = 'folder';
export const FILES_AT_ONCE = 8;

export interface FileState {
  /** `FOLDER`, a link's target, or a file's digest. */
  readonly content: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** A folder comes before its entries. */
export type FileStates = ReadonlyMap<string, FileState>;

/** Follows no link in the last name. Undefined if nothing is there. */
export async function stateOf(path: Buffer): Promise<FileState | undefined> {
  try {
    // Pinned first, because a container may put a device in the place of a file.
    const pinned = await open(path, O_PATH | constants.O_NOFOLLOW);
    try {
      const status = await pinned.stat();
      const { mode, uid, gid } = status;
      return { content: await contentOf(path, pinned.fd, status), mode: mode & 0o7777, uid, gid };
    } finally {
      await pinned.close();
    }
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
}

async function contentOf(path: Buffer, pinned: number, status: Stats): Promise<string> {
  if (status.isSymbolicLink()) {
    return linkContent(await readlink(path, 'latin1'));
  }
  if (!status.isFile()) {
    return status.isDirectory() ? FOLDER : 'special';
  }
  const file = await open(pathOfOpen(pinned), constants.O_RDONLY | constants.O_NONBLOCK);
  const hash = createHash('sha256');
  for await (const chunk of file.createReadStream()) {
    hash.update(chunk);
  }
  return fileContent(hash.digest('base64url'));
}

/** @param root no other program may change it meanwhile */
export async function statesBelow(root: string, signal: AbortSignal): Promise<FileStates> {
  const states = new Map<string, FileState>();
  // The loop also visits what it adds.
  const folders = [''];
  for (const folder of folders) {
    await eachOf(await readdir(below(root, folder), 'latin1'), FILES_AT_ONCE, signal, async (name) => {
      signal.throwIfAborted();
      const state = await stateOf(below(root, folder + name));
      if (state !== undefined) {
        states.set(folder + name, state);
      }
      if (state?.content === FOLDER) {
        folders.push(`${folder}${name}/`);
      }
    });
  }
  return states;
}

export function listOfFiles(states: FileStates): FileList {
  return [...states]
    .filter(([, { content }]) => content !== FOLDER)
    .map(([path, { content }]) => [path, content]);
}

export function below(root: string, path: string): Buffer {
  return Buffer.concat([Buffer.from(`${root}/`), bytesOf(path)]);
}
