// Adds up the sizes of all files below a directory.
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { withoutLinks } from '../mounts/linkless.ts';

/** Files checked at the same time. All file calls of this process share a few threads. */
const BATCH = 16;

/** In bytes. A file with several names counts once. 0 if there is no such directory. */
export async function treeSize(root: string, signal?: AbortSignal): Promise<number> {
  const seen = new Set<string>();
  const folders = [root];
  let bytes = 0;
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    const names = await entries(folder);
    for (let at = 0; at < names.length; at += BATCH) {
      signal?.throwIfAborted();
      const paths = names.slice(at, at + BATCH).map((name) => join(folder ?? '', name));
      const found = await Promise.all(paths.map(statOf));
      for (const [index, status] of found.entries()) {
        if (status?.isDirectory() === true) {
          folders.push(paths[index] ?? '');
        } else if (status?.isFile() === true && !seen.has(`${status.dev}:${status.ino}`)) {
          bytes += status.size;
          if (status.nlink > 1) {
            seen.add(`${status.dev}:${status.ino}`);
          }
        }
      }
    }
  }
  return bytes;
}

/** Like `treeSize`, for a directory in which a container may replace a folder by a link meanwhile. */
export function liveTreeSize(root: string, signal?: AbortSignal): Promise<number> {
  return withoutLinks(root, (path) => treeSize(path, signal)).catch((error: unknown) => gone(error, 0));
}

/** A directory that was removed meanwhile counts as empty. */
async function entries(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch((error: unknown) => gone(error, []));
}

async function statOf(path: string) {
  return lstat(path).catch((error: unknown) => gone(error, undefined));
}

function gone<T>(error: unknown, instead: T): T {
  if (hasErrno(error, 'ENOENT', 'ENOTDIR', 'ELOOP')) {
    return instead;
  }
  throw error;
}
