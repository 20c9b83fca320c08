// Finds a file of a container by its path, as the container sees it.
import { closeSync, constants, fstatSync, readFileSync, readlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { bytesOf, textOf } from '../../shared/file_tree/names.ts';
import { inDirectory } from '../../shared/file_tree/open_directory.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { O_PATH, openInRoot } from '../../shared/system_calls/open_file.ts';
import { noSuchFile } from './errors.ts';
import type { FileStat } from './file_request.ts';

/** As many as the kernel follows. */
const LINKS_MAX = 40;
/** Larger passwd and group files are not read. */
const ACCOUNT_FILE_MAX_BYTES = 4 * 1024 * 1024;
/** The container may have a pipe in place of a file. */
const READ_WITHOUT_WAITING = constants.O_RDONLY | constants.O_NONBLOCK;

/**
 * Looks at a file. A link is only followed if the path goes on behind it: `/link/` or `/link/.`.
 * @throws SkeinError `no-such-file`
 */
export function statFile(root: number, path: string, container: string): FileStat {
  const file = findFile(root, path, container);
  try {
    const status = fstatSync(file, { bigint: true });
    const nanoseconds = status.mtimeNs % 1_000_000_000n;
    return {
      name: posix.basename(`/${path}`) || '/',
      sizeBytes: Number(status.size),
      mode: Number(status.mode),
      modified: {
        seconds: Number((status.mtimeNs - nanoseconds) / 1_000_000_000n),
        nanoseconds: Number(nanoseconds),
      },
      linkTarget: status.isSymbolicLink() ? withoutLinks(root, path) : '',
    };
  } finally {
    closeSync(file);
  }
}

/** A descriptor of the place of a file. @throws SkeinError `no-such-file` */
export function findFile(
  root: number,
  path: string,
  container: string,
  flags = constants.O_NOFOLLOW,
): number {
  try {
    return openInRoot(root, bytesOf(`/${path}`), O_PATH | flags);
  } catch (error) {
    throw hasErrno(error, 'ENOENT', 'ENOTDIR', 'ELOOP', 'ENAMETOOLONG') ? noSuchFile(path, container) : error;
  }
}

/** The text of a small file such as /etc/passwd. Empty if there is none. */
export function readAccounts(root: number, path: string): string {
  let file: number;
  try {
    file = openInRoot(root, path, READ_WITHOUT_WAITING);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return '';
    }
    throw error;
  }
  try {
    const status = fstatSync(file);
    return status.isFile() && status.size <= ACCOUNT_FILE_MAX_BYTES ? readFileSync(file, 'utf8') : '';
  } finally {
    closeSync(file);
  }
}

/** The path after all links are followed. What it leads to need not exist. */
function withoutLinks(root: number, path: string): string {
  const waiting = path.split('/').reverse();
  const done: string[] = [];
  let links = 0;
  for (let part = waiting.pop(); part !== undefined; part = waiting.pop()) {
    if (part === '..') {
      done.pop();
    } else if (part !== '' && part !== '.') {
      const target = links < LINKS_MAX ? linkTarget(root, done.join('/'), part) : undefined;
      if (target === undefined) {
        done.push(part);
        continue;
      }
      links += 1;
      if (target.startsWith('/')) {
        done.length = 0;
      }
      waiting.push(...target.split('/').reverse());
    }
  }
  return `/${done.join('/')}`;
}

function linkTarget(root: number, directory: string, name: string): string | undefined {
  try {
    const parent = openInRoot(root, bytesOf(`/${directory}`), O_PATH);
    try {
      return textOf(readlinkSync(inDirectory(parent, name), 'buffer'));
    } finally {
      closeSync(parent);
    }
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR', 'EINVAL')) {
      return undefined;
    }
    throw error;
  }
}
