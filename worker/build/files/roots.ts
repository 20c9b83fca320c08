// Looks at files below a directory as a container sees them: no link leads out of it. Paths have one character for each byte.
import { closeSync, constants, openSync, readlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { SkeinError } from '../../../shared/errors.ts';
import { bytesOf, readable } from '../../../shared/file_tree/names.ts';
import { inDirectory, namesIn } from '../../../shared/file_tree/open_directory.ts';
import { statusOf } from '../../../shared/file_tree/tree_packer.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { O_PATH, openInRoot } from '../../../shared/system_calls/open_file.ts';

/** As many as the kernel follows. */
const LINKS_MAX = 40;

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

/** The path without links. It need not exist. @throws SkeinError `copy-target` */
export function followed(root: number, asked: string): string {
  const waiting = asked.split('/').reverse();
  let path = '/';
  let links = 0;
  while (waiting.length > 0) {
    const name = waiting.pop() || '.';
    const target = withFile(root, path, constants.O_DIRECTORY, (parent) =>
      statusOf(parent, name)?.isSymbolicLink() === true
        ? readlinkSync(inDirectory(parent, name), 'latin1')
        : undefined,
    );
    if (target === undefined) {
      path = posix.join(path, name);
      continue;
    }
    links += 1;
    if (links > LINKS_MAX) {
      throw new SkeinError('invalid', 'copy-target', `too many symbolic links in ${readable(asked)}`);
    }
    path = target.startsWith('/') ? '/' : path;
    waiting.push(...target.split('/').reverse());
  }
  return path;
}
