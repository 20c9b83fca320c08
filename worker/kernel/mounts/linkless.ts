// Mounts on which the kernel follows no symbolic link and opens no device. Work by path cannot leave such a mount, whatever
// a container changes in it meanwhile. Needs root and Linux 5.14. Without them, the work gets the folders as they are.
import { closeSync } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { O_PATH, pathOfOpen } from '../../../shared/system_calls/open_file.ts';
import { attachMount, cloneMount, MOUNT_ATTR, setMountAttributes } from './mount.ts';
import { enterOwnMounts, MountView } from './mount_namespace.ts';

/**
 * The mount belongs to no namespace, so it ends with the work or with this process.
 * @param work gets a path of the folder, which child processes can use too
 */
export async function withoutLinks<T>(folder: string, work: (path: string) => Promise<T>): Promise<T> {
  const opened = await open(folder, O_PATH);
  let tree: number | undefined;
  try {
    tree = linklessMount(pathOfOpen(opened.fd));
    return await work(`/proc/${process.pid}/fd/${tree ?? opened.fd}`);
  } finally {
    if (tree !== undefined) {
      closeSync(tree);
    }
    await opened.close();
  }
}

/**
 * For programs that need the folders under their real paths.
 * @param folders missing ones are left out
 * @param work gets a mount namespace for `spawnProcess`
 */
export async function withLinklessView<T>(
  folders: readonly string[],
  signal: AbortSignal,
  work: (view: MountView | undefined) => Promise<T>,
): Promise<T> {
  // This also waits for a dead file server, which would otherwise stop the main thread.
  const found = await untilAborted(
    Promise.all(folders.map((folder) => stat(folder).catch(() => undefined))),
    signal,
  );
  const present = folders.filter((_, at) => found[at] !== undefined);
  const view = present.length > 0 && process.getuid?.() === 0 ? linklessView(present) : undefined;
  try {
    return await work(view);
  } finally {
    view?.close();
  }
}

function linklessView(folders: readonly string[]): MountView {
  return MountView.andBack(() => {
    enterOwnMounts();
    for (const folder of folders) {
      const tree = linklessMount(folder);
      if (tree !== undefined) {
        try {
          attachMount(tree, folder);
        } finally {
          closeSync(tree);
        }
      }
    }
    return new MountView();
  });
}

/** The caller must close the descriptor. Undefined if this process or this kernel cannot make such a mount. */
function linklessMount(folder: string): number | undefined {
  let tree: number | undefined;
  try {
    tree = cloneMount(folder, { isRecursive: true });
    setMountAttributes(tree, { set: MOUNT_ATTR.NOSYMFOLLOW | MOUNT_ATTR.NODEV });
    return tree;
  } catch (error) {
    if (tree !== undefined) {
      closeSync(tree);
    }
    // Linux 5.12 and 5.13 have the second call, but not the attribute.
    if (hasErrno(error, 'ENOSYS', tree === undefined ? 'EPERM' : 'EINVAL')) {
      return undefined;
    }
    throw error;
  }
}
