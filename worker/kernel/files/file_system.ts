// Mounts file systems by fsopen, fsconfig, fsmount and move_mount. They take one option at a time, and so say which one is
// wrong. mount(2) only answers EINVAL. Every call may wait for a disk or server.
import { closeSync, readSync } from 'node:fs';
import koffi from 'koffi';
import { SkeinError } from '../../../shared/errors.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { check } from '../../../shared/system_calls/libc.ts';

/** The same on every architecture that Node runs on. */
const SYSCALL = { moveMount: 429n, fsopen: 430n, fsconfig: 431n, fsmount: 432n } as const;
/** linux/mount.h */
const FSOPEN_CLOEXEC = 1;
const FSMOUNT_CLOEXEC = 1;
const CONFIG = { flag: 0, text: 1, create: 6 } as const;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
const AT_FDCWD = -100;
/** Options that belong to the mount. The kernel's default is relatime. */
const ATTRIBUTES: Readonly<Record<string, number>> = {
  ro: 0x1,
  nosuid: 0x2,
  nodev: 0x4,
  noexec: 0x8,
  noatime: 0x10,
  strictatime: 0x20,
  nodiratime: 0x80,
};
/** Options that every file system has. `ro` is also an option of the mount. */
const OF_ALL = ['ro', 'rw', 'sync', 'async', 'dirsync', 'lazytime', 'nolazytime', 'mand', 'nomand'];
/** A file system has one or two messages for a mount that fails. */
const MESSAGES_MAX = 8;
const MESSAGE_BYTES = 512;

const libc = koffi.load('libc.so.6');
const fsopen: (number: bigint, type: string, flags: number) => number = libc.func(
  'int64_t syscall(int64_t number, const char *type, uint32_t flags)',
);
const fsconfig: (
  number: bigint,
  fd: number,
  command: number,
  key: string | null,
  value: string | null,
  rest: number,
) => number = libc.func(
  'int64_t syscall(int64_t number, int fd, uint32_t command, const char *key, const char *value, int rest)',
);
const fsmount: (number: bigint, fd: number, flags: number, attributes: number) => number = libc.func(
  'int64_t syscall(int64_t number, int fd, uint32_t flags, uint32_t attributes)',
);
const moveMount: (
  number: bigint,
  from: number,
  fromPath: string,
  to: number,
  toPath: string,
  flags: number,
) => number = libc.func(
  'int64_t syscall(int64_t number, int from, const char *from_path, int to, const char *to_path, uint32_t flags)',
);

export interface FileSystemMount {
  /** The kernel's name, e.g. `nfs`. */
  readonly type: string;
  readonly source: string;
  readonly target: string;
  /** Options that every file system knows, e.g. `ro` or `noexec`. */
  readonly flags: readonly string[];
  /** Options of this file system, as `name` or `name=value`. */
  readonly data: readonly string[];
}

/**
 * Mounts a file system. Blocks the calling thread until then.
 * @throws SkeinError with the errno's name as code, and with the kernel's message in `data.words`, if there is one. It holds no
 * values of options.
 */
export function mountFileSystem({ type, source, target, flags, data }: FileSystemMount): void {
  const context = check(fsopen(SYSCALL.fsopen, type, FSOPEN_CLOEXEC), 'fsopen', type);
  try {
    const set = (key: string, value?: string): void => {
      const command = value === undefined ? CONFIG.flag : CONFIG.text;
      const result = fsconfig(SYSCALL.fsconfig, context, command, key, value ?? null, 0);
      explain(context, () => check(result, 'fsconfig', `${type} option "${key}"`));
    };
    set('source', source);
    for (const flag of flags.filter((one) => OF_ALL.includes(one))) {
      set(flag);
    }
    for (const option of data) {
      const [, key = option, value] = /^([^=]+)=(.*)$/s.exec(option) ?? [];
      set(key, value);
    }
    const made = fsconfig(SYSCALL.fsconfig, context, CONFIG.create, null, null, 0);
    explain(context, () => check(made, 'mount', source));
    const attributes = flags.reduce((bits, flag) => bits | (ATTRIBUTES[flag] ?? 0), 0);
    const mount = check(fsmount(SYSCALL.fsmount, context, FSMOUNT_CLOEXEC, attributes), 'fsmount', source);
    try {
      const moved = moveMount(SYSCALL.moveMount, mount, '', AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH);
      check(moved, 'move_mount', target);
    } finally {
      closeSync(mount);
    }
  } finally {
    closeSync(context);
  }
}

/** Adds the file system's own message to the error, as `data.words`. */
function explain(context: number, call: () => void): void {
  try {
    call();
  } catch (error) {
    const words = messagesOf(context).join('; ');
    if (!(error instanceof SkeinError) || words === '') {
      throw error;
    }
    const { kind, code, message, data } = error;
    throw new SkeinError(kind, code, `${message}: ${words}`, { data: { ...data, words } });
  }
}

/** Reads the messages. Each read returns one, as `e nfs: text`. */
function messagesOf(context: number): readonly string[] {
  const messages: string[] = [];
  const buffer = Buffer.alloc(MESSAGE_BYTES);
  try {
    while (messages.length < MESSAGES_MAX) {
      const length = readSync(context, buffer);
      messages.push(
        buffer
          .toString('utf8', 0, length)
          .replace(/^[ewi] (?:\w+: )?/, '')
          .trim(),
      );
    }
  } catch (error) {
    if (!hasErrno(error, 'ENODATA', 'EMSGSIZE')) {
      throw error;
    }
  }
  return messages;
}
