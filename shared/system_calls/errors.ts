// Turns the errno of a system call into a SkeinError. Its code is the name of the errno (EBUSY, ENOENT, EPERM …), and its
// message names the call and its object.
import { constants } from 'node:os';
import { getSystemErrorMap } from 'node:util';
import { type ErrorKind, SkeinError } from '../errors.ts';

/** Node.js builds this map anew for each call. */
const SYSTEM_ERRORS = getSystemErrorMap();

const KIND_OF: Readonly<Record<string, ErrorKind>> = {
  ENOENT: 'not-found',
  ENODEV: 'not-found',
  ESRCH: 'not-found',
  EEXIST: 'already-exists',
  EBUSY: 'conflict',
  EADDRINUSE: 'conflict',
  EPERM: 'denied',
  EACCES: 'denied',
  EINVAL: 'invalid',
  ENOMEM: 'exhausted',
  ENOSPC: 'exhausted',
  EMFILE: 'exhausted',
  ENFILE: 'exhausted',
  EAGAIN: 'timeout',
  ENOTSUP: 'not-implemented',
};

/** The name of an errno, e.g. `EBUSY` for 16. `E<number>` if Node does not know it. */
export function errnoName(errno: number): string {
  return (
    SYSTEM_ERRORS.get(-errno)?.[0] ??
    Object.entries(constants.errno).find(([, value]) => value === errno)?.[0] ??
    `E${errno}`
  );
}

/** The text of an errno, by its name. Empty if Node does not know it. */
export function errnoText(name: string): string {
  return [...SYSTEM_ERRORS.values()].find(([known]) => known === name)?.[1] ?? '';
}

/**
 * @param call the system call, e.g. `umount2`
 * @param subject the path, interface or address of the call
 */
export function kernelError(call: string, errno: number, subject: string, hint = ''): SkeinError {
  const name = errnoName(errno);
  const text = SYSTEM_ERRORS.get(-errno)?.[1] ?? 'unknown error';
  const advice =
    hint !== ''
      ? hint
      : name === 'EPERM' || name === 'EACCES'
        ? 'skeind must run as root with CAP_SYS_ADMIN and CAP_NET_ADMIN'
        : '';
  return new SkeinError(
    KIND_OF[name] ?? 'internal',
    name,
    `${call} ${subject}: ${text} (${name})${advice === '' ? '' : `; ${advice}`}`,
    { data: { call, subject, errno: String(errno) } },
  );
}

/** Whether `error` has one of these errno names, as a SkeinError or as an error of Node. */
export function hasErrno(error: unknown, ...names: readonly string[]): boolean {
  return (
    error instanceof Error && 'code' in error && typeof error.code === 'string' && names.includes(error.code)
  );
}
