// Mounts and unmounts in the namespace of the calling thread. Calls are synchronous, because they take microseconds. Unmounting a
// file system on a disk can take seconds, because the kernel first writes its data. For that there is `unmountAside`.
import { check, raw, rawUnmountAside } from '../../../shared/system_calls/libc.ts';

/** Flags of mount(2), from linux/mount.h. */
export const MS = {
  RDONLY: 0x1,
  NOSUID: 0x2,
  NODEV: 0x4,
  NOEXEC: 0x8,
  REMOUNT: 0x20,
  NOATIME: 0x400,
  NODIRATIME: 0x800,
  BIND: 0x1000,
  REC: 0x4000,
  PRIVATE: 0x40000,
  SLAVE: 0x80000,
  STRICTATIME: 0x1000000,
} as const;

/** Flags of umount2(2). */
export const MNT = { DETACH: 2, UMOUNT_NOFOLLOW: 8 } as const;

/** Attributes of mount_setattr(2). */
export const MOUNT_ATTR = { NODEV: 0x4, IDMAP: 0x100000, NOSYMFOLLOW: 0x200000 } as const;

/** The same on all architectures. */
const SYS = { OPEN_TREE: 428, MOVE_MOUNT: 429, MOUNT_SETATTR: 442 } as const;
/** From linux/mount.h and linux/fcntl.h. */
const AT_FDCWD = -100;
const AT_EMPTY_PATH = 0x1000;
const AT_RECURSIVE = 0x8000;
const OPEN_TREE_CLONE_CLOEXEC = 0x80001;
const MOVE_MOUNT_F_EMPTY_PATH = 4;

/**
 * @param type file system, e.g. `overlay`. Empty for bind mounts and remounts.
 * @param flags of `MS`, or-ed
 * @param data file system options, at most one page (4096 bytes, the kernel's limit)
 * @throws SkeinError with the errno's name as code (`EBUSY`, `ENOENT`, `EINVAL` …)
 */
export function mount(source: string, target: string, type: string, flags = 0, data = ''): void {
  const result = raw.mount(source, target, type === '' ? null : type, flags, data === '' ? null : data);
  check(result, 'mount', `${source} on ${target}`);
}

/** Makes a bind mount that belongs to no namespace yet. The caller must close the descriptor. */
export function cloneMount(source: string, { isRecursive }: { readonly isRecursive: boolean }): number {
  const flags = OPEN_TREE_CLONE_CLOEXEC | (isRecursive ? AT_RECURSIVE : 0);
  return check(raw.openTree(SYS.OPEN_TREE, AT_FDCWD, source, flags), 'open_tree', source);
}

/**
 * Adds attributes to all mounts of a tree, and makes them private.
 * @param tree from `cloneMount`
 * @param userNamespace a descriptor, for `MOUNT_ATTR.IDMAP`
 */
export function setMountAttributes(
  tree: number,
  { set, userNamespace = 0 }: { readonly set: number; readonly userNamespace?: number },
): void {
  const fields = BigUint64Array.from([set, 0, MS.PRIVATE, userNamespace], BigInt);
  const bytes = new Uint8Array(fields.buffer);
  const result = raw.mountSetattr(
    SYS.MOUNT_SETATTR,
    tree,
    '',
    AT_EMPTY_PATH | AT_RECURSIVE,
    bytes,
    bytes.length,
  );
  check(result, 'mount_setattr', 'a new mount');
}

/** @param tree from `cloneMount` */
export function attachMount(tree: number, target: string): void {
  check(
    raw.moveMount(SYS.MOVE_MOUNT, tree, '', AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH),
    'move_mount',
    target,
  );
}

/**
 * For mounts without a disk: tmpfs, bind mounts, namespaces.
 * @param flags of `MNT`, or-ed
 * @throws SkeinError `EBUSY` while in use (see `MNT.DETACH`), `EINVAL` when nothing is mounted there
 */
export function umount2(target: string, flags = 0): void {
  check(raw.umount2(target, flags), 'umount2', target);
}

/**
 * Like `umount2`, for file systems on a disk. That includes overlays, also with `MNT.DETACH`. Each call takes one of the four
 * threads that Node has for all files, so callers must limit how many run at once.
 */
export function unmountAside(target: string, flags = 0): Promise<void> {
  return new Promise((resolve, reject) => {
    rawUnmountAside(target, flags, (_failure, result) => {
      try {
        check(result, 'umount2', target);
        resolve();
      } catch (error) {
        reject(error);
      }
    });
  });
}
