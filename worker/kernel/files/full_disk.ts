// Recognises the errors that a full disk causes.
import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

/** File systems refuse a new folder a little before their last block is taken. */
const LEAST_FREE_BYTES = 1024 * 1024;

export function isDiskFull(error: unknown): boolean {
  if (hasErrno(error, 'ENOENT')) {
    // Node's recursive mkdir reports ENOENT in place of ENOSPC.
    const { syscall, path } = error as NodeJS.ErrnoException;
    return syscall === 'mkdir' && path !== undefined && hasNoRoom(path);
  }
  return hasErrno(error, 'ENOSPC', 'EDQUOT');
}

/** For `catch`, after a write that must not keep a user from making room. Throws every other error. */
export function ignoreFullDisk(error: unknown): void {
  if (!isDiskFull(error)) {
    throw error;
  }
}

function hasNoRoom(path: string): boolean {
  try {
    const { bavail, bsize, blocks, files, ffree } = statfsSync(path);
    return (blocks > 0 && bavail * bsize < LEAST_FREE_BYTES) || (files > 0 && ffree === 0);
  } catch {
    return dirname(path) !== path && hasNoRoom(dirname(path));
  }
}
