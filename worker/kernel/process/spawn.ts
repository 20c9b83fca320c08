// Starts child processes by posix_spawn(3), which takes 0.1 ms. Node's own spawn forks, and so copies the page tables of the
// whole process. That takes 2 to 20 ms, and grows with the heap.
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { assert } from '../../../shared/errors.ts';
import { once } from '../../../shared/once.ts';
import { kernelError } from '../../../shared/system_calls/errors.ts';
import { check, raw, rawSpawn } from '../../../shared/system_calls/libc.ts';
import type { MountView } from '../mounts/mount_namespace.ts';

/** From fcntl.h and spawn.h. */
const O_RDWR = 2;
const O_CLOEXEC = 0x80000;
const POSIX_SPAWN_SETSIGDEF = 0x04;
const POSIX_SPAWN_SETSIGMASK = 0x08;
/** glibc's posix_spawn_file_actions_t has 80 bytes, posix_spawnattr_t 336, sigset_t 128. */
const OPAQUE_BYTES = 512;
const SIGSET_BYTES = 128;
const STANDARD_FDS = [0, 1, 2];
/** From sys/wait.h. */
const P_ALL = 0;
const WNOHANG = 1;
const WEXITED = 4;
const WNOWAIT = 0x1000000;
const SIGINFO_BYTES = 128;
/** Offset of si_pid on 64-bit hosts. */
const SIGINFO_PID = 16;

export interface SpawnRequest {
  /** A path, or a name looked up in this process's PATH. */
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Absent: the child has the mounts of this process. */
  readonly view?: MountView | undefined;
  /** Descriptors of the child that this process reads from. Standard streams that are not named here are /dev/null. */
  readonly readFrom?: readonly number[];
  /** Descriptors of the child that this process writes to. */
  readonly writeTo?: readonly number[];
  /** Open descriptors of this process that the child gets too, by their number in the child. */
  readonly give?: ReadonlyMap<number, number>;
}

export interface ExitStatus {
  /** Absent when a signal ended it. */
  readonly code?: number;
  readonly signal?: number;
}

export interface SpawnedProcess {
  readonly pid: number;
  /** The pipes to the child, by its descriptors. The caller must handle their errors. */
  readonly pipes: ReadonlyMap<number, Socket>;
  /** Resolves when the child has ended, and never rejects. The pipes may still have output then. */
  readonly exited: Promise<ExitStatus>;
  /** Does nothing if the child has ended. */
  kill(signal: NodeJS.Signals): void;
}

interface Pipe {
  readonly childFd: number;
  readonly ours: number;
  readonly theirs: number;
  readonly reads: boolean;
}

/** Children that have not ended, by pid. */
const living = new Map<number, (status: ExitStatus) => void>();

/**
 * Starts a child, and returns when its program is loaded. The child gets the network namespace of the calling thread, default
 * signal actions, and only the descriptors in the request.
 * @throws SkeinError with the errno's name as code (`ENOENT`, `EACCES`, `EAGAIN` …)
 */
export function spawnProcess(request: SpawnRequest): SpawnedProcess {
  listenForEnds();
  const pipes: Pipe[] = [];
  let pid: number;
  try {
    for (const childFd of request.readFrom ?? []) {
      pipes.push(openPipe(childFd, true));
    }
    for (const childFd of request.writeTo ?? []) {
      pipes.push(openPipe(childFd, false));
    }
    pid = request.view?.visit(() => start(request, pipes)) ?? start(request, pipes);
  } catch (error) {
    for (const { ours } of pipes) {
      closeSync(ours);
    }
    throw error;
  } finally {
    for (const { theirs } of pipes) {
      closeSync(theirs);
    }
  }
  const exited = new Promise<ExitStatus>((resolve) => living.set(pid, resolve));
  return {
    pid,
    pipes: new Map(pipes.map((pipe) => [pipe.childFd, socketOf(pipe)])),
    exited,
    kill: (signal) => {
      // The kernel does not reuse the pid before `reap` has waited for the child.
      if (living.has(pid)) {
        process.kill(pid, signal);
      }
    },
  };
}

/** Reads a pipe to its end. Beyond the limit it closes the pipe, which ends the child when it writes again. */
export async function textOf(pipe: Readable | undefined, limitBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of pipe ?? []) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > limitBytes) {
      break;
    }
  }
  return Buffer.concat(chunks).toString('utf8', 0, Math.min(bytes, limitBytes));
}

