// Files by their name in an open directory. A path through a directory that somebody else can change is looked up once, and then
// only its descriptor is used.
import { closeSync, constants, openSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { hasErrno } from '../system_calls/errors.ts';
import { pathOfOpen } from '../system_calls/open_file.ts';
import { bytesOf, textOf } from './names.ts';

const DIRECTORY = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;

/** Calls that do not follow links reach exactly this name. */
export function inDirectory(directory: number, name: string): Buffer {
  return bytesOf(`${pathOfOpen(directory)}/${name}`);
}

/** @throws an error with the code ENOTDIR or ELOOP if it is no directory */
export function openDirectory(parent: number, name: string): number {
  return openSync(inDirectory(parent, name), DIRECTORY);
}

/** All names, in the order of their bytes. */
export function namesIn(directory: number): readonly string[] {
  return readdirSync(inDirectory(directory, '.'), { encoding: 'buffer' }).map(textOf).sort();
}

/** Removes a file, or a directory with all that it has. Never follows a link. */
export function removeTree(parent: number, name: string): void {
  try {
    unlinkSync(inDirectory(parent, name));
    return;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return;
    }
    if (!hasErrno(error, 'EISDIR', 'EPERM')) {
      throw error;
    }
  }
  const directory = openDirectory(parent, name);
  try {
    for (const child of namesIn(directory)) {
      removeTree(directory, child);
    }
  } finally {
    closeSync(directory);
  }
  rmdirSync(inDirectory(parent, name));
}
