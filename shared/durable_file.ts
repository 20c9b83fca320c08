// Replaces small files so that a crash or a power cut leaves the old content or the new one, and never part of either.
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Only the daemon's user may read and write. */
const FILE_MODE = 0o600;

/** The file that an interrupted `writeDurably` may leave. */
export function unfinishedName(path: string): string {
  return `${path}.next`;
}

/**
 * Writes a file beside the old one, syncs it and renames it. It also syncs the directory, because the new name may be lost
 * otherwise (fsync(2)). Writers of the same path must take turns.
 */
export async function writeDurably(path: string, content: string | Uint8Array, mode?: number): Promise<void> {
  const next = unfinishedName(path);
  const create = () => open(next, 'wx', FILE_MODE);
  // An interrupted write may have left a file with another mode.
  const file = await create().catch(() => rm(next, { force: true }).then(create));
  try {
    await file.writeFile(content);
    if (mode !== undefined) {
      await file.chmod(mode);
    }
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(next, path);
  await syncDirectory(dirname(path));
}

/** Makes new, changed and removed names in the directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
