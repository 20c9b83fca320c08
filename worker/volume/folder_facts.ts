// What a path of this host holds. These calls may hang on a dead file server.
import { opendir, realpath, stat } from 'node:fs/promises';
import { type Storage, storageOf } from '../../shared/model/volumes/storage.ts';
import { fileSystemOf } from '../kernel/mounts/mount_table.ts';

export async function storageAt(path: string): Promise<Storage> {
  // The mount table answers without a word to the server.
  if (storageOf(await fileSystemOf(path)) === 'shared') {
    return 'shared';
  }
  const real = await realpath(path);
  return (await stat(real)).isDirectory() ? storageOf(await fileSystemOf(real)) : 'none';
}

export async function hasEntries(path: string): Promise<boolean> {
  for await (const { name } of await opendir(path)) {
    if (name !== 'lost+found') {
      return true;
    }
  }
  return false;
}
