// Copies a program into memory and seals the copy, so that nobody can change it (memfd_create(2), fcntl(2), ioctl_iflags(2)).
import { writeFile } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { check, raw } from '../../../shared/system_calls/libc.ts';

/** From linux/memfd.h and linux/fcntl.h. */
const MFD_CLOEXEC = 0x1;
const MFD_ALLOW_SEALING = 0x2;
const F_ADD_SEALS = 1033;
/** No more seals, no shrinking, no growing, no writing. */
const ALL_SEALS = 0x1 | 0x2 | 0x4 | 0x8;
/** From linux/fs.h. */
const FS_IOC_SETFLAGS = 0x4008_6602;
const FS_IMMUTABLE_FL = 0x10;

export interface SealedCopy {
  /** Other processes of root can run the copy by this path, until `close` or the end of this process. */
  readonly path: string;
  close(): void;
}

/**
 * @param name appears in /proc only
 * @throws SkeinError of the kernel, if it cannot make a file in memory immutable
 */
export async function sealedCopy(source: string, name: string): Promise<SealedCopy> {
  const content = await readFile(source);
  const fd = check(raw.memfd_create(name, MFD_CLOEXEC | MFD_ALLOW_SEALING), 'memfd_create', name);
  try {
    await promisify(writeFile)(fd, content);
    check(raw.fcntl(fd, F_ADD_SEALS, ALL_SEALS), 'fcntl', `seals of ${name}`);
    // Seals protect only the bytes. A container could still keep the copy from running, by chmod or by opening it to write.
    const flags = new Uint8Array(Int32Array.of(FS_IMMUTABLE_FL, 0).buffer);
    check(raw.ioctl(fd, FS_IOC_SETFLAGS, flags), 'ioctl', `flags of ${name}`);
  } catch (error) {
    raw.close(fd);
    throw error;
  }
  return { path: `/proc/${process.pid}/fd/${fd}`, close: () => void raw.close(fd) };
}
