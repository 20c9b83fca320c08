// Opens files as a container sees them, and changes a file by its open descriptor. So no path is looked up again that a container
// could have changed meanwhile.
import koffi from 'koffi';
import { hasErrno, kernelError } from './errors.ts';
import { type Path, shown, terminated } from './files.ts';
import { check, lastErrno } from './libc.ts';

/** From fcntl.h. Opens the place of a file without the right to read it. */
export const O_PATH = 0o10000000;
const O_CLOEXEC = 0o2000000;
/** The same on every architecture (Linux 5.6). */
const SYS_OPENAT2 = 437n;
/** linux/openat2.h */
const RESOLVE_NO_MAGICLINKS = 0x02n;
const RESOLVE_IN_ROOT = 0x10n;
const OPEN_HOW_BYTES = 24;
/** The kernel gives up when somebody renames or mounts during the search. Each attempt is a new search. */
const ATTEMPTS = 100;
/** XATTR_LIST_MAX and XATTR_SIZE_MAX. */
const ATTRIBUTE_MAX_BYTES = 64 * 1024;
const AT_FDCWD = -100;

const libc = koffi.load('libc.so.6');
const openat2 = libc.func(
  'int64_t syscall(int64_t number, int directory, const uint8_t *path, const uint8_t *how, size_t size)',
);
const llistxattr = libc.func('int64_t llistxattr(const uint8_t *path, uint8_t *list, size_t size)');
const lgetxattr = libc.func(
  'int64_t lgetxattr(const uint8_t *path, const uint8_t *name, uint8_t *value, size_t size)',
);
const setxattr = libc.func(
  'int setxattr(const uint8_t *path, const uint8_t *name, const uint8_t *value, size_t size, int flags)',
);
const utimensat = libc.func(
  'int utimensat(int directory, const uint8_t *path, const int64_t *times, int flags)',
);

const names = Buffer.alloc(ATTRIBUTE_MAX_BYTES);
const value = Buffer.alloc(ATTRIBUTE_MAX_BYTES);

/**
 * Opens a path inside `root`. Absolute links and `..` stay inside, and links of /proc to open files are refused.
 * @throws SkeinError with the errno's name
 */
export function openInRoot(root: number, path: Path, flags: number): number {
  const how = Buffer.alloc(OPEN_HOW_BYTES);
  how.writeBigUInt64LE(BigInt(flags | O_CLOEXEC), 0);
  how.writeBigUInt64LE(RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS, 16);
  for (let attempt = 1; ; attempt += 1) {
    const result = Number(openat2(SYS_OPENAT2, root, terminated(path), how, OPEN_HOW_BYTES));
    if (result >= 0) {
      return result;
    }
    const error = kernelError('open', lastErrno(), shown(path));
    if (attempt >= ATTEMPTS || !hasErrno(error, 'EAGAIN')) {
      throw error;
    }
  }
}

/** The path of an open file. The kernel takes the file itself, wherever it is now. */
export function pathOfOpen(descriptor: number): string {
  return `/proc/self/fd/${descriptor}`;
}

/** The extended attributes of a file. Does not follow a link. Empty where there are none, or the file is gone. */
export function attributesOf(path: Path): ReadonlyMap<string, Buffer> {
  const attributes = new Map<string, Buffer>();
  const bytes = terminated(path);
  const length = Number(llistxattr(bytes, names, names.length));
  for (let at = 0; at < length;) {
    const end = names.indexOf(0, at);
    const name = names.subarray(at, end + 1);
    const size = Number(lgetxattr(bytes, name, value, value.length));
    if (size >= 0) {
      attributes.set(names.toString('utf8', at, end), Buffer.from(value.subarray(0, size)));
    }
    at = end + 1;
  }
  return attributes;
}

/** Sets an extended attribute. @param path from `pathOfOpen` */
export function setAttribute(path: string, name: string, bytes: Uint8Array): void {
  const result: number = setxattr(terminated(path), terminated(name), bytes, bytes.length, 0);
  check(result, 'setxattr', `${name} of ${path}`);
}

/** Sets both times, exact to the nanosecond. @param path from `pathOfOpen` */
export function setTimesOfOpen(path: string, seconds: number, nanoseconds: number): void {
  const time = [BigInt(seconds), BigInt(nanoseconds)];
  const result: number = utimensat(AT_FDCWD, terminated(path), BigInt64Array.from([...time, ...time]), 0);
  check(result, 'utimensat', path);
}
