// File calls that Node lacks: device nodes, extended attributes, exact times, holes, exchange, locks, and syncfs.
import koffi from 'koffi';
import { kernelError } from './errors.ts';
import { check, lastErrno } from './libc.ts';

const libc = koffi.load('libc.so.6');
const mknodCall = bindMknod();
const lsetxattrCall = libc.func(
  'int lsetxattr(const uint8_t *path, const char *name, const uint8_t *value, size_t size, int flags)',
);
const utimensatCall = libc.func(
  'int utimensat(int directory, const uint8_t *path, const int64_t *times, int flags)',
);
const renameat2Call = libc.func(
  'int renameat2(int from, const uint8_t *path, int to, const uint8_t *other, unsigned int flags)',
);
const fallocateCall = libc.func('int fallocate(int fd, int mode, int64_t offset, int64_t length)');
const flockCall = libc.func('int flock(int fd, int operation)');
const syncfsCall = libc.func('int syncfs(int fd)');
const fcntlCall = libc.func('int fcntl(int fd, int command, int value)');

/** File types of mknod(2), from sys/stat.h. */
export const FILE_TYPE = { fifo: 0o010000, character: 0o020000, block: 0o060000 } as const;

const F_SETPIPE_SZ = 1031;
/** FALLOC_FL_PUNCH_HOLE, which needs FALLOC_FL_KEEP_SIZE. */
const PUNCH_HOLE = 0x03;
const LOCK_EX = 2;
const LOCK_NB = 4;
const EWOULDBLOCK = 11;
const AT_FDCWD = -100;
const RENAME_EXCHANGE = 2;
const AT_SYMLINK_NOFOLLOW = 0x100;
const NO_BYTES = Buffer.alloc(1);

/** A path in the file system's own bytes, which need not be text. */
export type Path = string | Uint8Array;

/** Adds the closing zero that the C library needs. */
export function terminated(path: Path): Uint8Array {
  return typeof path === 'string'
    ? Buffer.from(`${path}\0`)
    : Buffer.concat([path, NO_BYTES], path.length + 1);
}

export function shown(path: Path): string {
  return typeof path === 'string' ? path : Buffer.from(path).toString();
}

/** Before version 2.33, glibc exports only `__xmknod`. Its first argument is 0 on x86-64 and arm64. */
function bindMknod(): (path: Uint8Array, mode: number, device: bigint) => number {
  try {
    return libc.func('int mknod(const uint8_t *path, uint32_t mode, uint64_t device)');
  } catch {
    const call = libc.func(
      'int __xmknod(int version, const uint8_t *path, uint32_t mode, const uint64_t *device)',
    );
    return (path, mode, device) => call(0, path, mode, BigUint64Array.of(device));
  }
}

/** Like makedev(3) of glibc. */
function deviceNumber(major: number, minor: number): bigint {
  const [high, low] = [BigInt(major), BigInt(minor)];
  return (
    ((high & 0xfffff000n) << 32n) | ((high & 0xfffn) << 8n) | ((low & 0xffffff00n) << 12n) | (low & 0xffn)
  );
}

/** Creates a device node or FIFO. overlayfs reads a 0/0 character device as a deleted file. */
export function mknod(path: Path, type: number, mode: number, major: number, minor: number): void {
  const result: number = mknodCall(terminated(path), type | mode, deviceNumber(major, minor));
  if (result < 0) {
    throw kernelError('mknod', lastErrno(), shown(path));
  }
}

/** Sets an extended attribute. Does not follow links. */
export function lsetxattr(path: Path, name: string, value: Uint8Array): void {
  const result: number = lsetxattrCall(terminated(path), name, value, value.length, 0);
  if (result < 0) {
    throw kernelError('lsetxattr', lastErrno(), `${name} of ${shown(path)}`);
  }
}

/** Sets both times, exact to the nanosecond, which Node's own calls are not. Does not follow links. */
export function setFileTime(path: Path, seconds: number, nanoseconds: number): void {
  const time = [BigInt(seconds), BigInt(nanoseconds)];
  const times = BigInt64Array.from([...time, ...time]);
  const result: number = utimensatCall(AT_FDCWD, terminated(path), times, AT_SYMLINK_NOFOLLOW);
  if (result < 0) {
    throw kernelError('utimensat', lastErrno(), shown(path));
  }
}

/** Frees a range of an open file, which then reads as zeros. Returns false if the file system cannot. */
export function punchHole(descriptor: number, offset: number, length: number): boolean {
  return fallocateCall(descriptor, PUNCH_HOLE, offset, length) === 0;
}

/** Exchanges two files or directories atomically. */
export function exchange(path: string, other: string): void {
  const [one, two] = [terminated(path), terminated(other)];
  check(renameat2Call(AT_FDCWD, one, AT_FDCWD, two, RENAME_EXCHANGE), 'renameat2', `${path} and ${other}`);
}

/** Lets a pipe hold more bytes, so that its two processes take turns less often. Does nothing if the kernel refuses. */
export function growPipe(descriptor: number, bytes: number): void {
  fcntlCall(descriptor, F_SETPIPE_SZ, bytes);
}

/** Takes an exclusive lock, which lasts until the descriptor is closed. Returns false if another process has it. */
export function tryLock(descriptor: number): boolean {
  const result: number = flockCall(descriptor, LOCK_EX | LOCK_NB);
  if (result < 0 && lastErrno() === EWOULDBLOCK) {
    return false;
  }
  check(result, 'flock', `descriptor ${descriptor}`);
  return true;
}

/**
 * Resolves when everything written to the descriptor's file system is on the disk. Also rejects if an earlier write has
 * failed since the descriptor was opened. Uses a thread of Node's pool meanwhile.
 */
export function syncFileSystem(descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => {
    syncfsCall.async(descriptor, (error: unknown, result: number) => {
      if (result === 0) {
        resolve();
      } else {
        // The errno is only valid during this callback.
        reject(error ?? kernelError('syncfs', lastErrno(), `descriptor ${descriptor}`));
      }
    });
  });
}
