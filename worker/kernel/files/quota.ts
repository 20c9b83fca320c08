// Limits the size of a directory by a project quota. ext4 and XFS have these quotas, if they are mounted with them. The
// directory gets the number of a project, and all files below it inherit the number.
import { type FileHandle, open } from 'node:fs/promises';
import koffi from 'koffi';
import { check, raw } from '../../../shared/system_calls/libc.ts';

/** The same on every architecture that Node runs on. */
const SYS_QUOTACTL_FD = 443n;
/** linux/quota.h */
const Q_SETQUOTA = 0x800008;
const PROJECT_QUOTA = 2;
const SET_PROJECT_QUOTA = (Q_SETQUOTA << 8) | PROJECT_QUOTA;
const QIF_BLIMITS = 1;
/** struct if_dqblk: limits in blocks of 1 KiB, and at the end a mask of the valid fields. */
const QUOTA_BYTES = 72;
const HARD_LIMIT_AT = 0;
const SOFT_LIMIT_AT = 8;
const VALID_AT = 64;
const BLOCK_BYTES = 1024n;
/** linux/fs.h: struct fsxattr */
const FS_IOC_FSGETXATTR = 0x801c581fn;
const FS_IOC_FSSETXATTR = 0x401c5820n;
const ATTRIBUTE_BYTES = 28;
const FLAGS_AT = 0;
const PROJECT_AT = 12;
const FS_XFLAG_PROJINHERIT = 0x200;

const libc = koffi.load('libc.so.6');
const quotactl: (number: bigint, fd: number, command: number, id: number, data: Uint8Array) => number =
  libc.func('int64_t syscall(int64_t number, int fd, uint32_t command, uint32_t id, uint8_t *data)');

/**
 * Limits the size of an empty directory. A second call changes the limit.
 * @param project a number that no other directory of the file system has
 * @throws SkeinError with the errno's name. `ENOTTY`, `EOPNOTSUPP` or `ESRCH` mean that the file system has no such quotas.
 */
export async function limitDirectory(path: string, project: number, bytes: number): Promise<void> {
  const directory = await open(path);
  try {
    setLimit(directory, path, project, bytes);
    const attributes = Buffer.alloc(ATTRIBUTE_BYTES);
    check(raw.ioctl(directory.fd, FS_IOC_FSGETXATTR, attributes), 'ioctl', path);
    attributes.writeUInt32LE(attributes.readUInt32LE(FLAGS_AT) | FS_XFLAG_PROJINHERIT, FLAGS_AT);
    attributes.writeUInt32LE(project, PROJECT_AT);
    check(raw.ioctl(directory.fd, FS_IOC_FSSETXATTR, attributes), 'ioctl', path);
  } finally {
    await directory.close();
  }
}

function setLimit(directory: FileHandle, path: string, project: number, bytes: number): void {
  const quota = Buffer.alloc(QUOTA_BYTES);
  const blocks = (BigInt(bytes) + BLOCK_BYTES - 1n) / BLOCK_BYTES;
  quota.writeBigUInt64LE(blocks, HARD_LIMIT_AT);
  quota.writeBigUInt64LE(blocks, SOFT_LIMIT_AT);
  quota.writeUInt32LE(QIF_BLIMITS, VALID_AT);
  check(quotactl(SYS_QUOTACTL_FD, directory.fd, SET_PROJECT_QUOTA, project, quota), 'quotactl_fd', path);
}
