// Puts restored files in the place of a bound folder. A folder with files is renamed, and never written to.
import { chmod, chown, mkdir, readdir, realpath, rename, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { syncDirectory } from '../../shared/durable_file.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { mountsBelow } from '../kernel/mounts/mount_table.ts';
import { backupFailed } from './errors.ts';

const SCRATCH = '.skein-restore';

export interface FolderPlace {
  /** Without symbolic links. */
  readonly path: string;
  /** On the same file system. */
  readonly scratch: string;
  /** The top of a disk cannot be renamed. */
  readonly isMountPoint: boolean;
}

export async function findPlace(name: string): Promise<FolderPlace> {
  await mkdir(dirname(name), { recursive: true });
  const path = await realpath(name).catch(async () => join(await realpath(dirname(name)), basename(name)));
  const mounts = await mountsBelow(dirname(path));
  const isMountPoint = mounts.includes(path);
  if (mounts.some((point) => `${point}/`.startsWith(`${path}/`))) {
    await requireEmpty(path);
  }
  return { path, isMountPoint, scratch: isMountPoint ? join(path, SCRATCH) : path + SCRATCH };
}

export async function hasFiles(path: string): Promise<boolean> {
  return (await entriesIn(path)).some((name) => name !== SCRATCH && name !== 'lost+found');
}

/** @returns where the present folder is now, or empty */
export async function installFolder(
  { path, isMountPoint }: FolderPlace,
  restored: string,
  suffix: string,
): Promise<string> {
  if (isMountPoint) {
    await requireEmpty(path);
    const { uid, gid, mode } = await stat(restored);
    for (const name of await readdir(restored, { encoding: 'buffer' })) {
      const below = (folder: string) => Buffer.concat([Buffer.from(`${folder}/`), name]);
      await rename(below(restored), below(path));
    }
    await chown(path, uid, gid);
    await chmod(path, mode);
    await syncDirectory(path);
    return '';
  }
  const aside = (await entriesIn(path)).length > 0 ? `${path}.before-${suffix}` : '';
  if (aside !== '') {
    await rename(path, aside);
  }
  await rename(restored, path);
  await syncDirectory(dirname(path));
  return aside;
}

async function requireEmpty(path: string): Promise<void> {
  if (await hasFiles(path)) {
    throw backupFailed(
      `${path} cannot be set aside, because a disk is mounted there: move its files away, or restore with --as`,
    );
  }
}

function entriesIn(path: string): Promise<readonly string[]> {
  return readdir(path).catch((error: unknown) => (hasErrno(error, 'ENOENT') ? [] : Promise.reject(error)));
}
