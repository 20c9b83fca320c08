// Looks at files below a directory as a container sees them: no link leads out of it. Paths have one character for each byte.
import { closeSync, constants, openSync } from 'node:fs';
import { bytesOf } from '../../../shared/file_tree/names.ts';
import { namesIn } from '../../../shared/file_tree/open_directory.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { O_PATH, openInRoot } from '../../../shared/system_calls/open_file.ts';

export async function withRoot<T>(directory: string, work: (root: number) => T | Promise<T>): Promise<T> {
  const root = openSync(directory, O_PATH | constants.O_DIRECTORY);
  try {
    return await work(root);
  } finally {
    closeSync(root);
  }
}

/** Undefined if there is no such file. */
export function withFile<T>(
  root: number,
  path: string,
  flags: number,
  work: (file: number) => T,
): T | undefined {
  let file: number;
  try {
    file = openInRoot(root, bytesOf(`/${path}`), O_PATH | flags);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR', 'ELOOP')) {
      return undefined;
    }
    throw error;
  }
  try {
    return work(file);
  } finally {
    closeSync(file);
  }
}

export function isThere(root: number, path: string, flags = 0): boolean {
  return withFile(root, path, flags, () => true) ?? false;
}

export function isDirectoryAt(root: number, path: string): boolean {
  return isThere(root, path, constants.O_DIRECTORY);
}

export function namesAt(root: number, path: string): readonly string[] {
  return withFile(root, path, constants.O_DIRECTORY, namesIn) ?? [];
}
