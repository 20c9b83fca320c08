// Removes directories with fewer trips through the thread pool than Node's `rm`. The end of each container removes several.
import { readdir, rm, rmdir, unlink } from 'node:fs/promises';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

const SLASH = Buffer.from('/');

/**
 * Removes a directory with all that it holds. Follows no link inside. A missing directory is no error.
 * @param directory not a symbolic link
 */
export function removeTree(directory: string): Promise<void> {
  return remove(Buffer.from(directory), true);
}

/** Removes the chosen entries of a directory, with all that they hold. */
export function removeEntries(directory: string, isChosen: (name: string) => boolean): Promise<void> {
  return empty(Buffer.from(directory), isChosen).catch((error: unknown) =>
    hasErrno(error, 'ENOENT') ? undefined : Promise.reject(error),
  );
}

async function remove(path: Buffer, isDirectory: boolean): Promise<void> {
  try {
    await (isDirectory ? empty(path).then(() => rmdir(path)) : unlink(path));
  } catch (error) {
    if (!hasErrno(error, 'ENOENT', 'ENOTEMPTY', 'ENOTDIR', 'EISDIR')) {
      throw error;
    }
    // It is gone, or something has changed it meanwhile.
    await rm(path, { recursive: true, force: true });
  }
}

/** Names stay bytes, because those that a container chose need not be text. */
async function empty(directory: Buffer, isChosen: (name: string) => boolean = () => true): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true, encoding: 'buffer' });
  await Promise.all(
    entries
      .filter(({ name }) => isChosen(name.toString()))
      .map((entry) => remove(Buffer.concat([directory, SLASH, entry.name]), entry.isDirectory())),
  );
}
