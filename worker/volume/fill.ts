// Fills an empty volume with the image's files at the mount's target. After a failure the volume is empty again.
import { chmod, chown, lstat, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { withoutLinks } from '../kernel/mounts/linkless.ts';
import { copyTree } from './copy_tree.ts';

/**
 * Begins the name of the directory for the copy. It is inside the volume, because files can only be moved within one file
 * system. Each node has its own, as several nodes may fill a volume on a server at the same time. A volume with nothing but
 * such directories counts as empty.
 */
const COPYING = '.skein-copying-';

/** `not-permitted`: the volume is read-only, or its server does not let root write or give files away. */
export type Filled = 'filled' | 'not-needed' | 'not-permitted';

/**
 * Copies the files, and the owner and mode of the directory.
 * @param target from `withPinnedPlace`
 * @param source directory on this host, already resolved inside the image's root
 * @throws SkeinError `volume-not-filled`, or the signal's reason
 */
export async function fill(
  clock: Clock,
  target: string,
  source: string,
  signal: AbortSignal,
): Promise<Filled> {
  try {
    if (!(await isDirectory(source)) || !(await isEmpty(target))) {
      return 'not-needed';
    }
    // A container that uses the volume can replace the copy, or a part of it, by a link.
    await withoutLinks(target, (linkless) => copyInto(clock, linkless, source, signal));
    return 'filled';
  } catch (error) {
    if (hasErrno(error, 'EROFS', 'EACCES', 'EPERM')) {
      return 'not-permitted';
    }
    throw error;
  }
}

async function copyInto(clock: Clock, target: string, source: string, signal: AbortSignal): Promise<void> {
  const copy = join(target, `${COPYING}${hostname()}`);
  try {
    const { uid, gid } = await stat(source);
    await rm(copy, { recursive: true, force: true });
    await mkdir(copy);
    await chown(copy, uid, gid);
    await copyTree(clock, source, copy, signal);
    await moveInto(target, copy);
  } finally {
    await rm(copy, { recursive: true, force: true }).catch((error: unknown) => {
      if (!hasErrno(error, 'EROFS', 'EACCES', 'EPERM')) {
        throw error;
      }
    });
  }
}

export async function isEmpty(directory: string): Promise<boolean> {
  return (await readdir(directory)).every((name) => name.startsWith(COPYING));
}

/** Moves the files one by one, because another container may use the directory. Does nothing if that has written to it. */
async function moveInto(target: string, copy: string): Promise<void> {
  if (await isEmpty(target)) {
    const { uid, gid, mode } = await stat(copy);
    await chown(target, uid, gid);
    await chmod(target, mode & 0o7777);
    for (const name of await readdir(copy)) {
      await rename(join(copy, name), join(target, name));
    }
  }
}

async function isDirectory(path: string): Promise<boolean> {
  try {
    return (await lstat(path)).isDirectory();
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return false;
    }
    throw error;
  }
}
