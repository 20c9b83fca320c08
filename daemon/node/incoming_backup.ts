// Stores a backup that a client sends in a file below the daemon's root, until the manager has read it. The file
// stays sealed.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { newId } from '../../shared/ids.ts';
import { pipeToFile } from '../../shared/pipe_to_file.ts';
import type { Random } from '../../shared/random.ts';
import { noRoomForBackup } from './errors.ts';

const DIRECTORY = 'restore';

/** Stores the backup in a file, and removes the file after the work. @throws SkeinError `no-room-for-backup` */
export async function withBackupFile<T>(
  { random }: { readonly random: Random },
  { root }: { readonly root: string },
  backup: Readable,
  work: (file: string) => Promise<T>,
): Promise<T> {
  const directory = join(root, DIRECTORY);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const file = join(directory, newId(random));
  try {
    await pipeToFile([backup], file, { mode: 0o600 }).catch((error: unknown) => {
      throw error instanceof Error && 'code' in error && error.code === 'ENOSPC'
        ? noRoomForBackup(directory, error)
        : error;
    });
    return await work(file);
  } finally {
    await rm(file, { force: true });
  }
}

/** Removes backups that a killed daemon left behind. */
export async function removeBackupFiles(root: string): Promise<void> {
  await rm(join(root, DIRECTORY), { recursive: true, force: true });
}
