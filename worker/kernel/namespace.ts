// Creates, enters and removes network namespaces. A bind mount keeps a namespace alive while no process is in it. The home
// namespace is the one in which skeind was started, which need not be that of pid 1.
import { closeSync, existsSync, mkdirSync, openSync, rmSync, statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { assert } from '../../shared/errors.ts';
import { once } from '../../shared/once.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { check, raw } from '../../shared/system_calls/libc.ts';
import { MNT, MS, mount, umount2 } from './mounts/mount.ts';

/** From linux/sched.h. */
const CLONE_NEWNET = 0x40000000;
/** The namespace of the calling thread. Other threads stay in theirs while this one is in another. */
const OWN_NAMESPACE = '/proc/thread-self/ns/net';
/** File system type of a pinned namespace (linux/magic.h). */
const NSFS_MAGIC = 0x6e736673;
/** Mounts on one file that `removeNamespace` removes. Interrupted runs may leave a few. */
const STACKED_MOUNTS_MAX = 16;

/** A namespace, by the path of its file or by an open descriptor. */
export type NamespaceRef = string | number;

/** Descriptors of the namespaces that this thread is in. The innermost is last. */
const entered: number[] = [];

/** A descriptor of the home namespace. It stays open while the process lives. */
export const homeNamespace = once(() => openSync(OWN_NAMESPACE, 'r'));

/** Opens the file of a namespace. The caller must close the descriptor. */
export function openNamespace(path: string): number {
  return openSync(path, 'r');
}

/** Whether `path` is a pinned namespace. After a reboot only a plain file is left of it. */
export function isNamespace(path: string): boolean {
  try {
    // Most paths are new, and an exception costs more than a second call.
    return existsSync(path) && statfsSync(path).type === NSFS_MAGIC;
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return false;
    }
    throw error;
  }
}

/**
 * Creates a network namespace and pins it at `path`. It only has `lo`, which is down. This thread enters the new namespace
 * for a moment, so no child process is needed.
 * @param made descriptor of a new namespace to pin instead
 * @throws when `path` is a pinned namespace already
 */
export function createNamespace(path: string, made?: number): void {
  assert(!isNamespace(path), `${path} is a namespace already`);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  closeSync(openSync(path, 'a', 0o600));
  if (made !== undefined) {
    mount(`/proc/self/fd/${made}`, path, '', MS.BIND);
    return;
  }
  const back = entered.at(-1) ?? homeNamespace();
  check(raw.unshare(CLONE_NEWNET), 'unshare', 'network namespace');
  try {
    mount(OWN_NAMESPACE, path, '', MS.BIND);
  } finally {
    returnTo(back);
  }
}

/** Unpins a namespace. The kernel deletes it when nobody uses it. Does nothing if it is gone. */
export function removeNamespace(path: string): void {
  if (!existsSync(path)) {
    return;
  }
  for (let round = 0; round < STACKED_MOUNTS_MAX && isNamespace(path); round += 1) {
    umount2(path, MNT.DETACH);
  }
  rmSync(path, { force: true });
}

/**
 * Runs `action` with this thread inside the namespace. Sockets and child processes that it makes belong to the namespace.
 * `action` must be synchronous, because other work would run in the namespace meanwhile. Calls may nest. If the thread cannot
 * return, the process ends, because all later work would happen in the wrong namespace.
 */
export function inNamespace<T>(ref: NamespaceRef, action: () => T): T {
  const back = entered.at(-1) ?? homeNamespace();
  const target = typeof ref === 'number' ? ref : openNamespace(ref);
  try {
    check(raw.setns(target, CLONE_NEWNET), 'setns', String(ref));
    entered.push(target);
    try {
      const result = action();
      assert(!(result instanceof Promise), 'inNamespace needs a synchronous function');
      return result;
    } finally {
      entered.pop();
      returnTo(back);
    }
  } finally {
    if (typeof ref !== 'number') {
      closeSync(target);
    }
  }
}

function returnTo(descriptor: number): void {
  if (raw.setns(descriptor, CLONE_NEWNET) < 0) {
    process.stderr.write('skeind: cannot return to its own network namespace; stopping\n');
    process.abort();
  }
}
