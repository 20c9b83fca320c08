// Opens the root directory of a container, in the helper process. The root of a stopped container is mounted in a namespace of the
// helper's own, so nothing is left if the helper or skeind is killed.
import { closeSync, constants, mkdirSync, openSync, rmdirSync, rmSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { inDirectory } from '../../shared/file_tree/open_directory.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { enterOwnMounts, openRootOf } from '../kernel/mounts/mount_namespace.ts';
import { MNT, MS, mount, umount2 } from '../kernel/mounts/mount.ts';
import { O_PATH, openInRoot, pathOfOpen } from '../../shared/system_calls/open_file.ts';
import type { IdMap } from '../../shared/system_calls/id_map.ts';
import { idMapOf } from '../kernel/process/user_namespace.ts';
import { notRunning } from '../plain_container/errors.ts';
import { mountRoot } from '../runtime/bundle/rootfs.ts';
import { type ProcessIdentity, isAlive } from '../runtime/host/process_identity.ts';
import type { FilePlace, StoppedPlace } from './file_request.ts';

/** Each start mounts these. As in Docker, a container has them from its creation on. */
const ENGINE_FILES = ['/etc/hostname', '/etc/hosts', '/etc/resolv.conf'];

export interface OpenPlace {
  /** Descriptor of the root directory. */
  readonly root: number;
  /** Where the root of a stopped container is mounted in this process's namespace. */
  readonly path?: string;
  /** Of a container that runs in a user namespace. */
  readonly idMap?: IdMap | undefined;
  close(): void;
}

export async function openPlace(place: FilePlace, container: string): Promise<OpenPlace> {
  switch (place.kind) {
    case 'running':
      return openRunning(place.process, container);
    case 'stopped':
      return openStopped(place);
    default:
      return openDirectory(place.path, place.process, container);
  }
}

async function openDirectory(
  path: string,
  init: ProcessIdentity | undefined,
  container: string,
): Promise<OpenPlace> {
  let root: number;
  try {
    root = openSync(path, O_PATH | constants.O_DIRECTORY);
  } catch (error) {
    throw init !== undefined && hasErrno(error, 'ENOENT') ? notRunning(container) : error;
  }
  try {
    // This fails if the container has ended. Its root may then have been unmounted before it was opened.
    const idMap = init && (await idsOf(init, container));
    return { root, idMap, close: () => closeSync(root) };
  } catch (error) {
    closeSync(root);
    throw error;
  }
}

async function openRunning(init: ProcessIdentity, container: string): Promise<OpenPlace> {
  let namespace: number;
  try {
    namespace = openSync(`/proc/${init.pid}/ns/mnt`, 'r');
  } catch (error) {
    throw hasErrno(error, 'ENOENT', 'ESRCH') ? notRunning(container) : error;
  }
  try {
    const idMap = await idsOf(init, container);
    // Checked after the namespace was opened: another process may have got the number before.
    if (!(await isAlive(init))) {
      throw notRunning(container);
    }
    const root = openRootOf(namespace);
    return { root, idMap, close: () => closeSync(root) };
  } finally {
    closeSync(namespace);
  }
}

function idsOf({ pid }: ProcessIdentity, container: string): Promise<IdMap | undefined> {
  return idMapOf(`/proc/${pid}`).catch(() => Promise.reject(notRunning(container)));
}

async function openStopped(place: StoppedPlace): Promise<OpenPlace> {
  const { staging, lowerDirs, writable } = place;
  enterOwnMounts();
  mkdirSync(staging, { recursive: true, mode: 0o700 });
  // A helper that was killed left its links to layers.
  rmSync(join(staging, 'l'), { recursive: true, force: true });
  const path = await mountRoot(staging, lowerDirs, writable);
  const root = openSync(path, O_PATH | constants.O_DIRECTORY);
  const close = (): void => {
    closeSync(root);
    umount2(path, MNT.DETACH);
    rmdirSync(path);
    rmSync(join(staging, 'l'), { recursive: true, force: true });
    rmdirSync(staging);
  };
  try {
    for (const file of ENGINE_FILES) {
      makeIfPossible(root, file);
    }
    const byDepth = place.mounts.toSorted((a, b) => depth(a.target) - depth(b.target));
    for (const one of byDepth) {
      mountVolume(root, one);
    }
    if (place.readOnly) {
      mount('none', path, '', MS.BIND | MS.REMOUNT | MS.RDONLY);
    }
    return { root, path, close };
  } catch (error) {
    close();
    throw error;
  }
}

function mountVolume(
  root: number,
  { source, target, readOnly, recursive }: StoppedPlace['mounts'][number],
): void {
  const status = statSync(source, { throwIfNoEntry: false });
  if (status === undefined) {
    // The start will create it, or say that it is missing.
    return;
  }
  const point = openOrMake(root, posix.normalize(`/${target}`), status.isDirectory());
  try {
    // The kernel can make only one mount read-only here, so what is mounted below it stays away.
    mount(source, pathOfOpen(point), '', MS.BIND | (recursive && !readOnly ? MS.REC : 0));
  } finally {
    closeSync(point);
  }
  if (readOnly) {
    const mounted = openInRoot(root, target, O_PATH);
    mount('none', pathOfOpen(mounted), '', MS.BIND | MS.REMOUNT | MS.RDONLY);
    closeSync(mounted);
  }
}

/** The image may have a dead link there, and a copy out of a container must work on a full disk. */
function makeIfPossible(root: number, path: string): void {
  try {
    closeSync(openOrMake(root, path, false));
  } catch (error) {
    if (!hasErrno(error, 'EEXIST', 'ENOTDIR', 'ELOOP', 'ENOSPC', 'EDQUOT')) {
      throw error;
    }
  }
}

/** Opens a mount point. Creates it if it is missing, as the start of the container does. */
function openOrMake(root: number, path: string, isDirectory: boolean): number {
  try {
    return openInRoot(root, path, O_PATH);
  } catch (error) {
    if (path === '/' || !hasErrno(error, 'ENOENT')) {
      throw error;
    }
  }
  const parent = openOrMake(root, posix.dirname(path), true);
  const made = inDirectory(parent, Buffer.from(posix.basename(path)).toString('latin1'));
  try {
    if (isDirectory) {
      mkdirSync(made, 0o755);
    } else {
      closeSync(openSync(made, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, 0o644));
    }
  } finally {
    closeSync(parent);
  }
  return openInRoot(root, path, O_PATH);
}

function depth(path: string): number {
  return path.split('/').length;
}
