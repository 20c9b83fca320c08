// Calls of the C library that Node lacks, by koffi. Only this folder and worker/kernel use them. All except those named `Aside` are
// synchronous and run on the calling thread, because setns(2) changes one thread only.
import koffi from 'koffi';
import { kernelError } from './errors.ts';

const libc = koffi.load('libc.so.6');

type Call = (...args: readonly (number | bigint | string | Uint8Array | null)[]) => number;

function bind(definition: string): Call {
  const call: Call = libc.func(definition);
  return call;
}

/** They return -1 on failure. Then `lastErrno()` has the reason. */
export const raw = {
  mount: bind(
    'int mount(const char *source, const char *target, const char *type, unsigned long flags, const char *data)',
  ),
  umount2: bind('int umount2(const char *target, int flags)'),
  setns: bind('int setns(int fd, int type)'),
  unshare: bind('int unshare(int flags)'),
  chdir: bind('int chdir(const char *path)'),
  fchdir: bind('int fchdir(int fd)'),
  chroot: bind('int chroot(const char *path)'),
  pivot_root: bind('int pivot_root(const char *root, const char *old)'),
  socket: bind('int socket(int domain, int type, int protocol)'),
  bind: bind('int bind(int fd, const uint8_t *address, uint32_t length)'),
  getsockname: bind('int getsockname(int fd, uint8_t *address, uint8_t *length)'),
  connect: bind('int connect(int fd, const uint8_t *address, uint32_t length)'),
  listen: bind('int listen(int fd, int backlog)'),
  getsockopt: bind('int getsockopt(int fd, int level, int name, uint8_t *value, uint8_t *length)'),
  setsockopt: bind('int setsockopt(int fd, int level, int name, const uint8_t *value, uint32_t length)'),
  send: bind('int64_t send(int fd, const uint8_t *data, uint64_t length, int flags)'),
  sendto: bind(
    'int64_t sendto(int fd, const uint8_t *data, uint64_t length, int flags, const uint8_t *address, uint32_t size)',
  ),
  recv: bind('int64_t recv(int fd, uint8_t *data, uint64_t length, int flags)'),
  close: bind('int close(int fd)'),
  memfd_create: bind('int memfd_create(const char *name, uint32_t flags)'),
  fcntl: bind('int fcntl(int fd, int command, int64_t value)'),
  ioctl: bind('int ioctl(int fd, unsigned long request, uint8_t *argument)'),
  dup3: bind('int dup3(int fd, int other, int flags)'),
  syscall: bind('int64_t syscall(int64_t number, int64_t a, int64_t b, int64_t c)'),
  // glibc has these three by name only since 2.36.
  openTree: bind('int syscall(int64_t number, int64_t at, const char *path, int64_t flags)'),
  mountSetattr: bind(
    'int syscall(int64_t number, int64_t at, const char *path, int64_t flags, const uint8_t *attributes, int64_t size)',
  ),
  moveMount: bind(
    'int syscall(int64_t number, int64_t from, const char *path, int64_t to, const char *target, int64_t flags)',
  ),
  getpagesize: bind('int getpagesize()'),
  mlock2: bind('int mlock2(uint64_t address, uint64_t length, uint32_t flags)'),
  prctl: bind('int prctl(int option, unsigned long value)'),
  setfsuid: bind('int setfsuid(uint32_t uid)'),
  setfsgid: bind('int setfsgid(uint32_t gid)'),
  pipe2: bind('int pipe2(uint8_t *fds, int flags)'),
  inotify_init1: bind('int inotify_init1(int flags)'),
  inotify_add_watch: bind('int inotify_add_watch(int fd, const char *path, uint32_t mask)'),
  inotify_rm_watch: bind('int inotify_rm_watch(int fd, int watch)'),
  waitid: bind('int waitid(int type, uint32_t id, uint8_t *info, int options)'),
  waitpid: bind('int waitpid(int pid, uint8_t *status, int options)'),
  fileActionsInit: bind('int posix_spawn_file_actions_init(uint8_t *actions)'),
  fileActionsDestroy: bind('int posix_spawn_file_actions_destroy(uint8_t *actions)'),
  fileActionsAddDup2: bind('int posix_spawn_file_actions_adddup2(uint8_t *actions, int fd, int child)'),
  fileActionsAddOpen: bind(
    'int posix_spawn_file_actions_addopen(uint8_t *actions, int child, const char *path, int flags, uint32_t mode)',
  ),
  fileActionsAddChdir: bind('int posix_spawn_file_actions_addchdir_np(uint8_t *actions, const char *path)'),
  attrInit: bind('int posix_spawnattr_init(uint8_t *attributes)'),
  attrDestroy: bind('int posix_spawnattr_destroy(uint8_t *attributes)'),
  attrSetFlags: bind('int posix_spawnattr_setflags(uint8_t *attributes, int16_t flags)'),
  attrSetSigDefault: bind('int posix_spawnattr_setsigdefault(uint8_t *attributes, const uint8_t *set)'),
  attrSetSigMask: bind('int posix_spawnattr_setsigmask(uint8_t *attributes, const uint8_t *set)'),
} as const;

type UnmountAside = (
  target: string,
  flags: number,
  done: (failure: Error | null, result: number) => void,
) => void;

/** umount2(2) on a thread of Node's pool. `lastErrno()` is only valid inside `done`. */
export const rawUnmountAside: UnmountAside = libc.func('int umount2(const char *target, int flags)').async;

type TransferAside = (
  fd: number,
  data: Uint8Array,
  length: number,
  flags: number,
  done: (failure: Error | null, result: number) => void,
) => void;

/** send(2) and recv(2) on a thread of Node's pool. `lastErrno()` is only valid inside `done`. */
export const rawAside: Readonly<Record<'send' | 'recv', TransferAside>> = {
  send: libc.func('int64_t send(int fd, const uint8_t *data, uint64_t length, int flags)').async,
  recv: libc.func('int64_t recv(int fd, uint8_t *data, uint64_t length, int flags)').async,
};

type SpawnCall = (
  pid: Uint8Array,
  file: string,
  actions: Uint8Array,
  attributes: Uint8Array,
  argv: readonly (string | null)[],
  env: readonly (string | null)[],
) => number;

/** posix_spawnp(3). Returns an errno, or 0 when the child runs. Both lists end with null. */
export const rawSpawn: SpawnCall = libc.func(
  'int posix_spawnp(uint8_t *pid, const char *file, const uint8_t *actions, const uint8_t *attributes, const char **argv, const char **env)',
);

const filterProgram = koffi.struct('sock_fprog', { len: 'uint16_t', filter: 'const uint8_t *' });

type FilterCall = (
  fd: number,
  level: number,
  name: number,
  program: { readonly len: number; readonly filter: Uint8Array },
  length: number,
) => number;

/** setsockopt(2) with a socket filter (linux/filter.h). `len` is the number of instructions, eight bytes each. */
export const rawSetFilter: FilterCall = libc.func(
  'int setsockopt(int fd, int level, int name, const sock_fprog *program, uint32_t length)',
);
export const FILTER_PROGRAM_BYTES: number = koffi.sizeof(filterProgram);

export function lastErrno(): number {
  return koffi.errno();
}

/** Returns the result of a call. @throws SkeinError with the errno's name if the call failed */
export function check(result: number, call: string, subject: string): number {
  if (result < 0) {
    throw kernelError(call, lastErrno(), subject);
  }
  return result;
}