function openPipe(childFd: number, reads: boolean): Pipe {
  const fds = new Int32Array(2);
  check(raw.pipe2(new Uint8Array(fds.buffer), O_CLOEXEC), 'pipe2', 'for a child process');
  const [readEnd = -1, writeEnd = -1] = fds;
  return { childFd, reads, ours: reads ? readEnd : writeEnd, theirs: reads ? writeEnd : readEnd };
}

function socketOf({ ours, reads }: Pipe): Socket {
  return new Socket({ fd: ours, readable: reads, writable: !reads });
}

function start(request: SpawnRequest, pipes: readonly Pipe[]): number {
  const actions = Buffer.alloc(OPAQUE_BYTES);
  const attributes = Buffer.alloc(OPAQUE_BYTES);
  const pid = new Int32Array(1);
  expect(raw.fileActionsInit(actions), request);
  try {
    expect(raw.attrInit(attributes), request);
    for (const fd of STANDARD_FDS.filter((one) => !pipes.some((pipe) => pipe.childFd === one))) {
      expect(raw.fileActionsAddOpen(actions, fd, '/dev/null', O_RDWR, 0), request);
    }
    // Once the child uses a number, later actions cannot copy this process's descriptor of that number.
    const taken = new Set([
      ...STANDARD_FDS,
      ...pipes.map(({ childFd }) => childFd),
      ...(request.give?.keys() ?? []),
    ]);
    for (const { theirs, childFd } of pipes) {
      expect(raw.fileActionsAddDup2(actions, theirs, childFd), request);
    }
    for (const [childFd, ours] of request.give ?? []) {
      assert(!taken.has(ours), `descriptor ${ours} is another one's number in the child`);
      expect(raw.fileActionsAddDup2(actions, ours, childFd), request);
    }
    if (request.cwd !== undefined) {
      expect(raw.fileActionsAddChdir(actions, request.cwd), request);
    }
    // Node ignores SIGPIPE, and a child would inherit that.
    expect(raw.attrSetSigDefault(attributes, Buffer.alloc(SIGSET_BYTES, 0xff)), request);
    expect(raw.attrSetSigMask(attributes, Buffer.alloc(SIGSET_BYTES)), request);
    expect(raw.attrSetFlags(attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK), request);
    const env = Object.entries(request.env).map(([name, value]) => `${name}=${value}`);
    const argv = [request.file, ...request.args, null];
    expect(
      rawSpawn(new Uint8Array(pid.buffer), request.file, actions, attributes, argv, [...env, null]),
      request,
    );
    raw.attrDestroy(attributes);
  } finally {
    raw.fileActionsDestroy(actions);
  }
  return pid[0] ?? 0;
}

/** For calls that return the errno itself. */
function expect(errno: number, { file }: SpawnRequest): void {
  if (errno !== 0) {
    throw kernelError('posix_spawn', errno, file, 'is the program installed and executable?');
  }
}

const listenForEnds = once(() => process.on('SIGCHLD', reap));

/** One SIGCHLD can stand for several children. The kernel names them, because a node has a child for each container. */
function reap(): void {
  for (let pid = firstEnded(); pid !== 0; pid = firstEnded()) {
    if (!living.has(pid) || !reapIfEnded(pid)) {
      // This one is a child of Node's own spawn. It hides the others until Node has waited for it.
      [...living.keys()].forEach(reapIfEnded);
      return;
    }
  }
}

/** The pid of a child that has ended, or 0. Does not take its exit code. */
function firstEnded(): number {
  const info = Buffer.alloc(SIGINFO_BYTES);
  raw.waitid(P_ALL, 0, info, WEXITED | WNOHANG | WNOWAIT);
  return info.readInt32LE(SIGINFO_PID);
}

function reapIfEnded(pid: number): boolean {
  const status = new Int32Array(1);
  const result = raw.waitpid(pid, new Uint8Array(status.buffer), WNOHANG);
  if (result !== 0) {
    living.get(pid)?.(result < 0 ? { code: -1 } : statusOf(status[0] ?? 0));
    living.delete(pid);
  }
  return result !== 0;
}

/** Decodes the status of wait(2). */
function statusOf(status: number): ExitStatus {
  const signal = status & 0x7f;
  return signal === 0 ? { code: (status >> 8) & 0xff } : { signal };
}
