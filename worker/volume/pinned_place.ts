// Opens a place inside a volume once, without leaving the volume. A container may replace any name there by a link at any
// time, so later work must use the open place, and never its path.
import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { relative } from 'node:path';
import { assert } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { O_PATH, pathOfOpen } from '../../shared/system_calls/open_file.ts';
import { badVolume } from './errors.ts';

/**
 * Waits on Node's threads, unlike `openInRoot`, because the volume may be on a dead file server.
 * @param mountpoint no container can replace it
 * @param place the mountpoint, or a file or folder below it whose path had no link when it was checked
 * @param work gets a path that leads to the same file until the work ends, in this process only
 * @throws SkeinError `bad-volume` if the place is gone, or its path has a link now
 */
export async function withPinnedPlace<T>(
  mountpoint: string,
  place: string,
  work: (path: string) => Promise<T>,
): Promise<T> {
  const subpath = relative(mountpoint, place);
  if (subpath === '') {
    return work(mountpoint);
  }
  const names = subpath.split('/');
  assert(!names.includes('..'), 'the place is inside the volume');
  let pinned = await open(mountpoint, O_PATH);
  try {
    for (const name of names) {
      const next = await openUnlessLink(pinned, name);
      if (next === undefined) {
        throw badVolume(`the subpath ${subpath} was removed or replaced by a link meanwhile: try again`);
      }
      const parent = pinned;
      pinned = next;
      await parent.close();
    }
    return await work(pathOfOpen(pinned.fd));
  } finally {
    await pinned.close();
  }
}

async function openUnlessLink(parent: FileHandle, name: string): Promise<FileHandle | undefined> {
  let file: FileHandle | undefined;
  try {
    file = await open(`${pathOfOpen(parent.fd)}/${name}`, O_PATH | constants.O_NOFOLLOW);
    if (!(await file.stat()).isSymbolicLink()) {
      return file;
    }
  } catch (error) {
    if (!hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      await file?.close();
      throw error;
    }
  }
  await file?.close();
  return undefined;
}
